(** A shard: honest members with their disks, faulty ones that sign what they like, and everything
    that anybody ever signed. There is no network and no time: who learns what, when, in which
    order, is chosen freely by the list of actions. *)
From Coq Require Import List Arith Bool Lia.
From Shardnet Require Import Rules Member.
Import ListNotations.

Definition member := nat.

Inductive action :=
| Byzantine (m : member) (x : vote) (* a faulty member signs anything, to anybody *)
| Write (m : member) (r : record)   (* an honest one takes a block or a certificate,
  or votes: into its log, not yet synced *)
| Sync (m : member) (k : nat)       (* the first k waiting records are on disk *)
| Send (m : member) (x : vote)      (* its vote leaves, and counts *)
| Crash (m : member) (k : nat)      (* kill or power cut: of the waiting records only the first k
  survive *)
| Wipe (m : member).                (* its disk is lost, its key is not *)

Record state := State {
  synced : member -> list record;
  waiting : member -> list record;
  mute : member -> bool;              (* it has no activation record: it never votes *)
  signed : list (member * vote) }.

Definition start : state := State (fun _ => []) (fun _ => []) (fun _ => false) [].

Definition logOf (s : state) (m : member) : list record := synced s m ++ waiting s m.

Definition change {A} (f : member -> A) (m : member) (a : A) : member -> A :=
  fun k => if k =? m then a else f k.

Section Network.
  Variable proposal : Hash -> header.
  Variable on : rule -> bool.
  Variable n quorum : nat.
  Variable faulty : list member.

  Definition signs (s : state) (x : vote) (m : member) : bool :=
    existsb (fun e => (fst e =? m) && same (snd e) x) (signed s).

  (** [isCertificateValid]: a quorum of different members of the committee signed it. *)
  Definition certified (s : state) (c : vote) : bool :=
    quorum <=? length (filter (signs s c) (seq 0 n)).

  Definition isFaulty (m : member) : bool := existsb (Nat.eqb m) faulty.

  Definition written (x : vote) (l : list record) : bool :=
    existsb (fun r => match r with Voted y => same x y | _ => false end) l.

  (** None: the rules forbid it. *)
  Definition step (s : state) (a : action) : option state :=
    match a with
    | Byzantine m x => if isFaulty m then Some (State (synced s) (waiting s) (mute s) ((m,
      x) :: signed s)) else None
    | Write m r =>
        let may := match r with
          | Block _ => true
          | Certified c => obey on certificate_checked (certified s c)
          | Voted x => negb (mute s m) && allows proposal on (memoryOf on (logOf s m)) x
          end in
        if may then Some (State (synced s) (change (waiting s) m (waiting s m ++ [r])) (mute s)
          (signed s)) else None
    | Sync m k =>
        Some (State (change (synced s) m (synced s m ++ firstn k (waiting s m)))
          (change (waiting s) m (skipn k (waiting s m))) (mute s) (signed s))
    | Send m x =>
        let known := if on durable_before_it_counts then synced s m else logOf s m in
        if written x known then Some (State (synced s) (waiting s) (mute s) ((m,
          x) :: signed s)) else None
    | Crash m k => Some (State (synced s) (change (waiting s) m (firstn k (waiting s m))) (mute s)
      (signed s))
    | Wipe m =>
        (* With the rule the old log stays here as history, and nothing follows it but certificates
            and blocks. *)
        if on activation_record then Some (State (synced s) (waiting s) (change (mute s) m true) (signed
          s))
        else Some (State (change (synced s) m []) (change (waiting s) m []) (mute s) (signed s))
    end.

  Fixpoint run (s : state) (actions : list action) : option state :=
    match actions with
    | [] => Some s
    | a :: rest => match step s a with Some t => run t rest | None => None end
    end.

  (** What the rest of the proof needs to know about the past of an honest member. *)
  Record honest (s : state) (m : member) : Prop := Honest {
    history_is_lawful : lawful proposal on (logOf s m) = true;
    certificates_are_true : forall c, In (Certified c) (logOf s m) -> certified s c = true;
    signed_is_durable : forall x, In (m, x) (signed s) -> In (Voted x) (synced s m) }.

  Definition sound (s : state) : Prop := forall m, ~ In m faulty -> honest s m.

  Lemma isFaulty_iff : forall m, isFaulty m = true <-> In m faulty.
  Proof.
    intro m. unfold isFaulty. rewrite existsb_exists. split.
    - intros [x [H E]]. apply Nat.eqb_eq in E. now subst.
    - intro H. exists m. now rewrite Nat.eqb_refl.
  Qed.

  Lemma signs_iff : forall s x m, signs s x m = true <-> In (m, x) (signed s).
  Proof.
    intros s x m. unfold signs. rewrite existsb_exists. split.
    - intros [[k y] [H E]]. apply andb_true_iff in E as [E1 E2]. simpl in *.
      apply Nat.eqb_eq in E1. apply same_iff in E2. now subst.
    - intro H. exists (m, x). simpl. rewrite Nat.eqb_refl. split; [assumption|]. now apply same_iff.
  Qed.

  (** Signatures are never taken back. *)
  Lemma certified_grows : forall s t c, incl (signed s) (signed t) -> certified s c = true ->
    certified t c = true.
  Proof.
    intros s t c I H. unfold certified in *. apply Nat.leb_le in H. apply Nat.leb_le.
    eapply Nat.le_trans; [exact H|]. apply NoDup_incl_length.
    - apply NoDup_filter, seq_NoDup.
    - intros m M. apply filter_In in M as [M S]. apply filter_In. split; [assumption|].
      apply signs_iff in S. apply signs_iff. auto.
  Qed.

  Lemma step_signed : forall s a t, step s a = Some t -> incl (signed s) (signed t).
  Proof.
    intros s a t H x X. destruct a as [m y|m r|m k|m y|m k|m]; simpl in H;
      repeat match type of H with (if ?c then _ else _) = _ => destruct c end; inversion H; subst;
        simpl; auto.
  Qed.

  Lemma run_signed : forall actions s t, run s actions = Some t -> incl (signed s) (signed t).
  Proof.
    induction actions as [|a rest IH]; simpl; intros s t H.
    - inversion H. apply incl_refl.
    - destruct (step s a) as [u|] eqn:E; [|discriminate].
      eapply incl_tran; [eapply step_signed|]; eauto.
  Qed.

  Hypothesis checks : on certificate_checked = true.
  Hypothesis waits : on durable_before_it_counts = true.
  Hypothesis activated : on activation_record = true.

  Lemma step_sound : forall s a t, sound s -> step s a = Some t -> sound t.
  Proof.
    intros s a t S H m M. pose proof (step_signed _ _ _ H) as G. destruct (S m M) as [L C D].
    assert (C' : forall c, In (Certified c) (logOf s m) -> certified t c = true).
    { intros c I. eapply certified_grows; eauto. }
    destruct a as [k x|k r|k j|k x|k j|k]; simpl in H.
    - destruct (isFaulty k) eqn:F; [|discriminate]. inversion H; subst; clear H. split; auto.
      intros y [E|I]; [|now apply D]. inversion E; subst. apply isFaulty_iff in F. contradiction.
    - match type of H with (if ?c then _ else _) = _ => destruct c eqn:F; [|discriminate] end.
      inversion H; subst; clear H. unfold logOf in *; simpl in *. unfold change in *.
      destruct (m =? k) eqn:E; [|split; simpl; unfold logOf; simpl; rewrite ?E; auto].
      apply Nat.eqb_eq in E; subst k.
      assert (L' : lawful proposal on ((synced s m ++ waiting s m) ++ [r]) = true).
      { rewrite lawful_app, L. simpl. destruct r as [b|c|x]; simpl; auto.
        now apply andb_true_iff in F as [_ F]. }
      split; unfold logOf; simpl; rewrite ?Nat.eqb_refl, ?app_assoc; auto.
      intros c I. apply in_app_or in I as [I|[->|[]]]; [now apply C'|].
      unfold obey in F. rewrite checks in F. exact F.
    - inversion H; subst; clear H. unfold logOf in *; simpl in *. unfold change in *.
      destruct (m =? k) eqn:E; [|split; simpl; unfold logOf; simpl; rewrite ?E; auto].
      apply Nat.eqb_eq in E; subst k.
      split; unfold logOf; simpl; rewrite ?Nat.eqb_refl, <- ?app_assoc, ?firstn_skipn; auto.
      intros x I. apply in_or_app. left. now apply D.
    - rewrite waits in H. destruct (written x (synced s k)) eqn:F; [|discriminate].
      inversion H; subst; clear H. split; auto. intros y [E|I]; [|now apply D]. inversion E; subst.
      unfold written in F. apply existsb_exists in F as [r [I R]]. destruct r; try discriminate.
      apply same_iff in R. now subst.
    - inversion H; subst; clear H. unfold logOf in *; simpl in *. unfold change in *.
      destruct (m =? k) eqn:E; [|split; simpl; unfold logOf; simpl; rewrite ?E; auto].
      apply Nat.eqb_eq in E; subst k.
      assert (P : forall r, In r (synced s m ++ firstn j (waiting s m)) ->
        In r (synced s m ++ waiting s m)).
      { intros r I. apply in_app_or in I as [I|I]; apply in_or_app; [now left|right].
        rewrite <- (firstn_skipn j (waiting s m)). apply in_or_app. now left. }
      split; unfold logOf; simpl; rewrite ?Nat.eqb_refl; auto.
      apply (lawful_prefix _ _ _ (skipn j (waiting s m))). now rewrite <- app_assoc, firstn_skipn.
    - rewrite activated in H. inversion H; subst; clear H. split; auto.
  Qed.

  Lemma run_sound : forall actions s t, sound s -> run s actions = Some t -> sound t.
  Proof.
    induction actions as [|a rest IH]; simpl; intros s t S H.
    - now inversion H; subst.
    - destruct (step s a) as [u|] eqn:E; [|discriminate]. eapply IH; [|eassumption].
      eapply step_sound; eauto.
  Qed.

  Lemma start_sound : sound start.
  Proof. intros m _. split; simpl; [reflexivity | intros c [] | intros x []]. Qed.
End Network.
