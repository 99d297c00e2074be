package io.balsa.internal.statemachine;

import io.balsa.api.StateInspector;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.codec.EntryType;
import io.balsa.internal.eventloop.LoopClock;
import io.balsa.internal.eventloop.TimeBudget;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.platform.Interrupts;
import io.balsa.internal.wire.ResultBlock;
import io.balsa.internal.wire.UnknownEntryException;
import io.balsa.node.LoopCounters;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** Applies committed entries to a {@link Service} without a node, and can pause within a batch. One thread. */
public final class OfflineApplier {
    public final Service service;
    public final Interrupts interrupts = new Interrupts();

    private final TimeBudget unlimited = new TimeBudget(new LoopClock(() -> 0, () -> 0), Long.MAX_VALUE);
    private final GuardedStateMachine machine;

    private long index;
    private long term;
    private long stamp;
    private long configurationIndex;
    private byte[] configuration = {};
    private boolean isLastApplied;

    public OfflineApplier(Service service, int maxResultLength) {
        this.service = service;
        machine = new GuardedStateMachine(service, maxResultLength, new LoopCounters(), interrupts, BufferPool.NONE);
    }

    /** Reads a whole snapshot, and continues from it. */
    public void restore(SnapshotHead head, SnapshotStore.Content content) throws IOException {
        service.restore(content).run();
        service.onRestored(head.clusterTimeMs());
        index = head.index();
        term = head.term();
        stamp = head.clusterTimeMs();
        configurationIndex = head.configurationIndex();
        configuration = head.configuration();
    }

    /** Applies the next entry, but no command beyond {@code toIndex}. */
    public void apply(EntryFrame entry, long toIndex) {
        while (index < Math.min(entry.lastIndex(), toIndex)) {
            step(entry, toIndex);
        }
    }

    /** As {@link #apply}, but returns one block of results, or null for none. Pass the same entry again until {@link #index} is its last. */
    public @Nullable ResultBlock step(EntryFrame entry, long toIndex) {
        if (index < entry.index()) {
            begin(entry);
        }
        if (service.remaining() == 0) {
            // The entry was refused or is a retry, so none of its indexes changes anything.
            index = Math.min(entry.lastIndex(), toIndex);
            return null;
        }
        ResultBlock results = machine.next(
                entry, (int) Math.min(toIndex - index, Integer.MAX_VALUE), unlimited, CommittedEntries.NONE);
        index += results.count();
        return results;
    }

    private void begin(EntryFrame entry) {
        UnknownEntryException.checkType(entry);
        machine.reach(entry, unlimited);
        isLastApplied = machine.begin(entry) == null && !machine.isRepeated();
        if (!isLastApplied) {
            // No client waits for the results of a retry.
            service.remaining(0);
        }
        term = entry.term();
        stamp = Math.max(stamp, entry.clusterTimeMs());
        if (entry.typeRaw() == EntryType.CONFIGURATION.value()) {
            configurationIndex = entry.index();
            configuration = new byte[entry.length()];
            entry.buffer().getBytes(entry.offset(), configuration);
        }
    }

    /** As {@link GuardedStateMachine#keepDigest}. */
    public void keepDigest(boolean coversResults) {
        machine.keepDigest(coversResults);
    }

    /** As {@link GuardedStateMachine#takeEntryDigest}. */
    public long takeEntryDigest() {
        return machine.takeEntryDigest();
    }

    /** The last index that the state reflects. */
    public long index() {
        return index;
    }

    /** Whether the commands of the last entry reached the state machine. */
    public boolean isLastApplied() {
        return isLastApplied;
    }

    long stateHash() {
        return stateHash(service.stateMachine());
    }

    /** The hash by which replicas compare their states; 0 if the state machine offers none. */
    public static long stateHash(StateMachine of) {
        StateInspector inspector = of.stateInspector();
        return inspector == null || inspector.hashFormat() == 0
                ? GuardedStateMachine.ownHashOf(of)
                : inspector.beginHash(() -> false).finish();
    }

    /** Writes the present state, and verifies it as a node would. @param unwrapped is named if it takes no snapshots */
    public void writeSnapshot(SnapshotStore.Writing file, StateMachine unwrapped) throws IOException {
        try (ServiceSnapshot snapshot = service.snapshot()) {
            if (snapshot == null) {
                throw new IOException(unwrapped.getClass().getName() + " takes no snapshots");
            }
            snapshot.writeTo(file.state(), file);
            StateSnapshot.Verifier verifier = snapshot.verifier();
            try (InputStream written = verifier == null ? null : file.readBack()) {
                if (verifier != null && written != null) {
                    verifier.verify(written);
                }
            }
        }
    }

    /** Describes the present state as a snapshot. */
    public SnapshotHead head(long id) {
        return new SnapshotHead(index, term, stamp, configurationIndex, configuration, id);
    }
}
