<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  Every byte that leaves a Balsa process: peer messages, client messages, log entries and journal records.

  Layout rules
    - All numbers are little endian. Fields are only ever appended, with a new sinceVersion; templates are never reused.
    - A frame on the wire starts with `messageHeader`, which also is the envelope: what does not fit the receiver is
      dropped after reading these 48 bytes and nothing else.
    - A field `history` is the `io.balsa.internal.membership.HistoryId` of the sender's log. `Envelope.write` fills it.
    - A block may end before its last fields where their descriptions say so. `ReceivedFrame` has the least length of each.
    - `entry` and the templates 30 to 39 carry no messageHeader: `entry` is framed by its own length, and the journal's
      records by the store that holds them.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.balsa.codec"
                   id="8112"
                   version="20"
                   semanticVersion="1.0"
                   description="Balsa Raft protocol"
                   byteOrder="littleEndian">
    <types>
        <composite name="messageHeader" description="Template and envelope of every frame on the wire; 48 bytes">
            <type name="blockLength" primitiveType="uint16"/>
            <type name="templateId" primitiveType="uint16"/>
            <type name="schemaId" primitiveType="uint16"/>
            <type name="version" primitiveType="uint16"/>
            <type name="clusterId" primitiveType="int64" description="Derived from the cluster's name; both ends must agree"/>
            <type name="groupId" primitiveType="int32" description="Raft group within the cluster; 0 while there is one"/>
            <type name="sender" primitiveType="int32" description="Node id; 0 for a client"/>
            <type name="receiver" primitiveType="int32" description="Node id; 0 for a client"/>
            <type name="reserved" primitiveType="int32" description="Origin of the sender: its data directory (upper 20 bits) and process (lower 12), as drawn; 0: not told"/>
            <type name="senderIncarnation" primitiveType="int64" description="Life of the sender's data directory, from 1; the bits from 24 on are its generation"/>
            <type name="receiverIncarnation" primitiveType="int64" description="Life the sender means; 0 when not known yet; negative: sign, 32 bits of its origin, 31 of the life"/>
        </composite>
        <composite name="groupSizeEncoding">
            <type name="blockLength" primitiveType="uint16"/>
            <type name="numInGroup" primitiveType="uint16"/>
        </composite>
        <composite name="varDataEncoding">
            <type name="length" primitiveType="uint32" maxValue="1073741824"/>
            <type name="varData" primitiveType="uint8" length="0"/>
        </composite>
        <composite name="varAsciiEncoding">
            <type name="length" primitiveType="uint32" maxValue="1073741824"/>
            <type name="varData" primitiveType="uint8" length="0" characterEncoding="US-ASCII"/>
        </composite>
        <enum name="BooleanType" encodingType="uint8">
            <validValue name="FALSE">0</validValue>
            <validValue name="TRUE">1</validValue>
        </enum>
        <enum name="VoteKind" encodingType="uint8">
            <validValue name="PRE_VOTE">1</validValue>
            <validValue name="VOTE">2</validValue>
            <validValue name="TRANSFER" description="A vote that the leader told the candidate to ask for; answered as VOTE">3</validValue>
        </enum>
        <enum name="ApplyState" encodingType="uint8" description="Whether a member could serve as the leader, from best to worst">
            <validValue name="READY" description="It has applied what is committed, and keeps up">0</validValue>
            <validValue name="STARTING" description="It is not ready yet, but not known to be far behind">1</validValue>
            <validValue name="BEHIND" description="It has exceeded max-apply-lag">2</validValue>
            <validValue name="HALTED" description="It applies nothing until its state is replaced or its code upgraded">3</validValue>
        </enum>
        <enum name="SnapshotWitness" encodingType="uint8" description="Whether a second member has computed the state in a snapshot">
            <validValue name="AWAITED" description="Not yet. Only a member without a state of its own takes the snapshot">0</validValue>
            <validValue name="PRESENT" description="Yes, or an operator has chosen the state, or the sender's checks are off">1</validValue>
            <validValue name="IMPOSSIBLE" description="No other member could. The receiver saves its own state first">2</validValue>
        </enum>
        <enum name="AppendResult" encodingType="uint8">
            <validValue name="ACCEPTED">1</validValue>
            <validValue name="CONFLICT">2</validValue>
            <validValue name="STALE_TERM">3</validValue>
        </enum>
        <enum name="EntryType" encodingType="uint8">
            <validValue name="NO_OP" description="Opens a leader's term, or brings a time that a timer waits for">1</validValue>
            <validValue name="COMMAND" description="For the state machine">2</validValue>
            <validValue name="CONFIGURATION" description="Payload is the template `configuration`. At index 1, `sequence` is the version that the cluster begins with">3</validValue>
            <validValue name="ONCE" description="For the state machine, unless the session had a command of that number before">4</validValue>
            <validValue name="SESSION" description="About a client session; payload is the template `SessionEntry`. From version 16, `sequence` is the milliseconds that the leader has counted since its last such entry">5</validValue>
            <validValue name="TIME_ERA" description="A NO_OP whose time has an era above 0, which earlier releases would misread: resets the time, or opens a term after a reset">6</validValue>
            <validValue name="COMMAND_BATCH" description="Many of COMMAND, with consecutive indexes and sequences; payload is the template `BatchHeader` and what follows it">7</validValue>
            <validValue name="ONCE_BATCH" description="Many of ONCE, with consecutive indexes and numbers, applied all or not at all; payload as for COMMAND_BATCH">8</validValue>
            <validValue name="CALLER" description="Defines its `callerId`, and ends all higher ones. Payload: one byte for the role (1 read, 2 write, 3 operate), then the name in UTF-8">9</validValue>
            <validValue name="CURSOR" description="Changes a named cursor of the feed; payload is the template `CursorEntry`">12</validValue>
            <validValue name="SCHEMA" sinceVersion="10" description="A part of the schema of a typed state machine. Payload: one byte of flags (1 first part, 2 last part), then ASCII text">14</validValue>
            <validValue name="RESTORED" sinceVersion="12" description="Follows the log that a restore has kept, and evicts every session. No payload">15</validValue>
            <validValue name="UPGRADE" sinceVersion="14" description="Payload: an int32. Above 0, the state machine's version in force from here on; -1 holds upgrades, and -2 releases them">16</validValue>
            <validValue name="CLOCK_STEP" sinceVersion="15" description="The time of this entry is not that of the last one plus the time that has passed. Sessions age by `sequence` milliseconds instead. No payload. Written only while the cluster's version is 15">17</validValue>
            <validValue name="CLUSTER_VERSION" sinceVersion="16" description="`sequence` is the cluster's version from here on. Also switches on all that BEGIN_LEADER_EXPIRY does. No payload">18</validValue>
            <validValue name="EXPIRY" sinceVersion="16" description="Payload: templates `SessionSilence`">19</validValue>
            <validValue name="TIMERS" sinceVersion="19" description="Fires at most `sequence` of the timers whose deadline is the time of this entry. The others wait for the next such entry, or for a later time. No payload">20</validValue>
        </enum>
        <enum name="RequestKind" encodingType="uint8">
            <validValue name="SUBMIT" description="Through the log">1</validValue>
            <validValue name="QUERY" description="Linearizable read">2</validValue>
            <validValue name="CLUSTER" description="Payload is the template `ClusterRequest`, that of the answer `ClusterReply`">3</validValue>
            <validValue name="ONCE" description="SUBMIT of a session: its id, and `io.balsa.spi.CommandNumber` as sequence">4</validValue>
            <validValue name="SESSION" description="Payload is the template `SessionEntry`">5</validValue>
            <validValue name="PROBE" sinceVersion="5" description="No payload. The leader answers it after the commands and queries that came before">6</validValue>
            <validValue name="SUBMIT_BATCH" sinceVersion="6" description="Payload of an entry COMMAND_BATCH; the sequence is that of its first command">7</validValue>
            <validValue name="ONCE_BATCH" sinceVersion="6" description="Payload of an entry ONCE_BATCH; the sequence is that of its first command">8</validValue>
            <validValue name="READ" sinceVersion="8" description="A query that any member answers. `session` is the index and `sequence` the age in ns of its `Freshness`">13</validValue>
        </enum>
        <enum name="CommandOrder" encodingType="uint8" description="When the commands of a session's batch are applied (Rule 60)">
            <validValue name="NONE" description="Whenever they are new">0</validValue>
            <validValue name="FIRST" description="Begins a chain: unless the session has passed its number">1</validValue>
            <validValue name="NEXT" description="Only directly after the command with the number before">2</validValue>
            <validValue name="OLDEST" description="NEXT from a sender that waits for no earlier command. If it is refused, the chain ends">3</validValue>
            <validValue name="GUARDED_FIRST" sinceVersion="14" description="FIRST, and a result that is the one byte '-' ends the batch and its chain (Rule 72)">4</validValue>
            <validValue name="GUARDED_NEXT" sinceVersion="14">5</validValue>
            <validValue name="GUARDED_OLDEST" sinceVersion="14">6</validValue>
        </enum>
        <enum name="ReplyStatus" encodingType="uint8">
            <validValue name="APPLIED">1</validValue>
            <validValue name="NOT_APPENDED">2</validValue>
            <validValue name="UNKNOWN">3</validValue>
            <validValue name="RESULTS" sinceVersion="6" description="APPLIED for consecutive commands of a batch: the payload is an int32 length and the bytes of each result">4</validValue>
            <validValue name="RUNNING" sinceVersion="19" description="No outcome yet: the read whose correlation id is the payload takes much time or memory. The reply's own id is -1, which no request has, so earlier releases ignore it">5</validValue>
            <validValue name="SLOW_START" sinceVersion="19" description="NOT_APPENDED with the reason BUSY, where the node has room but does not know yet what so many calls of this sender cost">6</validValue>
            <validValue name="QUEUED" sinceVersion="20" description="No outcome: calls wait for the state machine of this node for `index` nanoseconds. Its id is -1, as with RUNNING">7</validValue>
        </enum>
        <enum name="RecordType" encodingType="uint8">
            <validValue name="SEGMENT" description="First of every segment: what all segments before it add up to">1</validValue>
            <validValue name="ENTRIES">2</validValue>
            <validValue name="TRUNCATE">3</validValue>
            <validValue name="VOTE">4</validValue>
            <validValue name="PURGE">5</validValue>
            <validValue name="PATCH" description="Copies of entries that a damaged segment has lost; the body is that of ENTRIES">6</validValue>
        </enum>
        <enum name="ClusterRequestKind" encodingType="uint8">
            <validValue name="MEMBERS">1</validValue>
            <validValue name="CHANGE">2</validValue>
            <validValue name="TRANSFER">3</validValue>
            <validValue name="READMIT">4</validValue>
            <validValue name="CHANGE_OF_LEARNERS" description="A CHANGE with LEARN or PROMOTE, which earlier releases would take for PUT">5</validValue>
            <validValue name="RESET_TIME" description="Sets the cluster time back; `target` is 1 to keep deadlines at their dates, else 0">6</validValue>
            <validValue name="CURSOR" sinceVersion="8" description="The payload is the template `CursorEntry`, and the answer is as io.balsa.internal.wire.CursorRequest describes">8</validValue>
            <validValue name="HOLD_UPGRADE" sinceVersion="14" description="`target` is 1 to hold upgrades of the state machine, and 0 to release them">7</validValue>
            <validValue name="CHANGE_WITH_DEMOTION" sinceVersion="17" description="A CHANGE with DEMOTE, which earlier releases cannot carry out">9</validValue>
        </enum>
        <enum name="CursorChange" encodingType="uint8">
            <validValue name="OPEN" description="Creates the cursor, or sets it. Index 0: a new one begins at 1, and another stays; -1: after this entry">1</validValue>
            <validValue name="MOVE" description="Forward only">2</validValue>
            <validValue name="DELETE">3</validValue>
            <validValue name="LIST" description="Never in the log">4</validValue>
            <validValue name="TAKE" sinceVersion="10" description="OPEN that makes `reader` the cursor's owner">5</validValue>
            <validValue name="COMMIT" sinceVersion="10" description="MOVE that names its `reader`">6</validValue>
            <validValue name="KEEP_EVENTS" sinceVersion="12" description="Names no cursor. From now on, members keep timer firings and session events for feeds, also in snapshots">7</validValue>
            <validValue name="REPLAY_RECORD" sinceVersion="19" description="Names no cursor, and is never in the log. Asks for the hashes of what the leader has computed, as io.balsa.internal.divergence.ReplayRecord stores them">8</validValue>
            <validValue name="COMMIT_QUIET" sinceVersion="20" description="COMMIT whose reader has had nothing to read from `quietIndex` on. A TAKE with a checkpoint from there up to the cursor leaves the cursor where it is">9</validValue>
        </enum>
        <enum name="FeedMode" encodingType="uint8" description="What the pages of a feed hold">
            <validValue name="COMMANDS" description="The commands that were applied, and the state in a snapshot">0</validValue>
            <validValue name="LOG" description="Every entry, and a snapshot as io.balsa.internal.client.feed.WholeSnapshot encodes it">1</validValue>
            <validValue name="EVENTS" description="As COMMANDS, and at each index that has events first a NO_OP with them, each a template `FeedEvent`. Published events are left out">2</validValue>
            <validValue name="TOPICS" sinceVersion="19" description="For each entry that has published events of `topics`, a NO_OP with them, each a template `StoredEvent`. The page may end inside a batch">3</validValue>
            <validValue name="ALL" sinceVersion="19" description="As TOPICS, with the other kinds of events too, and after each NO_OP what COMMANDS has of that entry">4</validValue>
            <validValue name="STORED_EVENTS" sinceVersion="19" description="One NO_OP with every `StoredEvent` of the range, for a member that lacks them. No log is needed">5</validValue>
        </enum>
        <enum name="FeedStatus" encodingType="uint8">
            <validValue name="COMMANDS" description="The page holds templates `Entry`: those that were applied, and one CALLER wherever the caller changes. Since version 19, a CURSOR before an entry has the positions of its rejected commands, each an int32">1</validValue>
            <validValue name="SNAPSHOT" description="The page holds a part of the state; an empty one ends it">2</validValue>
            <validValue name="GAP" description="`nextIndex` is the lowest that can be read, and `snapshotIndex` that of the newest snapshot">3</validValue>
            <validValue name="BEHIND" description="To a member: the sender has not applied that index yet. To a client, which goes on asking: that index is committed, and has not been served yet">4</validValue>
            <validValue name="NO_SNAPSHOT">5</validValue>
            <validValue name="OTHER_LOG" description="`historyId`, `previousTerm` or `previousTimeMs` does not fit the sender's log">6</validValue>
            <validValue name="DENIED" description="The client lacks the role">7</validValue>
            <validValue name="BUSY" description="Too many readers">8</validValue>
            <validValue name="CURSOR_LOST" sinceVersion="10" description="`owner` owns no cursor any more">9</validValue>
        </enum>
        <enum name="SessionChange" encodingType="uint8">
            <validValue name="OPEN" description="The index of the entry is the id of the new session">1</validValue>
            <validValue name="SETTLE" description="What became of a command; one that was not applied never will be">2</validValue>
            <validValue name="BEGIN" sinceVersion="8" description="OPEN with `SessionTerms`. This and the following changes switch session events on">3</validValue>
            <validValue name="RESOLVE" sinceVersion="8" description="SETTLE with `SessionTerms`; the session keeps the answer">4</validValue>
            <validValue name="KEEP_ALIVE" sinceVersion="8">5</validValue>
            <validValue name="CLOSE" sinceVersion="8">6</validValue>
            <validValue name="RESUME" sinceVersion="8" description="The index of the entry becomes the id in the commands of the session, if `command` is the present one">7</validValue>
            <validValue name="ORDER" sinceVersion="11" description="Switches `CommandOrder` on for all sessions">8</validValue>
            <validValue name="BEGIN_ORDERED" sinceVersion="11" description="ORDER and BEGIN in one entry; never in a request">9</validValue>
            <validValue name="STRICT" sinceVersion="14" description="ORDER, and switches guarded batches and held numbers on. So do the following changes">10</validValue>
            <validValue name="BEGIN_STRICT" sinceVersion="14" description="STRICT and BEGIN in one entry; never in a request">11</validValue>
            <validValue name="HOLD" sinceVersion="14" description="`command` stays usable until it is settled (Rule 71). The result is one byte: 1 if the client may release that number">12</validValue>
            <validValue name="MANAGE" sinceVersion="15" description="STRICT, and lets the state machine list and end sessions (Rule 78); never in a request">13</validValue>
            <validValue name="BEGIN_MANAGED" sinceVersion="15" description="MANAGE and BEGIN in one entry; never in a request">14</validValue>
            <validValue name="BEGIN_LEADER_EXPIRY" sinceVersion="16" description="BEGIN_MANAGED, and from here on sessions expire only by EXPIRY entries (Rule 77); never in a request">15</validValue>
        </enum>
        <enum name="MemberChange" encodingType="uint8">
            <validValue name="PUT">1</validValue>
            <validValue name="REMOVE">2</validValue>
            <validValue name="LEARN">3</validValue>
            <validValue name="PROMOTE">4</validValue>
            <validValue name="DEMOTE" sinceVersion="17">5</validValue>
        </enum>
        <enum name="MemberKind" encodingType="uint8">
            <validValue name="VOTER">1</validValue>
            <validValue name="OUTGOING_VOTER" description="Voter of the old half of a joint configuration">2</validValue>
            <validValue name="LEARNER">3</validValue>
        </enum>
        <type name="hashFormat" primitiveType="int64" presence="optional" nullValue="0" description="0 for the result of stateHash()"/>
    </types>

    <!-- Between members -->

    <sbe:message name="VoteRequest" id="1" description="RequestVote RPC (Raft 5.2), or its pre-vote (dissertation 9.6)">
        <field name="term" id="1" type="int64" description="Of the campaign; for a pre-vote the term it would have"/>
        <field name="campaignId" id="2" type="int64" description="Fresh for every round of asking; echoed"/>
        <field name="lastLogIndex" id="3" type="int64"/>
        <field name="lastLogTerm" id="4" type="int64"/>
        <field name="kind" id="5" type="VoteKind"/>
        <field name="history" id="40" type="int64" sinceVersion="5"/>
    </sbe:message>

    <sbe:message name="VoteReply" id="2">
        <field name="term" id="1" type="int64" description="The voter's term; of a granted pre-vote the term asked for"/>
        <field name="campaignId" id="2" type="int64"/>
        <field name="kind" id="3" type="VoteKind"/>
        <field name="granted" id="4" type="BooleanType"/>
        <field name="history" id="40" type="int64" sinceVersion="5"/>
        <field name="clockMs" id="5" type="int64" sinceVersion="5" description="Wall clock of the sender, since the epoch; 0: not told"/>
        <field name="syncNs" id="91" type="int64" sinceVersion="15" description="How long the sender's current or a recent sync has taken"/>
        <field name="storesBatches" id="6" type="BooleanType" sinceVersion="17" description="As in AppendReply. The first leader of a cluster needs it for its first entry"/>
    </sbe:message>

    <sbe:message name="AppendEntries" id="3" description="AppendEntries RPC (Raft 5.3); without entries a heartbeat">
        <field name="term" id="1" type="int64"/>
        <field name="requestId" id="2" type="int64" description="Rises with every append to this peer in this term; echoed"/>
        <field name="prevLogIndex" id="3" type="int64"/>
        <field name="prevLogTerm" id="4" type="int64"/>
        <field name="leaderCommit" id="5" type="int64"/>
        <field name="readRound" id="6" type="int64" description="Newest confirmation round of reads; echoed"/>
        <field name="entryCount" id="7" type="int32"/>
        <field name="history" id="40" type="int64" sinceVersion="5"/>
        <field name="maxBatchLength" id="9" type="int32" sinceVersion="6" description="Longest batch that the leader takes, in bytes; 0: only single commands"/>
        <field name="silentMembers" id="130" type="int64" sinceVersion="17" description="Whose replies the leader misses. Bit 0: the receiver; bit n: the voter with the n-th lowest id. The block may end before this field"/>
        <data name="frames" id="8" type="varDataEncoding" description="entryCount templates `entry`, back to back"/>
    </sbe:message>

    <sbe:message name="AppendReply" id="4">
        <field name="term" id="1" type="int64"/>
        <field name="requestId" id="2" type="int64" description="Of the newest append this reply speaks for"/>
        <field name="readRound" id="3" type="int64"/>
        <field name="matchIndex" id="4" type="int64" description="ACCEPTED: durable here and equal to the leader's log up to here"/>
        <field name="conflictTerm" id="5" type="int64" description="CONFLICT: term at prevLogIndex; 0 when the log is shorter"/>
        <field name="conflictIndex" id="6" type="int64" description="CONFLICT: first index of that term, or last index + 1"/>
        <field name="rejectedIndex" id="7" type="int64" description="CONFLICT: prevLogIndex of the append refused"/>
        <field name="result" id="8" type="AppendResult"/>
        <field name="votesWithheldNs" id="9" type="int64" sinceVersion="3" description="For so long after that append the sender votes only as the leader wishes; 0: not promised"/>
        <field name="history" id="40" type="int64" sinceVersion="5"/>
        <field name="clockMs" id="10" type="int64" sinceVersion="5" description="Wall clock of the sender, since the epoch; 0: not told"/>
        <field name="storesBatches" id="11" type="BooleanType" sinceVersion="6" description="The sender and its journal take batch entries"/>
        <field name="diskFull" id="56" type="BooleanType" sinceVersion="9" description="The sender's disk is full"/>
        <field name="spareBytes" id="57" type="int64" sinceVersion="9" description="With diskFull: bytes of commands that its reserve can still hold"/>
        <field name="appliedIndex" id="80" type="int64" sinceVersion="14" description="ACCEPTED: the sender's state machine reflects the log up to here; 0 while it has no usable state"/>
        <field name="applyState" id="90" type="ApplyState" sinceVersion="15"/>
        <field name="syncNs" id="91" type="int64" sinceVersion="15" description="How long the sender's current or a recent sync has taken"/>
        <field name="penaltyNs" id="100" type="int64" sinceVersion="16" description="For so long the sender ranks as penalized, because it lost the lead by its condition"/>
        <field name="heardMembers" id="101" type="int64" sinceVersion="16" description="Bit n: the sender hears every other member whose id is n modulo 64, and there is one"/>
    </sbe:message>

    <sbe:message name="ReportedLimits" id="121" sinceVersion="18" description="Follows the block of VoteReply and AppendReply, and is no part of it: no messageHeader. Absent from 0.8.0. The highest int32 means none (Rules 88 and 89)">
        <field name="maxCommandLength" id="1" type="int32"/>
        <field name="electionTimeoutMs" id="2" type="int32" description="Rounded up"/>
        <field name="maxEntryLength" id="3" type="int32" description="Of the longest entry that the sender stores, while it waits at a longer one"/>
        <field name="commandCostNs" id="4" type="int32" description="How long the sender takes to apply a command"/>
    </sbe:message>

    <sbe:message name="ReadIndexRequest" id="5" description="ReadIndex (dissertation 6.4), asked by a follower">
        <field name="correlationId" id="1" type="int64"/>
        <field name="history" id="40" type="int64" sinceVersion="5"/>
    </sbe:message>

    <sbe:message name="ReadIndexReply" id="6">
        <field name="correlationId" id="1" type="int64"/>
        <field name="readIndex" id="2" type="int64" description="Apply up to here, then read; negative: not the leader"/>
        <field name="history" id="40" type="int64" sinceVersion="5"/>
    </sbe:message>

    <sbe:message name="SnapshotOffer" id="7" description="A snapshot that the sender has: the leader's log begins after what the receiver needs, or is much longer than this">
        <field name="term" id="1" type="int64" description="Of the sender: the leader, or any member that answers SnapshotWanted"/>
        <field name="index" id="2" type="int64" description="Last index that the snapshot reflects"/>
        <field name="indexTerm" id="3" type="int64" description="Term of the entry at that index"/>
        <field name="snapshotId" id="4" type="int64" description="Drawn when it was written"/>
        <field name="clusterTimeMs" id="5" type="int64"/>
        <field name="configurationIndex" id="6" type="int64" description="Of the entry that put the configuration in force"/>
        <field name="length" id="7" type="int64" description="Of the whole snapshot, in bytes"/>
        <field name="history" id="40" type="int64" sinceVersion="5"/>
        <field name="decisionId" id="24" type="int64" sinceVersion="14" description="Of the operator's decision that the snapshot follows; 0 for none"/>
        <field name="chosenMember" id="25" type="int32" sinceVersion="14" description="The member that this decision names"/>
        <field name="witness" id="26" type="SnapshotWitness" sinceVersion="19"/>
        <data name="configuration" id="8" type="varDataEncoding" description="Template `configuration`"/>
    </sbe:message>

    <sbe:message name="SnapshotRequest" id="8" description="Asks for bytes of a snapshot; answered by any number of SnapshotChunk">
        <field name="snapshotId" id="1" type="int64"/>
        <field name="index" id="2" type="int64"/>
        <field name="position" id="3" type="int64" description="Of the first byte"/>
        <field name="count" id="4" type="int32" description="Most bytes. From version 15, 0 asks to keep that snapshot and the log after index, or with index 0 to release them"/>
    </sbe:message>

    <sbe:message name="SnapshotChunk" id="9">
        <field name="snapshotId" id="1" type="int64"/>
        <field name="position" id="2" type="int64" description="Of the first byte"/>
        <data name="bytes" id="3" type="varDataEncoding" description="None: the sender does not have this snapshot any more"/>
    </sbe:message>

    <sbe:message name="SnapshotWanted" id="54" sinceVersion="9" description="To all members, from one that has no snapshot of what precedes its log; answered by SnapshotOffer">
        <field name="term" id="1" type="int64" description="Of the sender"/>
        <field name="leastIndex" id="2" type="int64" description="That the snapshot must reach"/>
        <field name="committedIndex" id="3" type="int64" description="Of the last entry that the sender has purged"/>
        <field name="committedTerm" id="4" type="int64" description="Of that entry"/>
        <field name="history" id="40" type="int64" sinceVersion="9"/>
        <field name="hasState" id="5" type="BooleanType" sinceVersion="18" description="The sender has a state, and waits at a hole or rebuilds its log. Absent if not"/>
    </sbe:message>

    <sbe:message name="BackfillRequest" id="56" sinceVersion="10" description="To the leader, from a member whose snapshot is ahead of its log (Rule 56)">
        <field name="snapshotIndex" id="1" type="int64"/>
    </sbe:message>

    <sbe:message name="BackfillReply" id="57" sinceVersion="10" description="Where the leader's log begins, and how much of it cursors hold">
        <field name="term" id="1" type="int64"/>
        <field name="snapshotIndex" id="2" type="int64" description="Of the request"/>
        <field name="heldFrom" id="3" type="int64" description="Lowest index that a cursor may hold; the highest int64 for none"/>
        <field name="prevLogIndex" id="4" type="int64" description="Of the committed entry before the leader's log"/>
        <field name="prevLogTerm" id="5" type="int64"/>
        <field name="configurationIndex" id="6" type="int64" description="Of the configuration in force at that entry"/>
        <field name="history" id="40" type="int64"/>
        <data name="configuration" id="7" type="varDataEncoding" description="Template `configuration`"/>
    </sbe:message>

    <sbe:message name="SnapshotUnavailable" id="55" sinceVersion="9" description="Answers SnapshotWanted: the sender's log lacks the committed entry">
        <field name="lastIndex" id="1" type="int64" description="Up to which the sender's state and log may reach"/>
    </sbe:message>

    <sbe:message name="PauseRequest" id="88" sinceVersion="14" description="The sender wants to stop applying while it writes a snapshot">
        <field name="round" id="1" type="int64"/>
        <field name="snapshotIndex" id="2" type="int64" description="Of its newest snapshot; the lowest goes first"/>
    </sbe:message>

    <sbe:message name="PauseReply" id="89" sinceVersion="14">
        <field name="round" id="1" type="int64" description="Of the request"/>
        <field name="agrees" id="2" type="BooleanType" description="False while the sender pauses, or goes first"/>
    </sbe:message>

    <!-- From clients to nodes, and from followers to the leader -->

    <sbe:message name="Requests" id="10" description="A batch of requests; Replies answers each by its correlation id">
        <field name="roundTripUs" id="9" type="int32" sinceVersion="18" description="How long the sender waits for a refusal (Rule 89). Absent, and so 0, in a probe and where the longest request leaves no room"/>
        <group name="request" id="1" dimensionType="groupSizeEncoding">
            <field name="correlationId" id="2" type="int64"/>
            <field name="session" id="3" type="int64"/>
            <field name="sequence" id="4" type="int64"/>
            <field name="timeoutMs" id="5" type="int32" description="Remaining patience of the caller"/>
            <field name="kind" id="6" type="RequestKind"/>
            <field name="order" id="8" type="CommandOrder" sinceVersion="11"/>
            <data name="payload" id="7" type="varDataEncoding"/>
        </group>
    </sbe:message>

    <sbe:message name="Replies" id="11">
        <field name="leaderId" id="1" type="int32" description="Leader as the sender knows it; 0 when unknown"/>
        <field name="lastTerm" id="50" type="int64" sinceVersion="18" description="Of the newest entry that these results reflect, whereas the term of a query is its node's; 0: not known. Absent if the frame would be too long with it"/>
        <group name="reply" id="2" dimensionType="groupSizeEncoding">
            <field name="correlationId" id="3" type="int64"/>
            <field name="index" id="4" type="int64" description="Log index of the first command that this answers; of a query the index it saw. With the reason OUT_OF_ORDER the number that the leader expects, or 0. With BUSY, from version 19 on, for how many nanoseconds the queue of such requests has stood still"/>
            <field name="term" id="5" type="int64"/>
            <field name="status" id="6" type="ReplyStatus"/>
            <field name="reason" id="7" type="uint8" description="Code of io.balsa.api.Reason. When applied: 0, or 1 where these results continue those of an earlier reply"/>
            <data name="payload" id="8" type="varDataEncoding"/>
        </group>
    </sbe:message>

    <sbe:message name="ClientHello" id="12" description="First frame of a client on a link, and its keep-alive: answered by Welcome. A longer block is room for Elsewhere">
        <field name="clientId" id="1" type="int64" description="Random, chosen by the client; its session in the log"/>
        <field name="nonce" id="2" type="int64" description="Echoed"/>
        <field name="session" id="3" type="int64" sinceVersion="3" description="As the log knows it, of a client that wants its Messages; 0: none"/>
        <field name="heard" id="4" type="int64" sinceVersion="3" description="Number of the newest message to that session that it heard of"/>
        <field name="ordered" id="5" type="BooleanType" sinceVersion="14" description="Whether it wants Messages with an appliedIndex after its replies, and after each hello"/>
        <field name="subscribes" id="6" type="BooleanType" sinceVersion="14" description="Whether it stops saying hello while idle, and so wants a Welcome when the members change or the leader is lost"/>
        <field name="seenIndex" id="7" type="int64" sinceVersion="16" description="Above 0: asks a leader for a SurvivingEntry. Of the newest result or message that the client got before a recovery"/>
        <field name="seenTerm" id="8" type="int64" sinceVersion="16"/>
        <field name="seenInTerm" id="9" type="int64" sinceVersion="17" description="Of the node that gave it, so the entry was committed in this term at the latest"/>
        <field name="round" id="10" type="int64" sinceVersion="19" description="Rises when the node is to go back to the message after `heard`. While it is odd, the listener has no room, and the node sends no Messages"/>
    </sbe:message>
    <sbe:message name="SurvivingEntry" id="104" sinceVersion="16" description="The leader's last entry whose index and term are at most those in a ClientHello; 0 and 0 if its log no longer shows that (Rule 82)">
        <field name="nonce" id="1" type="int64" description="Of that hello"/>
        <field name="index" id="2" type="int64"/>
        <field name="term" id="3" type="int64"/>
    </sbe:message>

    <sbe:message name="Welcome" id="13">
        <field name="nonce" id="1" type="int64"/>
        <field name="nodeId" id="2" type="int32"/>
        <field name="leaderId" id="3" type="int32"/>
        <field name="term" id="4" type="int64"/>
        <field name="maxCommandLength" id="5" type="int32" description="bytes"/>
        <field name="electionTimeoutNs" id="11" type="int64" description="As configured: how long followers bear with a silent leader"/>
        <field name="history" id="40" type="int64" sinceVersion="5"/>
        <field name="maxBatchLength" id="12" type="int32" sinceVersion="6" description="As in AppendEntries; 0 from a node that does not lead"/>
        <field name="firstTerm" id="13" type="int64" sinceVersion="17" description="Of the sender's history, if a recovery began that; else 0"/>
        <group name="member" id="6" dimensionType="groupSizeEncoding">
            <field name="id" id="7" type="int32"/>
            <field name="priority" id="8" type="int32"/>
            <field name="kind" id="9" type="MemberKind"/>
            <data name="address" id="10" type="varAsciiEncoding"/>
        </group>
        <data name="lineage" id="50" type="varDataEncoding" sinceVersion="18" description="io.balsa.internal.membership.Lineage: name, last index, last term and first term of each fork as int64, and a CRC-32C"/>
    </sbe:message>

    <sbe:message name="Goodbye" id="14" description="The sender closes this link in good order">
        <field name="nonce" id="1" type="int64"/>
        <field name="reason" id="2" type="int32" sinceVersion="11" description="From a host: the code of GROUP_STOPPED or GROUP_DELETED; else 0"/>
        <field name="voters" id="3" type="int32" sinceVersion="11" description="With GROUP_STOPPED: how many voters the group has"/>
    </sbe:message>

    <sbe:message name="Elsewhere" id="15" description="Answer to a ClientHello for another cluster; never longer than that hello">
        <data name="cluster" id="1" type="varAsciiEncoding" description="Name of the cluster that the sender belongs to"/>
    </sbe:message>

    <sbe:message name="Messages" id="23" sinceVersion="3" description="What the state machine sent to a session: only to a client whose ClientHello names it">
        <field name="session" id="1" type="int64"/>
        <field name="newest" id="2" type="int64" description="Number of the last message to the session that this frame accounts for; -1: the session ended; -2, from version 15: it was evicted"/>
        <field name="appliedIndex" id="7" type="int64" sinceVersion="14" description="Every message after `newest` has a higher index; 0: not reported"/>
        <field name="lastTerm" id="50" type="int64" sinceVersion="18" description="Of the entry of the last message; 0: not known. Absent if the frame would be too long with it"/>
        <field name="previous" id="51" type="int64" sinceVersion="19" description="Number of the last message that earlier frames account for. A client that lacks one of those asks again. Absent with lastTerm: then the one before the first message"/>
        <field name="round" id="52" type="int64" sinceVersion="19" description="The highest in a ClientHello. Absent with lastTerm"/>
        <group name="message" id="3" dimensionType="groupSizeEncoding">
            <field name="number" id="4" type="int64" description="Within the session, from 1; those between two that arrive were missed"/>
            <field name="index" id="5" type="int64" description="Of the entry that was applied"/>
            <data name="payload" id="6" type="varDataEncoding"/>
        </group>
    </sbe:message>

    <!-- The feed: from clients to nodes, and between members -->

    <sbe:message name="FeedRequest" id="62" sinceVersion="8" description="Answered by the parts of one FeedPage, once there are entries. Repeated until then; replaces the reader's earlier request">
        <field name="reader" id="1" type="int64" description="Unique in the sender's process. Bit 62 is not part of that number: with it, a client or a relaying member also takes the following pages unasked"/>
        <field name="fromIndex" id="2" type="int64" description="-1: the end of the log. Of a snapshot: the offset in its state"/>
        <field name="previousTerm" id="3" type="int64" description="Of the entry before fromIndex; 0: not known. Of a snapshot, since version 16: -1 if it is relayed for an earlier reader, which gets tables as sorted maps"/>
        <field name="historyId" id="4" type="int64" description="Of the log that was read so far; 0: not known"/>
        <field name="snapshotIndex" id="5" type="int64" description="0: commands are wanted; -1: the newest snapshot"/>
        <field name="snapshotId" id="6" type="int64"/>
        <field name="previousTimeMs" id="7" type="int64" sinceVersion="10" description="Of the entry before fromIndex; 0: not known"/>
        <field name="owner" id="8" type="int64" sinceVersion="10" description="As `reader` of CursorEntry"/>
        <field name="ownerSince" id="9" type="int64" sinceVersion="10" description="Index of the entry by which it took its cursor; 0: it owns none"/>
        <field name="mode" id="10" type="FeedMode" sinceVersion="12" description="Earlier versions ignore it, and answer with COMMANDS"/>
        <field name="previousIndex" id="11" type="int64" sinceVersion="12" description="The entry that previousTerm and previousTimeMs describe: fromIndex itself if the reader has had events of it, else the one before"/>
        <field name="fromEvents" id="13" type="int32" sinceVersion="20" description="The number of the last event of fromIndex that the reader has had; 0: none. Null: its pages must end with an index"/>
        <data name="topics" id="12" type="varDataEncoding" sinceVersion="19" description="For the modes TOPICS and ALL: each in UTF-8, after its length as an int16"/>
    </sbe:message>

    <sbe:message name="FeedPage" id="63" sinceVersion="8" description="A part of the answer to a FeedRequest">
        <field name="reader" id="1" type="int64" description="Echoed"/>
        <field name="fromIndex" id="2" type="int64" description="Echoed"/>
        <field name="nextIndex" id="3" type="int64" description="fromIndex of the next request"/>
        <field name="term" id="4" type="int64" description="Of the entry before nextIndex, or of the snapshot"/>
        <field name="historyId" id="5" type="int64"/>
        <field name="snapshotIndex" id="6" type="int64"/>
        <field name="snapshotId" id="7" type="int64"/>
        <field name="pageLength" id="8" type="int32" description="Of the whole page"/>
        <field name="pageOffset" id="9" type="int32" description="Of these bytes"/>
        <field name="status" id="10" type="FeedStatus"/>
        <field name="timeMs" id="12" type="int64" sinceVersion="10" description="Of the entry before nextIndex; 0: not known"/>
        <field name="mode" id="13" type="FeedMode" sinceVersion="12" description="Echoed"/>
        <field name="isDisputed" id="14" type="BooleanType" sinceVersion="14" description="The state of the member differs from another's, and no majority has decided"/>
        <field name="fromEvents" id="15" type="int32" sinceVersion="20" description="Echoed. Null: the page begins with the first event of its index"/>
        <field name="nextEvents" id="16" type="int32" sinceVersion="20" description="fromEvents of the next request. If it is not 0, nextIndex is fromIndex, and term and timeMs are of that entry"/>
        <field name="outputIndex" id="17" type="int64" sinceVersion="20" description="Of the last command or event that the sender knows of, whether the reader gets it or not; 0: none"/>
        <data name="bytes" id="11" type="varDataEncoding"/>
    </sbe:message>

    <sbe:message name="FeedEvent" id="124" description="An event in pages of the feed, in files of events, and in snapshots up to 0.9.0: no messageHeader. Its content follows: the owner of an opened session as the payload of an entry CALLER, or the topic in UTF-8 and the bytes of a published event">
        <field name="kind" id="1" type="int32" description="0 timer, 1 reset of the time, 2 reset that keeps deadlines; a session was 3 opened, 4 closed, 5 expired, 6 evicted; 7 published"/>
        <field name="ownerLength" id="2" type="int32" description="Of the content"/>
        <field name="subject" id="3" type="int64" description="The timer, the session, the time before a reset, or the length of the topic"/>
        <field name="clusterTimeMs" id="4" type="int64"/>
    </sbe:message>

    <sbe:message name="StoredEvent" id="127" sinceVersion="19" description="Precedes a FeedEvent in files of events and in pages of the feed: no messageHeader">
        <field name="index" id="1" type="int64" description="Of the command that published it, or else of its entry"/>
        <field name="number" id="2" type="int32" description="Among all events of that index, from 1"/>
    </sbe:message>

    <sbe:message name="EventFile" id="128" sinceVersion="19" description="Begins a file of events: no messageHeader. Its StoredEvents follow">
        <field name="checksum" id="1" type="int32" description="CRC32C of the rest of the file"/>
        <field name="length" id="2" type="int32" description="Of the events"/>
        <field name="firstIndex" id="3" type="int64"/>
        <field name="lastIndex" id="4" type="int64"/>
    </sbe:message>

    <sbe:message name="CursorEntry" id="64" sinceVersion="8" description="Payload of entries of type CURSOR and of their requests: no messageHeader. Only TAKE and the COMMITs have the fields of version 10, and only COMMIT_QUIET those of version 20. The cursor's name follows, in ASCII">
        <field name="kind" id="1" type="ClusterRequestKind" description="Always CURSOR"/>
        <field name="change" id="2" type="CursorChange"/>
        <field name="index" id="3" type="int64" description="At which the reader resumes"/>
        <field name="reader" id="4" type="int64" sinceVersion="10" description="Random; 0 in the COMMIT of a reader that was not made the owner"/>
        <field name="replaces" id="5" type="int64" sinceVersion="10" description="TAKE: refused if the cursor was taken after this index"/>
        <field name="checkpointIndex" id="6" type="int64" sinceVersion="10" description="The reader's checkpoint, which the leader compares with its log; 0: none"/>
        <field name="checkpointTerm" id="7" type="int64" sinceVersion="10"/>
        <field name="checkpointTimeMs" id="8" type="int64" sinceVersion="10"/>
        <field name="checkpointHistory" id="9" type="int64" sinceVersion="10"/>
        <field name="quietIndex" id="10" type="int64" sinceVersion="20" description="The position after the last command or event that the reader got"/>
        <field name="quietEvents" id="11" type="int32" sinceVersion="20" description="How many events of that index lie behind it"/>
        <field name="quietSelection" id="12" type="int64" sinceVersion="20" description="A hash of the mode and the topics"/>
    </sbe:message>

    <!-- Between members, about who is one -->

    <sbe:message name="Introduction" id="16" description="The configuration in force at the sender, for a node that may not know it: heard from strangers too">
        <field name="index" id="1" type="int64" description="Of the entry that put the configuration in force"/>
        <field name="term" id="2" type="int64" description="Of that entry"/>
        <field name="committed" id="3" type="BooleanType"/>
        <field name="history" id="40" type="int64" sinceVersion="5"/>
        <field name="recovery" id="5" type="int64" sinceVersion="17" description="Name of the recovery that began the sender's history; 0: it knows of none"/>
        <field name="firstTerm" id="6" type="int64" sinceVersion="17" description="Of that history"/>
        <data name="configuration" id="4" type="varDataEncoding" description="Template `configuration`"/>
    </sbe:message>

    <sbe:message name="HistoryNotice" id="105" sinceVersion="17" description="The history of a recovered node, or of one that it has stopped: heard from strangers too (Rule 84)">
        <data name="content" id="1" type="varDataEncoding" description="io.balsa.internal.membership.Announcement: lines name=value in UTF-8, and their checksum"/>
    </sbe:message>

    <sbe:message name="CampaignNow" id="17" description="TimeoutNow (dissertation 3.10): the leader hands over to the receiver">
        <field name="term" id="1" type="int64" description="Of the leader"/>
        <field name="lastLogIndex" id="2" type="int64" description="Of the leader, and of the receiver when it takes over"/>
        <field name="syncNs" id="100" type="int64" sinceVersion="16" description="How long the fastest majority needs for a sync, and so for its votes"/>
    </sbe:message>

    <sbe:message name="Readmission" id="24" sinceVersion="4" description="The leader asks which process runs as the receiver, or gives it a new generation: heard from any life">
        <field name="term" id="1" type="int64" description="Of the leader"/>
        <field name="attempt" id="2" type="int64" description="Fresh within the term; echoed"/>
        <field name="life" id="3" type="int64" description="The process that is meant, as `receiverIncarnation` names one; 0: only a question"/>
        <field name="index" id="4" type="int64" description="Of the configuration that names the generation; committed in this term"/>
        <field name="generation" id="5" type="int32"/>
        <field name="history" id="40" type="int64" sinceVersion="5"/>
    </sbe:message>

    <sbe:message name="ReadmissionReply" id="25" sinceVersion="4" description="The envelope tells the process and its generation: heard from any life">
        <field name="term" id="1" type="int64" description="Echoed"/>
        <field name="attempt" id="2" type="int64"/>
        <field name="mayVote" id="3" type="BooleanType" description="And a restart does not change that"/>
    </sbe:message>

    <sbe:message name="ClockNotice" id="27" sinceVersion="5" description="From the leader to members that report their clocks, while any clock is skewed">
        <field name="timeMs" id="1" type="int64" description="The clock that the leader writes to the log, since the epoch"/>
    </sbe:message>

    <sbe:message name="CodeReport" id="82" sinceVersion="14" description="What the sender's state machine can apply; exchanged while that differs from what is in force">
        <field name="schemaHash" id="1" type="int64" description="0 without a schema"/>
        <field name="highestVersion" id="2" type="int32"/>
        <field name="outdated" id="3" type="BooleanType" description="The sender has reached an entry that it cannot apply"/>
        <field name="reply" id="4" type="BooleanType" description="Whether this answers a report; any other is answered"/>
        <data name="schemaText" id="5" type="varDataEncoding" description="Empty if it does not fit a frame"/>
    </sbe:message>

    <sbe:message name="CheckReport" id="58" sinceVersion="9" description="From each member to the others: what its state machine has produced">
        <field name="codeVersion" id="1" type="int64" description="Declared by the state machine; checks of different versions are not compared"/>
        <field name="divergedAt" id="2" type="int64" description="Index of the check at which the sender was outvoted; 0 unless it is fenced"/>
        <field name="wantedIndex" id="3" type="int64" description="A fenced sender asks the leader for a snapshot that reaches this index; 0 for none"/>
        <field name="digestFormat" id="4" type="int32" description="Digests of different formats are not compared"/>
        <field name="isReply" id="5" type="BooleanType" description="It answers a report with a differing check, and is not answered"/>
        <field name="history" id="40" type="int64" offset="32"/>
        <field name="stateHashFormat" id="20" type="hashFormat" sinceVersion="10" description="State hashes of different formats are not compared"/>
        <field name="restoredIndex" id="21" type="int64" sinceVersion="10" description="Of the snapshot that the sender last restored; its earlier checks are void"/>
        <field name="source" id="22" type="int32" sinceVersion="10" description="The member that the sender counts as: itself, or the author of a snapshot that it has copied; else no member's id"/>
        <field name="isDisputed" id="23" type="BooleanType" sinceVersion="10" description="The sender differs from a member, and no majority has decided"/>
        <field name="decisionId" id="24" type="int64" sinceVersion="14" description="Of the operator's decision that the sender's state follows; 0 for none. The block ends before this field if it and the next two would be 0, both flags false, and neither sender nor receiver is a copy"/>
        <field name="chosenMember" id="25" type="int32" sinceVersion="14" description="The member that this decision names"/>
        <field name="newestDecisionId" id="26" type="int64" sinceVersion="14" description="Higher than decisionId while the sender waits for a chosen state"/>
        <field name="commitIndex" id="27" type="int64" sinceVersion="14" description="Of the sender"/>
        <field name="awaitsWitness" id="28" type="BooleanType" sinceVersion="19" description="The sender's newest snapshot has no witness, so a sleeping replica answers too"/>
        <field name="isHashDisabled" id="29" type="BooleanType" sinceVersion="19" description="The sender has disabled its state hash"/>
        <field name="origin" id="30" type="int32" sinceVersion="19" description="The only other member whose fault the sender's state may have; the sender if there is none; else no member's id"/>
        <field name="witnessedIndex" id="31" type="int64" sinceVersion="19" description="The newest index at which the sender's state has had a witness"/>
        <data name="checks" id="6" type="varDataEncoding" description="Templates `StateCheck`, oldest first"/>
    </sbe:message>

    <sbe:message name="StateCheck" id="122" description="In `CheckReport.checks`: no messageHeader">
        <field name="index" id="1" type="int64"/>
        <field name="fromIndex" id="2" type="int64" description="After which the digest begins"/>
        <field name="digest" id="3" type="int64"/>
        <field name="stateHash" id="4" type="int64" description="0 for none"/>
    </sbe:message>

    <!-- Between members, to repair a journal -->

    <sbe:message name="RepairRequest" id="50" sinceVersion="9" description="Asks any member what it has of one term, and perhaps for entries">
        <field name="incarnation" id="1" type="int64" description="Of the sender; echoed"/>
        <field name="term" id="2" type="int64" description="Of the entries"/>
        <field name="index" id="3" type="int64" description="Of the first that is wanted"/>
        <field name="lastIndex" id="4" type="int64" description="Of the last that is wanted"/>
        <field name="maxBytes" id="5" type="int32" description="Of entries, unless the first is longer; 0: none"/>
        <field name="history" id="40" type="int64"/>
    </sbe:message>

    <sbe:message name="RepairReply" id="51" sinceVersion="9">
        <field name="incarnation" id="1" type="int64" description="Echoed, as are the next two"/>
        <field name="term" id="2" type="int64"/>
        <field name="index" id="3" type="int64"/>
        <field name="startIndex" id="4" type="int64" description="Lowest index that the sender knows to have that term; 0 for none"/>
        <field name="termBefore" id="5" type="int64" description="Of the entry before startIndex, if the term starts there; else -1"/>
        <field name="earlierIndex" id="6" type="int64" description="Of the most up-to-date entry that it knows of any earlier term"/>
        <field name="earlierTerm" id="7" type="int64"/>
        <field name="snapshotIndex" id="8" type="int64" description="Of its newest snapshot; 0 for none"/>
        <field name="leaderTerm" id="9" type="int64" description="In which the sender leads; 0 if it does not"/>
        <field name="lastIndex" id="10" type="int64" description="Of its log"/>
        <field name="history" id="40" type="int64"/>
        <data name="held" id="11" type="varDataEncoding" description="Templates `HeldRange`: what it has from `index` on. The last range may have holes"/>
        <data name="frames" id="12" type="varDataEncoding" description="Templates `entry` from `index` on, back to back"/>
    </sbe:message>

    <sbe:message name="HeldRange" id="123" description="In `RepairReply.held`: no messageHeader">
        <field name="firstIndex" id="1" type="int64"/>
        <field name="lastIndex" id="2" type="int64"/>
    </sbe:message>

    <!-- Between hosts of many groups. The envelope has the catalogue's group id, and the incarnation of the host's directory. -->

    <sbe:message name="HostHeartbeat" id="28" sinceVersion="6" description="Stands in for the heartbeats of all sleeping groups; serves liveness only">
        <field name="givenUp" id="1" type="int32" description="A group whose replica has ended or is blocked on the sender; 0 for none. Extra heartbeats name each at once, and the regular ones all in turn"/>
        <field name="fit" id="2" type="uint8" description="0 while the sender closes or its journal is stalled: it should not lead"/>
        <field name="hearsReceiver" id="3" type="uint8" description="0 when the sender has had no heartbeat from the receiver for an election timeout. Otherwise 16 * log2 of that timeout in ms, rounded up, or 1 if it is not reported"/>
        <field name="busy" id="4" type="uint8" sinceVersion="11" description="1 while load on the sender or on this link delays the frames of groups: the heartbeat then stands in for awake groups too"/>
        <field name="zone" id="5" type="int64" sinceVersion="11" description="A hash of balsa.host.zone; 0 for none"/>
        <field name="refusesReplicas" id="80" type="uint8" sinceVersion="14" description="1 once a replica has failed while it joined the sender: no more should move there"/>
        <field name="syncNs" id="91" type="int64" sinceVersion="15" description="How long the sender's current or a recent sync has taken"/>
        <field name="holdsUpgrade" id="92" type="uint8" sinceVersion="16" description="1 while a replica on the sender is held, or may be: the catalogue does not raise the cluster's version"/>
        <field name="downHosts" id="93" type="int64" sinceVersion="18" description="Bit n: the sender cannot reach a host whose id is n modulo 64. Absent if it would be 0"/>
    </sbe:message>

    <sbe:message name="GroupSleep" id="29" sinceVersion="6" description="The leader of a group sends no heartbeats until its next append">
        <field name="term" id="1" type="int64"/>
        <field name="index" id="2" type="int64" description="The end of its log, which is committed"/>
        <field name="groupId" id="3" type="int32"/>
    </sbe:message>

    <sbe:message name="ReadmissionRequest" id="72" sinceVersion="11" description="A readmitted host asks the leader of a group to readmit its replica. The envelope is that of its catalogue's replica">
        <field name="life" id="1" type="int64" sinceVersion="11" description="The incarnation of the refused replica"/>
        <field name="origin" id="2" type="int32" sinceVersion="11" description="And its origin"/>
        <field name="groupId" id="3" type="int32" sinceVersion="11"/>
    </sbe:message>

    <sbe:message name="MembershipQuery" id="80" sinceVersion="14" description="Asks the leader of a group whether the sender's replica is a member; repeated until it is answered">
        <field name="nonce" id="1" type="int64" sinceVersion="14"/>
        <field name="groupId" id="2" type="int32" sinceVersion="14"/>
    </sbe:message>

    <sbe:message name="MembershipAnswer" id="81" sinceVersion="14" description="From a leader that a majority has confirmed since the query arrived">
        <field name="nonce" id="1" type="int64" sinceVersion="14"/>
        <field name="groupId" id="2" type="int32" sinceVersion="14"/>
        <field name="excluded" id="3" type="BooleanType" sinceVersion="14" description="The latest configuration is committed and lacks the receiver, and no change is adding it"/>
    </sbe:message>

    <!-- Between a client and a host. The envelope has the catalogue's group id. -->

    <!-- The ids 40 and 41 are retired, and must never be used again -->

    <sbe:message name="LogEndsRequest" id="92" sinceVersion="14" description="From a client to a host. Answered by LogEndsReply without waking a group; repeated until then">
        <field name="nonce" id="1" type="int64" sinceVersion="14" description="Echoed"/>
        <field name="knownDigest" id="2" type="int64" sinceVersion="14" description="Of the page that the client has; 0: none"/>
        <field name="afterGroupId" id="3" type="int32" sinceVersion="14" description="The page begins after this group"/>
    </sbe:message>

    <sbe:message name="LogEndsReply" id="93" sinceVersion="14" description="Where the logs of a host's voters end, for one page of the catalogue's groups">
        <field name="nonce" id="1" type="int64" sinceVersion="14"/>
        <field name="digest" id="2" type="int64" sinceVersion="14" description="Of the logs, which are left out if the client knows it"/>
        <field name="lastGroupId" id="3" type="int32" sinceVersion="14" description="afterGroupId of the next page; 0: there is none"/>
        <group name="logs" id="4" dimensionType="groupSizeEncoding" sinceVersion="14">
            <field name="lastIndex" id="5" type="int64" sinceVersion="14" description="Committed or not"/>
            <field name="lastTerm" id="6" type="int64" sinceVersion="14"/>
            <field name="historyId" id="7" type="int64" sinceVersion="14"/>
            <field name="snapshotIndex" id="8" type="int64" sinceVersion="14" description="Of the newest snapshot; 0: none"/>
            <field name="groupId" id="9" type="int32" sinceVersion="14"/>
            <field name="voters" id="10" type="int32" sinceVersion="14" description="How many the configuration at lastIndex has"/>
            <field name="isDisputed" id="11" type="BooleanType" sinceVersion="14"/>
        </group>
    </sbe:message>

    <!-- Between an operator's tool and a node or host -->

    <sbe:message name="StatusRequest" id="70" sinceVersion="8" description="Answered by StatusReply, without a hello or a leader, whichever cluster and group the header names; repeated until then">
        <field name="nonce" id="1" type="int64" sinceVersion="8" description="Echoed"/>
        <field name="groupId" id="2" type="int32" sinceVersion="15" description="Unless 0, a host that runs a replica of this group reports only its code and what is in force there. A node ignores it"/>
    </sbe:message>

    <sbe:message name="TakeSnapshot" id="79" sinceVersion="13" description="From a client to one member, without a hello or a leader. Answered by StatusReply; repeated until that has the result">
        <field name="nonce" id="1" type="int64" sinceVersion="13" description="Echoed"/>
        <field name="requestId" id="2" type="int64" sinceVersion="13" description="Random. The member takes one snapshot for each"/>
    </sbe:message>

    <sbe:message name="ResolveDispute" id="96" sinceVersion="14" description="From a client to the member whose state is right, without a hello. Answered by StatusReply; repeated until that has the result">
        <field name="nonce" id="1" type="int64" sinceVersion="14" description="Echoed"/>
        <field name="token" id="2" type="int64" sinceVersion="14" description="From an earlier reply of that member. 0 only asks for the token and the member's decision"/>
    </sbe:message>

    <sbe:message name="StatusReply" id="71" sinceVersion="8">
        <field name="nonce" id="1" type="int64" sinceVersion="8"/>
        <data name="values" id="2" type="varDataEncoding" sinceVersion="8" description="UTF-8 lines name:value, each ended by CR LF; a reader skips the names that it does not know"/>
    </sbe:message>

    <!-- Payloads of requests and replies of kind CLUSTER: no messageHeader -->

    <sbe:message name="ClusterRequest" id="18">
        <field name="kind" id="1" type="ClusterRequestKind"/>
        <field name="fromIndex" id="2" type="int64" description="CHANGE: index of the configuration that it starts from"/>
        <field name="target" id="3" type="int32" description="TRANSFER: who is to lead; 0 for the best. READMIT: who begins a new life. MEMBERS: 1 asks for the state machine's version in force, and the reply is that int32; 0.10.0 ignores it"/>
        <group name="member" id="4" dimensionType="groupSizeEncoding">
            <field name="id" id="5" type="int32"/>
            <field name="priority" id="6" type="int32"/>
            <field name="change" id="7" type="MemberChange"/>
            <data name="address" id="8" type="varAsciiEncoding"/>
        </group>
    </sbe:message>

    <sbe:message name="ClusterReply" id="19">
        <field name="refusal" id="1" type="uint8" description="Code of io.balsa.api.ClusterRefusal; 0 when done"/>
        <field name="index" id="2" type="int64" description="Of the entry that put the configuration in force"/>
        <field name="leaderId" id="3" type="int32"/>
        <data name="configuration" id="4" type="varDataEncoding" description="Template `configuration`"/>
    </sbe:message>

    <!-- In the log: no messageHeader -->

    <sbe:message name="Entry" id="20" blockLength="56"
                 description="Wire bytes = journal bytes = applied bytes. Payload follows; the next entry starts 8-byte aligned">
        <field name="frameLength" id="1" type="int32" description="Of the whole entry with padding; a multiple of 8"/>
        <field name="checksum" id="2" type="int32" description="CRC32C of the bytes from `index` to the end of the frame; of a batch, to the end of its `BatchHeader`"/>
        <field name="index" id="3" type="int64" description="Of a batch: that of its first command"/>
        <field name="term" id="4" type="int64"/>
        <field name="clusterTimeMs" id="5" type="int64" description="Leader's clock, never falling along the log; the bits from 50 on are the era of `io.balsa.spi.TimeStamps`"/>
        <field name="session" id="6" type="int64" description="Of the no-op that opens a term, from version 18: random, and names the history after a recovery or a restore"/>
        <field name="sequence" id="7" type="int64" description="By `entryType`. ONCE: the command's `io.balsa.spi.CommandNumber`. COMMAND: the sequence that its sender gave it. A batch: that of its first command. CONFIGURATION at index 1: the founders' version. CLUSTER_VERSION: the raised version. CLOCK_STEP: the milliseconds by which sessions age. TIMERS: how many may fire. SESSION, from version 16: the milliseconds that the leader has counted since its last such entry. NO_OP, unless 0: the schema version of an older member that the leader has heard"/>
        <field name="payloadLength" id="8" type="int32"/>
        <field name="entryType" id="9" type="EntryType"/>
        <field name="order" id="11" type="uint8" description="From version 11, the `CommandOrder` of ONCE and ONCE_BATCH; else 0. From version 17, its highest bit records in an entry of any type that all members have agreed to batches (Rule 37)"/>
        <field name="callerId" id="10" type="uint16" offset="54" sinceVersion="7" description="Who sent it, as an earlier entry CALLER of the same term defined; 0: not authenticated"/>
    </sbe:message>

    <sbe:message name="BatchHeader" id="26" sinceVersion="6" description="Begins the payload of a batch. For each command an int32 length and its bytes follow, without padding">
        <field name="checksum" id="1" type="int32" description="CRC32C of the rest of the payload, made by the sender"/>
        <field name="commandCount" id="2" type="int32" description="From 1; the entry covers as many indexes"/>
    </sbe:message>

    <sbe:message name="Configuration" id="21" description="Payload of an entry of type CONFIGURATION. Longer blocks of `member` end with ids of removed members, int32 each; 0: none. One byte more is the generation of the member">
        <group name="member" id="1" dimensionType="groupSizeEncoding">
            <field name="id" id="2" type="int32"/>
            <field name="priority" id="3" type="int32"/>
            <field name="kind" id="4" type="MemberKind"/>
            <data name="address" id="5" type="varAsciiEncoding"/>
        </group>
    </sbe:message>

    <sbe:message name="SessionEntry" id="22" description="Payload of entries and requests of type SESSION">
        <field name="session" id="1" type="int64" description="0 for OPEN"/>
        <field name="command" id="2" type="int64" description="SETTLE, RESOLVE: its number. BEGIN, CLOSE: the lowest number without a known outcome"/>
        <field name="timeoutMs" id="3" type="int64" description="OPEN: ends when the cluster's time moved so far without a command of it"/>
        <field name="change" id="4" type="SessionChange"/>
    </sbe:message>

    <sbe:message name="SessionTerms" id="67" sinceVersion="8" description="Follows `SessionEntry` in the changes from BEGIN on, and in all requests of newer clients">
        <field name="check" id="1" type="int32" description="Drawn by the client that opened the session; not 0"/>
        <field name="idleMs" id="2" type="int64" description="BEGIN, RESUME: the client keeps the session alive, which ends after so long without a sign of it; else 0"/>
        <field name="bound" id="3" type="int64" description="From the leader. BEGIN, RESUME: most sessions, ended ones included. RESOLVE: most bytes of kept answers"/>
    </sbe:message>

    <sbe:message name="SessionOpening" id="120" sinceVersion="17" description="Follows `SessionTerms` in a request to open a session, and in its entry from the cluster's version 17 on. From 18 on also in RESUME, where it only varies the check">
        <field name="token" id="1" type="int64" description="Drawn by the client, and the same in each repetition; not 0. A session with this token is answered instead of a new one"/>
    </sbe:message>

    <sbe:message name="SessionReply" id="68" sinceVersion="8" description="Result of BEGIN, KEEP_ALIVE, CLOSE and RESUME">
        <field name="holder" id="1" type="int64" description="The id that commands of the session have now; 0: the session has ended"/>
        <field name="idleMs" id="2" type="int64" description="As granted"/>
        <field name="messages" id="3" type="int64" description="Number of the newest message to the session"/>
        <field name="ordered" id="4" type="BooleanType" sinceVersion="11" description="Absent until `CommandOrder` is on"/>
        <field name="strict" id="5" type="BooleanType" sinceVersion="14" description="Absent until the change STRICT"/>
        <field name="ownCheck" id="6" type="int32" sinceVersion="18" description="The check in the commands of a session that was resumed with a token; else absent"/>
    </sbe:message>

    <sbe:message name="SettledCommand" id="125" description="Result of SETTLE and RESOLVE. Only an applied command has more than `outcome`, and its result follows">
        <field name="outcome" id="1" type="uint8" description="0 forgotten, 1 never applied, 2 applied"/>
        <field name="index" id="2" type="int64"/>
        <field name="term" id="3" type="int64"/>
    </sbe:message>

    <sbe:message name="SessionSilence" id="126" description="In the payload of an entry EXPIRY, one for each session">
        <field name="session" id="1" type="int64"/>
        <field name="activeIndex" id="2" type="int64" description="Of its last activity. A later one voids this record"/>
        <field name="silentMs" id="3" type="int64" description="Since then. The session ends if this reaches its timeout"/>
    </sbe:message>

    <!-- In the journal: templates from 30 on. A record is RecordHeader, one of the others, and a trailing copy of the checksum. -->

    <sbe:message name="RecordHeader" id="30" blockLength="40" description="Before every record; `magic` is stored last where it is stored through a mapping">
        <field name="magic" id="1" type="int32" description="Fixed in SEGMENT records and with formatVersion 2; else `saltLow` of the segment"/>
        <field name="checksum" id="2" type="int32" description="CRC32C of the bytes from `length` to before the trailer. With formatVersion 4 it leaves out what follows the first 64 bytes of each entry above 512 bytes, and each piece is covered after the CRC so far. Mixed with the segment's salt where the magic is not fixed"/>
        <field name="length" id="3" type="int32" description="Of the whole record with header and trailer"/>
        <field name="previous" id="4" type="int32" description="Checksum of the record before this one"/>
        <field name="position" id="5" type="int64" description="Of the stream, before this record"/>
        <field name="durable" id="6" type="int64" description="Position of the stream that was durable when this was written"/>
        <field name="recordType" id="7" type="RecordType"/>
        <field name="formatVersion" id="8" type="uint8"/>
        <field name="saltHigh" id="9" type="uint16" sinceVersion="5" description="SEGMENT from formatVersion 3: bits 32 to 47 of the salt of the segment's other records. ENTRIES: of the term of the preceding entry plus 1, or 0. Else 0"/>
        <field name="saltLow" id="10" type="int32" sinceVersion="5" description="Its bits 0 to 31"/>
    </sbe:message>

    <sbe:message name="SegmentRecord" id="31" blockLength="88" description="Replay may begin here">
        <field name="segment" id="1" type="int64" description="Number of this segment, from 1"/>
        <field name="previousSegment" id="2" type="int64" description="The one this continues; 0: the log begins here, after nextIndex - 1"/>
        <field name="lowestSegment" id="3" type="int64" description="Lowest that is not purged"/>
        <field name="clusterId" id="4" type="int64"/>
        <field name="incarnation" id="5" type="int64"/>
        <field name="term" id="6" type="int64"/>
        <field name="nextIndex" id="7" type="int64" description="Last index before this segment + 1"/>
        <field name="lastTerm" id="8" type="int64" description="Term of the entry before nextIndex; 0 for none"/>
        <field name="clusterTimeMs" id="9" type="int64" description="Highest cluster time before this segment; 0 for none"/>
        <field name="groupId" id="10" type="int32"/>
        <field name="nodeId" id="11" type="int32"/>
        <field name="votedFor" id="12" type="int32"/>
        <field name="pageCache" id="13" type="BooleanType" description="Written with durability page-cache"/>
        <group name="configuration" id="14" dimensionType="groupSizeEncoding" description="Newest configurations before nextIndex">
            <field name="index" id="15" type="int64"/>
            <data name="payload" id="16" type="varDataEncoding"/>
        </group>
    </sbe:message>

    <sbe:message name="EntriesRecord" id="32" blockLength="16" description="Templates `Entry` follow, back to back">
        <field name="firstIndex" id="1" type="int64"/>
        <field name="lastIndex" id="2" type="int64"/>
    </sbe:message>

    <sbe:message name="TruncateRecord" id="33" blockLength="24" description="Every entry from `fromIndex` on is void">
        <field name="fromIndex" id="1" type="int64"/>
        <field name="term" id="2" type="int64" description="In force when it happened"/>
        <field name="termBefore" id="3" type="int64" description="Of the entry before fromIndex; 0 for none"/>
    </sbe:message>

    <sbe:message name="VoteRecord" id="34" blockLength="16">
        <field name="term" id="1" type="int64"/>
        <field name="votedFor" id="2" type="int32" description="Node id; 0 for nobody"/>
    </sbe:message>

    <sbe:message name="PurgeRecord" id="35" blockLength="16" description="Durable before the first file goes">
        <field name="index" id="1" type="int64" description="Entries below are no longer needed"/>
        <field name="lowestSegment" id="2" type="int64" description="Lowest segment that stays"/>
    </sbe:message>
</sbe:messageSchema>
