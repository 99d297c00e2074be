package io.balsa.internal.core;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.MembershipChange;
import io.balsa.api.RoleName;
import io.balsa.codec.EntryType;
import io.balsa.spi.JournalEvents;
import io.balsa.spi.NodeIdentity;
import io.balsa.testing.SendingTransport;
import java.util.ArrayDeque;
import java.util.Deque;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** One life of one member of a {@link FaultyCluster}: a core, its disk, its clock, and the clients it serves. */
final class FaultyNode extends SendingTransport implements JournalEvents, RaftObserver {
    private record PendingRead(long term, long round, long index, long acknowledgedBefore) {}

    final int id;
    final StreamJournal journal;
    final Raft raft;
    long pausedUntilNs;
    long diskStalledUntilNs;
    private final FaultyCluster cluster;
    private final Deque<PendingRead> reads = new ArrayDeque<>();
    private long checkedCommit;
    private long lastTerm;

    FaultyNode(FaultyCluster cluster, int id, StreamJournal journal) {
        this.cluster = cluster;
        this.id = id;
        this.journal = journal;
        journal.onEntry(cluster.ledger::onEntry);
        if (cluster.config.leaseClockDriftNs() > 0 && journal.note(Pledge.NOTE) == null) {
            journal.keepNote(Pledge.NOTE, new byte[0]);
        }
        NodeIdentity identity = new NodeIdentity("test", 0, id);
        raft = new Raft(new Setup(
                identity, cluster.initialMembersOf(id), cluster.config, journal, this, cluster.random::nextLong, this));
        // There is no failure detector here, and a priority counts only among members that hear each other.
        raft.members().reportHeard(-1);
        raft.limitBatches(1 << 10);
        checkedCommit = raft.commitIndex();
        lastTerm = raft.term();
    }

    /** One turn of the loop. */
    void turn(long localNs) {
        raft.onTime(localNs);
        for (int i = cluster.random.nextInt(8); i > 0; i--) {
            deliver();
        }
        raft.onTick(localNs);
        if (cluster.proposing && raft.role() == RoleName.LEADER) {
            serve(localNs);
        }
        raft.replicate();
        journal.ready(cluster.nowNs >= diskStalledUntilNs);
        raft.persist();
        if (cluster.nowNs >= diskStalledUntilNs && cluster.random.nextInt(3) > 0) {
            journal.syncUpTo(1 + cluster.random.nextInt(4));
        }
        journal.poll(this);
        raft.acknowledge();
        Membership inForce = raft.membership();
        long toldCommit = raft.commitIndex();
        raft.commit();
        raft.onApplied(raft.commitIndex());
        if (raft.commitIndex() > toldCommit) {
            cluster.ledger.onCounted(this, inForce);
        }
        check();
    }

    private void deliver() {
        byte[] frame = cluster.links.receive(id);
        if (frame != null) {
            raft.onMessage(new UnsafeBuffer(frame), 0, frame.length);
        }
    }

    private void serve(long localNs) {
        for (int i = cluster.random.nextInt(3); i > 0; i--) {
            int length = cluster.random.nextInt(100);
            boolean isBatch = length % 2 == 0 && raft.maxBatchLength() > 0;
            UnsafeBuffer payload = new UnsafeBuffer(
                    isBatch ? Message.Entry.batch(1, 1, 1 + length / 10).bytes() : new byte[length]);
            raft.origin(id, ++cluster.sequence, cluster.nowNs);
            long index =
                    raft.append(isBatch ? EntryType.COMMAND_BATCH : EntryType.COMMAND, payload, 0, payload.capacity());
            cluster.batches += isBatch && index > 0 ? 1 : 0;
        }
        if (cluster.changesMembers && cluster.random.nextInt(50) == 0) {
            changeMembersOrLeader();
        }
        if (cluster.random.nextInt(4) == 0) {
            reads.add(new PendingRead(
                    raft.term(), raft.openRead(localNs), raft.readIndex(), cluster.ledger.acknowledged()));
        }
    }

    private void changeMembersOrLeader() {
        if (cluster.random.nextInt(3) == 0) {
            raft.members().transfer(Members.ANYBODY);
            return;
        }
        MembershipChange change = MembershipChange.from(raft.members().configurationIndex());
        for (Member member : cluster.everybody.voters()) {
            boolean isMember = raft.membership().find(member.id()) != null;
            int chance = cluster.random.nextInt(8);
            if (isMember && chance == 0) {
                change = change.remove(member.id());
            } else if (chance < 3) {
                change = change.put(new Member(member.id(), member.address(), 1 + chance));
            }
        }
        if (raft.members().change(change) == null) {
            cluster.changesBegun++;
        }
    }

    private void check() {
        Check.that(raft.term() >= lastTerm, "3: the term never falls", raft.term(), lastTerm);
        lastTerm = raft.term();
        Check.that(raft.commitIndex() >= checkedCommit, "11: commit never falls", raft.commitIndex(), checkedCommit);
        cluster.ledger.onCommitted(this, checkedCommit + 1);
        checkedCommit = raft.commitIndex();
        while (!reads.isEmpty() && (reads.getFirst().term() != raft.term() || answer(reads.getFirst()))) {
            reads.removeFirst();
        }
    }

    /** 21: a read that may be answered sees everything that was acknowledged before it arrived. */
    private boolean answer(PendingRead read) {
        if (raft.confirmedRound() < read.round() || raft.commitIndex() < read.index()) {
            return false;
        }
        Check.that(
                read.index() >= read.acknowledgedBefore(),
                "21: a read sees what was acknowledged before",
                read.index(),
                read.acknowledgedBefore());
        cluster.readsAnswered++;
        return true;
    }

    @Override
    public boolean send(int to, DirectBuffer head, int headOffset, int headLength, DirectBuffer body, int o, int l) {
        byte[] bytes = new byte[headLength + l];
        head.getBytes(headOffset, bytes, 0, headLength);
        body.getBytes(o, bytes, headLength, l);
        cluster.ledger.onSent(this, to, Wire.decode(bytes));
        if (cluster.random.nextInt(20) == 0) {
            return false;
        }
        cluster.links.send(id, to, bytes);
        return true;
    }

    @Override
    public void onDurable(long position) {
        raft.onDurable(position);
    }

    @Override
    public void onRead(long token, long first, long last, DirectBuffer frames, int offset, int length) {
        cluster.coldReads++;
        raft.onRead(token, first, frames, offset, length);
    }

    @Override
    public void onRole(RoleName role, long term) {
        cluster.ledger.onRole(this, role, term);
    }

    /** 4 and 9: a leader truncates nothing, and nobody what he has committed. */
    @Override
    public void onTruncated(long fromIndex) {
        Check.that(raft.role() != RoleName.LEADER, "4: a leader truncates nothing", fromIndex, id);
        Check.that(fromIndex > checkedCommit, "9: what is committed is never truncated", fromIndex, checkedCommit);
    }

    @Override
    public void onDropped(String why) {
        boolean late = why.contains("reply") || why.contains("conflict");
        Check.that(late, "nothing is dropped but late replies: " + why);
    }

    @Override
    public void onLeader(int leaderId, long term) {}

    @Override
    public void onMembership(Membership membership) {}

    @Override
    public int maxFrameLength() {
        return 1 << 14;
    }

    @Override
    public void onContacts(Membership heard, Membership reached) {}

    @Override
    public void onRemoved(long configurationIndex) {}

    @Override
    public void onNotListed(int memberId) {}

    @Override
    public void onReadmitted() {}
}
