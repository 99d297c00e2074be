package io.balsa.journal.errors;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** What a file system has run out of. The kernel reports ENOSPC for both blocks and inodes, and Java passes on only its message. */
public enum DiskShortage {
    SPACE("make room on that disk"),
    INODES("that disk has free space but no free inodes (see df -i), so delete other programs' files there"),
    QUOTA("this user's disk quota is used up, so raise it or make room within it");

    /** Far more than creating a file takes. XFS needs a few hundred KiB for that. */
    private static final long AMPLE_BYTES = 4 << 20;

    private final String advice;

    DiskShortage(String advice) {
        this.advice = advice;
    }

    /** What the operator should do, as a clause of a message. */
    public String advice() {
        return advice;
    }

    /**
     * Classifies a failure that has just happened.
     *
     * @param path on the file system that failed; it need not exist
     * @return null for any other failure
     */
    public static @Nullable DiskShortage of(IOException failure, Path path) {
        if (SystemError.EDQUOT.isCauseOf(failure)) {
            return QUOTA;
        }
        if (!SystemError.ENOSPC.isCauseOf(failure)) {
            return null;
        }
        // A failed write is a plain IOException.
        boolean wasCreating = failure instanceof FileSystemException || failure instanceof FileNotFoundException;
        return wasCreating && existing(path).toFile().getUsableSpace() >= AMPLE_BYTES ? INODES : SPACE;
    }

    /** The advice for a failure that is a shortage, or else the given one. */
    public static String adviceOr(IOException failure, Path path, String otherwise) {
        DiskShortage shortage = of(failure, path);
        return shortage == null ? otherwise : shortage.advice;
    }

    /** The path, or its nearest ancestor that exists. */
    public static Path existing(Path file) {
        Path path = file.toAbsolutePath();
        while (!Files.exists(path) && path.getParent() != null) {
            path = path.getParent();
        }
        return path;
    }
}
