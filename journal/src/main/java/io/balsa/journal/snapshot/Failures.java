package io.balsa.journal.snapshot;

import io.balsa.journal.errors.DiskShortage;
import io.balsa.journal.errors.FileErrors;
import io.balsa.journal.errors.SystemError;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;

/** What users are told when the disk refuses. */
final class Failures {
    /** With less room than that a disk counts as full. */
    private static final long LITTLE_ROOM = 1 << 20;

    private Failures() {}

    /** The cause with the file's name and what to do. */
    static IOException writing(Path file, IOException cause) {
        if (cause instanceof ClosedChannelException) {
            return new IOException(
                    "the snapshot " + file + " was aborted: another replaced it, or its thread or node was stopped",
                    cause);
        }
        if (cause instanceof AccessDeniedException) {
            return new IOException(
                    "the snapshot " + file
                            + " could not be written: access was denied; let the user that runs this node"
                            + " write there",
                    cause);
        }
        String advice = isFull(file) ? DiskShortage.SPACE.advice() : "check that disk and the directory's permissions";
        return new IOException(
                "the snapshot " + file + " could not be written (" + FileErrors.describe(cause) + "); "
                        + DiskShortage.adviceOr(cause, file, advice),
                cause);
    }

    /** A sector that the disk cannot return counts as damage. */
    static IOException reading(Path file, long offset, IOException cause) {
        if (SystemError.EIO.isCauseOf(cause)) {
            DamagedSnapshot damage = new DamagedSnapshot(file, offset, "the disk reports an I/O error");
            damage.initCause(cause);
            return damage;
        }
        return new IOException(
                "the snapshot " + file + " could not be read at offset " + offset + " (" + FileErrors.describe(cause)
                        + "); check its disk",
                cause);
    }

    /** The system's own words are those of its language, so the disk is asked. */
    private static boolean isFull(Path file) {
        try {
            return Files.getFileStore(DiskShortage.existing(file)).getUsableSpace() < LITTLE_ROOM;
        } catch (IOException | RuntimeException unknown) {
            return false;
        }
    }
}
