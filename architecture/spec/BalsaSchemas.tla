---------------------------- MODULE BalsaSchemas ----------------------------
(***************************************************************************)
(* Rule 57: every replica interprets a command under the same schema, or   *)
(* stops. Raft is reduced to one log, of which an election may drop any    *)
(* uncommitted suffix. A node may restart with any release at any time:    *)
(* the check of the log at a start is omitted, so safety does not depend   *)
(* on it. A stopped node is one for which Apply is not enabled.            *)
(* Rule 73: the same holds for the version. Reports and the hold only      *)
(* delay entries, so here a leader appends them at any time.               *)
(***************************************************************************)
EXTENDS Naturals, Sequences

CONSTANTS Node, Mutant, MaxLog

VARIABLES log, commit,
          leader,   \* its node, and the length of the earlier terms
          release,
          replica,  \* what is in force, and the version by which each entry changed the state, or 0
          snapshot  \* the latest of any node

vars == <<log, commit, leader, release, replica, snapshot>>

\* "new" adds a command to "old". "renamed" conflicts with both.
Releases == {"old", "new", "renamed"}
Highest(r) == IF r = "new" THEN 2 ELSE 1
Commands == {"deposit", "bonus"}
Fits(command, schema) == schema = "new" \/ (schema = "old" /\ command = "deposit")
Related(a, b) == "none" \in {a, b} \/ (a = "renamed") = (b = "renamed")

\* An entry is a command, "schema", or "version", which raises it from 1 to 2.
Entry(kind, author) == [kind |-> kind, author |-> author]
SchemasUpTo(last) == {log[i].author : i \in {j \in 1..last : log[j].kind = "schema"}}
NoLeader == [node |-> 0, earlier |-> 0]
Empty == [inForce |-> "none", version |-> 1, accepted |-> <<>>]
Applied(n) == Len(replica[n].accepted)

Init ==
    /\ log = <<>> /\ commit = 0 /\ leader = NoLeader /\ snapshot = Empty
    /\ release = [n \in Node |-> "old"]
    /\ replica = [n \in Node |-> Empty]

Elect(n, kept) ==
    /\ log' = SubSeq(log, 1, kept)
    /\ leader' = [node |-> n, earlier |-> kept]
    /\ UNCHANGED <<commit, release, replica, snapshot>>

\* SchemaEntries.beforeRequest
PutInForce(n) ==
    /\ leader.node = n /\ Len(log) < MaxLog
    /\ Applied(n) >= leader.earlier \/ Mutant = "appended before the replay"
    /\ \E kind \in {"schema", "version"} :
        /\ IF kind = "schema" THEN replica[n].inForce # release[n] ELSE replica[n].version < Highest(release[n])
        /\ log' = Append(log, Entry(kind, release[n]))
    /\ UNCHANGED <<commit, leader, release, replica, snapshot>>

Propose(n, command) ==
    /\ leader.node = n /\ SchemasUpTo(Len(log)) # {} /\ Len(log) < MaxLog
    /\ log' = Append(log, Entry(command, "none"))
    /\ UNCHANGED <<commit, leader, release, replica, snapshot>>

\* StoredSchemas.apply and CommandGate.decode. The first node that applies an entry commits it.
Apply(n) ==
    LET entry == log[Applied(n) + 1]
        rule == IF Highest(release[n]) = 1 THEN 1 ELSE replica[n].version
        knows == Fits(entry.kind, release[n])
        fits == Fits(entry.kind, IF Mutant = "own types decide" THEN release[n] ELSE replica[n].inForce)
    IN
    /\ Applied(n) < Len(log)
    /\ IF entry.kind = "schema"
       THEN /\ Related(release[n], entry.author)
            /\ replica' = [replica EXCEPT ![n].inForce = entry.author, ![n].accepted = Append(@, 0)]
       ELSE IF entry.kind = "version"
       THEN /\ Highest(release[n]) = 2 \/ Mutant = "newer version passed"
            /\ replica' = [replica EXCEPT ![n].version = 2, ![n].accepted = Append(@, 0)]
       ELSE /\ ~fits \/ knows \/ Mutant = "newer command rejected"
            /\ replica' = [replica EXCEPT ![n].accepted = Append(@, IF fits /\ knows THEN rule ELSE 0)]
    /\ commit' = IF Applied(n) = commit THEN commit + 1 ELSE commit
    /\ UNCHANGED <<log, leader, release, snapshot>>

TakeSnapshot(n) ==
    /\ snapshot' = IF Mutant = "snapshot without schema" THEN [replica[n] EXCEPT !.inForce = "none"] ELSE replica[n]
    /\ UNCHANGED <<log, commit, leader, release, replica>>

\* StoredSchemas.restore. With the same release, this is also the installation of a snapshot.
Restart(n, next, from) ==
    /\ Related(next, from.inForce) /\ from.version <= Highest(next)
    /\ release' = [release EXCEPT ![n] = next]
    /\ replica' = [replica EXCEPT ![n] = from]
    /\ leader' = IF leader.node = n THEN NoLeader ELSE leader
    /\ UNCHANGED <<log, commit, snapshot>>

Next ==
    \E n \in Node :
        \/ \E kept \in commit..Len(log) : Elect(n, kept)
        \/ \E command \in Commands : Propose(n, command)
        \/ \E next \in Releases, from \in {Empty, snapshot} : Restart(n, next, from)
        \/ PutInForce(n) \/ Apply(n) \/ TakeSnapshot(n)

Before(i, kind) == {j \in 1..i : log[j].kind = kind}
SchemaAt(i) == log[CHOOSE j \in Before(i, "schema") : \A k \in Before(i, "schema") : k <= j].author
VersionAt(i) == IF Before(i, "version") = {} THEN 1 ELSE 2

\* The entries before a command decide its fate, on every replica and at every replay.
SameFate ==
    \A n \in Node : \A i \in 1..Applied(n) :
        log[i].kind \in Commands => replica[n].accepted[i] = IF Fits(log[i].kind, SchemaAt(i)) THEN VersionAt(i) ELSE 0

\* Some release can replay the whole log.
Replayable == \A a, b \in SchemasUpTo(Len(log)) : Related(a, b)
=============================================================================
