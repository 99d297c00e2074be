package io.balsa.internal.host.journal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.spi.EntryFrame;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalEvents;
import io.balsa.spi.JournalException;
import java.util.SortedMap;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.IntHashSet;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds all groups from the underlying log, which may start at any block up to the last purge. A group's records count from its first
 * complete checkpoint on, and every later checkpoint replaces its state.
 */
final class Replay implements JournalEvents {
    private final Tombstones tombstones;
    private final LogSize size;
    private final Int2ObjectHashMap<GroupState> groups = new Int2ObjectHashMap<>();
    /** Groups of which a record was skipped. Each needs a later checkpoint or a tombstone. */
    private final IntHashSet skipped = new IntHashSet();

    private final Records record = new Records();
    private final EntryFrame frame = new EntryFrame();
    private final ExpandableArrayBuffer checkpoint = new ExpandableArrayBuffer();
    private int checkpointLength;
    private long checkpointBlock;
    private long nextBlock;
    private boolean isReading;

    Replay(Tombstones tombstones, LogSize size) {
        this.tombstones = tombstones;
        this.size = size;
    }

    /** Reads the whole log, and returns the groups that have no tombstone. */
    SortedMap<Integer, GroupState> run(Journal underlying, int readBytes, Runnable idle) {
        long firstBlock = underlying.recovered().firstIndex();
        long lastBlock = underlying.recovered().lastIndex();
        nextBlock = firstBlock;
        while (nextBlock <= lastBlock) {
            isReading = true;
            underlying.read(0, nextBlock, lastBlock, readBytes);
            while (isReading) {
                if (underlying.poll(this) == 0) {
                    idle.run();
                }
            }
        }
        return liveGroups(firstBlock);
    }

    /** The groups that have no tombstone, once the log from that block on was read. */
    SortedMap<Integer, GroupState> liveGroups(long firstBlock) {
        SortedMap<Integer, GroupState> live = new TreeMap<>();
        groups.forEach((groupId, state) -> {
            if (!tombstones.contains(groupId)) {
                requireComplete(groupId, state.oldestBlock() >= firstBlock);
                live.put(groupId, state);
            }
        });
        skipped.forEachInt(
                groupId -> requireComplete(groupId, live.containsKey(groupId) || tombstones.contains(groupId)));
        return live;
    }

    @Nullable
    GroupState group(int groupId) {
        return groups.get(groupId);
    }

    private static void requireComplete(int groupId, boolean isComplete) {
        if (!isComplete) {
            throw new JournalException("the host's journal has lost old records of group " + groupId
                    + "; put its missing files back, or replace this host");
        }
    }

    @Override
    public void onDurable(long position) {}

    @Override
    public void onRead(long token, long firstIndex, long lastIndex, DirectBuffer frames, int offset, int length) {
        if (length == 0) {
            throw new JournalException("entry " + nextBlock + " of the host's journal could not be read");
        }
        for (int at = offset; at < offset + length; at += frame.frameLength()) {
            size.add(frame.wrap(frames, at).index(), frame.frameLength());
        }
        record.wrap(frames, offset, length);
        while (record.next()) {
            switch (record.type()) {
                case Records.TOMBSTONES -> tombstones.replay(record);
                case Records.CHECKPOINT -> addCheckpointPart();
                default -> applyToGroup();
            }
        }
        nextBlock = lastIndex + 1;
        isReading = false;
    }

    /** The parts of a checkpoint are adjacent. A purge may have removed the first ones, and a crash the last ones. */
    private void addCheckpointPart() {
        if (record.value() == 0) {
            checkpointLength = 0;
            checkpointBlock = Records.blockOf(record.location());
        } else if (record.value() != checkpointLength) {
            return;
        }
        checkpoint.putBytes(checkpointLength, record.buffer(), record.bodyOffset(), record.bodyLength());
        checkpointLength += record.bodyLength();
        if (checkpointLength == record.extra()) {
            GroupState state = GroupState.decode(checkpoint.byteArray(), checkpointLength);
            state.onCheckpoint(checkpointBlock, checkpointLength);
            groups.put(record.groupId(), state);
        }
    }

    private void applyToGroup() {
        GroupState state = groups.get(record.groupId());
        if (state == null) {
            skipped.add(record.groupId());
            return;
        }
        switch (record.type()) {
            case Records.ENTRIES -> append(state);
            case Records.COPY -> relocate(state.extents());
            case Records.TRUNCATE -> state.truncateFrom(record.value());
            case Records.VOTE -> state.vote(record.value(), (int) record.extra());
            case Records.NOTE -> keepNote(state);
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

    private void keepNote(GroupState state) {
        byte[] name = new byte[(int) record.value()];
        byte[] content = new byte[record.bodyLength() - name.length];
        record.buffer().getBytes(record.bodyOffset(), name);
        record.buffer().getBytes(record.bodyOffset() + name.length, content);
        state.keepNote(new String(name, UTF_8), content);
    }
}
