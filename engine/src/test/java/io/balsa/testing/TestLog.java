package io.balsa.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Redirects standard output and error to a file, and prints the part of a test only if the test fails. The file outlasts a JVM that
 * crashes or times out, and then ends with the test that was running. Surefire sets {@code test.logs} to its directory; without that
 * property, as in an IDE, nothing is redirected.
 */
public final class TestLog implements TestExecutionListener {
    private static final int MAX_PRINTED_BYTES = 256 << 10;

    /** Loggers keep the stream that they first saw, so it is replaced only once in a JVM. */
    private static @Nullable Capture redirected;

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        String directory = System.getProperty("test.logs", "");
        if (redirected == null && !directory.isEmpty()) {
            Path file = Path.of(directory, "jvm-" + ProcessHandle.current().pid() + ".log");
            redirected = new Capture(file, System.out);
            System.setOut(redirected.stream);
            System.setErr(redirected.stream);
        }
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        if (redirected != null) {
            redirected.begin(test.getUniqueId());
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (redirected != null) {
            redirected.end(test.getUniqueId(), result);
        }
    }

    /** The output of one JVM, which runs one test at a time. */
    static final class Capture {
        final PrintStream stream;

        private final Path file;
        private final PrintStream console;

        /** Where the output of the running test, and of the classes around it, begins. */
        private final Deque<Long> starts = new ArrayDeque<>();

        Capture(Path file, PrintStream console) {
            this.file = file;
            this.console = console;
            try {
                Files.createDirectories(file.toAbsolutePath().getParent());
                // Unlike a channel, this stream is not closed when a thread with a pending interrupt writes to it.
                stream = new PrintStream(new FileOutputStream(file.toFile(), true), true, UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        void begin(String test) {
            stream.println("--- " + test);
            starts.push(file.toFile().length());
        }

        void end(String test, TestExecutionResult result) {
            long start = starts.pop();
            if (result.getStatus() == TestExecutionResult.Status.FAILED) {
                result.getThrowable().ifPresent(failure -> failure.printStackTrace(stream));
                console.println("FAILED " + test + "\n" + since(start));
            }
        }

        private String since(long start) {
            try (RandomAccessFile log = new RandomAccessFile(file.toFile(), "r")) {
                long end = log.length();
                long from = Math.max(start, end - MAX_PRINTED_BYTES);
                byte[] bytes = new byte[(int) (end - from)];
                log.seek(from);
                log.readFully(bytes);
                return (from > start ? "(the beginning is in " + file + ")\n" : "") + new String(bytes, UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
