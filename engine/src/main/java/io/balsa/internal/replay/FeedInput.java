package io.balsa.internal.replay;

import io.balsa.api.CommandFeed;
import io.balsa.internal.client.feed.LogFeed;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.TimeStamps;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.SystemEpochClock;
import org.jspecify.annotations.Nullable;

/** Reads a running cluster for a replay, up to the end that its committed log had at the start. A member offers only its newest snapshot. */
public final class FeedInput implements Input {
    private static final Duration POLL = Duration.ofMillis(50);
    static final Duration SNAPSHOT_PART_TIMEOUT = Duration.ofMinutes(1);

    private final CommandFeed feed;
    private final LogFeed log;
    private final ExpandableArrayBuffer page = new ExpandableArrayBuffer();
    private final EntryFrame entry = new EntryFrame();
    private long lastIndex;
    private long beganAtMs;
    private int at;
    private int end;

    public FeedInput(CommandFeed feed) {
        this.feed = feed;
        this.log = LogFeed.of(feed);
    }

    @Override
    public Bounds begin(Bounds given, LogFeed.ContentReader reader) throws IOException {
        beganAtMs = SystemEpochClock.INSTANCE.time();
        feed.seek(CommandFeed.END);
        while (feed.position() == CommandFeed.END) {
            poll();
        }
        lastIndex = feed.position() - 1;
        Bounds bounds = given.hasTime() ? given.withIndexAtTime(indexAt(given.toTimeMs())) : given;
        try {
            seek(1);
        } catch (CommandFeed.GapException compacted) {
            log.restoreWhole(
                    (head, content) -> {
                        if (!bounds.allowsStartAt(head)) {
                            throw new OutOfRangeException("the cluster's feed", head);
                        }
                        reader.read(head, content);
                        lastIndex = Math.max(lastIndex, head.index());
                    },
                    SNAPSHOT_PART_TIMEOUT);
        }
        return bounds;
    }

    /** Reads the whole log, because any later entry may reset the cluster time. */
    private long indexAt(long timeMs) throws IOException {
        long found = 0;
        for (long from = 1; from <= lastIndex; ) {
            try {
                seek(from);
                for (EntryFrame next = next(); next != null && next.index() <= lastIndex; next = next()) {
                    found = TimeStamps.millis(next.clusterTimeMs()) <= timeMs ? next.lastIndex() : found;
                }
                break;
            } catch (CommandFeed.GapException compacted) {
                from = compacted.firstIndex();
            }
        }
        return found;
    }

    private void seek(long index) throws IOException {
        feed.seek(index);
        at = 0;
        end = 0;
        fill();
    }

    @Override
    public long completeAtMs() {
        return beganAtMs;
    }

    @Override
    public long lastIndex() {
        return lastIndex;
    }

    @Override
    public @Nullable EntryFrame next() throws IOException {
        fill();
        if (at == end) {
            return null;
        }
        at += entry.wrap(page, at).frameLength();
        return entry;
    }

    private void fill() throws IOException {
        while (at == end && feed.position() <= lastIndex) {
            at = 0;
            end = 0;
            poll();
        }
    }

    /** The feed throws when it has reached no leader for its timeout. */
    private void poll() throws IOException {
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("the replay was interrupted");
        }
        log.pollEntries(this::keep, POLL);
    }

    private void keep(EntryFrame received) {
        page.putBytes(end, received.buffer(), received.frameOffset(), received.frameLength());
        end += received.frameLength();
    }

    @Override
    public void close() {
        // The feed is the caller's.
    }
}
