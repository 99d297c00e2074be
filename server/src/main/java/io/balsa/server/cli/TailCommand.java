package io.balsa.server.cli;

import io.balsa.RaftClient;
import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.GapException;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.platform.Interrupts;
import io.balsa.internal.wire.CursorRequest;
import io.balsa.journal.chronicle.FeedQueue;
import io.balsa.server.cli.HostConnection.Failure;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code balsa tail}: prints the feed of a running cluster, or copies it to a Chronicle Queue. */
@Command(
        name = "tail",
        description = {
            "Prints the applied commands of a running cluster, or fills a Chronicle Queue.",
            "A queue continues exactly after its last command, also after a crash."
        },
        mixinStandardHelpOptions = true)
final class TailCommand implements Callable<Integer> {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration STOP_LIMIT = Duration.ofSeconds(15);
    private static final long COMMIT_INTERVAL_NS = 1_000_000_000;
    private static final long NOT_GIVEN = 0;

    enum Output {
        TEXT,
        JSON
    }

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private FeedCall cluster = new FeedCall();

    @Option(
            names = "--from",
            paramLabel = "INDEX",
            description =
                    "The first index, or end for new commands only (default: the cursor, or else the oldest command)."
                            + " Ignored once the queue has a command. For a queue, end is the end at its first start.")
    private @Nullable String from;

    @Option(
            names = "--cursor",
            paramLabel = "NAME",
            description = "Keeps the position in the cluster, which holds back compaction while this command is away.")
    private @Nullable String cursor;

    @Option(names = "--queue", paramLabel = "DIRECTORY", description = "Fills a Chronicle Queue, and prints nothing.")
    private @Nullable Path directory;

    @Option(
            names = "--roll-cycle",
            paramLabel = "NAME",
            defaultValue = "FAST_DAILY",
            description = "Chronicle's roll cycle for a new queue (default: ${DEFAULT-VALUE}).")
    private String rollCycle = "";

    @Option(
            names = "--output",
            paramLabel = "FORMAT",
            defaultValue = "text",
            description = "text, or json with the command in Base64 (default: ${DEFAULT-VALUE}).")
    private Output output = Output.TEXT;

    @Option(names = "--no-follow", description = "Ends after the commands that are committed now.")
    private boolean endsAtPresent;

    @Option(names = "--skip-gaps", description = "Continues after commands that were compacted away.")
    private boolean skipsGaps;

    @Option(
            names = "--snapshot",
            paramLabel = "FILE",
            description = "At a gap, saves the state of the offered snapshot there, and continues after it.")
    private @Nullable Path snapshot;

    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile boolean isStopping;
    private @Nullable FeedQueue queue;
    /** The queue's last command, until the feed has shown that this cluster has the same one. */
    private FeedQueue.@Nullable Mark unconfirmed;

    private long endIndex = Long.MAX_VALUE;
    /** Of the last command that was written or printed; 0 for none. */
    private long lastIndex;

    private long committedIndex;
    private boolean isAfterGap;

    @Override
    public Integer call() throws IOException, Failure {
        long firstIndex = firstIndex();
        if (skipsGaps && snapshot != null) {
            throw new UserError("give --skip-gaps or --snapshot, not both");
        }
        BalsaConfig config = cluster.config();
        try (FeedQueue opened = openQueue(config)) {
            queue = opened;
            unconfirmed = opened == null ? null : opened.last();
            cluster.run(config, client -> tail(client, firstIndex));
        } finally {
            ended.countDown();
        }
        return ExitCode.OK;
    }

    private long firstIndex() {
        if (from == null || from.equals("end")) {
            return from == null ? NOT_GIVEN : CommandFeed.END;
        }
        if (!from.matches("[1-9][0-9]{0,17}")) {
            throw new UserError("--from is an index from 1 on, or end, not " + from);
        }
        return Long.parseLong(from);
    }

    private @Nullable FeedQueue openQueue(BalsaConfig config) {
        try {
            if (cursor != null) {
                CursorRequest.checkName(cursor);
            }
            return directory == null
                    ? null
                    : FeedQueue.open(directory, rollCycle, config.limits().maxCommandLength());
        } catch (IllegalArgumentException e) {
            throw new UserError(e.getMessage(), e);
        }
    }

    private void tail(RaftClient client, long given) throws IOException, Failure {
        StopOnSignal.install(this::stop, STOP_LIMIT);
        if (endsAtPresent) {
            endIndex = findEnd(client.tail(CommandFeed.END));
        }
        long firstIndex = queue == null ? given : startOf(queue, client, given);
        if (isStopping) {
            return;
        }
        // Only a printout that nobody gave a beginning starts at whatever is oldest.
        boolean takesOldest = firstIndex == NOT_GIVEN && cursor == null && queue == null;
        try (CommandFeed feed = open(client, firstIndex)) {
            long commitAtNs = System.nanoTime();
            while (!isStopping && feed.position() < endIndex) {
                try {
                    feed.poll(this::onCommand, POLL);
                } catch (GapException gap) {
                    cross(feed, gap, takesOldest && lastIndex == 0);
                }
                if (spec.commandLine().getOut().checkError()) {
                    // The reader of the output has gone, and may not have seen the last lines.
                    return;
                }
                if (System.nanoTime() - commitAtNs >= 0) {
                    var unused = commit(feed).exceptionally(this::warn);
                    commitAtNs = System.nanoTime() + COMMIT_INTERVAL_NS;
                }
            }
            committedIndex = 0;
            commit(feed).join();
        }
    }

    /** An empty queue stores the end of the log before anything is read, because the log has grown by the time of a restart. */
    private long startOf(FeedQueue filled, RaftClient client, long given) throws IOException {
        if (unconfirmed != null) {
            return unconfirmed.index();
        }
        if (given != NOT_GIVEN && given != CommandFeed.END) {
            return given;
        }
        long stored = storedStart(filled);
        if (stored != NOT_GIVEN || given == NOT_GIVEN) {
            return stored;
        }
        long start = findEnd(open(client, CommandFeed.END));
        // It is still unknown if a signal ended the search.
        if (start != CommandFeed.END) {
            filled.storeStart(start);
        }
        return start;
    }

    private static long storedStart(FeedQueue filled) throws IOException {
        try {
            return filled.start();
        } catch (IllegalArgumentException e) {
            throw new UserError(e.getMessage(), e);
        }
    }

    private CommandFeed open(RaftClient client, long firstIndex) {
        if (cursor == null) {
            return client.tail(firstIndex == NOT_GIVEN ? 1 : firstIndex);
        }
        return firstIndex == NOT_GIVEN ? client.tail(cursor) : client.tail(cursor, firstIndex);
    }

    /** Closes the feed, which was opened at the end. */
    private long findEnd(CommandFeed end) {
        try (end) {
            while (!isStopping && end.position() == CommandFeed.END) {
                end.poll(command -> {}, POLL);
            }
            return end.position();
        }
    }

    private void onCommand(io.balsa.api.Command command) {
        if (unconfirmed != null) {
            if (!unconfirmed.equals(FeedQueue.Mark.of(command))) {
                throw new UserError("the queue ends with a command at index " + unconfirmed.index()
                        + " that this cluster's log does not have: it was filled from another cluster, or before a"
                        + " restore. Use an empty directory");
            }
            unconfirmed = null;
        } else if (command.index() >= endIndex) {
            return;
        } else if (queue != null) {
            queue.append(command, isAfterGap);
        } else {
            spec.commandLine().getOut().print(output == Output.JSON ? FeedText.json(command) : FeedText.text(command));
        }
        isAfterGap = false;
        lastIndex = command.index();
    }

    private void cross(CommandFeed feed, GapException gap, boolean isBeginning) throws IOException, Failure {
        boolean lacksOnlyKnown = unconfirmed != null && gap.firstIndex() == unconfirmed.index() + 1;
        if (lacksOnlyKnown) {
            feed.seek(gap.firstIndex());
        } else if (snapshot != null) {
            Path file = snapshot;
            long index = feed.restore(
                    state -> Files.copy(state, file, StandardCopyOption.REPLACE_EXISTING), cluster.timeout());
            note("commands are missing; saved the state at index " + index + " to " + file + ", and continuing there");
        } else if (skipsGaps || isBeginning) {
            note("skipping the compacted log from index " + feed.position() + " to " + (gap.firstIndex() - 1));
            feed.seek(gap.firstIndex());
        } else {
            throw new Failure(gap.getMessage() + " (--snapshot FILE or --skip-gaps)");
        }
        isAfterGap |= !lacksOnlyKnown;
        unconfirmed = null;
    }

    /** A queue's cursor stays on its last command, which the next start compares. */
    private CompletableFuture<Void> commit(CommandFeed feed) throws IOException {
        if (lastIndex == committedIndex) {
            return CompletableFuture.completedFuture(null);
        }
        committedIndex = lastIndex;
        if (queue != null) {
            queue.sync();
        }
        return cursor == null
                ? CompletableFuture.completedFuture(null)
                : feed.commit(queue == null ? lastIndex + 1 : lastIndex);
    }

    private @Nullable Void warn(Throwable failure) {
        note(String.valueOf((failure.getCause() == null ? failure : failure.getCause()).getMessage()));
        return null;
    }

    private void note(String text) {
        PrintWriter err = spec.commandLine().getErr();
        err.println("balsa: " + text);
        err.flush();
    }

    private void stop() {
        isStopping = true;
        Interrupts.await(ended, STOP_LIMIT.toNanos());
    }
}
