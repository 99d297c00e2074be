package io.balsa.internal.host.journal;

import io.balsa.spi.EntryFrame;
import io.balsa.spi.JournalException;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.IntHashSet;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds all groups from the underlying log, which may start at any block up to the last purge. A group's records count from its first
 * complete checkpoint on, and every later checkpoint replaces its state. After lost blocks, a group whose records do not fit has no state
 * until its next checkpoint.
 */
final class Replay implements LogPass.Visitor {
    private final Tombstones tombstones;
    private final LogSize size;
    private final Int2ObjectHashMap<GroupState> groups = new Int2ObjectHashMap<>();
    /** Groups of which a record was skipped. Each needs a later checkpoint or a tombstone. */
    private final IntHashSet skipped = new IntHashSet();

    private final Records record = new Records();
    private final EntryFrame frame = new EntryFrame();
    private final CheckpointParts checkpoint = new CheckpointParts();
    /** Groups whose state is known to be that of the writer again, after the last lost block. */
    private final IntHashSet continued = new IntHashSet();

    private boolean hasLostBlocks;

    Replay(Tombstones tombstones, LogSize size) {
        this.tombstones = tombstones;
        this.size = size;
    }

    /** The groups that have no tombstone, once the log from that block on was read. Throws unless all are complete. */
    SortedMap<Integer, GroupState> liveGroups(long firstBlock) {
        SortedSet<Integer> incomplete = incompleteGroups(firstBlock);
        if (!incomplete.isEmpty()) {
            throw new JournalException("the host's journal has lost old records of group " + incomplete.first()
                    + "; put its missing files back, or replace this host");
        }
        return states();
    }

    /** The groups that have a state and no tombstone. */
    SortedMap<Integer, GroupState> states() {
        SortedMap<Integer, GroupState> live = new TreeMap<>();
        groups.forEach(live::put);
        live.keySet().removeIf(tombstones::contains);
        return live;
    }

    /** The groups that need records from before that block. */
    SortedSet<Integer> incompleteGroups(long firstBlock) {
        SortedSet<Integer> incomplete = new TreeSet<>(skipped);
        incomplete.addAll(groups.keySet());
        incomplete.removeIf(groupId -> {
            GroupState state = groups.get(groupId);
            return tombstones.contains(groupId) || state != null && state.oldestBlock() >= firstBlock;
        });
        return incomplete;
    }

    @Nullable
    GroupState group(int groupId) {
        return groups.get(groupId);
    }

    @Override
    public void onLost(long firstBlock, long lastBlock) {
        hasLostBlocks = true;
        continued.clear();
        checkpoint.discard();
    }

    @Override
    public void onBlocks(DirectBuffer frames, int offset, int length) {
        for (int at = offset; at < offset + length; at += frame.frameLength()) {
            size.add(frame.wrap(frames, at).index(), frame.frameLength());
        }
        record.wrap(frames, offset, length);
        while (record.next()) {
            switch (record.type()) {
                case Records.TOMBSTONES -> tombstones.replay(record);
                case Records.CHECKPOINT -> addCheckpointPart();
                case Records.ENDS -> {}
                default -> applyToGroup();
            }
        }
    }

    private void addCheckpointPart() {
        GroupState state = checkpoint.add(record);
        if (state != null) {
            groups.put(record.groupId(), state);
            continued.add(record.groupId());
        }
    }

    private void applyToGroup() {
        GroupState state = groups.get(record.groupId());
        if (state == null || hasLostBlocks && !fits(state)) {
            groups.remove(record.groupId());
            skipped.add(record.groupId());
            return;
        }
        switch (record.type()) {
            case Records.ENTRIES -> append(state);
            case Records.COPY -> relocate(state.extents());
            case Records.TRUNCATE -> state.truncateFrom(record.value());
            case Records.VOTE -> state.vote(record.value(), (int) record.extra());
            case Records.NOTE -> state.keepNote(record);
            case Records.PURGE -> state.purgeBefore(record.value());
            default -> throw record.damaged("unknown record type " + record.type());
        }
    }

    private void append(GroupState state) {
        if (frame.wrap(record.buffer(), record.bodyOffset()).index()
                != state.extents().lastIndex() + 1) {
            throw record.damaged("the entries of group " + record.groupId() + " are out of order");
        }
        state.append(frame, record.buffer(), record.bodyOffset(), record.bodyLength(), record.location());
    }

    private void relocate(Extents extents) {
        long firstIndex = frame.wrap(record.buffer(), record.bodyOffset()).index();
        extents.relocate(firstIndex, record.value(), record.location(), Records.length(record.bodyLength()));
        extents.raiseStart(record.value() + 1, record.extra());
    }

    /** Whether the record can follow this state, which may have missed records. {@link Survey} checks the result. */
    private boolean fits(GroupState state) {
        Extents extents = state.extents();
        return switch (record.type()) {
            case Records.ENTRIES -> continuesLog(state);
            case Records.COPY -> {
                frame.wrap(record.buffer(), record.bodyOffset());
                yield state.holds(frame.index(), frame.term()) && record.value() <= extents.lastIndex();
            }
            case Records.TRUNCATE, Records.PURGE ->
                record.value() >= extents.firstIndex() && record.value() <= extents.lastIndex() + 1;
            default -> true;
        };
    }

    /** Logs that agree in the index and term of one entry agree in all before it. */
    private boolean continuesLog(GroupState state) {
        frame.wrap(record.buffer(), record.bodyOffset());
        boolean isFirstAfterLoss = continued.add(record.groupId());
        return frame.index() == state.extents().lastIndex() + 1
                && (!isFirstAfterLoss || record.termBefore() == state.lastTerm() || frame.term() == state.lastTerm());
    }
}
