package io.balsa.internal.divergence;

import static io.balsa.internal.statemachine.Digest.mix;

import io.balsa.config.DivergenceConfig;
import io.balsa.internal.divergence.ReplayRecord.Point;
import io.balsa.internal.divergence.ReplayRecord.StateHash;
import io.balsa.internal.eventloop.BackgroundTasks;
import io.balsa.internal.request.LoopContext;
import io.balsa.internal.statemachine.GuardedStateMachine;
import io.balsa.internal.statemachine.Service;
import io.balsa.node.StateMachineException;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Journal;
import io.balsa.spi.Recovered;
import java.util.Comparator;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Compares a replica with its own previous run, and stops it if the replay of its log differs.
 *
 * <p>After each entry, and before its caller is answered, the replica records two running hashes: of the entries, and of their digests. It
 * keeps those at its snapshots too, and the newest state hash of its checks. A replay takes up the hashes at its snapshot, and must arrive at
 * the last ones. Until then the state is {@linkplain Service#isUnverified unverified}, and the record is not changed, so that a second start is
 * refused too. If the hash of the entries differs, the log was replaced, and the record proves nothing. Loop thread.
 */
public final class ReplayGuard {
    private final LoopContext context;
    private final GuardedStateMachine machine;
    private final Service service;
    private final Journal journal;

    /** Null while the guard is off. */
    private @Nullable ReplayRecord record;
    /** Null once the replay has caught up with the previous run. */
    private @Nullable Verification verification;

    private @Nullable BackgroundTasks tasks;
    private long code;
    private long hashFormat;
    private long index;
    private long inputs;
    private long outputs;

    /** What the replay has to arrive at. */
    private static final class Verification {
        final Point base;
        final Point end;
        final long endTerm;
        final StateHasher hasher;

        @Nullable
        StateHash expected;
        /** 0 for none. */
        long stateHash;

        Verification(Point base, Point end, long endTerm, StateHasher hasher) {
            this.base = base;
            this.end = end;
            this.endTerm = endTerm;
            this.hasher = hasher;
        }
    }

    ReplayGuard(LoopContext context, GuardedStateMachine machine, Journal journal) {
        this.context = context;
        this.machine = machine;
        this.service = machine.service();
        this.journal = journal;
    }

    void hashWith(BackgroundTasks background) {
        tasks = background;
    }

    /**
     * Before the first entry.
     *
     * @param bytes from {@link Journal#replayRecord}
     * @param acceptance {@code balsa.divergence.accept-changed-replay}
     * @param restoredIndex the last index that the state reflects
     * @param hadDiverged whether the previous run was fenced or in a dispute, so that this start may be its repair
     */
    public void start(
            MutableDirectBuffer bytes,
            int acceptance,
            DivergenceConfig config,
            long restoredIndex,
            boolean hadDiverged) {
        ReplayRecord stored = new ReplayRecord(bytes);
        StateHasher hasher = new StateHasher(context, machine, config, null, this::onHashFinished);
        boolean isOn = config.checkIntervalNs() > 0;
        code = ReplayRecord.codeOf(service.codeVersion(), config.comparesResults());
        hashFormat = hasher.format;
        index = restoredIndex;
        if (!isOn || !stored.isOf(code) || acceptance > stored.acceptance() || service.isDiscarded() || hadDiverged) {
            stored.reset(code, Math.max(acceptance, stored.acceptance()));
            stored.setSuspect(false);
        }
        record = isOn ? stored : null;
        inputs = stored.firstInputs();
        verification = plan(stored, hasher);
        if (verification == null) {
            beginRecord();
        } else {
            takeUpBase(verification);
        }
    }

    /** Only within the log that the journal has: a lost entry may never come back, and reads would wait for it. */
    private @Nullable Verification plan(ReplayRecord stored, StateHasher hasher) {
        Recovered log = journal.recovered();
        var points = stored.points()
                .filter(point -> point.index() >= index && point.index() <= log.lastIndex())
                .sorted(Comparator.comparingLong(Point::index))
                .toList();
        if (points.isEmpty() || points.getFirst().index() == points.getLast().index()) {
            return null;
        }
        Point end = points.getLast();
        long endTerm = log.runs().stream()
                .filter(run -> run.firstIndex() <= end.index())
                .mapToLong(Recovered.TermRun::term)
                .max()
                .orElse(0);
        Verification planned = new Verification(points.getFirst(), end, endTerm, hasher);
        if (stored.stateHash() instanceof StateHash state
                && state.format() == hashFormat
                && state.index() > planned.base.index()) {
            planned.expected = state;
        }
        return planned;
    }

    private void takeUpBase(Verification present) {
        if (index == present.base.index()) {
            inputs = present.base.inputs();
            outputs = present.base.outputs();
        }
    }

    /** Forgets the previous run, and records from the present index on. */
    private void beginRecord() {
        endVerification();
        if (record != null) {
            record.reset(code, record.acceptance());
            record.putBase(index, inputs, outputs);
        }
    }

    /** As {@link #beginRecord}, where the outputs no longer follow from the entries. A {@link LeaderComparison} must not compare across that. */
    private void beginUnrelatedRecord() {
        inputs = mix(inputs, outputs);
        beginRecord();
    }

    /** For a {@link LeaderComparison}; empty while the guard is off. */
    public byte[] copyOfRecord() {
        return record == null ? new byte[0] : record.toBytes();
    }

    private void endVerification() {
        if (verification != null) {
            verification.hasher.cancel();
            verification = null;
            service.setUnverified(false);
        }
    }

    /** Returns whether the entry may begin. It waits if the verdict only lacks a state hash from another thread. */
    public boolean admits(EntryFrame entry) {
        Verification present = verification;
        if (present == null) {
            return true;
        }
        if (index == present.end.index()) {
            return false;
        }
        if (entry.term() > present.endTerm || entry.lastIndex() > present.end.index()) {
            beginRecord();
        } else {
            service.setUnverified(true);
        }
        return true;
    }

    /**
     * The entry is applied whole, and its last results have not left yet.
     *
     * @throws StateMachineException if the replay differs from the previous run
     */
    public void onApplied(EntryFrame entry) {
        ReplayRecord on = record;
        if (on == null) {
            return;
        }
        index = entry.lastIndex();
        inputs = mix(inputs, entry.checksum());
        outputs = mix(outputs, machine.takeEntryDigest());
        if (verification == null) {
            on.putLast(index, inputs, outputs);
        } else {
            verify(on, verification);
        }
    }

    private void verify(ReplayRecord on, Verification present) {
        takeUpBase(present);
        if (present.expected != null && present.expected.index() == index && present.hasher.isReady()) {
            present.stateHash = present.hasher.hash(index, tasks);
        }
        judge(on, present);
    }

    private void onHashFinished(long hashedIndex, long hash) {
        if (verification != null) {
            verification.stateHash = hash;
        }
    }

    private void judge(ReplayRecord on, Verification present) {
        if (index < present.end.index()) {
            return;
        }
        boolean hasSameOutputs = outputs == present.end.outputs();
        if (inputs != present.end.inputs()) {
            beginRecord();
        } else if (!hasSameOutputs && !service.schemas().changesReplies()) {
            throw difference("other results, messages or timers", present.base.index(), index, on);
        } else if (!present.hasher.isRunning()) {
            StateHash expected = present.expected;
            if (expected != null && present.stateHash != 0 && present.stateHash != expected.hash()) {
                throw difference("another state", present.base.index(), expected.index(), on);
            }
            if (hasSameOutputs) {
                on.eraseAfter(index);
                endVerification();
            } else {
                beginUnrelatedRecord();
            }
        }
    }

    private static StateMachineException difference(String what, long afterIndex, long toIndex, ReplayRecord on) {
        return new StateMachineException(
                toIndex,
                "the replay of the log from index " + (afterIndex + 1) + " to " + toIndex + " gives " + what
                        + " than this replica computed before its restart: a rule of the state machine has changed, or"
                        + " it is not deterministic. The replica has stopped before serving that state. To keep what"
                        + " was acknowledged, start the earlier code again, and release the change as a new version."
                        + " To accept the new results in place of the old, once, add"
                        + " balsa.divergence.accept-changed-replay = " + (on.acceptance() + 1)
                        + " to the configuration. See docs/develop/releasing.md#a-replay-that-differs");
    }

    /**
     * Once a turn.
     *
     * @param isSuspect whether the state is known to differ from another member's
     * @throws StateMachineException as {@link #onApplied}
     */
    void poll(boolean isSuspect) {
        ReplayRecord on = record;
        if (on == null) {
            return;
        }
        if (verification != null && service.isFenced()) {
            beginRecord();
        }
        if (verification == null) {
            on.setSuspect(isSuspect);
        } else {
            judge(on, verification);
        }
    }

    boolean isRecording() {
        return record != null && verification == null;
    }

    /** A check has hashed the state at that index; 0 for no hash. */
    void onStateHash(long hashedIndex, long hash) {
        if (record != null && verification == null && hash != 0) {
            record.putStateHash(hashedIndex, hashFormat, hash);
        }
    }

    /** A snapshot of the present state begins. */
    void onSnapshot() {
        if (record != null && verification == null) {
            record.putBase(index, inputs, outputs);
        }
    }

    /** Another member's snapshot has replaced the state. */
    void onInstalled(long snapshotIndex) {
        index = snapshotIndex;
        machine.takeEntryDigest();
        beginUnrelatedRecord();
    }
}
