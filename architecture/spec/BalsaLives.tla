----------------------------- MODULE BalsaLives -----------------------------
(***************************************************************************)
(* How a member is readmitted. Its two lives are two nodes, Old and New,   *)
(* and Old never ends: that is the worst that an old directory can do.     *)
(* A configuration that names New in place of Old is the readmission.      *)
(***************************************************************************)
EXTENDS BalsaMembers

CONSTANTS Old, New

\* KnownIncarnations: a later generation is believed at once, an earlier one is not listened to.
Counted(S, voters) ==
    IF Old \in voters /\ New \in S THEN S \cup {Old}
    ELSE IF Mutant = "retired life heard" /\ Old \in S THEN S \cup {New}
    ELSE S

\* In place of IsHalf.
IsHalfOfLives(S, voters) == 2 * Cardinality(Counted(S, voters) \cap voters) > Cardinality(voters)

Readmits(log) == New \in InForce(log).voters

\* Reconfiguration.retireOldLife: without a joint configuration
Readmit(n) ==
    LET present == InForce(node[n].log)
    IN  /\ Leads(n) /\ n # Old /\ Old \in present.voters /\ present.outgoing = {} /\ IsSettled(n)
        /\ AppendTo(n, (present.voters \ {Old}) \cup {New}, {})

\* Readmission.ask, NewLife.take: the message may come at any later time.
Take(t) ==
    LET led == leadership[t]
        told == IF Mutant = "given before it is committed" THEN led.log ELSE Prefix(led.log, led.commit)
    IN  /\ node[New].term = 0 /\ Readmits(told) /\ InForce(told).term = t
        /\ Becomes([node EXCEPT ![New].term = t], votes, leadership)

\* Before it has its generation, nobody listens to New.
Speaks(n) == n = New => node[n].term > 0

\* OwnIncarnation.mayVote, Contacts.isAccepted
MayVote(n) ==
    /\ n = Old => ~Readmits(node[n].log)
    /\ n = New => \E i \in Known(node[n].log) : Readmits(Prefix(node[n].log, i))

NextOfLives ==
    \/ \E n \in Node : (MayVote(n) /\ Campaign(n)) \/ Win(n) \/ Commit(n) \/ Readmit(n)
    \/ \E n, candidate \in Node : MayVote(n) /\ Vote(n, candidate)
    \/ \E n \in Node, t \in Term : Speaks(n) /\ Hear(n, t)
    \/ \E t \in Term : Take(t)

Others == Permutations(Node \ {Old, New})
=============================================================================
