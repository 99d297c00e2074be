package io.balsa.spi;

/**
 * The kinds of background work on a journal's disk.
 *
 * @hidden Internal, not part of the API.
 */
public enum DiskWork {
    SNAPSHOT_WRITE("writing a snapshot"),
    SNAPSHOT_VERIFY("verifying a snapshot"),
    SNAPSHOT_RECEIVE("receiving a snapshot"),
    SNAPSHOT_SEND("sending a snapshot"),
    DELETE("deleting files"),
    SCRUB("scrubbing"),
    COMPACT("compacting the host's journal");

    private final String label;

    DiskWork(String label) {
        this.label = label;
    }

    /** For messages, as in "while ...". */
    public String label() {
        return label;
    }
}
