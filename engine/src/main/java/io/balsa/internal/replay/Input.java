package io.balsa.internal.replay;

import io.balsa.internal.client.feed.LogFeed;
import io.balsa.spi.EntryFrame;
import java.io.Closeable;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** What one replay reads: perhaps a snapshot, and then committed entries. Closing it leaves its source open. One thread, once. */
public interface Input extends Closeable {
    /**
     * Chooses where to start, and passes that snapshot to the reader, unless the replay starts at index 1.
     *
     * @return the bounds, with the index that their time means
     * @throws OutOfRangeException if the source does not reach back to the bounds
     * @throws UnknownCommitException if the bounds reach into entries that may not be committed
     */
    Bounds begin(Bounds bounds, LogFeed.ContentReader reader) throws IOException;

    /** After {@link #begin}: the last index that may be applied. A batch may go on beyond it. */
    long lastIndex();

    /** The log up to {@link #lastIndex} has everything that was committed at this time; 0 or less if that is not known. */
    long completeAtMs();

    /** @return valid until the next call; null at the end */
    @Nullable
    EntryFrame next() throws IOException;
}
