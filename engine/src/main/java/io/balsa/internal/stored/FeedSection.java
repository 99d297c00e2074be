package io.balsa.internal.stored;

import static io.balsa.internal.stored.SnapshotSections.FEED;
import static io.balsa.internal.stored.SnapshotSections.FEED_WITH_EVENTS;
import static io.balsa.internal.stored.SnapshotSections.FEED_WITH_OWNERS;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * The state of the feed in a snapshot, in one of its three layouts.
 *
 * @param hasOwners whether each cursor names its owner; false until the log has a claim of a cursor
 * @param hasEvents whether the recorded events precede the cursors
 */
public record FeedSection(ByteBuffer content, boolean hasOwners, boolean hasEvents) {
    /** Reads the section, if it comes next. */
    public static @Nullable FeedSection read(InputStream sessions) throws IOException {
        long mark = SnapshotSections.peekMark(sessions);
        byte[] section = SnapshotSections.readSection(sessions, FEED, FEED_WITH_OWNERS, FEED_WITH_EVENTS);
        if (section.length == 0) {
            return null;
        }
        ByteBuffer content = ByteBuffer.wrap(SnapshotSections.section(mark, section));
        return new FeedSection(content.order(ByteOrder.LITTLE_ENDIAN), mark != FEED, mark == FEED_WITH_EVENTS);
    }

    public byte[] toBytes() {
        long mark = hasOwners ? FEED_WITH_OWNERS : FEED;
        return SnapshotSections.with(hasEvents ? FEED_WITH_EVENTS : mark, content.array(), new byte[0]);
    }
}
