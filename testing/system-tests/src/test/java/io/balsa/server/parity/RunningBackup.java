package io.balsa.server.parity;

import static io.balsa.server.parity.EmbeddedCluster.TIMEOUT;
import static io.balsa.server.parity.EmbeddedCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.command.Operator;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** {@code balsa backup --follow} on a thread of this process, with short intervals. */
public final class RunningBackup implements AutoCloseable {
    private static final Pattern COMPLETE = Pattern.compile("complete as of (\\S+),");

    private final StringWriter out = new StringWriter();
    private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
    private final Thread thread;

    /** @param options separated by blanks */
    public RunningBackup(Path directory, String options) {
        String command = "backup --follow " + directory + " --sync-interval 20ms --report-interval 20ms " + options;
        thread = Thread.ofPlatform().start(() -> exitCode.complete(Operator.execute(out, command.split(" ", -1))));
    }

    /** Waits for a report that the backup has everything that was committed before this call. */
    public void awaitComplete() {
        Instant now = Instant.now();
        eventually(() -> assertThat(exitCode.isDone()
                        || COMPLETE.matcher(output())
                                .results()
                                .anyMatch(
                                        report -> Instant.parse(report.group(1)).isAfter(now)))
                .as("%s", this)
                .isTrue());
        assertThat(exitCode).as("%s", this).isNotDone();
    }

    /** As {@link #awaitComplete}. Returns a time after everything so far, as of which the backup is complete. */
    Instant completeTime() {
        Instant now = Instant.now();
        awaitComplete();
        return now;
    }

    public int awaitExit() {
        return exitCode.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }

    public String output() {
        return out.toString();
    }

    @Override
    public String toString() {
        return output();
    }

    @Override
    public void close() {
        thread.interrupt();
        awaitExit();
        assertThat(output()).doesNotContain("\tat ");
    }
}
