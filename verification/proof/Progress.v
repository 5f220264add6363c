(** The rules never lock a shard up: whatever happened, the honest members alone can make a new
    block of any later view final. This is no statement about time: it says that something good
    stays possible, not when timers bring it about. *)
From Coq Require Import List Arith Bool Lia.
From Shardnet Require Import Rules Member Network Safety.
Import ListNotations.

(** ** What a log says about the memory of it, all rules on *)
Section Memory.
  Variable proposal : Hash -> header.
  Definition allRules (_ : rule) : bool := true.
  Notation lawful := (lawful proposal allRules).
  Notation memoryOf := (memoryOf allRules).

  Lemma committed_is_past : forall l, committedView (memoryOf l) < current (memoryOf l).
  Proof.
    intros l. induction l as [|r l IH] using rev_ind; [simpl; lia|].
    rewrite memoryOf_app. destruct r as [b|d|x]; simpl; auto.
    destruct (viewOf d <=? committedView (memoryOf l)); simpl; auto. destruct d; simpl; lia.
  Qed.

  Lemma certified_is_past : forall l c, In (Certified c) l -> viewOf c < current (memoryOf l).
  Proof.
    intros l. induction l as [|r l IH] using rev_ind; intros c H; [destruct H|].
    rewrite memoryOf_app. apply in_app_or in H as [H|[->|[]]].
    - apply IH in H. destruct r as [b|d|x]; simpl; auto.
      destruct (viewOf d <=? committedView (memoryOf l)); simpl; auto. destruct d; simpl in *; lia.
    - pose proof (committed_is_past l) as P. simpl.
      destruct (viewOf c <=? committedView (memoryOf l)) eqn:E.
      + apply Nat.leb_le in E. simpl. lia.
      + destruct c; simpl; lia.
  Qed.

  Lemma current_is_next : forall l W, 1 <= W -> (forall c, In (Certified c) l -> viewOf c < W) ->
    current (memoryOf l) <= W.
  Proof.
    intros l W H. induction l as [|r l IH] using rev_ind; intro C; [simpl; lia|].
    assert (I : current (memoryOf l) <= W) by (apply IH; intros c M; apply C, in_or_app; now left).
    rewrite memoryOf_app. destruct r as [b|d|x]; simpl; auto.
    assert (D : viewOf d < W) by (apply C, in_or_app; right; now left).
    destruct (viewOf d <=? committedView (memoryOf l)); simpl; auto. destruct d; simpl in *; lia.
  Qed.

  Lemma current_has_reason : forall l, current (memoryOf l) = 1 \/ exists c,
    In (Certified c) l /\ S (viewOf c) = current (memoryOf l).
  Proof.
    intros l. induction l as [|r l IH] using rev_ind; [now left|].
    assert (K : forall e, (current (memoryOf l) = e) ->
      e = 1 \/ exists c, In (Certified c) (l ++ [r]) /\ S (viewOf c) = e).
    { intros e <-. destruct IH as [IH|[c [I E]]]; [now left|]. right. exists c.
      split; [apply in_or_app; now left | assumption]. }
    rewrite memoryOf_app. destruct r as [b|d|x]; simpl; auto.
    destruct (viewOf d <=? committedView (memoryOf l)); simpl; auto.
    assert (M : max (current (memoryOf l)) (S (viewOf d)) = 1
      \/ exists c, In (Certified c) (l ++ [Certified d]) /\ S (viewOf c) = max (current (memoryOf
        l)) (S (viewOf d))).
    { destruct (Nat.max_spec (current (memoryOf l)) (S (viewOf d))) as [[_ E]|[_ E]]; rewrite E;
        [|auto].
      right. exists d. split; [apply in_or_app; right; now left | reflexivity]. }
    destruct d; exact M.
  Qed.

  Lemma own_is_written : forall l x, In x (own (memoryOf l)) -> In (Voted x) l.
  Proof.
    intros l. induction l as [|r l IH] using rev_ind; intros x H; [destruct H|].
    rewrite memoryOf_app in H. apply in_or_app.
    destruct r as [b|d|y]; simpl in H; auto.
    - destruct (viewOf d <=? committedView (memoryOf l)); simpl in H; auto.
      destruct d; simpl in H; auto. apply filter_In in H as [H _]. auto.
    - destruct H as [<-|H]; simpl; auto.
  Qed.

  Lemma committed_has_reason : forall l,
    (committedView (memoryOf l) = 0 /\ committedBlock (memoryOf l) = genesis)
    \/ (0 < committedView (memoryOf l) /\ In (COMMIT (committedView (memoryOf l)) (committedBlock
      (memoryOf l))) (held (memoryOf l))).
  Proof.
    intros l. induction l as [|r l IH] using rev_ind; [now left|].
    rewrite memoryOf_app. destruct r as [b|d|x]; simpl; auto.
    destruct (viewOf d <=? committedView (memoryOf l)) eqn:E; simpl; auto.
    apply Nat.leb_gt in E. destruct d; simpl in *; try (destruct IH as [IH|[P IH]];
      [now left | right; split; auto]).
    right. split; [lia | now left].
  Qed.

  Lemma block_is_kept : forall l b, In (Block b) l -> In b (blocks (memoryOf l)).
  Proof.
    intros l. induction l as [|r l IH] using rev_ind; intros b H; [destruct H|].
    rewrite memoryOf_app. apply in_app_or in H as [H|[->|[]]]; [|simpl; auto].
    apply IH in H. destruct r as [c|d|x]; simpl; auto.
    destruct (viewOf d <=? committedView (memoryOf l)); simpl; auto. destruct d; simpl; auto.
  Qed.

  (** Nobody votes ahead of the current view. *)
  Lemma vote_is_not_ahead : forall l x W, lawful l = true -> 1 <= W ->
    (forall c, In (Certified c) l -> viewOf c < W) ->
    In (Voted x) l -> viewOf x <= W /\ forall b, x = COMMIT W b -> False.
  Proof.
    intros l x W L O C H. pose proof H as V.
    apply (vote_was_allowed proposal allRules) in H as [before [after [-> A]]]; [|assumption].
    assert (B : current (memoryOf before) <= W) by (apply current_is_next; [assumption | intros c I;
      apply C, in_or_app; now left]).
    destruct x as [v b|v b|v].
    - unfold allows, R2, obey, allRules in A.
      repeat match goal with [ H : _ && _ = true |- _ ] => apply andb_true_iff in H as [? ?] end.
      match goal with [ E : (v =? current _) = true |- _ ] => apply Nat.eqb_eq in E;
        rename E into X end.
      split; [simpl; unfold memoryOf, allRules in *; lia | discriminate].
    - apply (commit_was_prepared proposal allRules) in V; [|reflexivity | assumption]. apply C in V.
      simpl in *.
      split; [lia|]. intros c E. inversion E. lia.
    - unfold allows, R4, obey, allRules in A.
      repeat match goal with [ H : _ && _ = true |- _ ] => apply andb_true_iff in H as [? ?] end.
      match goal with [ E : (v =? current _) = true |- _ ] => apply Nat.eqb_eq in E;
        rename E into X end.
      split; [simpl; unfold memoryOf, allRules in *; lia | discriminate].
  Qed.
End Memory.

(** ** Honest members at work *)
Section Progress.
  Variable proposal : Hash -> header.
  Variable n f : nat.
  Variable faulty : list member.

  Hypothesis committee : 3 * f + 1 <= n.
  Hypothesis atMost : length faulty <= f.
  (** Whatever a proposer wants to propose has a hash. *)
  Hypothesis anyBlock : forall h, exists b, b <> genesis /\ proposal b = h.

  Notation on := allRules.
  Notation headerOf := (headerOf proposal).
  Notation memoryOf := (memoryOf on).
  Notation certified := (certified n (n - f)).
  Notation sound := (sound proposal on n (n - f) faulty).
  Notation run := (run proposal on n (n - f) faulty).

  (** No faulty vote, no crash, no lost disk. *)
  Definition isWork (a : action) : bool :=
    match a with Write _ _ | Sync _ _ | Send _ _ => true | _ => false end.

  Definition leads (s t : state) : Prop :=
    exists actions, forallb isWork actions = true /\ run s actions = Some t.

  Lemma run_app : forall a b s t u, run s a = Some t -> run t b = Some u -> run s (a ++ b) = Some u.
  Proof.
    induction a as [|x a IH]; simpl; intros b s t u A B; [now inversion A; subst|].
    destruct (step proposal on n (n - f) faulty s x); [eauto | discriminate].
  Qed.

  Lemma leads_refl : forall s, leads s s.
  Proof. intro s. exists []. auto. Qed.

  Lemma leads_trans : forall s t u, leads s t -> leads t u -> leads s u.
  Proof.
    intros s t u [a [A R]] [b [B Q]]. exists (a ++ b). rewrite forallb_app, A, B.
    split; [reflexivity | eapply run_app; eauto].
  Qed.

  Lemma leads_signed : forall s t, leads s t -> incl (signed s) (signed t).
  Proof. intros s t [a [_ R]]. eapply run_signed; eauto. Qed.

  Lemma leads_certified : forall s t c, leads s t -> certified s c = true -> certified t c = true.
  Proof. intros s t c L. apply certified_grows. now apply leads_signed. Qed.

  Lemma leads_sound : forall s t, leads s t -> sound s -> sound t.
  Proof. intros s t [a [_ R]] S. eapply run_sound; eauto; reflexivity. Qed.

  Lemma change_same : forall A (g : member -> A) m a, change g m a m = a.
  Proof. intros. unfold change. now rewrite Nat.eqb_refl. Qed.

  (** What a member may add to its log. *)
  Definition mayAdd (s : state) (m : member) (rs : list record) : Prop :=
    mute s m = false /\ lawfulFrom proposal on (memoryOf (logOf s m)) rs = true
    /\ forall c, In (Certified c) rs -> certified s c = true.

  Definition added (s t : state) (m : member) (rs : list record) : Prop :=
    logOf t m = logOf s m ++ rs /\ forall x, In (Voted x) rs -> In (m, x) (signed t).

  Lemma add_one : forall s m r, mayAdd s m [r] ->
    exists t, leads s t /\ mute t = mute s /\ added s t m [r]
    /\ forall k, k <> m -> logOf t k = logOf s k.
  Proof.
    intros s m r [A [L C]]. simpl in L. rewrite andb_true_r in L.
    assert (R : run s [Write m r; Sync m (length (waiting s m ++ [r]))] = Some
      (State (change (synced s) m (synced s m ++ waiting s m ++ [r]))
        (change (change (waiting s) m (waiting s m ++ [r])) m []) (mute s) (signed s))).
    { simpl. assert (M : match r with Block _ => true | Certified c => obey on certificate_checked
        (certified s c)
        | Voted x => negb (mute s m) && allows proposal on (memoryOf (logOf s m)) x end = true).
      { destruct r; simpl in *; [reflexivity | apply C; now left | now rewrite A]. }
      rewrite M. simpl. rewrite !change_same, firstn_all, skipn_all. reflexivity. }
    set (w := State _ _ _ _) in R.
    assert (E : forall k, logOf w k = if k =? m then logOf s m ++ [r] else logOf s k).
    { intro k. unfold logOf, w, change. simpl.
      destruct (k =? m); [now rewrite app_nil_r, app_assoc | reflexivity]. }
    destruct r as [b|c|x].
    1, 2: exists w; split; [eexists; split; [|exact R]; reflexivity|]; split; [reflexivity|]; split;
      [split; [rewrite E, Nat.eqb_refl; reflexivity | intros y [Y|[]]; discriminate]
      | intros k K; rewrite E; now apply Nat.eqb_neq in K as ->].
    exists (State (synced w) (waiting w) (mute w) ((m, x) :: signed w)).
    split; [|split; [reflexivity|split; [split|]]].
    - exists ([Write m (Voted x); Sync m (length (waiting s m ++ [Voted x]))] ++ [Send m x]).
      split; [reflexivity|]. eapply run_app; [exact R|]. simpl.
      assert (W : written x (change (synced s) m (synced s m ++ waiting s m ++ [Voted x]) m) =
        true).
      { unfold change. rewrite Nat.eqb_refl. unfold written. apply existsb_exists. exists (Voted x).
        split; [rewrite !in_app_iff; right; right; now left | now apply same_iff]. }
      rewrite W. reflexivity.
    - change (logOf w m = logOf s m ++ [Voted x]). now rewrite E, Nat.eqb_refl.
    - intros y [Y|[]]. inversion Y. now left.
    - intros k K. change (logOf w k = logOf s k). rewrite E. now apply Nat.eqb_neq in K as ->.
  Qed.

  Lemma add_many : forall rs s m, mayAdd s m rs ->
    exists t, leads s t /\ mute t = mute s /\ added s t m rs
    /\ forall k, k <> m -> logOf t k = logOf s k.
  Proof.
    induction rs as [|r rs IH]; intros s m [A [L C]].
    - exists s. split; [apply leads_refl|]. split; [reflexivity|].
      split; [split; [now rewrite app_nil_r | intros x []] | reflexivity].
    - simpl in L. apply andb_true_iff in L as [F L].
      destruct (add_one s m r) as [t [T [M [[G V] K]]]].
      { split; [assumption|]. split; [simpl; now rewrite F|]. intros c [->|[]]. apply C. now left. }
      destruct (IH t m) as [u [U [M' [[G' V'] K']]]].
      { split; [now rewrite M|]. split; [rewrite G, memoryOf_app; exact L|].
        intros c I. eapply leads_certified; eauto. apply C. now right. }
      exists u. split; [eapply leads_trans; eauto|]. split; [congruence|]. split; [split|].
      + rewrite G', G, <- app_assoc. reflexivity.
      + intros x [->|I]; [|auto]. apply (leads_signed _ _ U). apply V. now left.
      + intros k N. rewrite K', K; auto.
  Qed.

  (** Everybody of a list adds something. *)
  Lemma all_add : forall who s rs, NoDup who -> (forall m, In m who -> mayAdd s m (rs m)) ->
    exists t, leads s t /\ mute t = mute s /\ forall m, In m who -> added s t m (rs m).
  Proof.
    intros who s rs N A.
    enough (X : exists t, leads s t /\ mute t = mute s /\ (forall m, In m who -> added s t m (rs m))
      /\ forall k, ~ In k who -> logOf t k = logOf s k).
    { destruct X as [t [L [M [X _]]]]. eauto. }
    induction who as [|m who IH].
    - exists s. split; [apply leads_refl|]. repeat split; auto; destruct H.
    - inversion N as [|? ? O N']; subst.
      destruct IH as [t [L [M [X K]]]]; [assumption | intros k I; apply A; now right |].
      destruct (A m) as [A1 [A2 A3]]; [now left|].
      destruct (add_many (rs m) t m) as [u [U [M' [[G V] K']]]].
      { split; [now rewrite M|]. split; [now rewrite K|]. intros c I. eapply leads_certified; eauto.
        }
      exists u. split; [eapply leads_trans; eauto|]. split; [congruence|]. split.
      + intros k [<-|I]; [split; [now rewrite G, K | assumption]|].
        assert (k <> m) by (intros ->; contradiction). destruct (X k I) as [G' V'].
        split; [now rewrite K' | intros x J; apply (leads_signed _ _ U); auto].
      + intros k I. rewrite K', K; [reflexivity | intro J; apply I; now right | intros ->; apply I;
          now left].
  Qed.

  (** ** The honest members are a quorum *)
  Definition honestOnes : list member := filter (fun m => negb (isFaulty faulty m)) (seq 0 n).

  Lemma honestOnes_iff : forall m, In m honestOnes <-> m < n /\ ~ In m faulty.
  Proof.
    intro m. unfold honestOnes. rewrite filter_In, in_seq, negb_true_iff,
      <- (isFaulty_iff faulty m).
    destruct (isFaulty faulty m); intuition (lia || congruence).
  Qed.

  Lemma honestOnes_nodup : NoDup honestOnes.
  Proof. apply NoDup_filter, seq_NoDup. Qed.

  Lemma honest_quorum : forall s c, (forall m, In m honestOnes -> In (m, c) (signed s)) ->
    certified s c = true.
  Proof.
    intros s c A. unfold Network.certified. apply Nat.leb_le.
    pose proof (filter_halves (isFaulty faulty) (seq 0 n)) as H. rewrite seq_length in H.
    assert (F : length (filter (isFaulty faulty) (seq 0 n)) <= length faulty).
    { apply NoDup_incl_length; [apply NoDup_filter, seq_NoDup|]. intros m I.
      apply filter_In in I as [_ I]. now apply isFaulty_iff. }
    assert (L : length honestOnes <= length (filter (signs s c) (seq 0 n))).
    { apply NoDup_incl_length; [apply honestOnes_nodup|]. intros m I. apply filter_In. split.
      - apply honestOnes_iff in I as [I _]. apply in_seq. lia.
      - apply signs_iff. auto. }
    unfold honestOnes in L. lia.
  Qed.

  (** A certificate has an honest signer inside of the committee. *)
  Lemma honest_signer : forall s c, certified s c = true ->
    exists m, In m honestOnes /\ In (m, c) (signed s).
  Proof.
    intros s c C. unfold Network.certified in C. apply Nat.leb_le in C.
    destruct (outsider (filter (signs s c) (seq 0 n)) faulty) as [m [M O]];
      [apply NoDup_filter, seq_NoDup | lia |].
    apply filter_In in M as [M S]. exists m.
    split; [apply honestOnes_iff; apply in_seq in M; split;
      [lia | assumption] | now apply signs_iff].
  Qed.

  (** ** Where the shard stands *)

  Definition known (s : state) (c : vote) : Prop :=
    exists m, In m honestOnes /\ In (Certified c) (logOf s m).

  (** W is the highest view that an honest member is in. *)
  Definition Top (s : state) (W : nat) : Prop :=
    1 <= W /\ (forall c, known s c ->
      viewOf c < W) /\ (W = 1 \/ exists c, known s c /\ S (viewOf c) = W).

  (** Nobody honest voted in it yet. *)
  Definition Fresh (s : state) (W : nat) : Prop :=
    forall m x, In m honestOnes -> In (Voted x) (logOf s m) -> viewOf x < W.

  Lemma highest : forall l : list nat, exists W, 1 <= W /\ (forall v, In v l ->
    v < W) /\ (W = 1 \/ exists v, In v l /\ S v = W).
  Proof.
    induction l as [|a l [W [O [A B]]]]; [exists 1; repeat split; [lia | intros v [] | now left]|].
    destruct (le_lt_dec W a).
    - exists (S a). repeat split; [lia | intros v [<-|I]; [lia | apply A in I; lia] | right;
        exists a; split; [now left | reflexivity]].
    - exists W. repeat split; [assumption | intros v [<-|I]; [lia | now apply A] |].
      destruct B as [B|[v [I E]]]; [now left | right; exists v; split; [now right | assumption]].
  Qed.

  Lemma top_exists : forall s, exists W, Top s W.
  Proof.
    intro s. set (views := flat_map (fun m => flat_map (fun r => match r with Certified c => [viewOf
      c] | _ => [] end) (logOf s m)) honestOnes).
    assert (V : forall v, In v views <-> exists c, known s c /\ viewOf c = v).
    { intro v. unfold views. rewrite in_flat_map. split.
      - intros [m [M I]]. apply in_flat_map in I as [r [R I]].
        destruct r as [b|c|x]; [destruct I | | destruct I]. destruct I as [<-|[]]. exists c.
        split; [exists m; auto | reflexivity].
      - intros [c [[m [M I]] <-]]. exists m. split; [assumption|]. apply in_flat_map.
        exists (Certified c). split; [assumption | now left]. }
    destruct (highest views) as [W [O [A B]]]. exists W. split; [assumption|]. split.
    - intros c K. apply A, V. eauto.
    - destruct B as [B|[v [I E]]]; [now left|]. right. apply V in I as [c [K <-]]. eauto.
  Qed.

  Lemma known_is_certified : forall s c, sound s -> known s c -> certified s c = true.
  Proof.
    intros s c S [m [M I]]. apply honestOnes_iff in M as [_ M].
    exact (certificates_are_true _ _ _ _ _ _ (S m M) c I).
  Qed.

  Ltac safe := first [ eassumption | exact committee | exact atMost | reflexivity | intros;
    reflexivity ].

  Lemma one_block : forall s v b c, sound s -> certified s (PREPARE v b) = true ->
    certified s (PREPARE v c) = true -> b = c.
  Proof. intros. eapply (one_prepared_block proposal on n f faulty); safe. Qed.

  Lemma no_both : forall s v b, sound s -> certified s (COMMIT v b) = true ->
    certified s (SKIP v) = true -> False.
  Proof. intros. eapply (committed_is_not_skipped proposal on n f faulty); safe. Qed.

  Lemma was_prepared : forall s v b, sound s -> certified s (COMMIT v b) = true ->
    certified s (PREPARE v b) = true /\ 0 < v.
  Proof. intros. eapply (committed_is_prepared proposal on n f faulty); safe. Qed.

  (** Who voted in a view was led there by a certificate of the view before. *)
  Lemma ladder_down : forall s c w, sound s -> certified s c = true -> viewOf c = S w -> 1 <= w ->
    exists d, known s d /\ viewOf d = w.
  Proof.
    intros s c w S C V O.
    assert (X : exists x, certified s x = true /\ viewOf x = Datatypes.S w /\ forall v b,
      x <> COMMIT v b).
    { destruct c as [v b|v b|v]; [exists (PREPARE v b) | exists (PREPARE v b) | exists (SKIP v)];
        repeat split; auto; try discriminate.
      now apply was_prepared. }
    destruct X as [x [Cx [Vx N]]]. destruct (honest_signer s x Cx) as [m [M I]].
    pose proof M as M'. apply honestOnes_iff in M' as [_ M'].
    destruct (voted_lawfully proposal on n f faulty s m x S M' I) as [J L].
    apply (vote_was_allowed proposal on) in J as [before [after [E A]]]; [|assumption].
    assert (U : current (memoryOf before) = Datatypes.S w).
    { destruct x as [v b|v b|v]; [|exfalso; eapply N; reflexivity|];
        unfold allows, R2, R4, obey, allRules in A;
          repeat match goal with [ H : _ && _ = true |- _ ] => apply andb_true_iff in H as [? ?]
          end;
        match goal with [ E : (v =? current _) = true |- _ ] => apply Nat.eqb_eq in E;
          rename E into X end; simpl in Vx;
        unfold memoryOf, allRules in *; congruence. }
    destruct (current_has_reason before) as [R|[d [D R]]]; [lia|].
    exists d. split; [|lia]. exists m. split; [assumption|]. rewrite E. apply in_or_app. now left.
  Qed.

  Lemma ladder : forall s W, sound s -> Top s W -> forall w, 1 <= w < W ->
    exists d, known s d /\ viewOf d = w.
  Proof.
    intros s W S [O [A B]]. enough (X : forall k w, w + k = pred W -> 1 <= w < W ->
      exists d, known s d /\ viewOf d = w).
    { intros w H. apply (X (pred W - w)); lia. }
    induction k as [|k IH]; intros w E H.
    - destruct B as [B|[c [K V]]]; [lia|]. exists c. split; [assumption | lia].
    - destruct (IH (Datatypes.S w)) as [c [K V]]; [lia | lia |].
      eapply ladder_down; eauto; [now apply known_is_certified | lia].
  Qed.

  (** So a parent for the next block can be named, and every view above it is certified as skipped.
      *)
  Definition Parent (s : state) (W p : nat) (x : Hash) : Prop :=
    p < W /\ (p = 0 /\ x = genesis \/ 0 < p /\ certified s (PREPARE p x) = true) /\ forall w,
      p < w < W -> certified s (SKIP w) = true.

  Lemma parent_exists : forall s W, sound s -> Top s W -> exists p x, Parent s W p x.
  Proof.
    intros s W S T. pose proof (ladder s W S T) as L. destruct T as [O _].
    enough (X : forall k, 1 <= k <= W -> exists p x, Parent s k p x) by (apply X; lia).
    induction k as [|k IH]; intro H; [lia|].
    destruct (Nat.eq_dec k 0) as [->|N].
    - exists 0, genesis. repeat split; [lia | now left | intros; lia].
    - destruct (L k) as [d [K V]]; [lia|]. apply known_is_certified in K; [|assumption].
      destruct d as [v b|v b|v]; simpl in V; subst v.
      + exists k, b. repeat split; [lia | right; split; [lia | assumption] | intros; lia].
      + apply was_prepared in K as [K _]; [|assumption]. exists k, b.
        repeat split; [lia | right; split; [lia | assumption] | intros; lia].
      + destruct IH as [p [x [P [Q R]]]]; [lia|]. exists p, x. repeat split; [lia | assumption |].
        intros w [A B]. destruct (Nat.eq_dec w k) as [->|]; [assumption | apply R; lia].
  Qed.

  (** ** What everybody fetches first *)
  Definition gathered (W p : nat) (x : Hash) : list record :=
    (if p =? 0 then [] else [Certified (PREPARE p x)]) ++ map (fun w => Certified (SKIP w)) (seq (S
      p) (W - S p)).

  Definition quiet (rs : list record) : Prop := forall x, ~ In (Voted x) rs.

  Lemma quiet_is_lawful : forall rs m, quiet rs -> lawfulFrom proposal on m rs = true.
  Proof.
    induction rs as [|r rs IH]; intros m Q; [reflexivity|]. simpl.
    rewrite IH; [|intros x I; apply (Q x); now right].
    destruct r; simpl; auto. exfalso. apply (Q x). now left.
  Qed.

  Lemma gathered_has : forall W p x r, In r (gathered W p x) ->
    (0 < p /\ r = Certified (PREPARE p x)) \/ exists w, p < w < W /\ r = Certified (SKIP w).
  Proof.
    intros W p x r I. unfold gathered in I. apply in_app_or in I as [I|I].
    - destruct (p =? 0) eqn:E; [destruct I|]. destruct I as [<-|[]]. apply Nat.eqb_neq in E. left.
      split; [lia | reflexivity].
    - apply in_map_iff in I as [w [<- I]]. apply in_seq in I. right. exists w.
      split; [lia | reflexivity].
  Qed.

  Lemma gathered_quiet : forall W p x, quiet (gathered W p x).
  Proof. intros W p x y I. apply gathered_has in I as [[_ I]|[w [_ I]]]; discriminate. Qed.

  Lemma gathered_true : forall s W p x c, Parent s W p x -> In (Certified c) (gathered W p x) ->
    certified s c = true /\ viewOf c < W.
  Proof.
    intros s W p x c [P [Q R]] I. apply gathered_has in I as [[O I]|[w [B I]]]; inversion I; subst;
      simpl.
    - destruct Q as [[Q _]|[_ Q]]; [lia | auto].
    - split; [now apply R | lia].
  Qed.

  Lemma not_stopped : forall s l, sound s -> (forall c, In (Certified c) l ->
    certified s c = true) -> stopped (memoryOf l) = false.
  Proof.
    intros s l S. induction l as [|r l IH] using rev_ind; intro C; [reflexivity|].
    assert (I : stopped (memoryOf l) = false) by (apply IH; intros c M; apply C, in_or_app;
      now left).
    rewrite memoryOf_app. destruct r as [b|d|x]; simpl; auto.
    assert (A : stopped (memoryOf l) || existsb (exclude d) (held (memoryOf l)) = false).
    { rewrite I. simpl. destruct (existsb (exclude d) (held (memoryOf l))) eqn:E;
        [exfalso | reflexivity].
      apply existsb_exists in E as [e [H E]]. apply held_is_written in H.
      assert (Ce : certified s e = true) by (apply C, in_or_app; now left).
      assert (Cd : certified s d = true) by (apply C, in_or_app; right; now left).
      destruct d as [v b|v b|v], e as [w c|w c|w]; simpl in E; try discriminate;
        try (apply andb_true_iff in E as [E D]; apply negb_true_iff, Nat.eqb_neq in D);
          apply Nat.eqb_eq in E; subst w.
      - apply D. eapply one_block; eauto.
      - apply was_prepared in Cd as [Cd _]; [|assumption].
        apply was_prepared in Ce as [Ce _]; [|assumption]. apply D. eapply one_block; eauto.
      - eapply no_both; eauto.
      - eapply no_both; eauto. }
    rewrite A. destruct (viewOf d <=? committedView (memoryOf l)); simpl; auto.
    destruct d; reflexivity.
  Qed.

  (** A member that fetched them stands in view W, and the next block is justified for it. *)
  Lemma ready : forall s W p x l, sound s -> Parent s W p x ->
    (forall c, In (Certified c) l -> certified s c = true /\ viewOf c < W) ->
      incl (gathered W p x) l ->
    let m := memoryOf l in
    current m = W /\ committedView m <= p /\ stopped m = false
    /\ forall h, view h = W -> parentView h = p -> parent h = x ->
         parentCertified m h = true /\ parentNotBelow m h = true /\ gapSkipped m h = true.
  Proof.
    intros s W p x l S P C G m. subst m. pose proof P as [PW [PQ PR]].
    assert (T : stopped (memoryOf l) = false) by (eapply not_stopped; eauto; intros; now apply C).
    assert (V : committedView (memoryOf l) <= p).
    { destruct (committed_has_reason l) as [[E _]|[O H]]; [lia|].
      apply held_is_written, C in H as [H B]. simpl in B.
      apply Nat.nlt_ge. intro X. eapply no_both; eauto. }
    assert (U : current (memoryOf l) = W).
    { apply Nat.le_antisymm; [apply current_is_next; [lia | intros; now apply C]|].
      destruct (Nat.eq_dec (Datatypes.S p) W) as [E|E].
      - destruct PQ as [[-> _]|[O _]].
        + pose proof (committed_is_past l). lia.
        + assert (I : In (Certified (PREPARE p x)) l).
          { apply G. unfold gathered. apply in_or_app. left.
            destruct (p =? 0) eqn:Z; [apply Nat.eqb_eq in Z; lia | now left]. }
          apply certified_is_past in I. simpl in I. lia.
      - assert (I : In (Certified (SKIP (pred W))) l).
        { apply G. unfold gathered. apply in_or_app. right. apply in_map_iff. exists (pred W).
          split; [reflexivity | apply in_seq; lia]. }
        apply certified_is_past in I. simpl in I. lia. }
    repeat (split; [assumption|]). intros h Hv Hp Hx.
    assert (B : committedView (memoryOf l) = p -> committedBlock (memoryOf l) = x).
    { intro E. destruct (committed_has_reason l) as [[Z ->]|[O H]].
      - destruct PQ as [[_ ->]|[O _]]; [reflexivity | lia].
      - apply held_is_written, C in H as [H _]. apply was_prepared in H as [H _]; [|assumption].
        destruct PQ as [[Z _]|[_ Q]]; [lia|]. rewrite E in H. eapply one_block; eauto. }
    split; [|split].
    - unfold parentCertified. rewrite Hp, Hx. destruct (p =? 0) eqn:Z.
      + apply Nat.eqb_eq in Z. destruct PQ as [[_ ->]|[O _]]; [reflexivity | lia].
      + apply Nat.eqb_neq in Z. apply orb_true_iff.
        destruct (Nat.eq_dec (committedView (memoryOf l)) p) as [E|E].
        * right. apply holds_iff. destruct (committed_has_reason l) as [[Y _]|[_ H]]; [lia|].
          now rewrite (B E), E in H.
        * left. apply holds_iff. apply held_is_kept; [|simpl; unfold Rules.memoryOf in *; lia].
          apply G. unfold gathered. apply in_or_app. left. apply Nat.eqb_neq in Z. rewrite Z.
          now left.
    - unfold parentNotBelow. rewrite Hp, Hx. apply orb_true_iff.
      destruct (Nat.eq_dec (committedView (memoryOf l)) p) as [E|E].
      + right. rewrite (B E), E. now rewrite !Nat.eqb_refl.
      + left. apply Nat.ltb_lt. lia.
    - unfold gapSkipped. rewrite Hp, Hv. apply forallb_forall. intros w I. apply holds_iff.
      assert (D : In (Certified (SKIP w)) l).
      { apply G. unfold gathered. apply in_or_app. right. apply in_map_iff. now exists w. }
      apply in_seq in I. apply held_is_kept; [assumption | simpl; unfold Rules.memoryOf in *; lia].
  Qed.

  (** ** Skipping a view, and committing a block *)
  Definition awake (s : state) : Prop := forall m, In m honestOnes -> mute s m = false.

  Lemma log_is_fine : forall s W m, sound s -> Top s W -> In m honestOnes ->
    lawful proposal on (logOf s m) = true /\ forall c, In (Certified c) (logOf s m) ->
      certified s c = true /\ viewOf c < W.
  Proof.
    intros s W m S [_ [T _]] M. pose proof M as M'. apply honestOnes_iff in M' as [_ M'].
    split; [exact (history_is_lawful _ _ _ _ _ _ (S m M'))|].
    intros c I. split; [exact (certificates_are_true _ _ _ _ _ _ (S m M') c I) | apply T; exists m;
      auto].
  Qed.

  Lemma memory_after : forall l rs, fold_left (take on) rs (memoryOf l) = memoryOf (l ++ rs).
  Proof. intros. unfold Rules.memoryOf. now rewrite fold_left_app. Qed.

  Lemma lawful_more : forall l rs, lawful proposal on l = true -> quiet rs ->
    lawful proposal on (l ++ rs) = true.
  Proof. intros l rs L Q. unfold lawful in *. rewrite lawfulFrom_app, L. now apply quiet_is_lawful.
  Qed.

  Lemma somebody : exists m, In m honestOnes.
  Proof.
    destruct (outsider (seq 0 n) faulty) as [m [M O]]; [apply seq_NoDup | rewrite seq_length;
      lia |].
    exists m. apply honestOnes_iff. apply in_seq in M. split; [lia | assumption].
  Qed.

  (** The honest members can always leave the highest view by skipping it. *)
  Lemma skip_one : forall s W, sound s -> awake s -> Top s W ->
    exists t, leads s t /\ mute t = mute s /\ Top t (S W) /\ Fresh t (S W).
  Proof.
    intros s W S A T. destruct (parent_exists s W S T) as [p [x P]]. set (K := gathered W p x).
    assert (F : forall m, In m honestOnes -> forall c, In (Certified c) (logOf s m ++ K) ->
      certified s c = true /\ viewOf c < W).
    { intros m M c I. apply in_app_or in I as [I|I];
        [now apply (log_is_fine s W m) | eapply gathered_true; eauto]. }
    assert (G : forall m, In m honestOnes -> lawful proposal on (logOf s m ++ K) = true).
    { intros m M. apply lawful_more; [now apply (log_is_fine s W m) | apply gathered_quiet]. }
    pose proof T as [O _].
    destruct (all_add honestOnes s (fun _ => K ++ [Voted (SKIP W)])) as [t [L [M X]]];
      [apply honestOnes_nodup | |].
    { intros m I. split; [now apply A|]. split.
      - rewrite lawfulFrom_app, (quiet_is_lawful K) by apply gathered_quiet. rewrite memory_after.
        simpl. rewrite andb_true_r.
        destruct (ready s W p x (logOf s m ++ K) S P (F m I)) as [U [V [Z _]]]; [intros r R;
          apply in_or_app; now right|].
        unfold allows, R4, R5, R6, obey, allRules in *. rewrite Z, U, Nat.eqb_refl. simpl.
        repeat (apply andb_true_iff; split).
        + apply Nat.ltb_lt. destruct P as [P _]. lia.
        + apply negb_true_iff. unfold voted.
          destruct (existsb (commitIn W) _) eqn:E; [exfalso | reflexivity].
          apply existsb_exists in E as [y [Y E]]. apply own_is_written in Y.
          destruct y as [v b|v b|v]; try discriminate. apply Nat.eqb_eq in E. subst v.
          apply (vote_is_not_ahead proposal _ _ W) in Y as [_ Y];
            [now apply (Y b) | now apply G | assumption | intros c J; now apply (F m I)].
        + apply negb_true_iff. destruct (existsb (prepareIn W) _) eqn:E; [exfalso | reflexivity].
          apply existsb_exists in E as [y [Y E]]. apply held_is_written in Y.
          apply (F m I) in Y as [_ Y].
          destruct y as [v b|v b|v]; try discriminate. apply Nat.eqb_eq in E. simpl in Y. lia.
      - intros c J. apply in_app_or in J as [J|[J|[]]]; [eapply gathered_true;
          eauto | discriminate]. }
    assert (C : certified t (SKIP W) = true).
    { apply honest_quorum. intros m I. apply (X m I). apply in_or_app. right. now left. }
    destruct (all_add honestOnes t (fun _ => [Certified (SKIP W)])) as [u [L' [M' X']]];
      [apply honestOnes_nodup | |].
    { intros m I. split; [rewrite M; now apply A|]. split; [reflexivity|]. intros c [J|[]].
      now inversion J; subst. }
    assert (E : forall m, In m honestOnes ->
      logOf u m = (logOf s m ++ K) ++ [Voted (SKIP W); Certified (SKIP W)]).
    { intros m I. destruct (X' m I) as [-> _]. destruct (X m I) as [-> _].
      now rewrite <- !app_assoc. }
    exists u. split; [eapply leads_trans; eauto|]. split; [congruence|]. split.
    - split; [lia|]. split.
      + intros c [m [I J]]. rewrite (E m I) in J.
        apply in_app_or in J as [J|[J|[J|[]]]]; [|discriminate|].
        * apply (F m I) in J as [_ J]. lia.
        * inversion J. simpl. lia.
      + right. destruct somebody as [m I]. exists (SKIP W). split; [|reflexivity]. exists m.
        split; [assumption|].
        rewrite (E m I). apply in_or_app. right. right. now left.
    - intros m y I J. rewrite (E m I) in J.
      apply in_app_or in J as [J|[J|[J|[]]]]; [| |discriminate].
      + apply (vote_is_not_ahead proposal _ _ W) in J as [J _];
          [lia | now apply G | assumption | intros c Y; now apply (F m I)].
      + inversion J. simpl. lia.
  Qed.

  (** In a view where nobody honest voted yet they can commit a block. *)
  Lemma commit_one : forall s W, sound s -> awake s -> Top s W -> Fresh s W ->
    exists t b, leads s t /\ view (headerOf b) = W /\ certified t (COMMIT W b) = true.
  Proof.
    intros s W S A T N. destruct (parent_exists s W S T) as [p [x P]]. set (K := gathered W p x).
    destruct (anyBlock (Header W x p (Datatypes.S (height (headerOf x))))) as [b [Nb Hb]].
    assert (H : headerOf b = Header W x p (Datatypes.S (height (headerOf x)))).
    { unfold Rules.headerOf at 1. apply Nat.eqb_neq in Nb. now rewrite Nb. }
    assert (F : forall m, In m honestOnes ->
      forall c, In (Certified c) (logOf s m ++ K ++ [Block b]) ->
      certified s c = true /\ viewOf c < W).
    { intros m M c I. apply in_app_or in I as [I|I]; [now apply (log_is_fine s W m)|].
      apply in_app_or in I as [I|[I|[]]]; [eapply gathered_true; eauto | discriminate]. }
    assert (Q : quiet (K ++ [Block b])).
    { intros y I. apply in_app_or in I as [I|[I|[]]];
        [now apply gathered_quiet in I | discriminate]. }
    assert (O : forall m y, In m honestOnes ->
      In y (own (memoryOf (logOf s m ++ K ++ [Block b]))) -> viewOf y < W).
    { intros m y I J. apply own_is_written in J.
      apply in_app_or in J as [J|J]; [now apply (N m) | now apply Q in J]. }
    destruct (all_add honestOnes s (fun _ => (K ++ [Block b]) ++ [Voted (PREPARE W b)])) as [t [L [M
      X]]]; [apply honestOnes_nodup | |].
    { intros m I. split; [now apply A|]. split.
      - rewrite lawfulFrom_app, (quiet_is_lawful (K ++ [Block b]) _ Q), memory_after. simpl.
        rewrite andb_true_r.
        destruct (ready s W p x (logOf s m ++ K ++ [Block b]) S P (F m I)) as [U [V [Z Y]]];
          [intros r R; apply in_or_app; right; apply in_or_app; now left|].
        destruct (Y (headerOf b)) as [Y1 [Y2 Y3]]; try (rewrite H; reflexivity).
        unfold allows, R2, R5, R6, obey, allRules in *. rewrite Z, U, Y1, Y2, Y3, H, !Nat.eqb_refl.
        simpl.
        repeat (apply andb_true_iff; split); auto.
        + apply Nat.ltb_lt. destruct P as [P _]. lia.
        + apply negb_true_iff. unfold voted.
          destruct (existsb (prepareIn W) _) eqn:E; [exfalso | reflexivity].
          apply existsb_exists in E as [y [J E]]. apply O in J; [|assumption].
          destruct y as [v c|v c|v]; try discriminate. apply Nat.eqb_eq in E. simpl in J. lia.
        + apply negb_true_iff. unfold voted.
          destruct (existsb (same (SKIP W)) _) eqn:E; [exfalso | reflexivity].
          apply existsb_exists in E as [y [J E]]. apply O in J; [|assumption]. apply same_iff in E.
          subst y. simpl in J. lia.
        + apply Nat.ltb_lt. now destruct P as [P _].
        + apply existsb_exists. exists b. split; [|apply Nat.eqb_refl]. apply block_is_kept.
          apply in_or_app. right. apply in_or_app. right. now left.
      - intros c J. apply in_app_or in J as [J|[J|[]]]; [|discriminate]. apply (F m I).
        apply in_or_app. now right. }
    assert (C : certified t (PREPARE W b) = true).
    { apply honest_quorum. intros m I. apply (X m I). apply in_or_app. right. now left. }
    assert (St : sound t) by (eapply leads_sound; eauto).
    destruct (all_add honestOnes t (fun _ => [Certified (PREPARE W b);
      Voted (COMMIT W b)])) as [u [L' [_ X']]]; [apply honestOnes_nodup | |].
    { intros m I. split; [rewrite M; now apply A|].
      split; [|intros c [J|[J|[]]]; [now inversion J; subst | discriminate]].
      destruct (X m I) as [E _]. set (l := logOf t m ++ [Certified (PREPARE W b)]).
      change (allows proposal on (take on (memoryOf (logOf t m)) (Certified (PREPARE W b))) (COMMIT
        W b) && true = true).
      rewrite andb_true_r, <- memoryOf_app. fold l.
      assert (Fl : forall c, In (Certified c) l ->
        certified t c = true /\ (viewOf c < W \/ c = PREPARE W b)).
      { intros c J. unfold l in J. rewrite E in J.
        apply in_app_or in J as [J|[J|[]]]; [|inversion J; subst; auto].
        rewrite app_assoc in J. apply in_app_or in J as [J|[J|[]]]; [|discriminate].
        apply (F m I) in J as [J1 J2]. split; [eapply leads_certified; eauto | now left]. }
      assert (Vl : committedView (memoryOf l) < W).
      { destruct (committed_has_reason l) as [[-> _]|[_ J]]; [destruct P; lia|].
        apply held_is_written, Fl in J as [_ [J|J]]; [assumption | discriminate]. }
      assert (Ol : forall y, In y (own (memoryOf l)) -> viewOf y < W \/ y = PREPARE W b).
      { intros y J. apply own_is_written in J. unfold l in J. rewrite E in J.
        apply in_app_or in J as [J|[J|[]]]; [|discriminate].
        apply in_app_or in J as [J|J]; [left; now apply (N m)|].
        apply in_app_or in J as [J|[J|[]]]; [now apply Q in J|].
        right. now inversion J. }
      unfold allows, R3, R5, R6, obey. rewrite (not_stopped t l St) by (intros; now apply Fl).
      cbn [allRules negb].
      repeat (apply andb_true_iff; split).
      + reflexivity.
      + now apply Nat.ltb_lt.
      + apply holds_iff. apply held_is_kept; [apply in_or_app; right; now left | exact Vl].
      + apply negb_true_iff. unfold voted.
        destruct (existsb (commitIn W) _) eqn:D; [exfalso | reflexivity].
        apply existsb_exists in D as [y [J D]]. apply Ol in J as [J| ->]; [|discriminate].
        destruct y as [v c|v c|v]; try discriminate. apply Nat.eqb_eq in D. simpl in J. lia.
      + apply negb_true_iff. unfold voted.
        destruct (existsb (same (SKIP W)) _) eqn:D; [exfalso | reflexivity].
        apply existsb_exists in D as [y [J D]]. apply same_iff in D. subst y.
        apply Ol in J as [J|J]; [simpl in J; lia | discriminate].
      + apply existsb_exists. exists b. split; [|apply Nat.eqb_refl]. apply block_is_kept. unfold l.
        rewrite E.
        rewrite !in_app_iff. left. right. left. right. now left. }
    exists u, b. split; [eapply leads_trans; eauto|]. split; [now rewrite H|].
    apply honest_quorum. intros m I. apply (X' m I). right. now left.
  Qed.

  (** Whatever happened: from some view on, the honest members can make a block of any view final,
      whoever proposes in it. *)
  Theorem never_locked : forall actions s, run start actions = Some s -> awake s ->
    exists W, forall v, W <= v -> exists t b,
      leads s t /\ view (headerOf b) = v /\ certified t (COMMIT v b) = true.
  Proof.
    intros actions s R A. assert (S : sound s) by (eapply (runs_are_sound proposal on n f faulty);
      eauto; reflexivity).
    destruct (top_exists s) as [W T]. exists (Datatypes.S W).
    assert (X : forall k, exists t, leads s t /\ mute t = mute s /\ Top t (Datatypes.S W + k) /\
      Fresh t (Datatypes.S W + k)).
    { induction k as [|k [t [L [M [T' _]]]]]; [rewrite Nat.add_0_r; now apply skip_one|].
      destruct (skip_one t (Datatypes.S W + k)) as [u [L' [M' [T'' N]]]]; [eapply leads_sound;
        eauto | intros m I; rewrite M; now apply A | assumption |].
      exists u. rewrite <- plus_n_Sm.
      repeat split; try assumption; try apply T''; [eapply leads_trans; eauto | congruence]. }
    intros v V. destruct (X (v - Datatypes.S W)) as [t [L [M [T' N]]]].
    replace (Datatypes.S W + (v - Datatypes.S W)) with v in * by lia.
    destruct (commit_one t v) as [u [b [L' [H C]]]]; [eapply leads_sound; eauto | intros m I;
      rewrite M; now apply A | assumption | assumption |].
    exists u, b. split; [eapply leads_trans; eauto | auto].
  Qed.
End Progress.
