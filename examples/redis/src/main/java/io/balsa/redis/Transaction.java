package io.balsa.redis;

import io.balsa.redis.resp.Arguments;
import java.util.ArrayList;
import java.util.List;

/** What a connection gathers between MULTI and EXEC, and the keys that it watches. Its reader's. */
final class Transaction {
    /** A command that waits for EXEC. */
    record Queued(CommandSpec spec, Arguments words) {}

    /**
     * A key that must not have changed.
     *
     * @param changedAt as the store told it
     */
    record Watched(byte[] key, long changedAt) {}

    /** What a word takes on the wire around its bytes, at least. */
    private static final int FRAME = 6;
    /** What a word takes on the heap around its bytes. */
    private static final int OVERHEAD = 128;

    private static final int MOST_TOLD = 1 << 30;

    private final int maxLength;
    private List<Queued> queued = new ArrayList<>();
    private List<Watched> watched = new ArrayList<>();
    private boolean open;
    private boolean broken;
    /** Bytes on the wire. */
    private long length;
    /** Bytes on the heap. */
    private long bytes;

    /** @param maxLength bytes of what clients send, as for one command */
    Transaction(int maxLength) {
        this.maxLength = maxLength;
    }

    boolean isOpen() {
        return open;
    }

    void open() {
        open = true;
    }

    /** A command was refused before EXEC: none will be carried out. */
    void spoil() {
        broken = open;
    }

    boolean isBroken() {
        return broken;
    }

    /** @return false when it would be too long, and none will be carried out */
    boolean queue(CommandSpec spec, Arguments words) {
        // What is around all the words counts as one more.
        if (!hold(words.totalLength(), words.count() + 1)) {
            spoil();
            return false;
        }
        queued.add(new Queued(spec, words.copy()));
        return true;
    }

    /** @return false when it would be too long */
    boolean watch(byte[] key, long changedAt) {
        boolean fits = hold(key.length, 1);
        if (fits) {
            watched.add(new Watched(key, changedAt));
        }
        return fits;
    }

    /** Only the length has a limit: what it takes on the heap counts among what all clients take. */
    private boolean hold(long ofWords, long words) {
        boolean fits = length + ofWords + FRAME * words <= maxLength;
        if (fits) {
            count(ofWords, words);
        }
        return fits;
    }

    private void count(long ofWords, long words) {
        length += ofWords + FRAME * words;
        bytes += ofWords + OVERHEAD * words;
    }

    List<Queued> queued() {
        return queued;
    }

    List<Watched> watched() {
        return watched;
    }

    /** What it takes of the memory of its connection. */
    int bytes() {
        return (int) Math.min(bytes, MOST_TOLD);
    }

    void unwatch() {
        watched.forEach(key -> count(-key.key().length, -1));
        watched = new ArrayList<>();
    }

    /** Nothing is gathered or watched any more. */
    void end() {
        open = false;
        broken = false;
        length = 0;
        bytes = 0;
        queued = new ArrayList<>();
        watched = new ArrayList<>();
    }
}
