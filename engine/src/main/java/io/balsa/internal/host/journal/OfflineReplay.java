package io.balsa.internal.host.journal;

import io.balsa.spi.EntryFrame;
import java.util.SortedMap;
import java.util.TreeMap;

/** Replays the journal of a stopped host as its start would, without opening it. Throws what the start would throw. One thread, once. */
public final class OfflineReplay {
    private final Replay replay = new Replay(new Tombstones(), new LogSize(Long.MAX_VALUE));
    private long firstBlock;

    /** The next entry of the underlying journal. */
    public void add(EntryFrame block) {
        firstBlock = firstBlock == 0 ? block.index() : firstBlock;
        int offset = block.offset() - EntryFrame.HEADER_LENGTH;
        replay.onRead(0, block.index(), block.index(), block.buffer(), offset, block.frameLength());
    }

    /** The index at which the log of each group begins, by group id. After the last entry. */
    public SortedMap<Integer, Long> firstIndexes() {
        SortedMap<Integer, Long> indexes = new TreeMap<>();
        replay.liveGroups(firstBlock)
                .forEach(
                        (groupId, state) -> indexes.put(groupId, state.extents().firstIndex()));
        return indexes;
    }
}
