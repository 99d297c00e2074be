package io.balsa.internal.wire;

import io.balsa.codec.MessageHeaderEncoder;
import io.balsa.spi.CarrierSafeLogger;
import org.agrona.collections.LongHashSet;

/**
 * Logs the senders of frames that are {@linkplain ReceivedFrame#isTooOld too old}: each member once for each version, and all clients of a version
 * together. Loop thread.
 */
public final class TooOldPeers {
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.node");
    /** Bounds the log and the memory, because anybody can send any id. */
    private static final int MAX_LOGGED = 64;

    private final LongHashSet logged = new LongHashSet();

    /** @param kind of this process and its peers: "node" or "host" */
    public void onRefused(String kind, int ownId, ReceivedFrame frame) {
        if (logged.size() < MAX_LOGGED
                && logged.add((long) frame.version() << Integer.SIZE | Integer.toUnsignedLong(frame.sender()))) {
            String peer = frame.sender() == 0 ? "a client" : kind + " " + frame.sender();
            LOG.log(System.Logger.Level.WARNING, refusal(kind + " " + ownId, peer, frame.version()));
        }
    }

    /** Says that {@code self} refuses {@code peer}, which has that wire version, and what to do. */
    public static String refusal(String self, String peer, int version) {
        return self + " refuses " + peer + ": it has wire version " + version + ", and this release has "
                + MessageHeaderEncoder.SCHEMA_VERSION + " and needs at least " + Envelope.OLDEST_VERSION
                + ". Upgrade it to Balsa 0.10.0 or later (see docs/upgrading.md)";
    }
}
