package io.balsa.cli.command;

import io.balsa.api.CommandFeed;
import io.balsa.cli.command.ClusterConnection.Failure;
import io.balsa.cli.console.StillBusy;
import io.balsa.internal.divergence.DivergenceMonitor;
import io.balsa.internal.replay.FeedInput;
import io.balsa.internal.replay.Groups;
import io.balsa.internal.replay.Input;
import io.balsa.internal.replay.Limits;
import io.balsa.internal.replay.StoredInput;
import io.balsa.journal.errors.FileErrors;
import io.balsa.journal.replay.StoredLog;
import io.balsa.spi.LogSource;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options that say what {@code balsa replay} reads: a path, or else the feed of a running cluster. */
final class ReplaySource {
    static final String COMMITTED_ADVICE =
            "Pass --committed all to replay the whole log, --committed INDEX if you know the commit index (from balsa"
                    + " status, or a node's error message), or --committed known.";

    @Parameters(
            arity = "0..1",
            paramLabel = "PATH",
            description = "The data directory of a stopped node or host, a continuous backup, or a backup file. Without"
                    + " it, the running cluster of --config or --address is read.")
    private @Nullable Path path;

    @Option(
            names = "--committed",
            paramLabel = "all|known|INDEX",
            description = "How far the log of a data directory is committed, which it does not record: the whole log,"
                    + " only as far as its newest snapshot, or up to an index.")
    private @Nullable String committed;

    @Mixin
    private FeedCall cluster = new FeedCall();

    @FunctionalInterface
    interface Use {
        /** @param inputs each call starts another reading */
        void of(Supplier<Input> inputs, Limits limits) throws IOException;
    }

    void checkOptions(CommandSpec command) {
        if (path == null) {
            Given.warnOfNoEffect(command, "on a running cluster, which sends only what is committed", "--committed");
        } else {
            String when = "with a path, because no cluster is called";
            Given.warnOfNoEffect(command, when, "--timeout");
            TlsOptions.warnOfNoEffect(command, when);
        }
    }

    /** @param timeMs at which the replay stops */
    void open(PrintWriter err, long timeMs, Use use) throws IOException, Failure {
        long committedIndex = committedIndex();
        if (path == null) {
            openFeed(use);
            return;
        }
        if (cluster.hasAddress()) {
            throw new UserError("give either " + path + " or --address, not both");
        }
        Limits limits = cluster.hasFile() ? Limits.of(cluster.config()) : Limits.DEFAULT;
        try (LogSource stored = openStored(path, err)) {
            Groups.Selection selected = select(stored, timeMs, err);
            LogSource log = selected.log();
            if (hasNote(path, selected.groupId(), DivergenceMonitor.DISPUTE_NOTE)) {
                err.println("balsa: warning: " + LogRestore.disputed(path));
            }
            if (hasNote(path, selected.groupId(), DivergenceMonitor.NOTE)) {
                err.println("balsa: warning: the replica in " + path + " has diverged from the other members, so its"
                        + " snapshots may hold a wrong state; write a backup only from another member's directory");
            }
            if (committedIndex != Long.MAX_VALUE && committedIndex > log.lastIndex()) {
                err.println("balsa: warning: " + LogRestore.lackOfCommitted(log, committedIndex));
            }
            use.of(() -> new StoredInput(log, committedIndex), limits);
        }
    }

    private static boolean hasNote(Path path, @Nullable Integer groupId, String note) throws IOException {
        return groupId == null ? LogRestore.hasNote(path, note) : HostBackups.hasNote(path, groupId, note);
    }

    private void openFeed(Use use) throws IOException, Failure {
        if (!cluster.hasFile() && !cluster.hasAddress()) {
            throw new UserError("give a data directory or a backup, or --config or --address for a running cluster");
        }
        Limits limits = Limits.of(cluster.config());
        cluster.run(client -> {
            List<CommandFeed> feeds = new ArrayList<>();
            try {
                use.of(
                        () -> {
                            feeds.add(client.tail(CommandFeed.END));
                            feeds.getLast().leaderTimeout(cluster.timeout());
                            return new FeedInput(feeds.getLast());
                        },
                        limits);
            } finally {
                feeds.forEach(CommandFeed::close);
            }
        });
    }

    private static LogSource openStored(Path path, PrintWriter err) {
        try (StillBusy busy = new StillBusy(err, "checking " + path)) {
            return StoredLog.open(path);
        } catch (IOException e) {
            throw new UserError(FileErrors.describe(e), e);
        }
    }

    private Groups.Selection select(LogSource stored, long timeMs, PrintWriter err) throws IOException {
        try (StillBusy busy = new StillBusy(err, "looking for the group")) {
            return Groups.find(stored, cluster.groupName(), timeMs, text -> err.println("balsa: warning: " + text));
        } catch (IllegalArgumentException e) {
            throw new UserError("--group: " + e.getMessage(), e);
        }
    }

    private long committedIndex() {
        return switch (committed) {
            case null -> StoredInput.UNDECIDED;
            case "all" -> Long.MAX_VALUE;
            case "known" -> 0;
            case String index when index.matches("\\d{1,18}") -> Long.parseLong(index);
            default -> throw new UserError("--committed takes all, known or an index, not '" + committed + "'");
        };
    }
}
