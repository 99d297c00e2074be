package io.balsa.simulator.frame;

import io.balsa.codec.EntryType;
import io.balsa.codec.FeedRequestDecoder;
import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.codec.MessageHeaderEncoder;
import io.balsa.spi.EntryFrame;
import org.agrona.MutableDirectBuffer;

/** What a simulated upgrade of Balsa needs to know about frames and entries. */
public final class WireVersions {
    /** Of this release. */
    public static final int CURRENT = MessageHeaderEncoder.SCHEMA_VERSION;

    /** What a leader of this release raises an older log to. */
    public static final int MIGRATED = 19;

    private WireVersions() {}

    /** Makes a frame pass for one of another release. */
    public static void rewrite(MutableDirectBuffer frame, int version) {
        new MessageHeaderEncoder().wrap(frame, 0).version(version);
    }

    public static boolean isFeedRequest(MutableDirectBuffer frame) {
        return new MessageHeaderDecoder().wrap(frame, 0).templateId() == FeedRequestDecoder.TEMPLATE_ID;
    }

    public static boolean isRaise(EntryFrame entry) {
        return entry.type() == EntryType.CLUSTER_VERSION;
    }

    /** The cluster's version from this entry on; 0 if the entry does not set one. */
    public static int versionSetBy(EntryFrame entry) {
        boolean founds = entry.index() == 1 && entry.type() == EntryType.CONFIGURATION;
        return founds || isRaise(entry) ? (int) entry.sequence() : 0;
    }
}
