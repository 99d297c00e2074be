--------------------------- MODULE BalsaDecisions ---------------------------
(* Rule 70: an operator chooses one member's state, and the others fetch it.  *)
(* Decisions are numbered in their order. A state is represented by the last  *)
(* decision that chose it or an ancestor of it; 0 stands for none.            *)
EXTENDS Naturals, TLC

CONSTANTS Nodes, None, MaxDecisions, Mutant

VARIABLES state,     \* in memory
          stored,    \* in the snapshot that a restart restores
          followed,  \* durable: the decision that the replica claims to follow
          newest,    \* durable: the latest that it knows of
          fetch,     \* the offer that it has taken
          decisions

Symmetric == Permutations(Nodes)
Serves(n) == followed[n] = newest[n]
Max(a, b) == IF a > b THEN a ELSE b
Zero == [n \in Nodes |-> 0]

Init == /\ state = Zero /\ stored = Zero /\ followed = Zero /\ newest = Zero
        /\ fetch = [n \in Nodes |-> None]
        /\ decisions = 0

Decide(n) ==
    /\ decisions < MaxDecisions
    /\ fetch[n] = None \/ Mutant = "decides during a fetch"
    /\ decisions' = decisions + 1
    /\ state' = [state EXCEPT ![n] = decisions']
    /\ stored' = IF Mutant = "no snapshot" THEN stored ELSE [stored EXCEPT ![n] = decisions']
    /\ followed' = [followed EXCEPT ![n] = decisions']
    /\ newest' = [newest EXCEPT ![n] = decisions']
    /\ UNCHANGED fetch

Learn(n, m) == newest' = [newest EXCEPT ![n] = Max(@, followed[m])]

Report(n, m) == Serves(m) /\ Learn(n, m) /\ UNCHANGED <<state, stored, followed, fetch, decisions>>

Offer(n, m) ==
    /\ Serves(m) /\ fetch[n] = None
    /\ followed[m] >= newest[n] \/ Mutant = "any offer"
    /\ Learn(n, m)
    /\ fetch' = [fetch EXCEPT ![n] = [state |-> stored[m], decision |-> followed[m], isInstalled |-> FALSE]]
    /\ UNCHANGED <<state, stored, followed, decisions>>

(* Also if the replica has heard of a later decision since the offer.         *)
Install(n) ==
    /\ fetch[n] # None
    /\ state' = [state EXCEPT ![n] = fetch[n].state]
    /\ stored' = [stored EXCEPT ![n] = fetch[n].state]
    /\ fetch' = [fetch EXCEPT ![n].isInstalled = TRUE]
    /\ UNCHANGED <<followed, newest, decisions>>

WriteNote(n) ==
    /\ fetch[n] # None /\ fetch[n].isInstalled
    /\ followed' = [followed EXCEPT ![n] = IF Mutant = "any install lifts" THEN newest[n] ELSE fetch[n].decision]
    /\ fetch' = [fetch EXCEPT ![n] = None]
    /\ UNCHANGED <<state, stored, newest, decisions>>

Restart(n) ==
    /\ state' = [state EXCEPT ![n] = stored[n]]
    /\ fetch' = [fetch EXCEPT ![n] = None]
    /\ UNCHANGED <<stored, followed, newest, decisions>>

Next == \E n \in Nodes :
    \/ Decide(n) \/ Install(n) \/ WriteNote(n) \/ Restart(n)
    \/ \E m \in Nodes \ {n} : Report(n, m) \/ Offer(n, m)

ServesChosenState == \A n \in Nodes : Serves(n) => state[n] = newest[n]
LastChoiceSurvives == \E n \in Nodes : Serves(n) /\ state[n] = decisions
=============================================================================
