package io.balsa.internal.wire;

import io.balsa.codec.FeedMode;

/** What the pages of each {@link FeedMode} hold. */
public final class FeedModes {
    private FeedModes() {}

    /** An unknown mode is answered as {@code COMMANDS}, and the answer says so. */
    public static FeedMode of(short code) {
        return code > FeedMode.STORED_EVENTS.value() ? FeedMode.COMMANDS : FeedMode.get(code);
    }

    /** The commands that were applied, as opposed to all entries or none. */
    public static boolean hasCommands(FeedMode mode) {
        return mode == FeedMode.COMMANDS || mode == FeedMode.EVENTS || mode == FeedMode.ALL;
    }

    public static boolean hasEvents(FeedMode mode) {
        return mode != FeedMode.COMMANDS && mode != FeedMode.LOG;
    }

    /** Whether its events are {@link StoredEvent}s. */
    public static boolean hasStoredEvents(FeedMode mode) {
        return hasEvents(mode) && mode != FeedMode.EVENTS;
    }
}
