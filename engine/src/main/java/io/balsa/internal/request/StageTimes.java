package io.balsa.internal.request;

import io.balsa.api.RoleName;
import io.balsa.core.Raft;
import io.balsa.core.Replication;
import io.balsa.metrics.Stage;
import io.balsa.metrics.Timing;
import java.util.Arrays;
import org.agrona.concurrent.NanoClock;

/**
 * Times some commands on their way through a leader: at most one a millisecond, the first that a turn appends. To time each would cost
 * more than to replicate it. Entries reach each stage in the order of their indices, so a stage needs one comparison a turn. An
 * elastic loop times nothing, because the histograms are far larger than all the rest of an idle loop. Loop thread.
 */
public final class StageTimes {
    private static final Stage[] STAGES = Stage.values();
    private static final long INTERVAL_NS = 1_000_000;
    /** Commands that are timed at once; no more begin while so many have not reached every stage. */
    private static final int MOST = 1024;

    private final Raft raft;
    private final Replication replication;
    private final NanoClock clock;
    /** One for each stage, and the last for syncs; none where nothing is timed. */
    private final Timing[] timings;

    private final long[] indexes;
    private final long[] calledNs;
    /** How many of the commands have reached each stage. */
    private final long[] passed = new long[STAGES.length];

    private long begun;
    private long term;
    private long takenNs;
    private long lastNs;
    private boolean isWanted;

    public StageTimes(Raft raft, NanoClock clock, boolean isOn) {
        timings = new Timing[isOn ? STAGES.length + 1 : 0];
        for (int i = 0; i < timings.length; i++) {
            timings[i] = new Timing();
        }
        indexes = new long[isOn ? MOST : 0];
        calledNs = new long[indexes.length];
        isWanted = isOn;
        this.raft = raft;
        this.replication = raft.members().replication();
        this.clock = clock;
    }

    /** From the caller's call until its command reached a stage. Any thread. */
    public Timing of(Stage stage) {
        return timing(stage.ordinal());
    }

    /** How long the journal's syncs take. Any thread. */
    public Timing syncs() {
        return timing(STAGES.length);
    }

    private Timing timing(int number) {
        return timings.length == 0 ? new Timing() : timings[number];
    }

    /** Whether the command that is appended next is to be timed. */
    boolean isDue() {
        return isWanted;
    }

    /** Present time, for commands that came over the network: their way begins here. */
    long nowNs() {
        return clock.nanoTime();
    }

    /** The next command is timed from there on; {@link #framed} follows if it is appended. */
    void begin(long fromNs) {
        takenNs = clock.nanoTime();
        calledNs[slot(begun)] = fromNs;
    }

    /** The command is in the log. */
    void framed(long index) {
        if (!isWanted) {
            return;
        }
        isWanted = false;
        lastNs = takenNs;
        term = raft.term();
        int slot = slot(begun);
        indexes[slot] = index;
        begun++;
        record(Stage.QUEUED, takenNs);
        record(Stage.FRAMED, clock.nanoTime());
    }

    /** After the leader sent what it had to. */
    public void afterReplicating(long turnNs) {
        if (timings.length == 0) {
            return;
        }
        if (isWaiting() && (raft.role() != RoleName.LEADER || raft.term() != term)) {
            // What becomes of entries of an earlier leadership is not known by index alone.
            Arrays.fill(passed, begun);
        }
        if (isAwaited(Stage.SENT)) {
            reached(Stage.SENT, replication.sentIndex());
        }
        isWanted = turnNs - lastNs >= INTERVAL_NS && begun - slowest() < MOST;
    }

    /** After the journal and the others were heard. */
    public void beforeCommit() {
        reached(Stage.DURABLE, raft.durableIndex());
        if (isAwaited(Stage.QUORUM)) {
            reached(Stage.QUORUM, replication.acknowledgedIndex());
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
        if (isAwaited(stage) && indexes[slot(passed[stage.ordinal()])] <= index) {
            long nowNs = clock.nanoTime();
            while (isAwaited(stage) && indexes[slot(passed[stage.ordinal()])] <= index) {
                record(stage, nowNs);
            }
        }
    }

    private void record(Stage stage, long nowNs) {
        int slot = slot(passed[stage.ordinal()]++);
        of(stage).record(nowNs - calledNs[slot]);
    }

    private static int slot(long number) {
        return (int) number & (MOST - 1);
    }
}
