package io.balsa.internal.wire;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.balsa.api.CommandFeed;
import io.balsa.api.StateMachine.SessionEnd;
import io.balsa.api.TimeReset;
import io.balsa.codec.FeedEventDecoder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/** Writes and reads the template {@code FeedEvent}: an input of a state machine other than a command, or an event that it has published. */
public final class FeedEvent {
    /** Without its content. */
    public static final int LENGTH = FeedEventDecoder.BLOCK_LENGTH;

    public static final byte[] NO_OWNER = {};

    private static final int CONTENT_LENGTH = FeedEventDecoder.ownerLengthEncodingOffset();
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
        EVICTED,
        PUBLISHED;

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

    /** {@link #writeContent} completes it. */
    static void write(MutableDirectBuffer into, int at, Kind kind, long subject, long timeMs) {
        into.putInt(at, kind.ordinal(), LITTLE_ENDIAN);
        into.putLong(at + SUBJECT, subject, LITTLE_ENDIAN);
        into.putLong(at + TIME, timeMs, LITTLE_ENDIAN);
    }

    /** @param head the owner or the topic */
    static void writeContent(MutableDirectBuffer into, int at, byte[] head, DirectBuffer body) {
        into.putInt(at + CONTENT_LENGTH, head.length + body.capacity(), LITTLE_ENDIAN);
        into.putBytes(at + LENGTH, head);
        into.putBytes(at + LENGTH + head.length, body, 0, body.capacity());
    }

    /** @return the offset after the event; negative unless a whole one of a known kind lies before {@code end} */
    public static int after(DirectBuffer from, int at, int end) {
        if (end - at < LENGTH) {
            return -1;
        }
        int code = from.getInt(at, LITTLE_ENDIAN);
        int length = from.getInt(at + CONTENT_LENGTH, LITTLE_ENDIAN);
        boolean isWhole = code >= 0 && code < KINDS.length && length >= 0 && length <= end - at - LENGTH;
        if (isWhole && code == Kind.PUBLISHED.ordinal()) {
            isWhole = subject(from, at) >= 0 && subject(from, at) <= length;
        }
        return isWhole ? at + LENGTH + length : -1;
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
        int length = from.getInt(at + CONTENT_LENGTH, LITTLE_ENDIAN);
        byte[] owner = length == 0 ? NO_OWNER : new byte[length];
        from.getBytes(at + LENGTH, owner);
        return owner;
    }

    /** Of a published event; null if it is not among the chosen. */
    public static @Nullable String topic(DirectBuffer from, int at, Topics chosen) {
        return chosen.find(from, at + LENGTH, (int) subject(from, at));
    }

    /** Lets a buffer show the bytes of a published event. */
    public static void wrapPublished(DirectBuffer from, int at, DirectBuffer view) {
        int topicLength = (int) subject(from, at);
        view.wrap(from, at + LENGTH + topicLength, from.getInt(at + CONTENT_LENGTH, LITTLE_ENDIAN) - topicLength);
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
            case PUBLISHED -> throw new IllegalArgumentException("a published event is no input");
        }
    }
}
