(** What the rules imply for a whole log, although a replica forgets: [memoryOf] drops votes and
    certificates, the log keeps them. Every lemma names the rules that it needs; all others may be
    off. *)
From Coq Require Import List Arith Bool Lia.
From Shardnet Require Import Rules.
Import ListNotations.

Lemma same_iff : forall x y, same x y = true <-> x = y.
Proof.
  intros [v b|v b|v] [w c|w c|w]; simpl; split; intro H; try discriminate;
    try (apply andb_true_iff in H as [H1 H2]; apply Nat.eqb_eq in H1; apply Nat.eqb_eq in H2;
      congruence);
    try (apply Nat.eqb_eq in H; congruence);
    inversion H; rewrite ?Nat.eqb_refl; reflexivity.
Qed.

Lemma holds_iff : forall m c, holds m c = true <-> In c (held m).
Proof.
  intros m c. unfold holds. rewrite existsb_exists. split.
  - intros [x [Hx E]]. apply same_iff in E. now subst.
  - intro H. exists c. split; [assumption | now apply same_iff].
Qed.

Section Member.
  Variable proposal : Hash -> header.
  Variable on : rule -> bool.
  Notation lawful := (lawful proposal on).
  Notation allows := (allows proposal on).
  Notation headerOf := (headerOf proposal).
  Notation take := (take on).
  Notation memoryOf := (memoryOf on).

  Lemma memoryOf_app : forall l r, memoryOf (l ++ [r]) = take (memoryOf l) r.
  Proof. intros. unfold Rules.memoryOf. now rewrite fold_left_app. Qed.

  (** Reading never invents: what is remembered was written. *)
  Lemma held_is_written : forall l c, In c (held (memoryOf l)) -> In (Certified c) l.
  Proof.
    intros l. induction l as [|r l IH] using rev_ind; intros c H; [destruct H|].
    rewrite memoryOf_app in H. apply in_or_app.
    destruct r as [b|d|x]; simpl in H; auto.
    destruct (viewOf d <=? committedView (memoryOf l)).
    - destruct (on R6_old_ignored); simpl in H; auto. destruct H as [<-|H]; simpl; auto.
    - destruct d; simpl in H; destruct H as [<-|H]; simpl; auto. apply filter_In in H as [H _].
      auto.
  Qed.

  Lemma blocks_are_written : forall l b, In b (blocks (memoryOf l)) -> In (Block b) l.
  Proof.
    intros l. induction l as [|r l IH] using rev_ind; intros b H; [destruct H|].
    rewrite memoryOf_app in H. apply in_or_app.
    destruct r as [c|d|x]; simpl in H; auto.
    - destruct H as [<-|H]; simpl; auto.
    - destruct (viewOf d <=? committedView (memoryOf l));
        [destruct (on R6_old_ignored) | destruct d]; simpl in H; auto.
  Qed.

  (** Reading forgets only at or below the committed view. *)
  Lemma own_is_kept : forall l x, In (Voted x) l ->
    committedView (memoryOf l) < viewOf x -> In x (own (memoryOf l)).
  Proof.
    intros l. induction l as [|r l IH] using rev_ind; intros x H V; [destruct H|].
    rewrite memoryOf_app in *. apply in_app_or in H as [H|[->|[]]]; [|simpl; auto].
    destruct r as [b|d|y]; simpl in *; auto.
    destruct (viewOf d <=? committedView (memoryOf l)) eqn:E.
    - destruct (on R6_old_ignored); simpl in *; auto.
    - apply Nat.leb_gt in E. destruct d; simpl in *; auto.
      apply filter_In. split; [apply IH; [assumption | lia] | now apply Nat.ltb_lt].
  Qed.

  Lemma held_is_kept : forall l c, In (Certified c) l ->
    committedView (memoryOf l) < viewOf c -> In c (held (memoryOf l)).
  Proof.
    intros l. induction l as [|r l IH] using rev_ind; intros c H V; [destruct H|].
    rewrite memoryOf_app in *. apply in_app_or in H as [H|[->|[]]].
    - destruct r as [b|d|y]; simpl in *; auto.
      destruct (viewOf d <=? committedView (memoryOf l)) eqn:E.
      + destruct (on R6_old_ignored); simpl in *; auto.
      + apply Nat.leb_gt in E. destruct d; simpl in *; auto.
        right. apply filter_In. split; [apply IH; [assumption | lia] | apply Nat.leb_le; lia].
    - simpl in *. destruct (viewOf c <=? committedView (memoryOf l)) eqn:E.
      + apply Nat.leb_le in E. destruct (on R6_old_ignored); simpl in *; [lia | now left].
      + destruct c; simpl; now left.
  Qed.


  Lemma lawfulFrom_app : forall l m k,
    lawfulFrom proposal on m (l ++ k) = lawfulFrom proposal on m l && lawfulFrom proposal on
      (fold_left take l m) k.
  Proof.
    induction l as [|r l IH]; intros m k; simpl; [reflexivity|]. rewrite IH. now rewrite andb_assoc.
  Qed.

  Lemma lawful_app : forall l r, lawful (l ++ [r]) = lawful l && follows proposal on (memoryOf l) r.
  Proof. intros. unfold Rules.lawful. rewrite lawfulFrom_app. simpl. now rewrite andb_true_r. Qed.

  (** A log that lost its end is lawful still: this is all that a crash can do to it. *)
  Lemma lawful_prefix : forall l k, lawful (l ++ k) = true -> lawful l = true.
  Proof. intros l k H. unfold Rules.lawful in *. rewrite lawfulFrom_app in H.
  now apply andb_true_iff in H as [H _]. Qed.

  Lemma vote_was_allowed : forall l x, lawful l = true -> In (Voted x) l ->
    exists before after, l = before ++ Voted x :: after /\ allows (memoryOf before) x = true.
  Proof.
    intros l x L H. apply in_split in H as [before [after ->]]. exists before, after.
    split; [reflexivity|].
    change (Voted x :: after) with ([Voted x] ++ after) in L. rewrite app_assoc in L.
    apply lawful_prefix in L. rewrite lawful_app in L. now apply andb_true_iff in L as [_ L].
  Qed.

  (** Every certificate at hand is below the current view. *)
  Lemma held_is_past : forall l c, In c (held (memoryOf l)) -> viewOf c < current (memoryOf l).
  Proof.
    intros l. induction l as [|r l IH] using rev_ind; intros c H; [destruct H|].
    rewrite memoryOf_app in *. destruct r as [b|d|x]; simpl in *; auto.
    assert (K : c = d \/ In c (held (memoryOf l)) ->
      viewOf c < max (current (memoryOf l)) (S (viewOf d))).
    { intros [->|I]; [lia | apply IH in I; lia]. }
    destruct (viewOf d <=? committedView (memoryOf l)).
    - destruct (on R6_old_ignored); simpl in *; [auto|]. destruct H as [<-|H]; auto.
    - destruct d; simpl in *; destruct H as [<-|H]; auto. apply filter_In in H as [H _]. auto.
  Qed.

  Ltac conditions := repeat match goal with [ H : _ && _ = true |- _ ] => apply andb_true_iff in H
    as [? ?] end.

  Lemma allowed_above_committed : forall m x, on R6_above_committed = true -> allows m x = true ->
    committedView m < viewOf x.
  Proof.
    intros m x O A. unfold Rules.allows, R6, obey in A. rewrite O in A. conditions.
    now apply Nat.ltb_lt.
  Qed.

  Lemma voted_not : forall m what x, negb (voted m what) = true -> In x (own m) -> what x = false.
  Proof.
    intros m what x H I. apply negb_true_iff in H. unfold voted in H.
    destruct (what x) eqn:E; [|reflexivity]. rewrite <- H. symmetry. apply existsb_exists. eauto.
  Qed.

  (** [y] was checked when [x] was in the log, and remembered. *)
  Definition checkedAfter (x y : vote) : Prop := exists before,
    lawful before = true /\ In (Voted x) before /\ In x (own (memoryOf before))
    /\ committedView (memoryOf before) < viewOf y /\ allows (memoryOf before) y = true.

  (** Of two votes of a log one was written first, and R6 is why it was not forgotten when the other
      one was checked. *)
  Lemma remembered : forall l x y, on R6_above_committed = true ->
    lawful l = true -> In (Voted x) l -> In (Voted y) l -> viewOf x = viewOf y -> x <> y ->
    checkedAfter x y \/ checkedAfter y x.
  Proof.
    intros l x y R6on L Hx Hy V D.
    assert (later : forall x y before after, viewOf x = viewOf y ->
      lawful (before ++ Voted y :: after) = true ->
      In (Voted x) before -> checkedAfter x y).
    { clear - R6on. intros x y before after V L Hx. exists before.
      change (Voted y :: after) with ([Voted y] ++ after) in L. rewrite app_assoc in L.
      apply lawful_prefix in L. rewrite lawful_app in L. apply andb_true_iff in L as [L A].
      simpl in A.
      pose proof (allowed_above_committed _ _ R6on A) as C.
      repeat split; auto. apply own_is_kept; [assumption | now rewrite V]. }
    apply in_split in Hx as [before [after ->]].
    apply in_app_or in Hy as [Hy|[Hy|Hy]].
    - right. eapply later; eauto.
    - inversion Hy. contradiction.
    - left. apply in_split in Hy as [between [rest ->]].
      change (before ++ Voted x :: between ++ Voted y :: rest) with (before ++ (Voted x :: between)
        ++ Voted y :: rest) in L.
      rewrite app_assoc in L. eapply later; eauto. apply in_or_app. right. now left.
  Qed.

  (** One PREPARE in a view, for ever. *)
  Lemma one_prepare : forall l v b c, on R6_above_committed = true -> on R2_one_prepare = true ->
    lawful l = true -> In (Voted (PREPARE v b)) l -> In (Voted (PREPARE v c)) l -> b = c.
  Proof.
    intros l v b c A O L Hb Hc. destruct (Nat.eq_dec b c) as [|D]; [assumption|exfalso].
    assert (refused : forall b c, checkedAfter (PREPARE v b) (PREPARE v c) -> False).
    { clear - O. intros b c [before [_ [_ [I [_ H]]]]]. unfold Rules.allows, R2, obey in H.
      rewrite O in H. conditions.
      match goal with [ N : negb (voted _ (prepareIn v)) = true |- _ ] => apply (voted_not _ _ _ N)
        in I end.
      simpl in I. now rewrite Nat.eqb_refl in I. }
    destruct (remembered l (PREPARE v b) (PREPARE v c)); eauto. congruence.
  Qed.

  (** Who sent COMMIT held the PREPARE certificate. *)
  Lemma commit_was_prepared : forall l v b, on R3_prepared = true ->
    lawful l = true -> In (Voted (COMMIT v b)) l -> In (Certified (PREPARE v b)) l.
  Proof.
    intros l v b O L H. apply vote_was_allowed in H as [before [after [-> A]]]; [|assumption].
    unfold Rules.allows, R3, obey in A. rewrite O in A. conditions.
    apply in_or_app. left. apply held_is_written. now apply holds_iff.
  Qed.

  (** COMMIT and SKIP in one view exclude each other for ever, whichever came first. Three rules
      keep SKIP from following COMMIT, and one is enough. *)
  Lemma commit_excludes_skip : forall l v b, on R6_above_committed = true ->
    on R3_prepared = true ->
    on R3_not_after_skip = true -> on R4_not_after_commit || on R4_not_prepared || on
      R0_current_view = true ->
    lawful l = true -> In (Voted (COMMIT v b)) l -> In (Voted (SKIP v)) l -> False.
  Proof.
    intros l v b A O R3on R4on L Hc Hs.
    destruct (remembered l (COMMIT v b) (SKIP v)) as [[k [K [W [I [C H]]]]]|[k [K [W [I [C H]]]]]];
      auto; try discriminate;
      unfold Rules.allows, R3, R4, obey in H; rewrite ?R3on in H.
    - apply commit_was_prepared in W; [|assumption|assumption].
      apply held_is_kept in W; [|assumption].
      apply orb_true_iff in R4on as [R4on|R4on]; [apply orb_true_iff in R4on as [R4on|R4on]|];
        rewrite R4on in H; conditions.
      + match goal with [ N : negb (voted _ (commitIn v)) = true |- _ ] => apply (voted_not _ _ _ N)
          in I end.
        simpl in I. now rewrite Nat.eqb_refl in I.
      + match goal with [ N : negb (existsb (prepareIn v) _) = true |- _ ] => apply negb_true_iff in
          N; rename N into X end.
        enough (existsb (prepareIn v) (held (memoryOf k)) = true) by congruence.
        apply existsb_exists. eexists. split; [exact W|]. simpl. apply Nat.eqb_refl.
      + match goal with [ N : (v =? current _) = true |- _ ] => apply Nat.eqb_eq in N end.
        apply held_is_past in W. simpl in W. lia.
    - conditions. match goal with [ N : negb (voted _ (same _)) = true |- _ ] => apply (voted_not _
        _ _ N) in I end.
      simpl in I. now rewrite Nat.eqb_refl in I.
  Qed.

  Lemma vote_above_zero : forall l x, on R6_above_committed = true -> lawful l = true ->
    In (Voted x) l -> 0 < viewOf x.
  Proof.
    intros l x O L H. apply vote_was_allowed in H as [before [after [-> A]]]; [|assumption].
    apply allowed_above_committed in A; [lia | assumption].
  Qed.

  (** Who sent PREPARE held what justifies the block: its parent's certificate and one SKIP
      certificate for every view between. *)
  Lemma prepare_was_justified : forall l v b,
    on R2_view_of_block = true -> on R2_parent_certified = true -> on R2_gap_skipped = true ->
    lawful l = true -> In (Voted (PREPARE v b)) l ->
    let h := headerOf b in
    view h = v /\ parentView h < v
    /\ (parentView h = 0 /\ parent h = genesis
        \/ In (Certified (PREPARE (parentView h) (parent h))) l
        \/ In (Certified (COMMIT (parentView h) (parent h))) l)
    /\ forall w, parentView h < w < v -> In (Certified (SKIP w)) l.
  Proof.
    intros l v b O1 O2 O3 L H h. subst h.
    apply vote_was_allowed in H as [before [after [-> A]]]; [|assumption].
    unfold Rules.allows, R2, obey in A. rewrite O1, O2, O3 in A. conditions.
    repeat match goal with [ E : (_ =? _) = true |- _ ] => apply Nat.eqb_eq in E
                         | [ E : (_ <? _) = true |- _ ] => apply Nat.ltb_lt in E end.
    split; [assumption|]. split; [lia|]. split.
    - match goal with [ C : parentCertified _ _ = true |- _ ] => unfold parentCertified in C;
        rename C into P end.
      destruct (parentView (headerOf b) =? 0) eqn:E.
      + apply Nat.eqb_eq in E. apply Nat.eqb_eq in P. auto.
      + apply orb_true_iff in P as [P|P]; apply holds_iff in P; apply held_is_written in P; right;
          [left|right];
          apply in_or_app; now left.
    - intros w W. match goal with [ C : gapSkipped _ _ = true |- _ ] => unfold gapSkipped in C;
        rename C into G end.
      rewrite forallb_forall in G. apply in_or_app. left. apply held_is_written. apply holds_iff.
      apply G.
      apply in_seq. lia.
  Qed.

  Lemma prepare_has_height : forall l v b, on R2_height = true -> lawful l = true ->
    In (Voted (PREPARE v b)) l ->
    height (headerOf b) = S (height (headerOf (parent (headerOf b)))).
  Proof.
    intros l v b O L H. apply vote_was_allowed in H as [before [after [-> A]]]; [|assumption].
    unfold Rules.allows, R2, obey in A. rewrite O in A. conditions. now apply Nat.eqb_eq.
  Qed.

  Lemma prepare_has_block : forall l v b, on R2_block_held = true -> lawful l = true ->
    In (Voted (PREPARE v b)) l -> In (Block b) l.
  Proof.
    intros l v b O L H. apply vote_was_allowed in H as [before [after [-> A]]]; [|assumption].
    unfold Rules.allows, R2, obey in A. rewrite O in A. conditions.
    apply in_or_app. left. apply blocks_are_written.
    match goal with [ X : existsb _ _ = true |- _ ] => apply existsb_exists in X;
      destruct X as [c [I E]] end.
    apply Nat.eqb_eq in E. now subst.
  Qed.
End Member.
