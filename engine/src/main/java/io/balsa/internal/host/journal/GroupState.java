package io.balsa.internal.host.journal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.codec.EntryType;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Recovered;
import io.balsa.spi.Recovered.ConfigurationEntry;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.TimeStamps;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.DirectBuffer;

/**
 * Everything about a group's log except the bytes of its entries. Writing a record and replaying it call the same method here. A
 * checkpoint is this state, encoded. Collections are sized exactly, because a host keeps one instance for each of very many idle groups.
 */
final class GroupState {
    private static final long[] NO_RUNS = {};

    private record Note(String name, byte[] content) {}

    private final Extents extents = new Extents();
    private final ArrayList<ConfigurationEntry> configurations = new ArrayList<>(0);
    private final ArrayList<Note> notes = new ArrayList<>(0);
    /** Pairs of first index and term. */
    private long[] runs = NO_RUNS;

    private long term;
    private int votedFor;
    private long clusterTimeMs;
    private long position;
    private long checkpointBlock;
    private int checkpointLength;

    Extents extents() {
        return extents;
    }

    long term() {
        return term;
    }

    /** The bytes of this group's own writes. Notes, purges and compaction do not count, because the group expects no report of them. */
    long position() {
        return position;
    }

    long checkpointBlock() {
        return checkpointBlock;
    }

    /** The oldest block that a replay of this group needs. */
    long oldestBlock() {
        return Math.min(checkpointBlock, extents.oldestBlock());
    }

    /** Approximately what it takes to copy the group forward. */
    long liveBytes() {
        return extents.bytes() + Records.length(checkpointLength);
    }

    void onCheckpoint(long block, int length) {
        checkpointBlock = block;
        checkpointLength = length;
    }

    long lastTerm() {
        return runs.length == 0 ? 0 : runs[runs.length - 1];
    }

    /** The term of an entry, or of the one before the first; 0 for none. */
    long termAt(long index) {
        int end = runsEndBefore(index + 1);
        return end == 0 ? 0 : runs[end - 1];
    }

    /** The end in {@link #runs} of those that start before an index. */
    private int runsEndBefore(long index) {
        int end = runs.length;
        while (end > 0 && runs[end - 2] >= index) {
            end -= 2;
        }
        return end;
    }

    /** Adds the frames of one record, which continue the log. */
    void append(EntryFrame frame, DirectBuffer frames, int offset, int length, long location) {
        for (int at = offset; at < offset + length; at += frame.frameLength()) {
            frame.wrap(frames, at);
            reachTime(frame.clusterTimeMs());
            if (runs.length == 0 || frame.term() != lastTerm()) {
                runs = Arrays.copyOf(runs, runs.length + 2);
                runs[runs.length - 2] = frame.index();
                runs[runs.length - 1] = frame.term();
            }
            if (frame.typeRaw() == EntryType.CONFIGURATION.value()) {
                byte[] payload = new byte[frame.length()];
                frames.getBytes(frame.offset(), payload);
                configurations.add(new ConfigurationEntry(frame.index(), payload));
            }
        }
        extents.append(frame.lastIndex(), location, Records.length(length));
        position += Records.length(length);
    }

    private void reachTime(long timeMs) {
        if (timeMs > clusterTimeMs && TimeStamps.isPlausible(timeMs)) {
            clusterTimeMs = timeMs;
        }
    }

    void truncateFrom(long index) {
        extents.truncateFrom(index);
        runs = Arrays.copyOf(runs, runsEndBefore(index));
        configurations.removeIf(entry -> entry.index() >= index);
        position += Records.HEADER_LENGTH;
    }

    void vote(long newTerm, int newVote) {
        term = newTerm;
        votedFor = newVote;
        position += Records.HEADER_LENGTH;
    }

    /** Keeps the term of the entry before that index, and the configuration in force there. */
    void purgeBefore(long index) {
        extents.purgeBefore(index);
        int from = runsEndBefore(index) - 2;
        if (from > 0) {
            runs = Arrays.copyOfRange(runs, from, runs.length);
        }
        while (configurations.size() > 1 && configurations.get(1).index() < index) {
            configurations.removeFirst();
        }
    }

    void beginAfter(SnapshotHead head) {
        extents.restartAt(head.index() + 1);
        runs = head.term() > 0 ? new long[] {head.index(), head.term()} : NO_RUNS;
        configurations.clear();
        // Index 0 stands for the initial members, which are in no entry.
        if (head.configurationIndex() > 0) {
            configurations.add(new ConfigurationEntry(head.configurationIndex(), head.configuration()));
        }
        reachTime(head.clusterTimeMs());
        position += Records.HEADER_LENGTH;
    }

    /** The content of a note, not copied; empty if there is none. */
    byte[] note(String name) {
        for (Note note : notes) {
            if (note.name().equals(name)) {
                return note.content();
            }
        }
        return new byte[0];
    }

    void keepNote(String name, byte[] content) {
        notes.removeIf(note -> note.name().equals(name));
        // All groups use the same few names.
        notes.add(new Note(name.intern(), content));
    }

    Recovered recovered(long incarnation) {
        long firstIndex = extents.firstIndex();
        List<Recovered.TermRun> termRuns = new ArrayList<>();
        for (int at = 0; at < runs.length; at += 2) {
            termRuns.add(new Recovered.TermRun(Math.max(runs[at], firstIndex - 1), runs[at + 1]));
        }
        return new Recovered(
                incarnation,
                term,
                votedFor,
                firstIndex,
                extents.lastIndex(),
                position,
                clusterTimeMs,
                termRuns,
                configurations);
    }

    byte[] encode() {
        int length = 3 * Long.BYTES + 4 * Integer.BYTES + extents.encodedLength() + runs.length * Long.BYTES;
        for (ConfigurationEntry entry : configurations) {
            length += Long.BYTES + Integer.BYTES + entry.payload().length;
        }
        for (Note note : notes) {
            length += 2 * Integer.BYTES + note.name().getBytes(UTF_8).length + note.content().length;
        }
        ByteBuffer target = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
        target.putLong(term).putInt(votedFor).putLong(clusterTimeMs).putLong(position);
        extents.encode(target);
        target.putInt(runs.length / 2);
        for (long value : runs) {
            target.putLong(value);
        }
        target.putInt(configurations.size());
        for (ConfigurationEntry entry : configurations) {
            putBytes(target.putLong(entry.index()), entry.payload());
        }
        target.putInt(notes.size());
        for (Note note : notes) {
            putBytes(target, note.name().getBytes(UTF_8));
            putBytes(target, note.content());
        }
        return target.array();
    }

    static GroupState decode(byte[] bytes, int length) {
        ByteBuffer source = ByteBuffer.wrap(bytes, 0, length).order(ByteOrder.LITTLE_ENDIAN);
        GroupState state = new GroupState();
        state.term = source.getLong();
        state.votedFor = source.getInt();
        state.clusterTimeMs = source.getLong();
        state.position = source.getLong();
        state.extents.decode(source);
        state.runs = new long[2 * source.getInt()];
        Arrays.setAll(state.runs, i -> source.getLong());
        for (int left = source.getInt(); left > 0; left--) {
            state.configurations.add(new ConfigurationEntry(source.getLong(), getBytes(source)));
        }
        for (int left = source.getInt(); left > 0; left--) {
            state.keepNote(new String(getBytes(source), UTF_8), getBytes(source));
        }
        return state;
    }

    private static void putBytes(ByteBuffer target, byte[] bytes) {
        target.putInt(bytes.length).put(bytes);
    }

    private static byte[] getBytes(ByteBuffer source) {
        byte[] bytes = new byte[source.getInt()];
        source.get(bytes);
        return bytes;
    }
}
