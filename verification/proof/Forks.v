(** Each rule taken away once: a run of the same model that ends with two final blocks at one
    height. Four members, f = 1, and the faulty member 0 signs whatever the others sign. The runs
    were found by random search and shortened; here they are checked. *)
From Coq Require Import List Arith Bool Lia.
From Shardnet Require Import Rules Network Safety.
Import ListNotations.

Scheme Equality for rule.
Definition without (off : list rule) (r : rule) : bool := negb (existsb (rule_beq r) off).

(** Block i + 1 has the i-th header of the table. *)
Definition blocksOf (table : list header) (b : Hash) : header :=
  nth (pred b) table (Header 0 genesis 0 0).

Inductive event := votes (m : member) (x : vote) | learns (m : member) (c : vote) | does (a :
  action).

Definition actionsOf (table : list header) (honest : list member) (events : list event) : list
  action :=
  flat_map (fun m => map (fun b => Write m (Block b)) (seq 1 (length table))) honest
  ++ flat_map (fun e => match e with
       | votes m x => [Byzantine 0 x; Write m (Voted x); Sync m 99; Send m x]
       | learns m c => [Write m (Certified c)]
       | does a => [a] end) events.

(** The block [k] steps below. *)
Fixpoint below (proposal : Hash -> header) (k : nat) (b : Hash) : Hash :=
  match k with 0 => b | S j => below proposal j (parent (headerOf proposal b)) end.
Fixpoint isAbove (proposal : Hash -> header) (k : nat) (b : Hash) : bool :=
  match k with 0 => true | S j => negb (b =? genesis) && isAbove proposal j (parent (headerOf
    proposal b)) end.

Lemma below_extends : forall p k b, isAbove p k b = true -> extends p (below p k b) b.
Proof.
  intros p k. induction k as [|k IH]; simpl; intros b H; [apply itself|].
  apply andb_true_iff in H as [G H]. apply negb_true_iff, Nat.eqb_neq in G. apply child; auto.
Qed.

(** Two different final blocks at one height: [i] steps below the block committed in [v], [j] steps
    below the one committed in [w]. *)
Definition showsFork (p : Hash -> header) (n q : nat) (s : option state) (v b i w c j : nat) : bool
  :=
  match s with
  | None => false
  | Some s => certified n q s (COMMIT v b) && certified n q s (COMMIT w c) && isAbove p i b &&
    isAbove p j c
      && negb (below p i b =? below p j c) && (height (headerOf p (below p i b)) =? height (headerOf
        p (below p j c)))
  end.

(** What [one_block_per_height] says can never be, for the given rules, committee and quorum. *)
Definition Fork (p : Hash -> header) (on : rule ->
  bool) (n q : nat) (faulty : list member) : Prop :=
  exists actions s v b w c x y, run p on n q faulty start actions = Some s
    /\ certified n q s (COMMIT v b) = true /\ certified n q s (COMMIT w c) = true
    /\ extends p x b /\ extends p y c /\ x <> y /\ height (headerOf p x) = height (headerOf p y).

Lemma showsFork_is_fork : forall p on n q faulty actions v b i w c j,
  showsFork p n q (run p on n q faulty start actions) v b i w c j = true -> Fork p on n q faulty.
Proof.
  intros p on n q faulty actions v b i w c j H. unfold showsFork in H.
  destruct (run p on n q faulty start actions) as [s|] eqn:R; [|discriminate].
  repeat match goal with [ H : _ && _ = true |- _ ] => apply andb_true_iff in H as [? ?] end.
  exists actions, s, v, b, w, c, (below p i b), (below p j c).
  repeat split; auto using below_extends.
  - now apply Nat.eqb_neq, negb_true_iff.
  - now apply Nat.eqb_eq.
Qed.

Ltac fork table honest events v b i w c j :=
  apply (showsFork_is_fork _ _ _ _ _ (actionsOf table honest events) v b i w c j); vm_compute;
    reflexivity.

Definition twins := [Header 1 0 0 1; Header 1 0 0 1; Header 2 1 1 2].
(* two blocks of view 1, and one of view 2 on the first *)
Definition beside := [Header 1 0 0 1; Header 2 0 0 1].
(* blocks of views 1 and 2, both on the genesis block *)
Definition late := [Header 1 0 0 1; Header 1 0 0 1].

(** ** One rule off, all others on *)

Theorem without_R2_view_of_block : Fork (blocksOf late) (without [R2_view_of_block]) 4 3 [0].
Proof.
  fork late [1; 2; 3] [ votes 3 (PREPARE 1 2); votes 2 (PREPARE 1 2); learns 2 (PREPARE 1 2);
    learns 1 (PREPARE 1 2);
    votes 1 (COMMIT 1 2); votes 2 (COMMIT 1 2);
    votes 1 (PREPARE 2 1); votes 2 (PREPARE 2 1); learns 3 (PREPARE 2 1); learns 1 (PREPARE 2 1);
    votes 3 (COMMIT 2 1); votes 1 (COMMIT 2 1) ] 1 2 0 2 1 0.
Qed.

Theorem without_R2_parent_certified : Fork (blocksOf twins) (without [R2_parent_certified]) 4 3 [0].
Proof.
  fork twins [1; 2; 3] [ votes 3 (PREPARE 1 2); votes 1 (PREPARE 1 2); learns 3 (PREPARE 1 2);
    learns 1 (PREPARE 1 2);
    votes 1 (COMMIT 1 2); votes 3 (COMMIT 1 2);
    votes 3 (PREPARE 2 3); votes 1 (PREPARE 2 3); learns 1 (PREPARE 2 3); learns 3 (PREPARE 2 3);
    votes 1 (COMMIT 2 3); votes 3 (COMMIT 2 3) ] 1 2 0 2 3 1.
Qed.

Theorem without_R2_gap_skipped : Fork (blocksOf beside) (without [R2_gap_skipped]) 4 3 [0].
Proof.
  fork beside [1; 2; 3] [ votes 1 (PREPARE 1 1); votes 3 (PREPARE 1 1); learns 2 (PREPARE 1 1);
    learns 3 (PREPARE 1 1);
    votes 2 (COMMIT 1 1); votes 3 (COMMIT 1 1);
    votes 2 (PREPARE 2 2); votes 3 (PREPARE 2 2); learns 3 (PREPARE 2 2); learns 1 (PREPARE 2 2);
    votes 3 (COMMIT 2 2); votes 1 (COMMIT 2 2) ] 1 1 0 2 2 0.
Qed.

Theorem without_R3_prepared : Fork (blocksOf beside) (without [R3_prepared]) 4 3 [0].
Proof.
  fork beside [1; 2; 3] [ votes 3 (COMMIT 1 1); votes 1 (COMMIT 1 1); votes 2 (COMMIT 2 2);
    votes 3 (COMMIT 2 2) ] 1 1 0 2 2 0.
Qed.

Theorem without_R3_not_after_skip : Fork (blocksOf beside) (without [R3_not_after_skip]) 4 3 [0].
Proof.
  fork beside [1; 2; 3] [ votes 2 (PREPARE 1 1); votes 3 (PREPARE 1 1); votes 1 (SKIP 1);
    votes 3 (SKIP 1);
    learns 2 (SKIP 1); learns 1 (SKIP 1); votes 2 (PREPARE 2 2); votes 1 (PREPARE 2 2);
      learns 3 (PREPARE 2 2); learns 2 (PREPARE 2 2);
    votes 3 (COMMIT 2 2); votes 2 (COMMIT 2 2);
    learns 2 (PREPARE 1 1); learns 1 (PREPARE 1 1); votes 2 (COMMIT 1 1);
      votes 1 (COMMIT 1 1) ] 1 1 0 2 2 0.
Qed.

(** Heights only: the chain does not fork, but a second block claims a height. *)
Definition lowered := [Header 1 0 0 1; Header 2 1 1 1].
Theorem without_R2_height : Fork (blocksOf lowered) (without [R2_height]) 4 3 [0].
Proof.
  fork lowered [1; 2; 3] [ votes 1 (PREPARE 1 1); votes 2 (PREPARE 1 1); learns 1 (PREPARE 1 1);
    learns 2 (PREPARE 1 1);
    votes 1 (PREPARE 2 2); votes 2 (PREPARE 2 2); learns 1 (PREPARE 2 2); learns 2 (PREPARE 2 2);
    votes 1 (COMMIT 2 2); votes 2 (COMMIT 2 2) ] 2 2 0 2 2 1.
Qed.

(** The vote leaves before it is on disk, and a crash takes it back. *)
Theorem without_durable_before_it_counts : Fork (blocksOf beside) (without
  [durable_before_it_counts]) 4 3 [0].
Proof.
  fork beside [1; 2; 3] [ votes 1 (PREPARE 1 1); votes 2 (PREPARE 1 1); learns 1 (PREPARE 1 1);
    learns 2 (PREPARE 1 1);
    does (Byzantine 0 (COMMIT 1 1)); does (Write 1 (Voted (COMMIT 1 1)));
    does (Send 1 (COMMIT 1 1));
      does (Crash 1 0);
    does (Write 2 (Voted (COMMIT 1 1))); does (Send 2 (COMMIT 1 1)); does (Crash 2 0);
    votes 1 (SKIP 1); votes 2 (SKIP 1); learns 1 (SKIP 1); learns 2 (SKIP 1);
    votes 1 (PREPARE 2 2); votes 2 (PREPARE 2 2); learns 1 (PREPARE 2 2); learns 2 (PREPARE 2 2);
    votes 1 (COMMIT 2 2); votes 2 (COMMIT 2 2) ] 1 1 0 2 2 0.
Qed.

(** One member loses its disk, keeps its key and votes on: beside a faulty one that is enough.
    *)
Theorem without_activation_record : Fork (blocksOf beside) (without [activation_record]) 4 3 [0].
Proof.
  fork beside [1; 2; 3] [ votes 1 (PREPARE 1 1); votes 2 (PREPARE 1 1); learns 1 (PREPARE 1 1);
    learns 2 (PREPARE 1 1);
    votes 1 (COMMIT 1 1); votes 2 (COMMIT 1 1);
    does (Wipe 1); does (Write 1 (Block 2)); votes 1 (SKIP 1); votes 3 (SKIP 1); learns 1 (SKIP 1);
      learns 3 (SKIP 1);
    votes 1 (PREPARE 2 2); votes 3 (PREPARE 2 2); learns 1 (PREPARE 2 2); learns 3 (PREPARE 2 2);
    votes 1 (COMMIT 2 2); votes 3 (COMMIT 2 2) ] 1 1 0 2 2 0.
Qed.

(** Two members accept a forged skip certificate. *)
Theorem without_certificate_checked : Fork (blocksOf beside) (without [certificate_checked]) 4 3
  [0].
Proof.
  fork beside [1; 2; 3] [ votes 1 (PREPARE 1 1); votes 2 (PREPARE 1 1); learns 1 (PREPARE 1 1);
    learns 2 (PREPARE 1 1);
    votes 1 (COMMIT 1 1); votes 2 (COMMIT 1 1); learns 3 (SKIP 1); learns 2 (PREPARE 2 2);
      learns 3 (PREPARE 2 2);
    votes 2 (COMMIT 2 2); votes 3 (COMMIT 2 2) ] 1 1 0 2 2 0.
Qed.

(** ** Rules for which a fork is known only when others are off too *)

Theorem without_R2_one_prepare : Fork (blocksOf twins) (without [R2_one_prepare; R5_alarm]) 4 3 [0].
Proof.
  fork twins [1; 2; 3] [ votes 2 (PREPARE 1 1); votes 3 (PREPARE 1 2); votes 1 (PREPARE 1 2);
    votes 3 (PREPARE 1 1);
    learns 3 (PREPARE 1 1); learns 3 (PREPARE 1 2); votes 3 (COMMIT 1 2); votes 3 (PREPARE 2 3);
    learns 1 (PREPARE 1 1); learns 2 (PREPARE 1 2); votes 2 (COMMIT 1 2); votes 1 (PREPARE 2 3);
    learns 2 (PREPARE 2 3); learns 3 (PREPARE 2 3); votes 3 (COMMIT 2 3);
      votes 2 (COMMIT 2 3) ] 1 2 0 2 3 1.
Qed.

Theorem without_R4 : Fork (blocksOf beside) (without [R4_not_after_commit; R4_not_prepared;
  R0_current_view]) 4 3 [0].
Proof.
  fork beside [1; 2; 3] [ votes 3 (PREPARE 1 1); votes 1 (PREPARE 1 1); learns 1 (PREPARE 1 1);
    votes 3 (SKIP 1); votes 1 (COMMIT 1 1);
    votes 1 (SKIP 1); learns 2 (SKIP 1); learns 3 (SKIP 1); votes 2 (PREPARE 2 2);
      learns 2 (PREPARE 1 1); votes 3 (PREPARE 2 2);
    learns 3 (PREPARE 2 2); learns 2 (PREPARE 2 2); votes 3 (COMMIT 2 2); votes 2 (COMMIT 2 2);
      votes 2 (COMMIT 1 1) ] 1 1 0 2 2 0.
Qed.

(** The attack that R6 tells of: a hidden PREPARE certificate of view 1 is shown when everybody has
    forgotten the SKIP there. *)
Theorem without_R6 : Fork (blocksOf beside) (without [R6_above_committed; R6_old_ignored]) 4 3 [0].
Proof.
  fork beside [1; 2; 3] [ votes 1 (PREPARE 1 1); votes 2 (PREPARE 1 1); votes 1 (SKIP 1);
    votes 2 (SKIP 1); learns 1 (SKIP 1); learns 2 (SKIP 1);
    votes 1 (PREPARE 2 2); votes 2 (PREPARE 2 2); learns 1 (PREPARE 2 2); learns 2 (PREPARE 2 2);
    votes 1 (COMMIT 2 2); votes 2 (COMMIT 2 2); learns 1 (COMMIT 2 2); learns 2 (COMMIT 2 2);
    learns 1 (PREPARE 1 1); learns 2 (PREPARE 1 1); votes 1 (COMMIT 1 1);
      votes 2 (COMMIT 1 1) ] 1 1 0 2 2 0.
Qed.

(** ** The numbers are as small as can be *)

(** Quorums of 2f + 1 instead of n - f, at n = 5. *)
Theorem with_quorum_2f1_of_5 : Fork (blocksOf late) (without []) 5 3 [0].
Proof.
  fork late [1; 2; 3; 4] [ votes 1 (PREPARE 1 1); votes 2 (PREPARE 1 1); learns 1 (PREPARE 1 1);
    learns 2 (PREPARE 1 1);
    votes 1 (COMMIT 1 1); votes 2 (COMMIT 1 1); votes 3 (PREPARE 1 2); votes 4 (PREPARE 1 2);
      learns 3 (PREPARE 1 2); learns 4 (PREPARE 1 2);
    votes 3 (COMMIT 1 2); votes 4 (COMMIT 1 2) ] 1 1 0 1 2 0.
Qed.

(** One faulty member among three. *)
Theorem with_n_3f : Fork (blocksOf late) (without []) 3 2 [0].
Proof.
  fork late [1; 2] [ votes 1 (PREPARE 1 1); learns 1 (PREPARE 1 1); votes 1 (COMMIT 1 1);
    votes 2 (PREPARE 1 2); learns 2 (PREPARE 1 2); votes 2 (COMMIT 1 2) ] 1 1 0 1 2 0.
Qed.

(** ** The rules allow something: view 1 is skipped, all crash, and blocks of views 2 and 3 become
    final, all rules on *)
Definition chain := [Header 2 0 0 1; Header 3 1 2 2].
Theorem all_rules_commit : exists actions s,
  run (blocksOf chain) (without []) 4 3 [0] start actions = Some s
  /\ certified 4 3 s (COMMIT 2 1) = true /\ certified 4 3 s (COMMIT 3 2) = true.
Proof.
  exists (actionsOf chain [1; 2; 3] [ votes 1 (SKIP 1); votes 2 (SKIP 1); learns 1 (SKIP 1);
    learns 2 (SKIP 1);
    votes 1 (PREPARE 2 1); votes 2 (PREPARE 2 1); does (Crash 1 0); does (Crash 2 0);
      does (Crash 3 0);
    learns 1 (PREPARE 2 1); learns 2 (PREPARE 2 1); votes 1 (COMMIT 2 1); votes 2 (COMMIT 2 1);
    votes 1 (PREPARE 3 2); votes 2 (PREPARE 3 2); learns 1 (PREPARE 3 2); learns 2 (PREPARE 3 2);
    votes 1 (COMMIT 3 2); votes 2 (COMMIT 3 2) ]).
  eexists. split; [vm_compute; reflexivity|]. split; vm_compute; reflexivity.
Qed.

(** ** And the same sentence, refuted for any committee when the rules hold *)
Theorem no_fork : forall p on n f faulty, 3 * f + 1 <= n -> length faulty <= f ->
  (forall r, In r safetyRules -> on r = true) ->
    on R4_not_after_commit || on R4_not_prepared || on R0_current_view = true ->
  on R2_height = true -> ~ Fork p on n (n - f) faulty.
Proof.
  intros p on n f faulty C A S O H [actions [s [v [b [w [c [x [y [R [B [D [X [Y [N E]]]]]]]]]]]]]].
  apply N. apply (one_block_per_height p on n f faulty C A S O H actions s x y R);
    [exists v, b | exists w, c | ]; auto.
Qed.
