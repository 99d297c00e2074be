package io.balsa.cli.backup;

import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.GapException;
import io.balsa.internal.client.feed.LogFeed;
import io.balsa.internal.restore.HeldFeed;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.EventStore.Span;
import io.balsa.spi.SnapshotHead;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.function.ToIntFunction;

/** Copies the {@link HeldFeed} of one snapshot from a running cluster, a page at a time. One thread. */
public final class HeldCopy {
    /** Before a member reports a gap, it waits for those that are down. */
    private static final Duration GAP_TIMEOUT = Duration.ofMinutes(1);

    private final CommandFeed feed;
    private final SnapshotHead head;
    private final Duration timeout;
    private long wholeFrom;
    private long room;

    /** More would have to be copied than was allowed. */
    static final class TooLong extends IOException {
        private static final long serialVersionUID = 1;

        TooLong() {
            super("a cursor holds much of what the backup has already");
        }
    }

    /** @param feed without a cursor; it is moved */
    public HeldCopy(CommandFeed feed, SnapshotHead head, Duration timeout) {
        this.feed = feed;
        this.head = head;
        this.timeout = timeout.plus(GAP_TIMEOUT);
        feed.leaderTimeout(timeout);
    }

    /** @return the lowest index from which the cluster still had all entries and events; at least {@code fromIndex} */
    public long write(long fromIndex, OutputStream section, long maxBytes) throws IOException {
        HeldFeed.Sink sink = HeldFeed.writingTo(section, head.index());
        LogFeed log = LogFeed.of(feed);
        wholeFrom = fromIndex;
        room = maxBytes;
        try {
            read(Math.max(1, fromIndex - 1), wait -> log.pollEntries(entry -> add(entry, sink), wait));
            read(wholeFrom, wait -> log.pollBlocks((span, events) -> add(span, events, sink), wait));
            return wholeFrom;
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private void read(long fromIndex, ToIntFunction<Duration> poll) throws IOException {
        feed.seek(fromIndex);
        while (feed.position() <= head.index()) {
            try {
                if (poll.applyAsInt(timeout) == 0) {
                    throw new IOException("no member has sent the feed from index " + feed.position() + " in time");
                }
            } catch (GapException gap) {
                wholeFrom = Math.max(wholeFrom, Math.min(gap.firstIndex(), head.index() + 1));
                feed.seek(gap.firstIndex());
            }
        }
    }

    private void add(EntryFrame entry, HeldFeed.Sink sink) {
        try {
            if (entry.lastIndex() == head.index() && entry.term() != head.term()) {
                throw new IOException(
                        "the cluster was recovered or restored after the snapshot at index " + head.index());
            }
            take(entry.frameLength());
            sink.onEntry(entry);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void add(Span span, byte[] events, HeldFeed.Sink sink) {
        try {
            take(span.length());
            sink.onEvents(span, events);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void take(int bytes) throws TooLong {
        room -= bytes;
        if (room < 0) {
            throw new TooLong();
        }
    }
}
