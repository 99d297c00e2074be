package io.balsa.cli.command;

import io.balsa.RaftClient;
import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.api.CommandFeed.GapException;
import io.balsa.cli.command.ClusterConnection.Failure;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.cli.StopOnSignal;
import io.balsa.internal.platform.Interrupts;
import io.balsa.internal.wire.CursorRequest;
import io.balsa.journal.chronicle.FeedQueue;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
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
            "Prints the applied commands or the events of a running cluster, or fills a Chronicle Queue.",
            "A queue continues exactly after its last command, also after a crash."
        },
        mixinStandardHelpOptions = true)
final class TailCommand implements Callable<Integer> {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration STOP_LIMIT = Duration.ofSeconds(15);
    private static final long COMMIT_INTERVAL_NS = 1_000_000_000;
    private static final String END = "end";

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
            description = "The first index, a checkpoint, or end for new commands only"
                    + " (default: the cursor, or else the oldest command)."
                    + " When printing, it moves the cursor on every start."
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
            description = "text, or json with the command or event in Base64 (default: ${DEFAULT-VALUE}).")
    private Output output = Output.TEXT;

    @Option(names = "--checkpoints", description = "Adds the checkpoint after each command to the JSON, for --from.")
    private boolean printsCheckpoints;

    @Option(
            names = "--events",
            description = "Also prints timer firings, session events and time resets, in order with the commands.")
    private boolean printsEvents;

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            description = "Prints the events that were published to this topic, and commands only with --events."
                    + " Repeat it for more topics.")
    private List<String> topics = new ArrayList<>();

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
    private @Nullable TypedFeed typed;
    private @Nullable FeedQueue queue;

    private long endIndex = Long.MAX_VALUE;
    /** Of the last command or event that was written or printed; 0 for none. */
    private long lastIndex;

    private long committedIndex;
    private boolean isAfterGap;

    @Override
    public Integer call() throws IOException, Failure {
        Checkpoint given = givenStart();
        if (directory == null) {
            Given.warnOfNoEffect(spec, "without --queue", "--roll-cycle");
        } else {
            Given.warnOfNoEffect(spec, "with --queue, which prints nothing", "--output");
        }
        if (printsCheckpoints && (output != Output.JSON || directory != null)) {
            throw new UserError("--checkpoints needs --output json, and no --queue");
        }
        if (printsEvents && directory != null) {
            throw new UserError("a queue holds only commands; give --events or --queue, not both");
        }
        if (!topics.isEmpty() && directory != null) {
            throw new UserError("a queue holds only commands; give --topic or --queue, not both");
        }
        if (skipsGaps && snapshot != null) {
            throw new UserError("give --skip-gaps or --snapshot, not both");
        }
        if (snapshot != null && Files.exists(snapshot) && !Files.isRegularFile(snapshot)) {
            throw new UserError("--snapshot replaces a regular file, which " + snapshot + " is not");
        }
        BalsaConfig config = cluster.config();
        try (FeedQueue opened = openQueue(config)) {
            queue = opened;
            cluster.run(client -> tail(client, given));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } finally {
            ended.countDown();
        }
        return ExitCode.OK;
    }

    private @Nullable Checkpoint givenStart() {
        try {
            return from == null || from.equals(END) ? null : Checkpoint.parse(from);
        } catch (IllegalArgumentException e) {
            throw new UserError("--from is an index from 1 on, a checkpoint, or end, not " + from, e);
        }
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

    private void tail(RaftClient client, @Nullable Checkpoint given) throws IOException, Failure {
        StopOnSignal.install(this::stop, STOP_LIMIT);
        typed = new TypedFeed(client, cluster.timeout(), this::note);
        Checkpoint start = queue == null ? given : startOf(queue, client, given);
        Checkpoint end = endsAtPresent ? findEnd(client.tail(CommandFeed.END)) : null;
        if (isStopping) {
            return;
        }
        if (end != null) {
            endIndex = end.index();
            // Nothing would be read from there, so the cluster would not check it.
            if (start != null && isOutside(start, end)) {
                throw new Failure("the checkpoint " + start
                        + " is not in the cluster's log, which was restored, recovered or created anew");
            }
        }
        read(client, start);
    }

    private void read(RaftClient client, @Nullable Checkpoint start) throws IOException, Failure {
        // Only a printout without a given beginning starts at whatever is oldest.
        boolean takesOldest = from == null && cursor == null && queue == null;
        try (CommandFeed feed = open(client, start)) {
            chooseTopics(feed);
            feed.leaderTimeout(cluster.timeout());
            CommandFeed.Handler handler = command -> onCommand(command, feed);
            EventLines withEvents =
                    new EventLines(handler, event -> onEvent(event, feed), Objects.requireNonNull(typed)::print);
            long commitAtNs = System.nanoTime();
            while (!isStopping && feed.position() < endIndex) {
                try {
                    poll(feed, withEvents);
                } catch (GapException gap) {
                    cross(feed, gap, takesOldest && lastIndex == 0);
                }
                TailOutput.flush(spec.commandLine().getOut());
                if (System.nanoTime() - commitAtNs >= 0) {
                    var unused = commit(feed).exceptionally(this::warn);
                    commitAtNs = System.nanoTime() + COMMIT_INTERVAL_NS;
                }
            }
            finish(feed, start);
        }
    }

    private void chooseTopics(CommandFeed feed) {
        try {
            if (!topics.isEmpty()) {
                feed.topics(topics.toArray(String[]::new));
            }
        } catch (IllegalArgumentException e) {
            throw new UserError("--topic: " + e.getMessage(), e);
        }
    }

    /** Asks for no more than is printed, because the reader of a topic may have no other right. */
    private void poll(CommandFeed feed, CommandFeed.EventHandler handler) {
        if (printsEvents) {
            feed.pollWithEvents(handler, POLL);
        } else if (topics.isEmpty()) {
            feed.poll(handler, POLL);
        } else {
            feed.pollTopics(handler::onEvent, POLL);
        }
    }

    private void finish(CommandFeed feed, @Nullable Checkpoint start) throws IOException {
        if (cursor != null && start != null && start.index() >= endIndex) {
            // There was nothing to read. This waits until the cursor is set, and reports a refusal.
            feed.commit(start.index()).join();
        }
        committedIndex = 0;
        commit(feed).join();
    }

    /** Whether the end of the log shows that a checkpoint is from another log. */
    private static boolean isOutside(Checkpoint start, Checkpoint end) {
        if (start.term() == 0 || start.index() < end.index()) {
            return false;
        }
        return start.index() > end.index() || differ(start.term(), end.term()) || differ(start.timeMs(), end.timeMs());
    }

    private static boolean differ(long one, long other) {
        return one != 0 && other != 0 && one != other;
    }

    /** An empty queue stores the end of the log before anything is read, because the log has grown by the time of a restart. */
    private @Nullable Checkpoint startOf(FeedQueue filled, RaftClient client, @Nullable Checkpoint given)
            throws IOException {
        FeedQueue.Mark last = filled.last();
        if (last != null) {
            if (isOfOtherLog(last, client) && !isStopping) {
                throw new UserError("the queue ends with a command at index " + last.index()
                        + " that this cluster's log does not have: it was filled from another cluster, or before a"
                        + " restore. Use an empty directory");
            }
            filled.syncExisting();
            return new Checkpoint(last.index() + 1, last.term(), last.timeMs(), 0);
        }
        Checkpoint start = given != null ? given : storedStart(filled);
        if (start == null && END.equals(from)) {
            start = findEnd(open(client, null));
            if (start != null) {
                filled.storeStart(start);
            }
        }
        return start;
    }

    /** Looks for the queue's last command in the cluster, before the cursor is touched. */
    private boolean isOfOtherLog(FeedQueue.Mark last, RaftClient client) {
        Checkpoint end = findEnd(client.tail(CommandFeed.END));
        if (end != null && end.index() <= last.index()) {
            return true;
        }
        AtomicBoolean isFound = new AtomicBoolean();
        try (CommandFeed feed = client.tail(last.index())) {
            feed.leaderTimeout(cluster.timeout());
            while (!isStopping && feed.position() <= last.index()) {
                feed.poll(command -> isFound.compareAndSet(false, last.equals(FeedQueue.Mark.of(command))), POLL);
            }
            return !isFound.get();
        } catch (GapException compacted) {
            // The feed after that command meets the gap too, or has its term compared.
            return false;
        }
    }

    private static @Nullable Checkpoint storedStart(FeedQueue filled) throws IOException {
        try {
            return filled.start();
        } catch (IllegalArgumentException e) {
            throw new UserError(e.getMessage(), e);
        }
    }

    private CommandFeed open(RaftClient client, @Nullable Checkpoint start) {
        if (start != null) {
            return cursor == null ? client.tail(start) : client.tail(cursor, start);
        }
        if (END.equals(from)) {
            return cursor == null ? client.tail(CommandFeed.END) : client.tail(cursor, CommandFeed.END);
        }
        return cursor == null ? client.tail(1) : client.tail(cursor);
    }

    /** Closes the feed, which was opened at the end. @return null if a signal ended the search */
    private @Nullable Checkpoint findEnd(CommandFeed end) {
        try (end) {
            chooseTopics(end);
            end.leaderTimeout(cluster.timeout());
            while (!isStopping && end.position() == CommandFeed.END) {
                poll(end, new EventLines(_ -> {}, _ -> {}, Objects.requireNonNull(typed)::print));
            }
            return end.position() == CommandFeed.END ? null : end.checkpoint();
        }
    }

    private void onCommand(io.balsa.api.Command command, CommandFeed feed) {
        if (command.index() >= endIndex) {
            return;
        }
        if (queue != null) {
            queue.append(command, isAfterGap);
        } else {
            String value = Objects.requireNonNull(typed).print(command);
            String line = output == Output.JSON
                    ? FeedText.json(command, printsCheckpoints ? feed.checkpoint() : null, value)
                    : FeedText.text(command, value);
            spec.commandLine().getOut().print(line);
        }
        isAfterGap = false;
        lastIndex = command.index();
    }

    private void onEvent(EventLines.Line event, CommandFeed feed) {
        if (event.index < endIndex) {
            String line =
                    output == Output.JSON ? event.json(printsCheckpoints ? feed.checkpoint() : null) : event.text();
            spec.commandLine().getOut().print(line);
            lastIndex = event.index;
        }
    }

    private void cross(CommandFeed feed, GapException gap, boolean isBeginning) throws IOException, Failure {
        if (snapshot != null && printsEvents && gap.snapshotIndex() + 1 < gap.firstIndex()) {
            // The same gap follows that snapshot.
            throw new Failure(gap.getMessage() + " (balsa snapshot, or --skip-gaps)");
        }
        if (snapshot != null) {
            Path file = snapshot;
            long index = feed.restore(state -> TailOutput.save(state, file), cluster.timeout());
            note("commands are missing; saved the state at index " + index + " to " + file + ", and continuing there");
        } else if (skipsGaps || isBeginning) {
            String what = printsEvents ? "the log without recorded events" : "the compacted log";
            note("skipping " + what + " from index " + feed.position() + " to " + (gap.firstIndex() - 1));
            feed.seek(gap.firstIndex());
        } else {
            throw new Failure(gap.getMessage() + " (--snapshot FILE or --skip-gaps)");
        }
        isAfterGap = true;
    }

    /** A queue's cursor stays on its last command, which the next start compares. */
    private CompletableFuture<Void> commit(CommandFeed feed) throws IOException {
        if (cursor != null && (printsEvents || !topics.isEmpty())) {
            // Not after the last line, because a quiet topic would then hold the log.
            TailOutput.sync(spec.commandLine().getOut());
            return feed.position() > endIndex ? feed.commit(endIndex) : feed.commit();
        }
        if (lastIndex == committedIndex) {
            return CompletableFuture.completedFuture(null);
        }
        committedIndex = lastIndex;
        if (queue != null) {
            queue.sync();
        } else if (cursor != null) {
            TailOutput.sync(spec.commandLine().getOut());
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
