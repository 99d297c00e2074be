package io.balsa.cli.command;

import io.balsa.internal.security.PrivateFiles;
import java.io.FileDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.SyncFailedException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Objects;

/** Makes sure that the output of {@code balsa tail} was written before a cursor moves past it. */
final class TailOutput {
    private static final String FAILURE =
            "cannot write to standard output: its disk is full or has failed, or its reader has ended";

    private TailOutput() {}

    /** {@code System.out} hides its errors, also from the writer around it. */
    static void flush(PrintWriter out) throws IOException {
        if (out.checkError() || System.out.checkError()) {
            throw new IOException(FAILURE);
        }
    }

    /** As {@link #flush}, and if standard output is a file, makes it durable. */
    static void sync(PrintWriter out) throws IOException {
        flush(out);
        try {
            if (Files.isRegularFile(Path.of("/dev/stdout"))) {
                FileDescriptor.out.sync();
            }
        } catch (SyncFailedException e) {
            throw new IOException(FAILURE, e);
        }
    }

    /** Replaces the file atomically and durably. */
    static void save(InputStream state, Path file) throws IOException {
        Path unfinished = Path.of(file + ".unfinished");
        try {
            PrivateFiles.write(unfinished, state);
            force(unfinished);
            Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(unfinished);
        }
        force(Objects.requireNonNull(file.toAbsolutePath().getParent()));
    }

    private static void force(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
