package io.balsa.internal.runtime;

import io.balsa.internal.core.Quiescence;
import io.balsa.internal.core.Raft;
import io.balsa.internal.eventloop.QueryWatch;
import io.balsa.internal.request.Authorizer;
import io.balsa.internal.request.ClusterVersion;
import java.util.function.IntPredicate;
import org.agrona.DirectBuffer;

/** The operations between turns with which a host schedules a loop that it does not turn all the time. Nodes use none of them. */
public record HostedLoop(NodeLoop loop) {
    /** Decides what clients may do. Loop thread, or before the first turn. */
    public Authorizer authorizer() {
        return loop.parts.context.authorizer();
    }

    public QueryWatch queryWatch() {
        return loop.parts.clock.queryWatch();
    }

    /** A reply to a member whose host is down then does not keep the loop awake. Before the first turn. */
    public void watchHosts(IntPredicate isUp) {
        loop.parts.answers.watchMembers(isUp);
    }

    /** Before the first turn. */
    public ClusterVersion clusterVersion() {
        return loop.parts.version;
    }

    /** Before each turn of a loop that is not turned all the time. */
    public void onResumed(long nowNs, long hostLeapsNs, boolean hasSlept) {
        loop.parts.clocks.onResumed(nowNs, hostLeapsNs, hasSlept);
        loop.parts.proposals.expiry.onResumed(nowNs, hostLeapsNs, hasSlept);
        loop.parts.failureDetector.onResumed(nowNs);
    }

    /** The group has no heartbeats, and those between its hosts stand in for them. Before a turn. */
    public void onHostsHeard(Quiescence.Hosts hosts) {
        loop.parts.failureDetector.onHostsHeard(hosts);
    }

    /** The next turn asks that member whether it is there. */
    public void probe(int member) {
        loop.parts.failureDetector.probe(member);
    }

    /** As {@link NodeLoop#isIdle}, but commands may wait for their commit. */
    public boolean isIdleButForCommands() {
        return loop.parts.areIdleButForCommands();
    }

    /** Whether a feed reader or a message listener waits for what this loop applies, although it is idle. */
    public boolean hasSubscribers() {
        return loop.parts.feed.isInUse() || loop.parts.messages.hasListeners();
    }

    /**
     * Between turns: takes an append that {@linkplain Quiescence#isContinuedBy continues the log}, and writes its entries. Runs none of the
     * embedder's code, so what the append commits is applied by a later turn.
     *
     * @return false if anything else came of it, so that a turn has to follow
     */
    public boolean store(DirectBuffer frame, int offset, int length) {
        Raft raft = loop.raft();
        long lastIndex = raft.lastIndex();
        long configurationIndex = raft.members().configurationIndex();
        loop.hasStored = true;
        raft.onTime(loop.parts.clock.turn());
        loop.parts.router.onPeerFrame(frame, offset, length);
        raft.persist();
        return raft.lastIndex() > lastIndex
                && raft.writtenIndex() == raft.lastIndex()
                && raft.members().configurationIndex() == configurationIndex
                && loop.parts.journal.hasKeptNotes()
                && loop.parts.load.mayDeferApplying();
    }

    /**
     * Between turns: acknowledges entries that have become durable, which costs far less than a turn. Runs none of the embedder's code.
     *
     * @return false if the journal had something else to report, so that a turn has to follow
     */
    public boolean acknowledge() {
        Raft raft = loop.raft();
        long durableIndex = raft.durableIndex();
        if (durableIndex >= raft.lastIndex() || raft.writtenIndex() < raft.lastIndex()) {
            return false;
        }
        int events = loop.parts.journal.poll(loop);
        raft.acknowledge();
        return events == 1 && raft.durableIndex() > durableIndex;
    }

    /** Ends the finished or abandoned transfers of snapshots to these members. One that asks for more starts another. Between any two turns. */
    public void endSnapshotTransfers(IntPredicate hasCaughtUp) {
        if (loop.parts.snapshots != null) {
            loop.parts.snapshots.endTransfers(hasCaughtUp);
        }
    }
}
