---------------------------- MODULE BalsaSchemas ----------------------------
(***************************************************************************)
(* Rule 57: every replica interprets a command under the same schema, or   *)
(* stops. Raft is reduced to one log, of which an election may drop any    *)
(* uncommitted suffix. A node may restart with any release at any time:    *)
(* the check of the log at a start is omitted, so safety does not depend   *)
(* on it. A stopped node is one for which Apply is not enabled.            *)
(***************************************************************************)
EXTENDS Naturals, Sequences

CONSTANTS Node, Mutant, MaxLog

VARIABLES log, commit,
          leader,   \* its node, the length of the earlier terms, and whether its schema is in place
          release,
          replica,  \* the schema in force, and whether each applied entry changed the state
          snapshot  \* the latest of any node

vars == <<log, commit, leader, release, replica, snapshot>>

\* "new" adds a command to "old". "renamed" conflicts with both.
Releases == {"old", "new", "renamed"}
Commands == {"deposit", "bonus"}
Fits(command, schema) == schema = "new" \/ (schema = "old" /\ command = "deposit")
Related(a, b) == "none" \in {a, b} \/ (a = "renamed") = (b = "renamed")

\* An entry is a command or "schema". Only invariants read the author of a command.
Entry(kind, author) == [kind |-> kind, author |-> author]
SchemasUpTo(last) == {log[i].author : i \in {j \in 1..last : log[j].kind = "schema"}}
NoLeader == [node |-> 0, earlier |-> 0, isReady |-> FALSE]
Empty == [inForce |-> "none", accepted |-> <<>>]
Applied(n) == Len(replica[n].accepted)

Init ==
    /\ log = <<>> /\ commit = 0 /\ leader = NoLeader /\ snapshot = Empty
    /\ release = [n \in Node |-> "old"]
    /\ replica = [n \in Node |-> Empty]

Elect(n, kept) ==
    /\ log' = SubSeq(log, 1, kept)
    /\ leader' = [node |-> n, earlier |-> kept, isReady |-> FALSE]
    /\ UNCHANGED <<commit, release, replica, snapshot>>

\* SchemaEntries.beforeRequest
PutInForce(n) ==
    LET hasApplied == Applied(n) >= leader.earlier IN
    /\ leader.node = n /\ ~leader.isReady /\ Len(log) < MaxLog
    /\ hasApplied \/ release[n] \in SchemasUpTo(commit) \/ Mutant = "appended before the replay"
    /\ log' = IF replica[n].inForce = release[n] /\ (hasApplied \/ Mutant = "stale schema trusted")
              THEN log ELSE Append(log, Entry("schema", release[n]))
    /\ leader' = [leader EXCEPT !.isReady = TRUE]
    /\ UNCHANGED <<commit, release, replica, snapshot>>

Propose(n, command) ==
    /\ leader.node = n /\ leader.isReady /\ Len(log) < MaxLog
    /\ log' = Append(log, Entry(command, release[n]))
    /\ UNCHANGED <<commit, leader, release, replica, snapshot>>

\* StoredSchemas.apply and CommandGate.decode. The first node that applies an entry commits it.
Apply(n) ==
    LET entry == log[Applied(n) + 1]
        knows == Fits(entry.kind, release[n])
        fits == Fits(entry.kind, IF Mutant = "own types decide" THEN release[n] ELSE replica[n].inForce)
    IN
    /\ Applied(n) < Len(log)
    /\ IF entry.kind = "schema"
       THEN /\ Related(release[n], entry.author)
            /\ replica' = [replica EXCEPT ![n].inForce = entry.author, ![n].accepted = Append(@, FALSE)]
       ELSE /\ ~fits \/ knows \/ Mutant = "newer command rejected"
            /\ replica' = [replica EXCEPT ![n].accepted = Append(@, fits /\ knows)]
    /\ commit' = IF Applied(n) = commit THEN commit + 1 ELSE commit
    /\ UNCHANGED <<log, leader, release, snapshot>>

TakeSnapshot(n) ==
    /\ snapshot' = IF Mutant = "snapshot without schema" THEN [replica[n] EXCEPT !.inForce = "none"] ELSE replica[n]
    /\ UNCHANGED <<log, commit, leader, release, replica>>

\* StoredSchemas.restore. With the same release, this is also the installation of a snapshot.
Restart(n, next, from) ==
    /\ Related(next, from.inForce)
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

\* The types of the leader that appended a command decide its fate, on every replica and at every replay.
SameFate ==
    \A n \in Node : \A i \in 1..Applied(n) :
        log[i].kind \in Commands => replica[n].accepted[i] = Fits(log[i].kind, log[i].author)

\* Some release can replay the whole log.
Replayable == \A a, b \in SchemasUpTo(Len(log)) : Related(a, b)
=============================================================================
