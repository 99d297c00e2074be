package io.balsa.internal.wire;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.balsa.api.CommandFeed;
import io.balsa.api.StateMachine.SessionEnd;
import io.balsa.api.TimeReset;
import io.balsa.codec.FeedEventDecoder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** Writes and reads the template {@code FeedEvent}: an input of a state machine other than a command, in pages of the feed and in snapshots. */
public final class FeedEvent {
    /** Without an owner. */
    public static final int LENGTH = FeedEventDecoder.BLOCK_LENGTH;

    public static final byte[] NO_OWNER = {};

    private static final int OWNER_LENGTH = FeedEventDecoder.ownerLengthEncodingOffset();
    private static final int SUBJECT = FeedEventDecoder.subjectEncodingOffset();
    private static final int TIME = FeedEventDecoder.clusterTimeMsEncodingOffset();
    private static final Kind[] KINDS = Kind.values();

    /** The stored code is the ordinal, so new ones go last. */
    public enum Kind {
        TIMER,
        RESET,
        RESET_KEEPING_DEADLINES,
        OPENED,
        CLOSED,
        EXPIRED,
        EVICTED;

        public static Kind of(SessionEnd reason) {
            return switch (reason) {
                case CLOSED -> CLOSED;
                case EXPIRED -> EXPIRED;
                case EVICTED -> EVICTED;
            };
        }

        public static Kind of(int code) {
            return KINDS[code];
        }
    }

    private FeedEvent() {}

    /** {@link #writeOwner} completes it. */
    public static void write(MutableDirectBuffer into, int at, Kind kind, long subject, long timeMs) {
        into.putInt(at, kind.ordinal(), LITTLE_ENDIAN);
        into.putLong(at + SUBJECT, subject, LITTLE_ENDIAN);
        into.putLong(at + TIME, timeMs, LITTLE_ENDIAN);
    }

    /** @return the offset after the event */
    public static int writeOwner(MutableDirectBuffer into, int at, byte[] owner) {
        into.putInt(at + OWNER_LENGTH, owner.length, LITTLE_ENDIAN);
        into.putBytes(at + LENGTH, owner);
        return at + LENGTH + owner.length;
    }

    /** @return the offset after the event; negative unless a whole one of a known kind lies before {@code end} */
    public static int after(DirectBuffer from, int at, int end) {
        if (end - at < LENGTH) {
            return -1;
        }
        int code = from.getInt(at, LITTLE_ENDIAN);
        int ownerLength = from.getInt(at + OWNER_LENGTH, LITTLE_ENDIAN);
        boolean isWhole = code >= 0 && code < KINDS.length && ownerLength >= 0 && ownerLength <= end - at - LENGTH;
        return isWhole ? at + LENGTH + ownerLength : -1;
    }

    public static Kind kind(DirectBuffer from, int at) {
        return Kind.of(from.getInt(at, LITTLE_ENDIAN));
    }

    public static long subject(DirectBuffer from, int at) {
        return from.getLong(at + SUBJECT, LITTLE_ENDIAN);
    }

    public static long timeMs(DirectBuffer from, int at) {
        return from.getLong(at + TIME, LITTLE_ENDIAN);
    }

    public static byte[] owner(DirectBuffer from, int at) {
        int length = from.getInt(at + OWNER_LENGTH, LITTLE_ENDIAN);
        byte[] owner = length == 0 ? NO_OWNER : new byte[length];
        from.getBytes(at + LENGTH, owner);
        return owner;
    }

    /** Makes the call that the state machine got for the entry at that index. */
    public static void deliver(DirectBuffer from, int at, long index, CommandFeed.EventHandler handler) {
        long subject = subject(from, at);
        long timeMs = timeMs(from, at);
        switch (kind(from, at)) {
            case TIMER -> handler.onTimer(subject, index, timeMs);
            case RESET -> handler.onTimeReset(new TimeReset(index, subject, timeMs, false));
            case RESET_KEEPING_DEADLINES -> handler.onTimeReset(new TimeReset(index, subject, timeMs, true));
            case OPENED -> {
                byte[] owner = owner(from, at);
                handler.onSessionOpened(subject, owner.length == 0 ? null : CallerCodec.decode(owner), index, timeMs);
            }
            case CLOSED -> handler.onSessionEnded(subject, SessionEnd.CLOSED, index, timeMs);
            case EXPIRED -> handler.onSessionEnded(subject, SessionEnd.EXPIRED, index, timeMs);
            case EVICTED -> handler.onSessionEnded(subject, SessionEnd.EVICTED, index, timeMs);
        }
    }
}
