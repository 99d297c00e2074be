package io.balsa.internal.stored;

import io.balsa.spi.SnapshotStore;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;

/**
 * The sections at the start of a snapshot's sessions: schemas, feed, version, terms and outputs, in that order. Each begins with a mark, and a snapshot may
 * lack any of them. A release that does not know a mark refuses it, as the messages of a session that does not exist.
 */
public final class SnapshotSections {
    static final int MARK_LENGTH = 2 * Long.BYTES;

    /** The state machine was told of these sessions. */
    static final long EVENTS = -3;

    /** Sessions with the mark {@link #EVENTS} follow, which the next entry evicts. Up to 0.10.0, the restore of a file wrote it. */
    static final long EVICTED = -4;

    /** The state of the feed follows, with its length as an {@code int} before it, and then the sessions. */
    static final long FEED = -12;

    /** As {@link #FEED}, and each cursor names its owner. */
    static final long FEED_WITH_OWNERS = -13;

    /** The schemas of a typed state machine follow, with their length as an {@code int} before them, and then all of the above. */
    static final long SCHEMAS = -14;

    /** As {@link #EVENTS}, and each session has the position of its ordered commands. */
    static final long ORDER = -15;

    /** As {@link #FEED_WITH_OWNERS}, with the recorded events before the cursors. */
    static final long FEED_WITH_EVENTS = -16;

    /** As {@link #ORDER}, and each session has its held numbers. */
    static final long STRICT_ORDER = -17;

    /** As {@link #STRICT_ORDER}, and the state machine may list and end these sessions. */
    static final long MANAGED = -18;

    /** As {@link #MANAGED}, with the time that the leaders have counted, and each session has its last activity and its logged silence. */
    static final long LEADER_EXPIRY = -19;

    /** The cluster's version and the forks follow, with their length as an {@code int} before them, and then the sessions. It comes after the feed. */
    static final long VERSION = -20;

    /**
     * The first indexes of the last terms follow, with their length as an {@code int} before them, and then the sessions. It comes after the version,
     * because the backup of 0.9.0 reads up to there.
     */
    static final long TERMS = -21;

    /** Where the feed's last event was, and its rejected commands follow, with their length as an {@code int} before them, and then the sessions. */
    static final long OUTPUTS = -22;

    /** The marks that say which rules the sessions follow, oldest first. */
    static final List<Long> RULES = List.of(EVENTS, ORDER, STRICT_ORDER, MANAGED, LEADER_EXPIRY);

    private SnapshotSections() {}

    private static void mark(ByteBuffer into, long mark) {
        into.putLong(0).putLong(mark);
    }

    static byte[] mark(long mark) {
        ByteBuffer bytes = ByteBuffer.allocate(MARK_LENGTH).order(ByteOrder.LITTLE_ENDIAN);
        mark(bytes, mark);
        return bytes.array();
    }

    /** The sessions of a snapshot, from which the sections are read in their order. */
    public static InputStream open(SnapshotStore.Content content) throws IOException {
        return new BufferedInputStream(content.readSessions());
    }

    /** The mark that comes next, which stays unread; 0 for none. */
    static long peekMark(InputStream sessions) throws IOException {
        return markOf(peek(sessions, MARK_LENGTH));
    }

    private static byte[] peek(InputStream sessions, int length) throws IOException {
        sessions.mark(length);
        byte[] next = sessions.readNBytes(length);
        sessions.reset();
        return next;
    }

    /** Reads the next section with its mark and length, if it has one of these marks. Otherwise it reads and returns nothing. */
    static byte[] readSection(InputStream sessions, long... marks) throws IOException {
        int headerLength = MARK_LENGTH + Integer.BYTES;
        byte[] header = peek(sessions, headerLength);
        if (Arrays.stream(marks).noneMatch(mark -> hasMark(header, mark))) {
            return new byte[0];
        }
        int length = header.length < headerLength ? 0 : sectionEnd(header);
        if (length < headerLength || length > sessions.available()) {
            throw new IOException("the snapshot has sessions that this release cannot read");
        }
        byte[] section = new byte[length];
        sessions.readNBytes(section, 0, length);
        return section;
    }

    /** The section {@link #SCHEMAS} of a snapshot; empty for none. */
    public static byte[] readSchemas(SnapshotStore.Content content) throws IOException {
        return readSchemas(open(content));
    }

    /** Reads that section, if it comes next. */
    public static byte[] readSchemas(InputStream sessions) throws IOException {
        return readSection(sessions, SCHEMAS);
    }

    /** Reads the section for {@link #versionIn} and {@link #forksIn}, if it comes next. */
    public static byte[] readVersion(InputStream sessions) throws IOException {
        return readSection(sessions, VERSION);
    }

    /** The cluster's version in a snapshot; 0 if it has none. */
    public static int versionOf(SnapshotStore.Content content) throws IOException {
        InputStream sessions = open(content);
        readSchemas(sessions);
        readSection(sessions, FEED, FEED_WITH_OWNERS, FEED_WITH_EVENTS);
        return versionIn(readVersion(sessions));
    }

    /** Reads the section for {@link #termsIn}, if it comes next. */
    public static byte[] readTerms(InputStream sessions) throws IOException {
        return readSection(sessions, TERMS);
    }

    /** Reads the content of the section {@link #OUTPUTS}, if it comes next; empty otherwise. */
    public static byte[] readOutputs(InputStream sessions) throws IOException {
        return section(OUTPUTS, readSection(sessions, OUTPUTS));
    }

    public static byte[] ofOutputs(byte[] content) {
        return with(OUTPUTS, content, new byte[0]);
    }

    public static byte[] withTerms(byte[] terms, byte[] sessions) {
        return with(TERMS, terms, sessions);
    }

    /** Empty if there are none. */
    public static byte[] termsIn(byte[] sessions) {
        return section(TERMS, sessions);
    }

    static boolean hasMark(byte[] sessions, long mark) {
        return markOf(sessions) == mark;
    }

    private static long markOf(byte[] sessions) {
        ByteBuffer bytes = ByteBuffer.wrap(sessions).order(ByteOrder.LITTLE_ENDIAN);
        return sessions.length >= MARK_LENGTH && bytes.getLong() == 0 ? bytes.getLong() : 0;
    }

    public static byte[] withSchemas(byte[] schemas, byte[] sessions) {
        return with(SCHEMAS, schemas, sessions);
    }

    static byte[] with(long mark, byte[] section, byte[] sessions) {
        ByteBuffer bytes = ByteBuffer.allocate(MARK_LENGTH + Integer.BYTES + section.length + sessions.length)
                .order(ByteOrder.LITTLE_ENDIAN);
        mark(bytes, mark);
        return bytes.putInt(section.length).put(section).put(sessions).array();
    }

    /** Empty if there are none. */
    public static byte[] schemasIn(byte[] sessions) {
        return section(SCHEMAS, sessions);
    }

    /** Empty unless the sessions begin with that section. */
    static byte[] section(long mark, byte[] sessions) {
        return hasMark(sessions, mark)
                ? Arrays.copyOfRange(sessions, MARK_LENGTH + Integer.BYTES, sectionEnd(sessions))
                : new byte[0];
    }

    /** What follows the section {@link #SCHEMAS}, {@link #VERSION}, {@link #TERMS} or {@link #OUTPUTS}; unchanged unless it begins with that. */
    private static byte[] without(long mark, byte[] sessions) {
        return hasMark(sessions, mark) ? Arrays.copyOfRange(sessions, sectionEnd(sessions), sessions.length) : sessions;
    }

    /** Unchanged for version 0: that of a log which has no entry for its version yet. */
    public static byte[] withVersion(int version, byte[] forks, byte[] sessions) {
        if (version == 0) {
            return sessions;
        }
        ByteBuffer bytes = ByteBuffer.allocate(MARK_LENGTH + 2 * Integer.BYTES + forks.length + sessions.length)
                .order(ByteOrder.LITTLE_ENDIAN);
        mark(bytes, VERSION);
        return bytes.putInt(Integer.BYTES + forks.length)
                .putInt(version)
                .put(forks)
                .put(sessions)
                .array();
    }

    /** 0 if there is none. */
    public static int versionIn(byte[] sessions) {
        return hasMark(sessions, VERSION)
                ? ByteBuffer.wrap(sessions).order(ByteOrder.LITTLE_ENDIAN).getInt(MARK_LENGTH + Integer.BYTES)
                : 0;
    }

    /** Empty if there are none. */
    public static byte[] forksIn(byte[] sessions) {
        byte[] versioned = withoutFeed(without(SCHEMAS, sessions));
        return hasMark(versioned, VERSION)
                ? Arrays.copyOfRange(versioned, MARK_LENGTH + 2 * Integer.BYTES, sectionEnd(versioned))
                : new byte[0];
    }

    private static int sectionEnd(byte[] sessions) {
        return MARK_LENGTH
                + Integer.BYTES
                + ByteBuffer.wrap(sessions).order(ByteOrder.LITTLE_ENDIAN).getInt(MARK_LENGTH);
    }

    /** What follows the state of the feed; unchanged unless it begins with that. */
    private static byte[] withoutFeed(byte[] sessions) {
        return hasFeed(sessions) ? Arrays.copyOfRange(sessions, sectionEnd(sessions), sessions.length) : sessions;
    }

    private static boolean hasFeed(byte[] sessions) {
        return hasMark(sessions, FEED) || hasMark(sessions, FEED_WITH_OWNERS) || hasMark(sessions, FEED_WITH_EVENTS);
    }
}
