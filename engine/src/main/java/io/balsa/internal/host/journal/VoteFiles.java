package io.balsa.internal.host.journal;

import io.balsa.spi.Journal;
import io.balsa.spi.JournalException;
import io.balsa.spi.JournalRepair;
import io.balsa.spi.LogEnd;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Collection;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The format and the content of the {@link SecondCopy}. One file has all groups, and the other those that have changed since.
 *
 * @param tombstones encoded
 */
record VoteFiles(Header header, byte[] tombstones, SortedMap<Integer, Group> groups) {
    static final String WHOLE = JournalRepair.HOST_VOTES;
    static final String RECENT = WHOLE + "-recent";

    private static final int HEADER_LENGTH = 2 * Integer.BYTES + 2 * Long.BYTES + 1;
    private static final int GROUP_LENGTH = 2 * Integer.BYTES + 3 * Long.BYTES;

    /**
     * @param generation increases with each whole file; the recent file counts only if it has the same
     * @param block as of which the file describes the groups
     * @param isAhead whether it has votes and notes that the log has lost with its tail
     */
    record Header(long generation, long block, boolean isAhead) {}

    /** @param promises term, vote and notes, with an empty log */
    record Group(GroupState promises, LogEnd end) {}

    /** Null if either file is missing, unreadable or damaged. */
    static @Nullable VoteFiles load(Journal underlying) {
        return load(underlying::note);
    }

    /** A running host writes the whole file first, so it is read last. */
    static @Nullable VoteFiles load(Function<String, byte @Nullable []> notes) {
        ByteBuffer recent = read(notes, RECENT);
        ByteBuffer whole = read(notes, WHOLE);
        if (whole == null || recent == null) {
            return null;
        }
        VoteFiles files = decode(whole, new TreeMap<>());
        long generation = recent.getLong(recent.position());
        if (generation == files.header.generation) {
            return decode(recent, files.groups);
        }
        return generation < files.header.generation ? files : null;
    }

    /** The copy that an intact log implies. */
    static VoteFiles of(Map<Integer, GroupState> states, long block) {
        SortedMap<Integer, Group> groups = new TreeMap<>();
        states.forEach((groupId, state) -> {
            GroupState promises = new GroupState();
            promises.adoptPromises(state);
            groups.put(groupId, new Group(promises, state.promisedEnd()));
        });
        return new VoteFiles(new Header(0, block, false), new byte[0], groups);
    }

    private static @Nullable ByteBuffer read(Function<String, byte @Nullable []> notes, String name) {
        byte[] bytes;
        try {
            bytes = notes.apply(name);
        } catch (JournalException unreadable) {
            return null;
        }
        if (bytes == null || bytes.length < HEADER_LENGTH) {
            return null;
        }
        ByteBuffer source = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        return source.getInt() == checksum(bytes) ? source : null;
    }

    private static VoteFiles decode(ByteBuffer source, SortedMap<Integer, Group> groups) {
        Header header = new Header(source.getLong(), source.getLong(), source.get() != 0);
        byte[] tombstones = GroupState.getBytes(source);
        while (source.hasRemaining()) {
            int groupId = source.getInt();
            Group before = groups.get(groupId);
            GroupState promises = before == null ? new GroupState() : before.promises;
            promises.vote(source.getLong(), source.getInt());
            groups.put(groupId, new Group(promises, new LogEnd(source.getLong(), source.getLong())));
            promises.decodeNotes(source);
        }
        return new VoteFiles(header, tombstones, groups);
    }

    static byte[] encode(
            Header header, byte[] tombstones, Collection<GroupJournal> groups, Predicate<GroupJournal> withNotes) {
        int length = HEADER_LENGTH + tombstones.length;
        for (GroupJournal group : groups) {
            length += GROUP_LENGTH + (withNotes.test(group) ? group.state().notesLength() : Integer.BYTES);
        }
        ByteBuffer target = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
        target.putInt(0).putLong(header.generation).putLong(header.block).put((byte) (header.isAhead ? 1 : 0));
        GroupState.putBytes(target, tombstones);
        for (GroupJournal group : groups) {
            GroupState state = group.state();
            LogEnd end = state.promisedEnd();
            target.putInt(group.id()).putLong(state.term()).putInt(state.votedFor());
            target.putLong(end.term()).putLong(end.index());
            if (withNotes.test(group)) {
                state.encodeNotes(target);
            } else {
                target.putInt(0);
            }
        }
        return target.putInt(0, checksum(target.array())).array();
    }

    private static int checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, Integer.BYTES, bytes.length - Integer.BYTES);
        return (int) crc.getValue();
    }
}
