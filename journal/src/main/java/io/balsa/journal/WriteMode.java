package io.balsa.journal;

/** How records get into the page cache of the operating system. */
public enum WriteMode {
    /** By a write to the file for each batch: no page is zeroed, faulted in or write-protected. */
    CHANNEL("channel"),
    /** By Chronicle Queue's appender, through its mapping of the file: no system call. The default. */
    MAPPED("mapped");

    private final String label;

    WriteMode(String label) {
        this.label = label;
    }

    /** The name in configuration files and in output. */
    public String label() {
        return label;
    }
}
