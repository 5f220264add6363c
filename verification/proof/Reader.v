(** The reader of logs: it names the rules that a vote breaks, and names none exactly when Rules.v
    allows the vote. The audit's vote-rules.ts is the same in TypeScript. *)
From Coq Require Import List Arith Bool Btauto Extraction ExtrOcamlBasic ExtrOcamlNatInt.
From Shardnet Require Import Rules.
Import ListNotations.

Definition everyRule (_ : rule) : bool := true.

Section Reader.
  Variable proposal : Hash -> header.

  Definition verdicts (m : memory) (x : vote) : list (rule * bool) :=
    match x with
    | PREPARE v b =>
        let h := headerOf proposal b in
        [ (R0_current_view, v =? current m);
          (R2_one_prepare, negb (voted m (prepareIn v)));
          (R2_not_after_skip, negb (voted m (same (SKIP v))));
          (R2_view_of_block, (view h =? v) && (parentView h <? view h));
          (R2_parent_certified, parentCertified m h);
          (R2_parent_not_below, parentNotBelow m h);
          (R2_gap_skipped, gapSkipped m h);
          (R2_height, height h =? S (height (headerOf proposal (parent h))));
          (R2_block_held, existsb (Nat.eqb b) (blocks m)) ]
    | COMMIT v b =>
        [ (R3_prepared, holds m (PREPARE v b));
          (R3_one_commit, negb (voted m (commitIn v)));
          (R3_not_after_skip, negb (voted m (same (SKIP v))));
          (R2_block_held, existsb (Nat.eqb b) (blocks m)) ]
    | SKIP v =>
        [ (R0_current_view, v =? current m);
          (R4_not_after_commit, negb (voted m (commitIn v)));
          (R4_not_prepared, negb (existsb (prepareIn v) (held m))) ]
    end ++ [ (R5_alarm, negb (stopped m)); (R6_above_committed, committedView m <? viewOf x) ].

  Definition failed (l : list (rule * bool)) : list rule :=
    map fst (filter (fun one => negb (snd one)) l).

  Definition broken (m : memory) (x : vote) : list rule := failed (verdicts m x).

  Lemma none_failed : forall l, failed l = [] <-> forallb snd l = true.
  Proof.
    unfold failed. induction l as [|[r [|]] l IH]; simpl; [tauto | exact IH | split; discriminate].
  Qed.

  Theorem reader_is_exact : forall m x, broken m x = [] <-> allows proposal everyRule m x = true.
  Proof.
    intros m x. unfold broken. rewrite none_failed. apply eq_iff_eq_true.
    destruct x; cbv [verdicts app forallb snd allows R2 R3 R4 R5 R6 obey everyRule]; btauto.
  Qed.
End Reader.

(** R6: a certificate at or below the committed view can raise the alarm, and nothing else. *)
Theorem old_certificate_changes_nothing : forall m c, viewOf c <= committedView m ->
  exists alarm, take everyRule m (Certified c)
    = Memory (current m) (committedView m) (committedBlock m) (own m) (held m) (blocks m) alarm.
Proof. intros m c H. apply Nat.leb_le in H. simpl. rewrite H. eexists. reflexivity. Qed.

Extraction "reader.ml" broken take everyRule newborn.
