package io.balsa.internal.request;

import io.balsa.codec.EntryType;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** An entry as the log is to have it; filled in again and again. Loop thread. */
final class Submission {
    EntryType type = EntryType.COMMAND;
    long session;
    long sequence;
    DirectBuffer buffer = new UnsafeBuffer(0, 0);
    int offset;
    int length;

    Submission of(EntryType type, long session, long sequence) {
        this.type = type;
        this.session = session;
        this.sequence = sequence;
        return this;
    }

    /** Valid as long as the buffer is. */
    Submission payload(DirectBuffer buffer, int offset, int length) {
        this.buffer = buffer;
        this.offset = offset;
        this.length = length;
        return this;
    }
}
