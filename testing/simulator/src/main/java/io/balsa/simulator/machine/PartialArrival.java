package io.balsa.simulator.machine;

/** The next datagram of a message on a narrow link arrives. The message itself arrives with the last one, as an event of its own. */
final class PartialArrival extends Event {
    /** Small, as the commands of a simulation are. */
    static final int DATAGRAM_BYTES = 256;

    private final SimNetwork network;
    private final EventQueue time;
    private final Message message;
    private final long messageId;
    private final long datagramNs;
    private int arrived;

    private PartialArrival(SimNetwork network, EventQueue time, Message message, long datagramNs) {
        this.network = network;
        this.time = time;
        this.message = message;
        this.messageId = message.id();
        this.datagramNs = datagramNs;
    }

    /** For a message whose arrival has just been scheduled. */
    static void schedule(SimNetwork network, EventQueue time, Message message, Link link) {
        if (link.isNarrow() && message.length() > DATAGRAM_BYTES) {
            long firstNs = message.timeNs() - link.transmissionNs(message.length() - DATAGRAM_BYTES);
            time.schedule(new PartialArrival(network, time, message, link.transmissionNs(DATAGRAM_BYTES)), firstNs);
        }
    }

    @Override
    public void happen() {
        // Messages are pooled: under another id this one has arrived, or was dropped.
        if (message.id() != messageId || !message.isQueued()) {
            return;
        }
        arrived += DATAGRAM_BYTES;
        network.arrivePartly(message, arrived);
        if (arrived + DATAGRAM_BYTES < message.length()) {
            time.schedule(this, time.nowNs() + datagramNs);
        }
    }

    @Override
    public String name() {
        return "partial arrival";
    }
}
