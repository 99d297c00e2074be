package io.balsa.internal.core;

/**
 * The appends to one peer that are not acknowledged yet: never more than {@code balsa.raft.window-messages}, never more bytes
 * of entries than {@code balsa.raft.window-bytes}, but for a single entry longer than that, which is under way alone. A ring that
 * grows to the most that were under way at once.
 */
final class Window {
    private static final int FIRST_SLOTS = 1;

    private final int maxMessages;
    private final int maxBytes;
    private long[] lastIndexes = new long[FIRST_SLOTS];
    private int[] lengths = new int[FIRST_SLOTS];
    private int head;
    private int count;
    private long bytes;

    Window(int maxMessages, int maxBytes) {
        this.maxMessages = maxMessages;
        this.maxBytes = maxBytes;
    }

    /** Whether there is any room. How much, {@link #takes} says. */
    boolean isOpen() {
        return count < maxMessages && bytes < maxBytes;
    }

    boolean hasAllMessages() {
        return count >= maxMessages;
    }

    boolean takes(int length) {
        return count == 0 || count < maxMessages && bytes + length <= maxBytes;
    }

    void add(long lastIndex, int length) {
        Check.that(takes(length), "nothing is sent beyond the window", count, bytes);
        if (count == lastIndexes.length) {
            resize(2 * count);
        }
        int slot = (head + count) & (lastIndexes.length - 1);
        lastIndexes[slot] = lastIndex;
        lengths[slot] = length;
        count++;
        bytes += length;
    }

    /** Everything up to {@code matchIndex} is acknowledged. */
    void release(long matchIndex) {
        while (count > 0 && lastIndexes[head] <= matchIndex) {
            bytes -= lengths[head];
            head = head + 1 == lastIndexes.length ? 0 : head + 1;
            count--;
        }
    }

    /** Gives up a ring that has grown, when nothing is under way. */
    void shrink() {
        if (count == 0 && lastIndexes.length > FIRST_SLOTS) {
            resize(FIRST_SLOTS);
        }
    }

    private void resize(int slots) {
        long[] newLastIndexes = new long[slots];
        int[] newLengths = new int[slots];
        for (int i = 0; i < count; i++) {
            int from = (head + i) & (lastIndexes.length - 1);
            newLastIndexes[i] = lastIndexes[from];
            newLengths[i] = lengths[from];
        }
        lastIndexes = newLastIndexes;
        lengths = newLengths;
        head = 0;
    }

    void clear() {
        head = 0;
        count = 0;
        bytes = 0;
    }
}
