package io.balsa.simulator;

import io.balsa.Replay;
import io.balsa.api.StateMachine;
import io.balsa.internal.replay.Groups;
import io.balsa.journal.JournalSource;
import io.balsa.journal.snapshot.SnapshotSource;
import io.balsa.node.StateMachineException;
import io.balsa.simulator.machine.SimStore;
import io.balsa.simulator.trace.Judgements;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.JournalException;
import io.balsa.spi.LogSource;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Replays a copy of a node's disk, and compares that with the {@link Transcript} of its replica. Takes no simulated time.
 *
 * @hidden Internal, not part of the API.
 */
public final class ReplayRehearsal {
    private final Node node;
    private final boolean isFromNewest;
    private final Judgements.Count count;

    /** @param isFromNewest whether to start from the newest snapshot, and not as early as possible */
    public ReplayRehearsal(Node node, boolean isFromNewest, Judgements.Count count) {
        this.count = count;
        this.node = node;
        this.isFromNewest = isFromNewest;
    }

    /** @return what is wrong with the replay; null if nothing is */
    public @Nullable String run() {
        Replica replica = node.host().replica();
        // An entry may be applied before this node has stored it.
        long lastIndex = Math.min(node.appliedIndex(), node.durableIndex());
        if (replica == null || lastIndex <= replica.transcript.startIndex()) {
            return null;
        }
        return run(node.host().store.copy(), replica.transcript, lastIndex);
    }

    private @Nullable String run(SimStore copy, Transcript live, long lastIndex) {
        long atRisk = copy.segmentsWithAbandonedPages();
        try (LogSource disk = open(copy)) {
            LogSource log = node.isHosted()
                    ? Groups.resolve(disk).ofGroup(node.host().simulation.groupId())
                    : disk;
            if (log == null) {
                // A host erases the log of a replica that it has given up.
                count.exempt();
                return null;
            }
            long end = node.storage().isJournalDamaged() ? intactEnd(log, lastIndex) : lastIndex;
            boolean isCutShort = end == 0 || end < log.commitIndex();
            String problem = isCutShort ? null : compare(live, log, end);
            count.judgeUnless(isCutShort);
            return problem;
        } catch (IOException | JournalException refused) {
            if (copy.segmentsWithAbandonedPages() < atRisk) {
                // The pages of a failed sync left the cache between two reads. The refusal is right, and the next
                // attempt must succeed.
                count.exempt();
                return run(copy, live, lastIndex);
            }
            boolean isHarmed = node.storage().isDamaged() || node.storage().wasSnapshotHarmed();
            count.judgeUnless(isHarmed);
            return isHarmed ? null : "is refused: " + refused.getMessage();
        } catch (StateMachineException thrown) {
            return "makes the state machine throw at index " + thrown.index() + ": " + thrown.getCause();
        }
    }

    private LogSource open(SimStore copy) throws IOException {
        String name = "the disk of " + node;
        Host host = node.host();
        LogSource snapshots = host.groupDisk == null
                ? host.snapshots.asSource(name, Replica.EXPECTED_LENGTH)
                : host.groupDisk.asSource(name, Replica.EXPECTED_LENGTH);
        LogSource none = new SnapshotSource(name, List.of(), snapshots::open);
        return JournalSource.of(copy, node.isHosted() ? none : snapshots, _ -> snapshots);
    }

    /** Damage may have cut the journal short, and so brought truncated entries back. @return 0 in that case */
    private long intactEnd(LogSource log, long lastIndex) throws IOException {
        long end = Math.min(lastIndex, log.lastIndex());
        if (end < Math.max(log.firstIndex(), node.firstIndex())) {
            return 0;
        }
        try (LogSource.Entries entries = log.read(end)) {
            EntryFrame last = entries.next();
            return last != null && last.term() == node.termAt(end) ? end : 0;
        }
    }

    private @Nullable String compare(Transcript live, LogSource log, long lastIndex) throws IOException {
        StateMachine machine = node.options().stateMachine().get();
        Transcript replayed = new Transcript(machine::stateHash);
        Replay replay =
                Replay.of(log).committedUpTo(lastIndex).toIndex(lastIndex).listener(replayed);
        Replay.Result result = (isFromNewest ? replay.fromIndex(lastIndex + 1) : replay).run(machine);
        if (result.index() != lastIndex) {
            return "ends at index " + result.index() + ", not at " + lastIndex;
        }
        for (long index = Math.max(live.startIndex(), result.snapshotIndex()) + 1; index <= lastIndex; index++) {
            if (replayed.at(index) != live.at(index)) {
                return "differs from the replica at index " + index;
            }
        }
        return null;
    }
}
