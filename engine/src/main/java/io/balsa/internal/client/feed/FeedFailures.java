package io.balsa.internal.client.feed;

import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.api.CommandFeed.CursorLostException;
import io.balsa.api.CommandFeed.FeedException;
import io.balsa.api.CommandFeed.GapException;
import io.balsa.api.CommandFeed.LogChangedException;
import io.balsa.codec.FeedMode;
import io.balsa.internal.wire.FeedModes;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Turns a member's refusal of a fetch into the exception for its reader. */
final class FeedFailures {
    static final String NEEDED =
            "a certificate with the role operate, or with a name that the members list in balsa.security.feed-readers";

    private FeedFailures() {}

    static IOException noSnapshot(FeedFetch answer) {
        return new IOException(
                answer.from == 0
                        ? "the member has no snapshot that it can read"
                        : "the snapshot is gone, or another member serves this reader now; restore again");
    }

    static FeedException of(FeedFetch answer, FeedMode mode, long position) {
        return switch (answer.status) {
            case GAP -> gap(answer, mode, position);
            case DENIED -> new FeedException(denial(answer));
            case OTHER_LOG -> new LogChangedException(FeedCalls.otherLog(position), lastShared(answer));
            case CURSOR_LOST ->
                new CursorLostException(
                        "another reader has taken this feed's cursor over, or the cursor was deleted or lost in a"
                                + " recovery; give each reader a cursor of its own");
            case BUSY ->
                new FeedException(
                        "this client has as many readers at its member as balsa.limits.max-clients allows; close"
                                + " feeds, or read several topics with one");
            default -> new FeedException("the member has answered with the unexpected status " + answer.status);
        };
    }

    /** Members of 0.10.0 name none, and leave the term at 0. */
    private static @Nullable Checkpoint lastShared(FeedFetch answer) {
        return answer.term > 0 && answer.next > 0 && answer.history >= 0
                ? new Checkpoint(answer.next, answer.term, 0, answer.history)
                : null;
    }

    private static String denial(FeedFetch answer) {
        return answer.mode == FeedMode.TOPICS && answer.wantedSnapshot == FeedFetch.COMMANDS
                ? "the state machine does not allow this client all of its topics; see StateMachine.allowsTopic, or"
                        + " use "
                        + NEEDED
                : "the feed needs " + NEEDED;
    }

    private static GapException gap(FeedFetch answer, FeedMode mode, long position) {
        if (!FeedModes.hasEvents(mode)) {
            return new GapException(position, answer.next, answer.snapshotIndex);
        }
        String restore = answer.snapshotIndex + 1 < answer.next
                ? "take a snapshot and restore it"
                : "restore the snapshot at index " + answer.snapshotIndex;
        return new GapException(
                "the events from index " + position + " to " + (answer.next - 1)
                        + " are not all known: no member has them any more, usually because no cursor held them"
                        + " when the log was compacted; " + restore
                        + ", or continue at index " + answer.next
                        + ". But if the members log that their disks have not taken them, make room and restart one",
                answer.next,
                answer.snapshotIndex);
    }
}
