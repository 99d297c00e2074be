package io.balsa.journal;

/** When a write counts as durable. */
public enum Durability {
    /** After a successful sync of the file covers it; survives a power cut. */
    FSYNC("fsync"),
    /** Once it is in the operating system's page cache; survives a process crash, but not a power cut. */
    PAGE_CACHE("page-cache");

    private final String label;

    Durability(String label) {
        this.label = label;
    }

    /** The name in configuration files and in output. */
    public String label() {
        return label;
    }
}
