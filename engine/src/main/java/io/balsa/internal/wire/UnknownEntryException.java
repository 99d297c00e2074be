package io.balsa.internal.wire;

import io.balsa.codec.EntryType;
import io.balsa.codec.MessageHeaderEncoder;
import io.balsa.spi.EntryFrame;

/**
 * The log has an entry of a type that this release does not know: a newer release wrote it. The node stops before it takes the entry
 * over, because a replica that skips an entry is no longer a replica.
 */
public final class UnknownEntryException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private UnknownEntryException(long index, int type) {
        super("the entry at index " + index + " has type " + type
                + ", which this release of Balsa does not know: start a release on this node that is as new as"
                + " the others'");
    }

    private UnknownEntryException(long clusterVersion) {
        super("the cluster's version is " + clusterVersion + ", and this release of Balsa has wire version "
                + MessageHeaderEncoder.SCHEMA_VERSION + ": start a release on this node that is as new as the others'");
    }

    /** @throws UnknownEntryException if this release is older than that version of the cluster */
    public static int checkVersion(long clusterVersion) {
        if (clusterVersion > MessageHeaderEncoder.SCHEMA_VERSION) {
            throw new UnknownEntryException(clusterVersion);
        }
        return (int) clusterVersion;
    }

    /** @throws UnknownEntryException unless this release knows the type of that whole entry */
    public static void checkType(EntryFrame entry) {
        int type = entry.typeRaw();
        if ((type < EntryType.NO_OP.value() || type > EntryType.CALLER.value())
                && type != EntryType.CURSOR.value()
                && (type < EntryType.SCHEMA.value() || type > EntryType.TIMERS.value())) {
            throw new UnknownEntryException(entry.index(), type);
        }
    }
}
