package io.balsa.internal.cli;

import io.balsa.spi.LogText;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/**
 * Ends the process when a thread finds no memory left: it would keep its port and answer nobody. {@code ./balsa} has the JVM do
 * that by itself; the manifest of a jar cannot carry the flag. What is needed then is made here before.
 */
public final class OutOfMemory {
    private static final int EXIT_CODE = 3;
    private static final OutputStream ERR = new FileOutputStream(FileDescriptor.err);
    private static final byte[] MESSAGE =
            "balsa: out of memory, so the process exits; give it more with -Xmx (direct memory: -XX:MaxDirectMemorySize)\n"
                    .getBytes(StandardCharsets.US_ASCII);

    private static final long WRITE_TIMEOUT_MS = 2000;

    /** Standard error may be a full pipe, which must not prevent the exit. */
    private static final Thread WRITER = new Thread(OutOfMemory::write, "balsa-out-of-memory");

    private OutOfMemory() {}

    /** For every thread of this process that does not catch the error itself. */
    public static void endsTheProcess() {
        Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
        Thread.setDefaultUncaughtExceptionHandler((thread, thrown) -> {
            endIfCausedBy(thrown);
            if (before != null) {
                before.uncaughtException(thread, thrown);
            } else {
                LogText.escape(thrown).printStackTrace();
            }
        });
    }

    /** Does not return when it was that. */
    public static void endIfCausedBy(Throwable thrown) {
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            if (cause instanceof OutOfMemoryError) {
                end();
            }
        }
    }

    private static synchronized void end() {
        try {
            WRITER.start();
            WRITER.join(WRITE_TIMEOUT_MS);
        } catch (OutOfMemoryError | InterruptedException notAwaited) {
            write();
        } finally {
            Runtime.getRuntime().halt(EXIT_CODE);
        }
    }

    private static void write() {
        try {
            ERR.write(MESSAGE);
        } catch (IOException ignored) {
            // The exit code reports it too.
        }
    }
}
