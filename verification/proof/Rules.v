(** The rules of protocol/docs/consensus.md for one honest member, as functions that run on its log. Files are
    those of protocol/src/consensus/rules. A member's state is what its log says: [memoryOf] reads a
    log, [allows] says which vote may follow. *)
From Coq Require Import List Arith Bool.
Import ListNotations.

(** Blocks are named by their hash; what a hash stands for is fixed once for all (no collisions). *)
Definition Hash := nat.
Definition genesis : Hash := 0.
Record header := Header { view : nat; parent : Hash; parentView : nat; height : nat }.

(** What a vote says. A certificate says the same, signed by a quorum. *)
Inductive vote := PREPARE (v : nat) (b : Hash) | COMMIT (v : nat) (b : Hash) | SKIP (v : nat).

Definition viewOf (x : vote) : nat := match x with PREPARE v _ | COMMIT v _ | SKIP v => v end.

Definition same (x y : vote) : bool :=
  match x, y with
  | PREPARE v b, PREPARE w c | COMMIT v b, COMMIT w c => (v =? w) && (b =? c)
  | SKIP v, SKIP w => v =? w
  | _, _ => false
  end.

(** The log of a member, oldest record first. *)
Inductive record := Block (b : Hash) | Certified (c : vote) | Voted (x : vote).

(** Every rule has a switch, so that it can be taken away. *)
Inductive rule :=
| R0_current_view         (* PREPARE and SKIP only in the view after the highest certificate *)
| R2_one_prepare          (* one PREPARE in a view *)
| R2_not_after_skip       (* no PREPARE after SKIP in a view *)
| R2_view_of_block        (* the block is one of this view *)
| R2_parent_certified     (* its parent has a certificate, or is the genesis block *)
| R2_parent_not_below     (* its parent is the committed block, or of a later view *)
| R2_gap_skipped          (* a SKIP certificate for every view between parent and block *)
| R2_height               (* height is the parent's + 1 *)
| R2_block_held           (* the block is in the log before the vote *)
| R3_prepared             (* COMMIT only for a block with a PREPARE certificate of that view *)
| R3_one_commit           (* one COMMIT in a view *)
| R3_not_after_skip       (* no COMMIT after SKIP in a view *)
| R4_not_after_commit     (* no SKIP after COMMIT in a view *)
| R4_not_prepared         (* no SKIP in a view whose PREPARE certificate is here *)
| R5_alarm                (* no vote after two certificates that exclude each other *)
| R6_above_committed      (* no vote of any kind at or below the committed view *)
| R6_old_ignored          (* a certificate at or below the committed view changes nothing *)
| durable_before_it_counts
| certificate_checked     (* a certificate counts only with a quorum of true signatures *)
| activation_record.           (* a member that lost its log never votes again *)

(** What a replica remembers of its log. *)
Record memory := Memory {
  current : nat;
  committedView : nat;
  committedBlock : Hash;
  own : list vote;    (* own votes above the committed view; older ones are forgotten *)
  held : list vote;   (* certificates from the committed view on; older ones are forgotten *)
  blocks : list Hash;
  stopped : bool }.   (* it saw two certificates that exclude each other *)

Definition newborn : memory := Memory 1 0 genesis [] [] [] false.

(** Two certificates that cannot both be there while at most f members are faulty. *)
Definition exclude (c d : vote) : bool :=
  match c, d with
  | PREPARE v b, PREPARE w e | COMMIT v b, COMMIT w e => (v =? w) && negb (b =? e)
  | COMMIT v _, SKIP w | SKIP w, COMMIT v _ => v =? w
  | _, _ => false
  end.

Section Rules.
  Variable proposal : Hash -> header.
  Variable on : rule -> bool.

  Definition headerOf (b : Hash) : header :=
    if b =? genesis then Header 0 genesis 0 0 else proposal b.

  Definition obey (r : rule) (condition : bool) : bool := if on r then condition else true.

  (** R0, R5 and R6, certificate.ts. A restart reads the log in the same way (recovery.ts). *)
  Definition take (m : memory) (r : record) : memory :=
    match r with
    | Block b => Memory (current m) (committedView m) (committedBlock m) (own m) (held m) (b ::
      blocks m) (stopped m)
    | Voted x => Memory (current m) (committedView m) (committedBlock m) (x :: own m) (held m)
      (blocks m) (stopped m)
    | Certified c =>
        let alarm := stopped m || existsb (exclude c) (held m) in
        let next := max (current m) (S (viewOf c)) in
        let kept := Memory next (committedView m) (committedBlock m) (own m) (c :: held m) (blocks
          m) alarm in
        if viewOf c <=? committedView m then
          if on R6_old_ignored
          then Memory (current m) (committedView m) (committedBlock m) (own m) (held m) (blocks m)
            alarm
          else kept
        else match c with
          | COMMIT v b =>
              Memory next v b (filter (fun x => v <? viewOf x) (own m))
                (c :: filter (fun x => v <=? viewOf x) (held m)) (blocks m) alarm
          | _ => kept
          end
    end.

  Definition memoryOf (l : list record) : memory := fold_left take l newborn.

  Definition holds (m : memory) (c : vote) : bool := existsb (same c) (held m).
  Definition prepareIn (v : nat) (x : vote) : bool :=
    match x with PREPARE w _ => w =? v | _ => false end.
  Definition commitIn (v : nat) (x : vote) : bool :=
    match x with COMMIT w _ => w =? v | _ => false end.
  Definition voted (m : memory) (what : vote -> bool) : bool := existsb what (own m).

  (** R2.1, first half; a COMMIT certificate serves as the PREPARE certificate. *)
  Definition parentCertified (m : memory) (h : header) : bool :=
    if parentView h =? 0 then parent h =? genesis
    else holds m (PREPARE (parentView h) (parent h)) || holds m (COMMIT (parentView h) (parent h)).

  Definition parentNotBelow (m : memory) (h : header) : bool :=
    (committedView m <? parentView h)
    || ((committedView m =? parentView h) && (committedBlock m =? parent h)).

  (** R2.1, second half. *)
  Definition gapSkipped (m : memory) (h : header) : bool :=
    forallb (fun v => holds m (SKIP v)) (seq (S (parentView h)) (view h - S (parentView h))).

  (** R2 PREPARE, prepare.ts. *)
  Definition R2 (m : memory) (v : nat) (b : Hash) : bool :=
    let h := headerOf b in
    obey R0_current_view (v =? current m)
    && obey R2_one_prepare (negb (voted m (prepareIn v)))
    && obey R2_not_after_skip (negb (voted m (same (SKIP v))))
    && obey R2_view_of_block (view h =? v)
    && (parentView h <? view h)
    && obey R2_parent_certified (parentCertified m h)
    && obey R2_parent_not_below (parentNotBelow m h)
    && obey R2_gap_skipped (gapSkipped m h)
    && obey R2_height (height h =? S (height (headerOf (parent h))))
    && obey R2_block_held (existsb (Nat.eqb b) (blocks m)).

  (** R3 COMMIT, commit.ts. *)
  Definition R3 (m : memory) (v : nat) (b : Hash) : bool :=
    obey R3_prepared (holds m (PREPARE v b))
    && obey R3_one_commit (negb (voted m (commitIn v)))
    && obey R3_not_after_skip (negb (voted m (same (SKIP v))))
    && obey R2_block_held (existsb (Nat.eqb b) (blocks m)).

  (** R4 SKIP, skip.ts. *)
  Definition R4 (m : memory) (v : nat) : bool :=
    obey R0_current_view (v =? current m)
    && obey R4_not_after_commit (negb (voted m (commitIn v)))
    && obey R4_not_prepared (negb (existsb (prepareIn v) (held m))).

  (** R5 A skip certificate, certificate.ts. *)
  Definition R5 (m : memory) : bool := obey R5_alarm (negb (stopped m)).

  (** R6 A commit certificate, certificate.ts and sign.ts. *)
  Definition R6 (m : memory) (x : vote) : bool :=
    obey R6_above_committed (committedView m <? viewOf x).

  (** The vote may follow a log that was read into [m]. *)
  Definition allows (m : memory) (x : vote) : bool :=
    R5 m && R6 m x && match x with PREPARE v b => R2 m v b | COMMIT v b => R3 m v b | SKIP v => R4 m
      v end.

  Definition follows (m : memory) (r : record) : bool :=
    match r with Voted x => allows m x | _ => true end.

  (** Every vote of the log was allowed when it was written. *)
  Fixpoint lawfulFrom (m : memory) (l : list record) : bool :=
    match l with [] => true | r :: rest => follows m r && lawfulFrom (take m r) rest end.

  Definition lawful (l : list record) : bool := lawfulFrom newborn l.
End Rules.
