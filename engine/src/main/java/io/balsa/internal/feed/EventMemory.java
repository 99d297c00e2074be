package io.balsa.internal.feed;

import io.balsa.config.LimitsConfig;

/** The heap for events that are not on the disk yet, by {@code balsa.limits.max-feed-event-bytes}. The groups of a host share one. Loop thread. */
public final class EventMemory {
    private static final int LONGEST_BLOCK = 1 << 20;
    /** However many groups have events, so that their files do not become too many. */
    private static final int SHORTEST_SHARE = 64 << 10;

    private static final int BLOCKS = 16;
    private static final long MOST_WHILE_FAILING = 256L << 20;

    private final long limit;

    /** Bytes of the blocks that are complete. */
    long waiting;

    /** Replicas that are filling a block. */
    int fillers;

    public EventMemory(LimitsConfig limits) {
        limit = limits.maxFeedEventBytes() == 0 ? LONGEST_BLOCK : limits.maxFeedEventBytes();
    }

    /** The memory that a replica may fill before it begins another block. */
    int blockLength() {
        return (int) Math.min(
                Math.min(limit / BLOCKS, LONGEST_BLOCK), Math.max(limit / 2 / Math.max(1, fillers), SHORTEST_SHARE));
    }

    /** @param areWritesFailing allows more, because only entries that are still to be applied may free a full disk */
    boolean isExceeded(boolean areWritesFailing) {
        return waiting > limit
                && (!areWritesFailing
                        || waiting
                                > Math.min(
                                        MOST_WHILE_FAILING, Runtime.getRuntime().maxMemory() / 8));
    }
}
