package io.balsa.internal.runtime;

import io.balsa.api.NodeStatus;
import io.balsa.core.Raft;
import io.balsa.internal.client.MessageTaker;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.eventloop.Loop;
import io.balsa.internal.eventloop.LoopClock;
import io.balsa.node.Counter;
import io.balsa.node.Counters;
import io.balsa.node.LoopCounters;
import io.balsa.spi.Arrivals;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalEvents;
import io.balsa.spi.Transport;
import org.agrona.DirectBuffer;

/**
 * Page one: what one node does, again and again. Everything that arrived since the last turn is one batch; no timer waits
 * for more. One thread turns a loop and owns all that is below it; a simulator turns the same object with its own clock.
 */
public final class NodeLoop implements Loop, JournalEvents {
    private static final long LIVELY_NS = 20_000_000;

    private final Raft raft;
    private final Journal journal;
    private final Transport transport;
    private final LoopClock clock;
    private final LoopCounters counters;
    private final LoopParts parts;
    private final int framesPerTurn;
    /** In this turn: commands and reads that moved. */
    private int work;

    /** In this turn: everything else that there was to do. */
    private int upkeep;

    private long workedAtNs;
    private boolean isFresh = true;

    public NodeLoop(LoopSetup setup) {
        parts = new LoopParts(setup);
        raft = parts.raft;
        journal = setup.journal();
        transport = setup.transport();
        clock = parts.clock;
        counters = parts.counters;
        framesPerTurn = setup.limits().framesPerTurn();
    }

    /**
     * One turn.
     *
     * @return how much there was to do; 0 when nothing
     * @throws RuntimeException what ends the node: a journal that cannot go on, a broken invariant, a state machine that threw
     */
    @Override
    public int turn() {
        parts.desk.interrupts().putAside();
        try {
            long nowNs = clock.turn();
            work = 0;
            upkeep = 0;
            receive(nowNs);
            propose(nowNs);
            replicate(nowNs);
            persist();
            commitAndApply();
            reply(nowNs);
            return work + upkeep;
        } finally {
            parts.desk.interrupts().giveBack();
        }
    }

    /** Reads frames from members and clients. A leader appends their requests as they come. Timers come last: what arrived may reset them. */
    private void receive(long nowNs) {
        raft.onTime(nowNs);
        upkeep += transport.poll(parts.router, framesPerTurn);
        raft.onTick(nowNs);
    }

    /** Takes the calls of this process, and appends or forwards them. */
    private void propose(long nowNs) {
        parts.keepSession(nowNs);
        work += parts.intake.take(nowNs);
        work += parts.forwards.send();
        parts.queries.ask();
        parts.clusterTime.poll(parts.applier.appliedIndex());
    }

    /** New entries leave at once, so that the followers write them while the leader does. */
    private void replicate(long nowNs) {
        raft.replicate();
        parts.stages.afterReplicating(nowNs);
        if (raft.writtenIndex() < raft.lastIndex() && parts.context.isLeader()) {
            upkeep += transport.flushEarly();
        }
    }

    /** Writes what is new, and acknowledges what has become durable. */
    private void persist() {
        work += raft.persist();
        upkeep += journal.poll(this);
        raft.acknowledge();
    }

    /** Advances the commit index, applies entries, and serves the reads and admin requests that waited for them. */
    private void commitAndApply() {
        parts.stages.beforeCommit();
        raft.commit();
        parts.stages.afterCommit();
        work += parts.applier.apply();
        long applied = parts.applier.appliedIndex();
        parts.stages.afterApplying(applied);
        raft.onApplied(applied);
        work += parts.queries.serve(applied);
        work += parts.grants.grant();
        parts.cluster.poll();
        parts.probes.poll(applied);
        upkeep += parts.keepSnapshots();
    }

    /** Sends replies and messages, and wakes local callers. What no caller waits for comes after that. */
    private void reply(long nowNs) {
        parts.resignation.poll();
        if (parts.resignation.refusesCalls()) {
            parts.desk.close();
        }
        upkeep += parts.desk.sweep(nowNs, raft.leaderId() != 0);
        parts.clients.sayWelcome();
        parts.answers.flush();
        parts.messages.flush();
        parts.desk.flush(nowNs);
        parts.stages.afterAnswering(parts.applier.appliedIndex());
        upkeep += transport.flush();
        endTurn(nowNs);
    }

    @Override
    public void onDurable(long position) {
        raft.onDurable(position);
    }

    @Override
    public void onRead(long token, long firstIndex, long lastIndex, DirectBuffer frames, int offset, int length) {
        if (token == Applier.READ_TOKEN) {
            parts.applier.onRead(lastIndex, frames, offset, length);
        } else {
            raft.onRead(token, firstIndex, frames, offset, length);
        }
    }

    @Override
    public Arrivals arrivals() {
        return transport;
    }

    /** Where callers place calls. */
    public PendingCalls desk() {
        return parts.desk;
    }

    /** Who hears the messages of the state machine to the session of this process. Before the first turn. */
    public void deliverTo(MessageTaker listener) {
        parts.messages.own().deliverTo(listener);
    }

    /** A leader hands over first. */
    @Override
    public void refuseCalls() {
        if (!parts.resignation.isLeading()) {
            parts.desk.close();
        }
    }

    /** How a loop that sleeps hears of what was done elsewhere. Before the first turn. */
    void onErrand(Runnable wake) {
        if (parts.snapshots != null) {
            parts.snapshots.errands().onResult(wake);
        }
    }

    /** The next turn takes a snapshot, if this node keeps any. Any thread. */
    public void wantSnapshot() {
        if (parts.snapshots != null) {
            parts.snapshots.want();
        }
    }

    /** Last index that the newest snapshot reflects; 0 for none. Any thread. */
    public long snapshotIndex() {
        return parts.snapshots == null ? 0 : parts.snapshots.newestIndex();
    }

    /** Numbers about this loop; any thread. */
    public Counters counters() {
        return counters;
    }

    /** For who turns the loop: the core, to look at. */
    public Raft raft() {
        return raft;
    }

    /** For who turns the loop: last index that the state machine reflects. */
    public long appliedIndex() {
        return parts.applier.appliedIndex();
    }

    /** For who turns the loop: the status right now. */
    public NodeStatus status() {
        return parts.status();
    }

    /** Whether nobody waits for anything any more. */
    @Override
    public boolean isQuiet() {
        return parts.desk.isQuiet()
                && parts.pending.size() == 0
                && parts.cluster.isQuiet()
                && parts.resignation.isOver();
    }

    @Override
    public void onStopping() {
        parts.resignation.begin();
    }

    /** Whether a command or a read moved within the last moments; heartbeats and the upkeep of links do not count. */
    @Override
    public boolean isLively() {
        return !isFresh && clock.nowNs() - workedAtNs < LIVELY_NS;
    }

    /**
     * The end: every open call is told what is known of it, clients hear goodbye, journal and transport are closed. The loop
     * must not be turned again.
     *
     * @param inGoodOrder false after a failure: then nothing more is said to others
     */
    @Override
    public void finish(boolean inGoodOrder) {
        try {
            new LoopEnd(parts, journal, transport).run(inGoodOrder);
        } finally {
            parts.desk.interrupts().giveBack();
        }
    }

    LoopParts parts() {
        return parts;
    }

    private void endTurn(long nowNs) {
        parts.watchCluster(nowNs);
        parts.introductions.send(raft, parts.context.links(), nowNs);
        parts.proposals.endTurn();
        parts.watchCongestion();
        parts.statusBoard.answer();
        parts.departure.poll(isQuiet(), parts.clients);
        counters.add(Counter.TURNS, 1);
        if (work > 0) {
            workedAtNs = nowNs;
            isFresh = false;
        }
        if (work + upkeep == 0) {
            counters.add(Counter.IDLE_TURNS, 1);
        } else {
            counters.raise(Counter.MAX_TURN_NS, clock.elapsedNs());
        }
    }
}
