package io.balsa.internal.request;

import io.balsa.api.RoleName;
import io.balsa.internal.core.Raft;
import io.balsa.internal.core.Replication;
import io.balsa.metrics.Stage;
import java.util.Arrays;
import java.util.Map;
import org.agrona.concurrent.NanoClock;

/**
 * Times some commands on their way through a leader: at most one a millisecond, the first that a turn appends. To time each would cost
 * more than to replicate it. Entries reach each stage in the order of their indices, so a stage needs one comparison a turn. The
 * groups of a host share that rate and the histograms. Loop thread.
 */
public final class StageTimes {
    private static final Stage[] STAGES = Stage.values();
    private static final long[] NO_SAMPLES = {};
    /** Commands that are timed at once; no more begin while so many have not reached every stage. */
    private static final int MOST = 1024;

    private final Raft raft;
    private final Replication replication;
    private final NanoClock clock;
    private final LoopContext context;
    private final Latencies latencies;

    /** A ring of pairs: the index of a command, and when it was called. An elastic loop borrows it only while a command is timed. */
    private long[] samples;
    /** How many of the commands have reached each stage. */
    private final long[] passed = new long[STAGES.length];

    private long begun;
    private long term;
    private long takenNs;
    private long calledNs;
    private boolean hasRoom = true;

    /** The entry whose way to the disk is timed while this member does not lead; 0 for none. */
    private long storingIndex;

    private long storingSinceNs;

    public StageTimes(LoopContext context, NanoClock clock, Latencies latencies) {
        this.context = context;
        this.latencies = latencies;
        this.samples = context.pool().isElastic() ? NO_SAMPLES : new long[2 * MOST];
        this.raft = context.raft();
        this.replication = raft.members().replication();
        this.clock = clock;
    }

    /** Any thread. */
    public Latencies latencies() {
        return latencies;
    }

    /** Adds the recent commit latency to a status. On a host, it is that of all groups. */
    public void putInto(Map<String, Object> values) {
        latencies.recent.putInto(values, clock.nanoTime());
    }

    /** Whether the command that is appended next is to be timed. */
    boolean isDue() {
        return hasRoom && latencies.isSampleDue(context.clock().nowNs());
    }

    /** Present time, for commands that came over the network: their way begins here. */
    long nowNs() {
        return clock.nanoTime();
    }

    /** The next command is timed from there on; {@link #framed} follows if it is appended. */
    void begin(long fromNs) {
        takenNs = clock.nanoTime();
        calledNs = fromNs;
    }

    /** The command is in the log. */
    void framed(long index) {
        if (!isDue()) {
            return;
        }
        latencies.onSample(takenNs);
        if (samples.length == 0) {
            samples = context.pool().takeLongs(2 * MOST);
        }
        term = raft.term();
        int slot = slot(begun);
        samples[slot] = index;
        samples[slot + 1] = calledNs;
        begun++;
        record(Stage.QUEUED, takenNs);
        record(Stage.FRAMED, clock.nanoTime());
    }

    /** After the leader sent what it had to. */
    public void afterReplicating() {
        if (samples.length == 0) {
            return;
        }
        if (isWaiting() && (raft.role() != RoleName.LEADER || raft.term() != term)) {
            // What becomes of entries of an earlier leadership is not known by index alone.
            Arrays.fill(passed, begun);
        }
        if (isAwaited(Stage.SENT)) {
            reached(Stage.SENT, replication.sentIndex());
        }
        hasRoom = begun - slowest() < MOST;
    }

    /** After the journal and the others were heard. */
    public void beforeCommit() {
        reached(Stage.DURABLE, raft.durableIndex());
        if (isAwaited(Stage.QUORUM)) {
            reached(Stage.QUORUM, replication.acknowledgedIndex());
        }
        if (latencies.slowCommits != null) {
            timeStoring(latencies.slowCommits);
        }
    }

    /** A leader sees only that its followers are slow, so each of them reports why. One entry is timed at a time. */
    private void timeStoring(SlowCommits slow) {
        long turnNs = context.clock().nowNs();
        if (storingIndex > raft.lastIndex() || context.isLeader()) {
            storingIndex = 0;
            return;
        }
        if (storingIndex > 0 && storingIndex <= raft.durableIndex()) {
            storingIndex = 0;
            slow.onWait(SlowCommit.Kind.APPEND, raft.envelope().groupId(), storingSinceNs, turnNs, turnNs);
        }
        if (storingIndex == 0 && raft.lastIndex() > raft.durableIndex()) {
            storingIndex = raft.lastIndex();
            storingSinceNs = turnNs;
        }
    }

    public void afterCommit() {
        reached(Stage.COMMITTED, raft.commitIndex());
    }

    public void afterApplying(long appliedIndex) {
        reached(Stage.APPLIED, appliedIndex);
    }

    public void afterAnswering(long appliedIndex) {
        reached(Stage.ANSWERED, appliedIndex);
        if (samples.length > 0 && context.pool().isElastic() && !isWaiting()) {
            context.pool().giveLongs(samples);
            samples = NO_SAMPLES;
            hasRoom = true;
        }
    }

    private boolean isAwaited(Stage stage) {
        return passed[stage.ordinal()] < begun;
    }

    private boolean isWaiting() {
        return slowest() < begun;
    }

    private long slowest() {
        long least = begun;
        for (long count : passed) {
            least = Math.min(least, count);
        }
        return least;
    }

    private void reached(Stage stage, long index) {
        if (isAwaited(stage) && samples[slot(passed[stage.ordinal()])] <= index) {
            long nowNs = clock.nanoTime();
            if (latencies.slowCommits != null) {
                onOldest(latencies.slowCommits, stage, samples[slot(passed[stage.ordinal()]) + 1], nowNs);
            }
            while (isAwaited(stage) && samples[slot(passed[stage.ordinal()])] <= index) {
                record(stage, nowNs);
            }
        }
    }

    /** Of the commands that reach a stage together, the oldest has waited longest. */
    private void onOldest(SlowCommits slow, Stage stage, long sinceNs, long nowNs) {
        if (stage == Stage.QUORUM && raft.members().quorum().voters().length > 1) {
            slow.onQuorum(sinceNs, nowNs);
        } else if (stage == Stage.ANSWERED) {
            slow.onWait(
                    SlowCommit.Kind.COMMIT,
                    raft.envelope().groupId(),
                    sinceNs,
                    nowNs,
                    context.clock().nowNs());
        }
    }

    private void record(Stage stage, long nowNs) {
        int slot = slot(passed[stage.ordinal()]++);
        long tookNs = nowNs - samples[slot + 1];
        latencies.of(stage).record(tookNs);
        if (stage == Stage.ANSWERED) {
            latencies.recent.record(nowNs, tookNs);
        }
    }

    private static int slot(long number) {
        return 2 * ((int) number & (MOST - 1));
    }
}
