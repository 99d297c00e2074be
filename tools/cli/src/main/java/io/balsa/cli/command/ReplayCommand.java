package io.balsa.cli.command;

import io.balsa.cli.console.StillBusy;
import io.balsa.internal.replay.Bounds;
import io.balsa.internal.replay.Comparison;
import io.balsa.internal.replay.ContextLoader;
import io.balsa.internal.replay.Input;
import io.balsa.internal.replay.Limits;
import io.balsa.internal.replay.OutOfRangeException;
import io.balsa.internal.replay.Replayer;
import io.balsa.internal.replay.UnknownCommitException;
import io.balsa.journal.errors.FileErrors;
import io.balsa.journal.snapshot.BackupFile;
import io.balsa.node.StateMachineException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code balsa replay}: runs a user's state machine over a stored or running log. */
@Command(
        name = "replay",
        description = {
            "Replays a log through your state machine, without changing the cluster.",
            "It reads a data directory, a backup or a running cluster, names the command that throws, compares two"
                    + " versions, and can write a backup of the state that it reached.",
            "It exits with 1 if an exception stops the state machine, or the versions differ."
        },
        mixinStandardHelpOptions = true)
final class ReplayCommand implements Callable<Integer> {
    /** Indexes between two looks at the progress. */
    private static final int STEP = 4096;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ReplaySource source = new ReplaySource();

    @Mixin
    private StopPoint stop = new StopPoint();

    @Option(
            names = "--class",
            required = true,
            paramLabel = "NAME",
            description = "The state machine: a class with a constructor without parameters, or Class#method for a"
                    + " static method that returns a new one.")
    private String className = "";

    @Option(
            names = "--class-path",
            paramLabel = "PATHS",
            description = "Its jars and directories, as for java -cp. Balsa's own jars are not needed.")
    private String classPath = "";

    @Option(
            names = "--from-index",
            paramLabel = "N",
            description = "Start from the newest stored snapshot before this index, and print from here on. By default"
                    + " the replay starts as early as it can.")
    private @Nullable Long fromIndex;

    @Option(
            names = "--print",
            description = "Print each command, timer and session event, with its result, messages and events.")
    private boolean prints;

    @Option(
            names = "--write-backup",
            paramLabel = "FILE",
            description = "Write the state at the end as a backup for balsa restore. The file must not exist.")
    private @Nullable Path backup;

    @Option(
            names = "--compare",
            paramLabel = "PATHS",
            description = "The class path of a second version. Print the first index at which the two differ.")
    private @Nullable String otherClassPath;

    @Option(
            names = "--compare-class",
            paramLabel = "NAME",
            description = "The second version's class, if it has another name.")
    private @Nullable String otherClassName;

    @Option(
            names = "--compare-interval",
            paramLabel = "N",
            defaultValue = "10000",
            description = "Indexes between two comparisons of the state hashes (default: ${DEFAULT-VALUE}). Results,"
                    + " messages, events and timers are all compared.")
    private int interval = 10_000;

    private final ReplayText text = new ReplayText();
    private Bounds bounds = Bounds.ALL;
    private int exitCode = ExitCode.OK;

    @Override
    public Integer call() throws IOException, ClusterConnection.Failure {
        checkOptions();
        PrintWriter out = spec.commandLine().getOut();
        PrintWriter err = spec.commandLine().getErr();
        if (stop.echo() instanceof String echo) {
            err.println(echo);
        }
        ReplayReport report = new ReplayReport(out, err, text);
        try (var first = new StateMachineInstances(classPath, className);
                var second = new StateMachineInstances(
                        Objects.requireNonNullElse(otherClassPath, classPath),
                        Objects.requireNonNullElse(otherClassName, className))) {
            first.prepare();
            if (compares()) {
                second.prepare();
            }
            source.open(err, bounds.toTimeMs(), (inputs, limits) -> {
                Comparison.Version version = version(first, inputs, limits);
                boolean isGood = compares()
                        ? report.verdict(
                                new Comparison(version, version(second, inputs, limits), text, report::progress)
                                        .run(interval))
                        : replay(version, report);
                exitCode = isGood ? ExitCode.OK : ExitCode.SOFTWARE;
            });
        } finally {
            out.flush();
            err.flush();
        }
        return exitCode;
    }

    private boolean compares() {
        return otherClassPath != null || otherClassName != null;
    }

    /** Before the replay, which may take long. */
    private void checkOptions() {
        Given.requirePositive("--compare-interval", interval);
        if (!compares()) {
            Given.warnOfNoEffect(spec, "without --compare or --compare-class", "--compare-interval");
        }
        source.checkOptions(spec);
        bounds = new Bounds(fromIndex == null ? 0 : fromIndex, stop.index(), stop.timeMs());
        if (fromIndex != null && (fromIndex < 1 || fromIndex > bounds.toIndex())) {
            throw new UserError("--from-index must be at least 1, and at most --to-index, not " + fromIndex);
        }
        if (compares() && (prints || backup != null)) {
            throw new UserError("a comparison neither prints nor writes a backup; run one version alone for that");
        }
        if (backup != null && !Files.isDirectory(backup.toAbsolutePath().resolveSibling(""))) {
            throw new UserError("there is no directory for " + backup);
        }
        try {
            if (backup != null) {
                BackupFile.requireVacant(backup);
            }
        } catch (IOException e) {
            throw new UserError(FileErrors.describe(e), e);
        }
    }

    private Comparison.Version version(StateMachineInstances instances, Supplier<Input> inputs, Limits limits) {
        return observer -> {
            StateMachineInstances.Instance instance = instances.next();
            Input input = inputs.get();
            try (var _ = new ContextLoader(instance.loader());
                    StillBusy busy = new StillBusy(spec.commandLine().getErr(), "loading the snapshot")) {
                Replayer replayer = new Replayer(instance.machine(), limits, input, bounds, observer);
                text.useSchemaOf(replayer::schema);
                return replayer;
            } catch (UnknownCommitException e) {
                throw new UserError(e.fact() + ".\n" + ReplaySource.COMMITTED_ADVICE, e);
            } catch (OutOfRangeException e) {
                throw new UserError(String.valueOf(e.getMessage()), e);
            }
        };
    }

    private boolean replay(Comparison.Version version, ReplayReport report) throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        long from = bounds.fromIndex();
        try (Replayer replayer =
                version.open(prints ? text.printingTo(out, from) : text.printingRollbackTo(out, from))) {
            try {
                while (replayer.advanceTo(replayer.index() + STEP)) {
                    if (prints && out.checkError()) {
                        throw new IOException("the output could not be written");
                    }
                    report.progress(replayer);
                }
            } catch (StateMachineException e) {
                report.failure(replayer, e);
                return false;
            }
            if (bounds.hasTime() && replayer.clusterTimeMs() == 0) {
                throw new UserError("the log has nothing as early as " + Instant.ofEpochMilli(bounds.toTimeMs())
                        + "; choose a later time, or an older backup");
            }
            report.end(replayer, stop.isGiven());
            if (backup != null) {
                writeBackup(replayer, backup);
            }
            return true;
        }
    }

    private void writeBackup(Replayer replayer, Path file) throws IOException {
        if (replayer.index() == 0) {
            throw new UserError("no entry was replayed, so there is nothing to back up");
        }
        if (bounds.hasTime() && !replayer.hasReachedStop()) {
            throw new UserError("no backup was written, because the source may lack entries before "
                    + Instant.ofEpochMilli(bounds.toTimeMs()) + "; choose an earlier time, or --to-index "
                    + replayer.index() + " for all that it has");
        }
        try (StillBusy busy = new StillBusy(spec.commandLine().getErr(), "writing the backup")) {
            // Two versions reach different states at one index, and a restored cluster's history follows from this id.
            BackupFile.write(file, replayer.head(new SecureRandom().nextLong()), replayer::writeSnapshot);
        }
        spec.commandLine().getOut().println(file + " has the state up to index " + replayer.index());
        if (replayer.isStateAheadOfSchema()) {
            spec.commandLine()
                    .getErr()
                    .println("warning: the release in force at that index cannot restore this backup, which has a newer"
                            + " type of state. For a rollback, replay with that release");
        }
    }
}
