package io.balsa.internal.host.journal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.codec.EntryType;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.JournalRepair.TermStart;
import io.balsa.spi.LogEnd;
import io.balsa.spi.Recovered;
import io.balsa.spi.Recovered.ConfigurationEntry;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.TimeStamps;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Everything about a group's log except the bytes of its entries. Writing a record and replaying it call the same method here. A
 * checkpoint is this state, encoded. Collections are sized exactly, because a host keeps one instance for each of very many idle groups.
 */
final class GroupState {
    private static final long[] NO_RUNS = {};

    /** The note that holds the floor while the log is rebuilt. */
    static final String FLOOR = "floor";

    /** The note that holds the end of the log that an earlier replica on this host had, until the new log reaches it (Rule 66). */
    static final String FORMER_END = "former-end";

    /** Not empty while the group has no replica here. */
    private static final String VACANT = "vacant";
    /** How many replicas have started without a restart of the host. */
    private static final String REOPENINGS = "reopenings";

    private record Note(String name, byte[] content) {}

    private final Extents extents = new Extents();
    private final ArrayList<ConfigurationEntry> configurations = new ArrayList<>(0);
    private final ArrayList<Note> notes = new ArrayList<>(0);
    /** Pairs of first index and term. */
    private long[] runs = NO_RUNS;

    private long term;
    private int votedFor;
    private @Nullable LogEnd floor;
    private @Nullable LogEnd formerEnd;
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

    int votedFor() {
        return votedFor;
    }

    /** Where the log ended before it was damaged; null once it has reached that again. */
    @Nullable
    LogEnd floor() {
        return floor;
    }

    void setFloor(LogEnd end) {
        keepNote(FLOOR, encode(end));
    }

    private static byte[] encode(LogEnd end) {
        ByteBuffer note = ByteBuffer.allocate(2 * Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        return note.putLong(end.term()).putLong(end.index()).array();
    }

    private static @Nullable LogEnd decodeEnd(byte[] content) {
        ByteBuffer note = ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN);
        return content.length == 0 ? null : new LogEnd(note.getLong(), note.getLong());
    }

    boolean isVacant() {
        return note(VACANT).length > 0;
    }

    /** Drops the log and all other notes than those. The term, the vote and the end of the log stay. */
    void vacate(Set<String> keptNotes) {
        LogEnd end = formerEnd == null ? promisedEnd() : formerEnd.max(promisedEnd());
        for (Note note : List.copyOf(notes)) {
            if (!keptNotes.contains(note.name()) && !note.name().equals(REOPENINGS)) {
                keepNote(note.name(), new byte[0]);
            }
        }
        keepNote(FORMER_END, encode(end));
        keepNote(VACANT, new byte[] {1});
        if (end.index() == LogEnd.UNKNOWN && end.term() == term) {
            // Only an entry of a later term passes an unknown end, and this forces an election.
            vote(term + 1, 0);
        }
        dropLog();
    }

    private void dropLog() {
        extents.restartAt(1);
        runs = NO_RUNS;
        configurations.clear();
        clusterTimeMs = 0;
    }

    /** The next replica has a higher incarnation than the last, so that the members drop the frames of that one. */
    void reopen() {
        keepNote(VACANT, new byte[0]);
        ByteBuffer note = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        keepNote(REOPENINGS, note.putLong(reopenings() + 1).array());
    }

    private long reopenings() {
        byte[] note = note(REOPENINGS);
        return note.length == 0
                ? 0
                : ByteBuffer.wrap(note).order(ByteOrder.LITTLE_ENDIAN).getLong();
    }

    /** Whether the note {@link #FORMER_END} is no longer needed. */
    boolean hasReachedFormerEnd() {
        return formerEnd != null && formerEnd.compareTo(end()) <= 0;
    }

    /** The floor with which a replica starts; null for none. */
    private @Nullable LogEnd startingFloor() {
        if (formerEnd == null || hasReachedFormerEnd()) {
            return floor;
        }
        return floor == null ? formerEnd : floor.max(formerEnd);
    }

    LogEnd end() {
        return new LogEnd(lastTerm(), extents.lastIndex());
    }

    /** The end that the group's votes must respect. */
    LogEnd promisedEnd() {
        return floor == null ? end() : floor.max(end());
    }

    /** Takes the term, vote and notes of another state. */
    void adoptPromises(GroupState other) {
        term = other.term;
        votedFor = other.votedFor;
        floor = other.floor;
        formerEnd = other.formerEnd;
        notes.clear();
        notes.addAll(other.notes);
        if (isVacant()) {
            dropLog();
        }
    }

    /** The last index of the log with that term or an earlier one; 0 if it is unknown. */
    long lastIndexOf(long ofTerm) {
        long last = extents.lastIndex();
        for (int at = runs.length - 2; at >= 0; at -= 2) {
            if (runs[at + 1] <= ofTerm) {
                return last;
            }
            last = runs[at] - 1;
        }
        return 0;
    }

    /** Where each term of the log starts. */
    Map<Long, TermStart> termStarts() {
        Map<Long, TermStart> starts = new TreeMap<>();
        for (int at = 0; at < runs.length; at += 2) {
            long before = at > 0 ? runs[at - 1] : runs[at] == 1 ? 0 : TermStart.UNKNOWN;
            starts.put(runs[at + 1], new TermStart(runs[at], before));
        }
        return starts;
    }

    boolean holds(long index, long ofTerm) {
        return index >= extents.firstIndex() && index <= extents.lastIndex() && termAt(index) == ofTerm;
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

    /** The part of that which frees the blocks before that one. */
    long bytesToCopy(long block) {
        return extents.bytesBefore(block) + (checkpointBlock < block ? Records.length(checkpointLength) : 0);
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
            // Not the maximum: a leader would open its term with the time of a truncated entry, which may be far ahead.
            clusterTimeMs = TimeStamps.isPlausible(frame.clusterTimeMs()) ? frame.clusterTimeMs() : clusterTimeMs;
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
        if (name.equals(FLOOR)) {
            floor = decodeEnd(content);
        } else if (name.equals(FORMER_END)) {
            formerEnd = decodeEnd(content);
        }
    }

    /** Replays a {@link Records#NOTE}. */
    void keepNote(Records record) {
        byte[] name = new byte[(int) record.value()];
        byte[] content = new byte[record.bodyLength() - name.length];
        record.buffer().getBytes(record.bodyOffset(), name);
        record.buffer().getBytes(record.bodyOffset() + name.length, content);
        keepNote(new String(name, UTF_8), content);
    }

    Recovered recovered(long incarnation) {
        long firstIndex = extents.firstIndex();
        List<Recovered.TermRun> termRuns = new ArrayList<>();
        for (int at = 0; at < runs.length; at += 2) {
            termRuns.add(new Recovered.TermRun(Math.max(runs[at], firstIndex - 1), runs[at + 1]));
        }
        return new Recovered(
                incarnation + reopenings(),
                term,
                votedFor,
                firstIndex,
                extents.lastIndex(),
                position,
                clusterTimeMs,
                termRuns,
                configurations,
                startingFloor());
    }

    byte[] encode() {
        int length =
                3 * Long.BYTES + 3 * Integer.BYTES + notesLength() + extents.encodedLength() + runs.length * Long.BYTES;
        for (ConfigurationEntry entry : configurations) {
            length += Long.BYTES + Integer.BYTES + entry.payload().length;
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
        encodeNotes(target);
        return target.array();
    }

    int notesLength() {
        int length = Integer.BYTES;
        for (Note note : notes) {
            length += 2 * Integer.BYTES + note.name().getBytes(UTF_8).length + note.content().length;
        }
        return length;
    }

    void encodeNotes(ByteBuffer target) {
        target.putInt(notes.size());
        for (Note note : notes) {
            putBytes(target, note.name().getBytes(UTF_8));
            putBytes(target, note.content());
        }
    }

    void decodeNotes(ByteBuffer source) {
        for (int left = source.getInt(); left > 0; left--) {
            keepNote(new String(getBytes(source), UTF_8), getBytes(source));
        }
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
        state.decodeNotes(source);
        return state;
    }

    static void putBytes(ByteBuffer target, byte[] bytes) {
        target.putInt(bytes.length).put(bytes);
    }

    static byte[] getBytes(ByteBuffer source) {
        byte[] bytes = new byte[source.getInt()];
        source.get(bytes);
        return bytes;
    }
}
