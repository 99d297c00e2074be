package io.balsa.internal.request;

import io.balsa.api.Command;
import io.balsa.jvm.BoundedBuffer;
import io.balsa.spi.CommandNumber;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.TimeStamps;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A committed command as the state machine sees it: its buffer holds the payload and nothing of the log around it. Loop thread. */
final class AppliedCommand implements Command {
    private final UnsafeBuffer payload = BoundedBuffer.make();
    private EntryFrame entry = new EntryFrame();

    AppliedCommand wrap(EntryFrame committed) {
        entry = committed;
        payload.wrap(committed.buffer(), committed.offset(), committed.length());
        return this;
    }

    @Override
    public long index() {
        return entry.index();
    }

    @Override
    public long term() {
        return entry.term();
    }

    @Override
    public long clusterTimeMs() {
        return TimeStamps.millis(entry.clusterTimeMs());
    }

    @Override
    public long session() {
        return entry.session();
    }

    @Override
    public long sequence() {
        return entry.isOnce() ? CommandNumber.number(entry.sequence()) : entry.sequence();
    }

    @Override
    public DirectBuffer buffer() {
        return payload;
    }

    @Override
    public int offset() {
        return 0;
    }

    @Override
    public int length() {
        return payload.capacity();
    }

    @Override
    public String toString() {
        return entry.toString();
    }
}
