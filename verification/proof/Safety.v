(** No shard ever forks: the "Safety" argument of protocol/docs/consensus.md, for any n >= 3f + 1, any f
    faulty members that do anything, any schedule, losses, delays and crashes. *)
From Coq Require Import List Arith Bool Lia.
From Shardnet Require Import Rules Member Network.
Import ListNotations.

(** The rules that safety rests on. All others may be on or off. *)
Definition safetyRules : list rule :=
  [ R2_one_prepare; R2_view_of_block; R2_parent_certified; R2_gap_skipped;
    R3_prepared; R3_not_after_skip; R6_above_committed;
    durable_before_it_counts; certificate_checked; activation_record ].

(** [b] is [c] or one of its ancestors. *)
Inductive extends (proposal : Hash -> header) (b : Hash) : Hash -> Prop :=
| itself : extends proposal b b
| child : forall c, c <> genesis -> extends proposal b (parent (headerOf proposal c)) ->
  extends proposal b c.

(** ** Counting *)

Lemma outsider : forall Q away : list member, NoDup Q -> length away < length Q ->
  exists m, In m Q /\ ~ In m away.
Proof.
  intros Q away N L. destruct (existsb (fun m => negb (existsb (Nat.eqb m) away)) Q) eqn:E.
  - apply existsb_exists in E as [m [M X]]. exists m. split; [assumption|]. intro I.
    apply negb_true_iff in X. enough (existsb (Nat.eqb m) away = true) by congruence.
    apply existsb_exists. exists m. now rewrite Nat.eqb_refl.
  - exfalso. assert (I : incl Q away).
    { intros m M. destruct (existsb (Nat.eqb m) away) eqn:X.
      - apply existsb_exists in X as [k [K E']]. apply Nat.eqb_eq in E'. now subst.
      - enough (existsb (fun m => negb (existsb (Nat.eqb m) away)) Q = true) by congruence.
        apply existsb_exists. exists m. now rewrite X. }
    apply NoDup_incl_length in I; [lia | assumption].
Qed.

Lemma filter_halves : forall (p : member ->
  bool) l, length (filter p l) + length (filter (fun m => negb (p m)) l) = length l.
Proof. intros p l. induction l as [|m l IH]; simpl; [reflexivity|]. destruct (p m); simpl; lia. Qed.

Section Safety.
  Variable proposal : Hash -> header.
  Variable on : rule -> bool.
  Variable n f : nat.
  Variable faulty : list member.

  Hypothesis committee : 3 * f + 1 <= n.
  Hypothesis atMost : length faulty <= f.
  Hypothesis rulesHold : forall r, In r safetyRules -> on r = true.
  Hypothesis oneOfThree : on R4_not_after_commit || on R4_not_prepared || on R0_current_view = true.

  Notation quorum := (n - f).
  Notation headerOf := (headerOf proposal).
  Notation certified := (certified n quorum).
  Notation sound := (sound proposal on n quorum faulty).
  Notation run := (run proposal on n quorum faulty).
  Notation extends := (extends proposal).

  Ltac rule := apply rulesHold; simpl; tauto.

  (** Whichever f members are away, somebody else signed. *)
  Lemma signed_by_other : forall s c away, certified s c = true -> length away <= f ->
    exists m, ~ In m away /\ In (m, c) (signed s).
  Proof.
    intros s c away C A. unfold Network.certified in C. apply Nat.leb_le in C.
    destruct (outsider (filter (signs s c) (seq 0 n)) away) as [m [M O]];
      [apply NoDup_filter, seq_NoDup | lia |].
    apply filter_In in M as [_ M]. exists m. split; [assumption | now apply signs_iff].
  Qed.

  (** Two quorums share an honest member. *)
  Lemma quorums_meet : forall s c d, certified s c = true -> certified s d = true ->
    exists m, ~ In m faulty /\ In (m, c) (signed s) /\ In (m, d) (signed s).
  Proof.
    intros s c d C D. unfold Network.certified in *. apply Nat.leb_le in C. apply Nat.leb_le in D.
    pose proof (filter_halves (signs s d) (seq 0 n)) as H. rewrite seq_length in H.
    destruct (outsider (filter (signs s c) (seq 0 n)) (faulty ++ filter (fun m => negb (signs s d
      m)) (seq 0 n)))
      as [m [M O]]; [apply NoDup_filter, seq_NoDup | rewrite app_length; lia |].
    apply filter_In in M as [M S]. rewrite in_app_iff in O. exists m.
    split; [tauto|]. split; [now apply signs_iff|]. apply signs_iff.
    destruct (signs s d m) eqn:X; [reflexivity|]. exfalso. apply O. right. apply filter_In.
    now rewrite X.
  Qed.

  (** An honest member's signature is a vote in its log, and that log is lawful. *)
  Lemma voted_lawfully : forall s m x, sound s -> ~ In m faulty -> In (m, x) (signed s) ->
    In (Voted x) (logOf s m) /\ lawful proposal on (logOf s m) = true.
  Proof.
    intros s m x S M I. destruct (S m M) as [L _ D]. split; [|assumption]. apply in_or_app. left.
    now apply D.
  Qed.

  (** ** (a) One prepared block per view *)
  Lemma one_prepared_block : forall s v b c, sound s ->
    certified s (PREPARE v b) = true -> certified s (PREPARE v c) = true -> b = c.
  Proof.
    intros s v b c S B C. destruct (quorums_meet _ _ _ B C) as [m [M [Ib Ic]]].
    destruct (voted_lawfully _ _ _ S M Ib) as [Vb L].
    destruct (voted_lawfully _ _ _ S M Ic) as [Vc _].
    eapply (one_prepare proposal on); eauto; rule.
  Qed.

  (** ** (b) A commit certificate excludes a skip certificate of its view *)
  Lemma committed_is_not_skipped : forall s v b, sound s ->
    certified s (COMMIT v b) = true -> certified s (SKIP v) = true -> False.
  Proof.
    intros s v b S B C. destruct (quorums_meet _ _ _ B C) as [m [M [Ib Ic]]].
    destruct (voted_lawfully _ _ _ S M Ib) as [Vb L].
    destruct (voted_lawfully _ _ _ S M Ic) as [Vc _].
    apply (commit_excludes_skip proposal on (logOf s m) v b); try assumption; rule.
  Qed.

  (** A COMMIT certificate proves all that the PREPARE certificate of the same view and block does.
      *)
  Lemma committed_is_prepared : forall s v b, sound s -> certified s (COMMIT v b) = true ->
    certified s (PREPARE v b) = true /\ 0 < v.
  Proof.
    intros s v b S B. destruct (signed_by_other s _ faulty B) as [m [M I]]; [lia|].
    destruct (voted_lawfully _ _ _ S M I) as [V L]. split.
    - apply (certificates_are_true _ _ _ _ _ _ (S m M)).
      eapply (commit_was_prepared proposal on); eauto; rule.
    - change v with (viewOf (COMMIT v b)). eapply (vote_above_zero proposal on); eauto; rule.
  Qed.

  (** What a PREPARE certificate says about its block. *)
  Lemma prepared_is_justified : forall s w c, sound s -> certified s (PREPARE w c) = true ->
    let h := headerOf c in
    c <> genesis /\ parentView h < w
    /\ (parentView h = 0 /\ parent h = genesis \/ certified s (PREPARE (parentView h) (parent h)) =
      true)
    /\ forall v, parentView h < v < w -> certified s (SKIP v) = true.
  Proof.
    intros s w c S C h. subst h. destruct (signed_by_other s _ faulty C) as [m [M I]]; [lia|].
    destruct (voted_lawfully _ _ _ S M I) as [V L].
    pose proof (certificates_are_true _ _ _ _ _ _ (S m M)) as T.
    pose proof (prepare_was_justified proposal on (logOf s m) w c) as J. simpl in J.
    destruct J as [E [P [J G]]]; try assumption; try rule.
    split; [|split; [assumption|split]].
    - intros ->. unfold Rules.headerOf in *. simpl in *. lia.
    - destruct J as [J|[J|J]]; [now left | right; auto | right]. now apply committed_is_prepared, T.
    - intros v W. apply T, G, W.
  Qed.

  (** ** (c) Every block prepared in a view w >= v extends the block committed in v *)
  Lemma prepared_extends_committed : forall s v b, sound s -> certified s (COMMIT v b) = true ->
    forall w c, v <= w -> certified s (PREPARE w c) = true -> extends b c.
  Proof.
    intros s v b S B w. destruct (committed_is_prepared _ _ _ S B) as [Pb V].
    induction w as [w IH] using lt_wf_ind. intros c W C.
    destruct (Nat.eq_dec v w) as [<-|D].
    - rewrite (one_prepared_block _ _ _ _ S Pb C). apply itself.
    - destruct (prepared_is_justified _ _ _ S C) as [G [P [J K]]].
      assert (A : v <= parentView (headerOf c)).
      { apply Nat.nlt_ge. intro X. apply (committed_is_not_skipped s v b S B). apply K. lia. }
      apply child; [assumption|]. destruct J as [[J _]|J]; [lia|].
      now apply (IH (parentView (headerOf c))).
  Qed.

  (** ** (d) Agreement: two committed blocks are on one chain *)
  Theorem agreement_of_sound : forall s v b w c, sound s ->
    certified s (COMMIT v b) = true -> certified s (COMMIT w c) = true ->
      extends b c \/ extends c b.
  Proof.
    intros s v b w c S B C.
    destruct (committed_is_prepared _ _ _ S B) as [Pb _].
    destruct (committed_is_prepared _ _ _ S C) as [Pc _].
    destruct (Nat.le_ge_cases v w); [left | right]; eapply prepared_extends_committed; eauto.
  Qed.

  (** ** Every run *)

  Lemma runs_are_sound : forall actions s, run start actions = Some s -> sound s.
  Proof.
    intros actions s R. eapply (run_sound proposal on n quorum faulty);
      [rule | rule | rule | apply start_sound | exact R].
  Qed.

  (** A block is final when it or a descendant has a COMMIT certificate. *)
  Definition final (s : state) (b : Hash) : Prop :=
    exists v c, certified s (COMMIT v c) = true /\ extends b c.

  Theorem agreement : forall actions s v b w c, run start actions = Some s ->
    certified s (COMMIT v b) = true -> certified s (COMMIT w c) = true ->
      extends b c \/ extends c b.
  Proof. intros actions s v b w c R. apply agreement_of_sound. eapply runs_are_sound; eauto. Qed.

  (** The three pairs of certificates that stop a replica ([Replica.halt]) never exist. *)
  Theorem nobody_halts : forall actions s v b c, run start actions = Some s ->
    (certified s (PREPARE v b) = true -> certified s (PREPARE v c) = true -> b = c)
    /\ (certified s (COMMIT v b) = true -> certified s (COMMIT v c) = true -> b = c)
    /\ (certified s (COMMIT v b) = true -> certified s (SKIP v) = true -> False).
  Proof.
    intros actions s v b c R. apply runs_are_sound in R. split; [|split].
    - now apply one_prepared_block.
    - intros B C. apply committed_is_prepared in B as [B _]; [|assumption].
      apply committed_is_prepared in C as [C _]; [|assumption].
      eapply one_prepared_block; eauto.
    - now apply committed_is_not_skipped.
  Qed.

  (** What was final stays final, whatever happens next. *)
  Theorem final_stays : forall actions s more t b, run start actions = Some s ->
    run s more = Some t -> final s b -> final t b.
  Proof.
    intros actions s more t b _ R [v [c [C E]]]. exists v, c. split; [|assumption].
    eapply certified_grows; [|exact C]. eapply run_signed; eauto.
  Qed.

  (** ** Heights: these need R2_height too *)

  Section Heights.
    Hypothesis heights : on R2_height = true.
    Notation heightOf b := (height (headerOf b)).

    Definition prepared (s : state) (b : Hash) : Prop :=
      b = genesis \/ exists w, certified s (PREPARE w b) = true.

    Lemma parent_is_prepared : forall s c, sound s -> c <> genesis -> prepared s c ->
      prepared s (parent (headerOf c)) /\ heightOf c = S (heightOf (parent (headerOf c))).
    Proof.
      intros s c S G [->|[w C]]; [contradiction|]. split.
      - destruct (prepared_is_justified _ _ _ S C) as [_ [_ [[[_ J]|J] _]]]; [now left | right;
          eauto].
      - destruct (signed_by_other s _ faulty C) as [m [M I]]; [lia|].
        destruct (voted_lawfully _ _ _ S M I) as [V L].
        eapply (prepare_has_height proposal on); eauto.
    Qed.

    Lemma ancestor_is_lower : forall s b c, sound s -> extends b c -> prepared s c ->
      b = c \/ heightOf b < heightOf c.
    Proof.
      intros s b c S E. induction E as [|c G E IH]; intro P; [now left|].
      destruct (parent_is_prepared _ _ S G P) as [Q H]. right.
      destruct (IH Q) as [X|X]; [rewrite X|]; lia.
    Qed.

    Lemma one_ancestor_per_height : forall s b c d, sound s -> prepared s d ->
      extends b d -> extends c d -> heightOf b = heightOf c -> b = c.
    Proof.
      intros s b c d S P B. revert P. induction B as [|d G B IH]; intros P C H.
      - destruct (ancestor_is_lower _ _ _ S C P); [congruence | lia].
      - destruct (parent_is_prepared _ _ S G P) as [Q K]. inversion C as [|d' _ C']; subst.
        + destruct (ancestor_is_lower _ _ _ S B Q) as [X|X]; [rewrite X in H|]; lia.
        + now apply IH.
    Qed.

    Lemma extends_trans : forall b c d, extends b c -> extends c d -> extends b d.
    Proof. intros b c d B C. induction C; [assumption|]. now apply child. Qed.

    Theorem one_block_per_height : forall actions s b c, run start actions = Some s ->
      final s b -> final s c -> heightOf b = heightOf c -> b = c.
    Proof.
      intros actions s b c R [v [x [X B]]] [w [y [Y C]]] H. apply runs_are_sound in R.
      pose proof (committed_is_prepared _ _ _ R X) as [PX _].
      pose proof (committed_is_prepared _ _ _ R Y) as [PY _].
      destruct (agreement_of_sound _ _ _ _ _ R X Y) as [E|E].
      - eapply (one_ancestor_per_height s b c y); eauto; [right; eauto | eapply extends_trans;
          eauto].
      - eapply (one_ancestor_per_height s b c x); eauto; [right; eauto | eapply extends_trans;
          eauto].
    Qed.

    (** A client that saw a COMMIT certificate above b, at any moment of a run, never meets another
        block at that height. *)
    Theorem client_is_never_misled : forall actions s more t b c, run start actions = Some s ->
      run s more = Some t ->
      final s b -> final t c -> heightOf b = heightOf c -> b = c.
    Proof.
      intros actions s more t b c R M B C H.
      assert (R' : run start (actions ++ more) = Some t).
      { clear - R M. revert R. generalize start.
        induction actions as [|a rest IH]; simpl; intros u R.
        - now inversion R; subst.
        - destruct (step proposal on n quorum faulty u a); [now apply IH | discriminate]. }
      apply (one_block_per_height _ _ b c R');
        [exact (final_stays _ _ _ _ _ R M B) | assumption | assumption].
    Qed.

    (** A client that asks validators instead: f + 1 say so, each honest one only what a COMMIT
        certificate in its log proves. *)
    Theorem client_may_ask : forall actions s b says, run start actions = Some s -> NoDup says ->
      f < length says ->
      (forall m, In m says -> ~ In m faulty ->
        exists v c, In (Certified (COMMIT v c)) (logOf s m) /\ extends b c) -> final s b.
    Proof.
      intros actions s b says R N L A. apply runs_are_sound in R.
      destruct (outsider says faulty N) as [m [M O]]; [lia|]. destruct (A m M O) as [v [c [I E]]].
      exists v, c. split; [|assumption]. now apply (certificates_are_true _ _ _ _ _ _ (R m O)).
    Qed.
  End Heights.

  (** Why R2.5: whichever f members are away, faulty ones first, somebody else has every final block
      in its log. *)
  Theorem final_blocks_survive : forall actions s b away, on R2_block_held = true ->
    run start actions = Some s ->
    final s b -> b <> genesis -> incl faulty away -> length away <= f ->
    exists m, ~ In m away /\ In (Block b) (logOf s m).
  Proof.
    intros actions s b away O R [v [c [C E]]] G F A. apply runs_are_sound in R.
    apply committed_is_prepared in C as [C _]; [|assumption].
    assert (P : exists w, certified s (PREPARE w b) = true).
    { revert v C. induction E as [|c N E IH]; intros v C; [eauto|].
      destruct (prepared_is_justified _ _ _ R C) as [_ [_ [[[_ J]|J] _]]]; [|eauto].
      rewrite J in E. inversion E; subst; [contradiction | now elim H]. }
    destruct P as [w P]. destruct (signed_by_other s _ away P A) as [m [M I]]. exists m.
    split; [assumption|].
    assert (H : ~ In m faulty) by (intro X; apply M, F, X).
    destruct (voted_lawfully _ _ _ R H I) as [V L]. eapply (prepare_has_block proposal on); eauto.
  Qed.
End Safety.
