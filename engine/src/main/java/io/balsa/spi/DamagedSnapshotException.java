package io.balsa.spi;

import java.io.IOException;

/** A snapshot is corrupt. Any other exception while reading one does not mean that it is. */
public class DamagedSnapshotException extends IOException {
    private static final long serialVersionUID = 1;

    /** @param message names the file, and what to do */
    public DamagedSnapshotException(String message) {
        super(message);
    }
}
