package io.balsa.simulator.machine;

import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A frame in flight, and the event of its arrival. Instances are pooled, and recycled at the end of the last step that sees them: copy what
 * you want to keep.
 */
public final class Message extends Event {
    private static final int LEAST_LENGTH = 256;

    /** Of the node that has sent it, at that time. */
    SimHistory history;

    private final SimNetwork network;
    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[LEAST_LENGTH]);
    private int length;
    private int from;
    private int to;
    private long clientLink;
    private boolean isLost;
    private boolean isHeld;
    private boolean isDelivered;
    private boolean isFree;

    // Never used twice.
    private long id;

    Message(SimNetwork network) {
        this.network = network;
        history = network.histories.followed();
    }

    /** Becomes a message; its frame is put next. */
    Message address(long newId, int sender, int receiver) {
        id = newId;
        from = sender;
        history = network.histories.of(sender);
        to = receiver;
        clientLink = 0;
        length = 0;
        isLost = false;
        isHeld = false;
        isDelivered = false;
        isFree = false;
        return this;
    }

    void clientLink(long link) {
        clientLink = link;
    }

    void put(DirectBuffer source, int offset, int bytes) {
        if (length + bytes > frame.capacity()) {
            byte[] larger = new byte[BitUtil.findNextPositivePowerOfTwo(length + bytes)];
            frame.getBytes(0, larger, 0, length);
            frame.wrap(larger);
        }
        frame.putBytes(length, source, offset, bytes);
        length += bytes;
    }

    /** Unique within this run. */
    public long id() {
        return id;
    }

    /** Node that sent it; negative for a remote client. */
    public int from() {
        return from;
    }

    /** Node that it is for; negative for a remote client. */
    public int to() {
        return to;
    }

    /** Number of the client's link, when it comes from a client or goes to one; else 0. */
    public long clientLink() {
        return clientLink;
    }

    /** Its bytes, from 0 to {@link #length}. */
    public UnsafeBuffer frame() {
        return frame;
    }

    public int length() {
        return length;
    }

    /** Whether it will never arrive. */
    public boolean isLost() {
        return isLost;
    }

    /** Whether it is held until the test releases it. */
    public boolean isHeld() {
        return isHeld;
    }

    void lose() {
        isLost = true;
    }

    void hold(boolean held) {
        isHeld = held;
    }

    /** Somebody carries it himself. */
    void deliver() {
        isDelivered = true;
    }

    boolean isDelivered() {
        return isDelivered;
    }

    /** Returns false when it was returned already. */
    boolean free() {
        boolean first = !isFree;
        isFree = true;
        return first;
    }

    @Override
    public void happen() {
        network.arrive(this);
    }

    @Override
    public String name() {
        return "arrival";
    }
}
