package io.balsa.simulator.frame;

import io.balsa.codec.EntryType;
import io.balsa.codec.MessageHeaderEncoder;
import io.balsa.spi.EntryFrame;
import org.agrona.MutableDirectBuffer;

/** What a simulated upgrade of Balsa needs to know about frames and entries. */
public final class WireVersions {
    /** Of this release. */
    public static final int CURRENT = MessageHeaderEncoder.SCHEMA_VERSION;

    private WireVersions() {}

    /** Makes a frame pass for one of another release. */
    public static void rewrite(MutableDirectBuffer frame, int version) {
        new MessageHeaderEncoder().wrap(frame, 0).version(version);
    }

    public static boolean isRaise(EntryFrame entry) {
        return entry.type() == EntryType.CLUSTER_VERSION;
    }

    public static boolean isExpiry(EntryFrame entry) {
        return entry.type() == EntryType.EXPIRY;
    }
}
