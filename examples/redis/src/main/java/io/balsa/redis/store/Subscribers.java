package io.balsa.redis.store;

/** Hears on one node what the store publishes, in the order of the log. Called by the node's loop, which must not wait. */
public interface Subscribers {
    /** Whether anybody listens at all. */
    boolean areThere();

    /** @param message to be kept as it is */
    void onMessage(byte[] channel, byte[] message);

    /** The node took over a snapshot: what was published between its last command and that snapshot is not told. */
    void onGap();

    /** Nobody. */
    Subscribers NONE = new Subscribers() {
        @Override
        public boolean areThere() {
            return false;
        }

        @Override
        public void onMessage(byte[] channel, byte[] message) {}

        @Override
        public void onGap() {}
    };
}
