package io.balsa.internal.client;

import io.balsa.codec.SessionReplyDecoder;
import org.agrona.DirectBuffer;

/** What the replicas enforce for the commands of a session. The sender makes up for the rest by keeping less in flight. */
enum OrderLevel {
    NONE,
    /** Rule 60. */
    ORDERED,
    /** Also Rules 71 and 72. */
    STRICT;

    /** As a {@code SessionReply} states it. */
    static OrderLevel of(DirectBuffer reply, int offset, int length) {
        if (isSet(SessionReplyDecoder.strictEncodingOffset(), reply, offset, length)) {
            return STRICT;
        }
        return isSet(SessionReplyDecoder.orderedEncodingOffset(), reply, offset, length) ? ORDERED : NONE;
    }

    private static boolean isSet(int field, DirectBuffer reply, int offset, int length) {
        return length > field && reply.getByte(offset + field) != 0;
    }
}
