package io.balsa.redis.store;

/** A request looked for a key that a {@link Draft} does not have. Nothing is wrong: it has to be copied, and all to be tried again. */
@SuppressWarnings("serial") // Never leaves its thread.
public final class MissingKey extends RuntimeException {
    private final transient byte[] key;

    MissingKey(byte[] key) {
        super("a key that was not copied", null, false, false);
        this.key = key;
    }

    public byte[] key() {
        return key;
    }
}
