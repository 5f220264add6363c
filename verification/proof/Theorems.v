(** What is proved, with every rule in force. Read this file first; README.md has it in words. *)
From Coq Require Import List Arith Bool.
From Shardnet Require Import Rules Reader Network Safety.

Section Shard.
  (** Any blocks, any committee of n members, and any f of them that sign what they like. *)
  Variable proposal : Hash -> header.
  Variable n f : nat.
  Variable faulty : list member.
  Hypothesis fewer_than_a_third : 3 * f + 1 <= n.
  Hypothesis at_most_f : length faulty <= f.

  (** Some sequence of votes, syncs, crashes and lost disks leads from [s] to [t]. *)
  Definition leadsTo (s t : state) : Prop :=
    exists actions, run proposal everyRule n (n - f) faulty s actions = Some t.

  (** The block, or a descendant of it, has a commit certificate. *)
  Notation isFinal := (final proposal n f).
  (** n - f members signed it. *)
  Notation isCertified s c := (certified n (n - f) s c = true).
  Notation heightOf b := (height (headerOf proposal b)).

  (** A block that is final now is the only final block of its height, now and ever after. *)
  Theorem a_shard_never_forks : forall now later b c,
    leadsTo start now -> leadsTo now later ->
    isFinal now b -> isFinal later c -> heightOf b = heightOf c -> b = c.
  Proof.
    intros s t b c [one R] [more M].
    eapply (client_is_never_misled proposal everyRule n f faulty); eauto.
  Qed.

  (** Of two committed blocks, one is an ancestor of the other. *)
  Theorem committed_blocks_form_one_chain : forall s v b w c,
    leadsTo start s -> isCertified s (COMMIT v b) -> isCertified s (COMMIT w c) ->
    extends proposal b c \/ extends proposal c b.
  Proof. intros s v b w c [one R]. eapply (agreement proposal everyRule n f faulty); eauto. Qed.

  (** A client may trust f + 1 members, if honest ones report only what their logs prove. *)
  Theorem f_plus_one_answers_suffice : forall s b members,
    leadsTo start s -> NoDup members -> f < length members ->
    (forall m, In m members -> ~ In m faulty ->
      exists v c, In (Certified (COMMIT v c)) (logOf s m) /\ extends proposal b c) ->
    isFinal s b.
  Proof. intros s b ms [one R]. eapply (client_may_ask proposal everyRule n f faulty); eauto. Qed.
End Shard.
