package io.balsa.internal.replay;

import io.balsa.api.Command;
import io.balsa.api.StateInspector;
import io.balsa.api.StateMachine;
import io.balsa.api.StateMachineSchema;
import io.balsa.internal.divergence.LeaderComparison;
import io.balsa.internal.statemachine.OfflineApplier;
import io.balsa.internal.statemachine.Service;
import io.balsa.node.StateMachineException;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import io.balsa.spi.TimeStamps;
import java.io.Closeable;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies the entries of an {@link Input} with the code that a replica uses, and can pause after any index, also within a batch. Timers and
 * session events belong to the index of the entry that triggers them. The state machine always runs with the context class loader
 * that was set when this was created. One thread.
 */
public final class Replayer implements Closeable {
    private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();
    private final StateMachine stateMachine;
    private final @Nullable StateInspector inspector;
    private final ObservedMachine observed;
    private final Service service;
    private final OfflineApplier applier;
    private final Input input;
    private final Bounds bounds;

    /** The entry that is partly applied; null between entries. */
    private @Nullable EntryFrame entry;

    private long startIndex;
    private boolean isPastTime;

    /**
     * Restores the snapshot that the replay starts from, if there is one.
     *
     * @param input closed with this, also when this throws
     */
    public Replayer(StateMachine stateMachine, Limits limits, Input input, Bounds bounds, Observer observer)
            throws IOException {
        this.stateMachine = stateMachine;
        this.input = input;
        observed = new ObservedMachine(stateMachine, observer);
        service = Service.of(observed, limits.sessions());
        observed.undoEffects = service::undoEffects;
        inspector = stateMachine.stateInspector();
        applier = new OfflineApplier(service, limits.maxResultLength());
        try {
            this.bounds = input.begin(bounds, this::restore);
        } catch (IOException | RuntimeException failure) {
            input.close();
            throw failure;
        }
        service.feed().onRestored(index());
    }

    private void restore(SnapshotHead head, SnapshotStore.Content content) throws IOException {
        applier.restore(head, content);
        startIndex = head.index();
    }

    /** The condition is asked now, and after each index. */
    public void stopWhen(BooleanSupplier condition) {
        observed.condition = condition;
        observed.isConditionMet = condition.getAsBoolean();
    }

    /**
     * Applies the log up to an index, or as far as the bounds, the condition and the input allow.
     *
     * @return whether there is more to apply
     * @throws StateMachineException if the state machine throws; {@link #failedInput} says on what. The replay cannot go on
     */
    public boolean advanceTo(long toIndex) throws IOException {
        long limit = Math.min(toIndex, endIndex());
        try (var _ = new ContextLoader(loader)) {
            while (index() < limit && !isStopped()) {
                step(limit);
                if (observed.observerFailure != null) {
                    throw observed.observerFailure;
                }
            }
        } catch (StateMachineException e) {
            throw observed.observerFailure == null ? e : observed.observerFailure;
        }
        return index() < endIndex() && !isStopped();
    }

    private void step(long limit) throws IOException {
        EntryFrame current = entry == null ? input.next() : entry;
        if (current == null || entry == null && current.index() != index() + 1) {
            throw new IOException("the log lacks entry " + (index() + 1));
        }
        if (entry == null && bounds.isPastTime(current.index(), current.clusterTimeMs())) {
            isPastTime = true;
            return;
        }
        applier.step(current, limit);
        entry = index() < current.lastIndex() ? current : null;
        if (observed.condition != null && !observed.isConditionMet) {
            observed.isConditionMet = observed.condition.getAsBoolean();
        }
    }

    /** Whether the time or the condition has ended the replay. */
    private boolean isStopped() {
        return isPastTime || observed.isConditionMet;
    }

    /** Whether the replay has ended at its index, time or condition, and not merely at the end of the log. */
    public boolean hasReachedStop() {
        return isStopped()
                || index() >= bounds.toIndex()
                || (index() >= input.lastIndex()
                        && Math.max(clusterTimeMs(), input.completeAtMs()) >= bounds.toTimeMs());
    }

    /** The index of the snapshot that it started from; 0 for none. */
    public long startIndex() {
        return startIndex;
    }

    /** The last index that the state reflects. */
    public long index() {
        return applier.index();
    }

    /** The last index that it may reach. */
    public long endIndex() {
        return Math.min(bounds.toIndex(), input.lastIndex());
    }

    public long clusterTimeMs() {
        return TimeStamps.millis(head(0).clusterTimeMs());
    }

    /** How many commands the state machine has applied. */
    public long commands() {
        return observed.commands;
    }

    /** How many inputs were rolled back. */
    public long rollbacks() {
        return service.rollbacks().count();
    }

    /** After a failure: the {@link Command}, a description of another input, or null if the engine refused the state machine's types. */
    public @Nullable Object failedInput() {
        return observed.input;
    }

    /** The text of the schema that the log has in force; null for none. */
    public @Nullable String schema() {
        return service.schemas().inForce();
    }

    /** Whether the release whose schema is in force could not restore a snapshot of the present state. */
    public boolean isStateAheadOfSchema() {
        return schema() == null
                ? service.schemas().own() instanceof StateMachineSchema own && !own.isStateReadableBy(null)
                : service.schemas().defersSnapshots();
    }

    /** Identifies the function behind {@link #stateHash}. */
    public long hashFormat() {
        try (var _ = new ContextLoader(loader)) {
            return inspector == null ? 0 : inspector.hashFormat();
        }
    }

    /** The hash by which replicas compare their states; 0 if the state machine offers none. */
    public long stateHash() {
        try (var _ = new ContextLoader(loader)) {
            return OfflineApplier.stateHash(stateMachine);
        }
    }

    /** Before the first entry. */
    LeaderComparison compareWithLeader() {
        try (var _ = new ContextLoader(loader)) {
            return new LeaderComparison(applier, stateMachine.codeVersion(), hashFormat(), this::stateHash);
        }
    }

    /** Describes the present state as a snapshot. */
    public SnapshotHead head(long id) {
        return applier.head(id);
    }

    /**
     * Writes the present state, and verifies it as a node would. Within a batch, the sessions count the whole batch as received; a restore ends
     * them all.
     *
     * @throws IOException also if the state machine has no snapshots
     */
    public void writeSnapshot(SnapshotStore.Writing file) throws IOException {
        try (var _ = new ContextLoader(loader)) {
            applier.writeSnapshot(file, stateMachine);
        }
    }

    /** Drops what the service has recorded to serve a feed. A node does that as it compacts its log, but a replay has no log. */
    void dropFeedRecord() {
        service.feed().onPurged(index() + 1);
    }

    /** As on a node, an interrupt that arrives while the state machine runs is put aside, because it would close files. This sets it again. */
    public void restoreInterrupt() {
        applier.interrupts.giveBack();
    }

    @Override
    public void close() throws IOException {
        input.close();
    }
}
