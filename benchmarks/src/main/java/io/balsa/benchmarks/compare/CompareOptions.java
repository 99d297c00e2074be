package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.command.MeasureOptions;
import io.balsa.benchmarks.command.Peers;
import io.balsa.benchmarks.load.Pace;
import io.balsa.benchmarks.peer.Network;
import io.balsa.benchmarks.peer.Peer;
import io.balsa.benchmarks.process.Machines;
import io.balsa.config.Spelling;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What {@code ./balsa bench compare} is told. Filled in by picocli, then only read. */
final class CompareOptions extends MeasureOptions {
    private static final int QUICK_REPETITIONS = 3;

    private static final int QUICK_PEERS = 3;
    private static final int QUICK_WARMUP_S = 2;
    private static final int QUICK_SECONDS = 2;
    private static final int QUICK_FILL_S = 45;
    private static final int FILL_S = 600;
    private static final int REPETITIONS = 5;
    private static final int FIGURES_WARMUP_S = 20;
    private static final int FIGURES_SECONDS = 5;

    @Option(
            names = "--quick",
            description =
                    "In about half an hour: balsa, aeron and floor; the rows of percentiles and the timelines, unless"
                        + " there is a baseline; and in one process with page-cache, 256 bytes at windows 1 to 4096,"
                        + " 32 bytes at 256 and 4096, and 200 clients; "
                            + QUICK_REPETITIONS + " repetitions, and no bench floor.")
    private boolean quick;

    @Option(
            names = "--figures",
            description =
                    "Measures the figures of docs/performance.md into target/figures, in one to three hours. It has its"
                            + " own rows: ledger, tls, default, embedded, ledger-uuid, page-cache, overload,"
                            + " overload-reads, overload-crowd, failover, failover-timeout, crowd-transfer,"
                            + " crowd-close, crowd-kill, reads, messages, events, rolling-restart and hosts. On"
                            + " request there are cold, typed, idle-clients and many-groups. --rows also takes the"
                            + " selections main, deployment and plain. The same command again repeats the runs that"
                            + " were still compiling.")
    private boolean figures;

    @Option(
            names = "--publish",
            paramLabel = "CHECKOUT",
            description =
                    "With --figures: measures nothing, and writes the saved results into the README and the manual of"
                            + " that checkout. It empties the tables without results, and refuses runs that were still"
                            + " compiling (default: none).")
    private @Nullable Path checkout;

    @Option(
            names = "--time-limit",
            paramLabel = "MINUTES",
            description = "Starts no run that is expected to end later, and gives up sooner on one that is stuck. The"
                    + " same command later adds what is missing (default: none).")
    private @Nullable Integer timeLimitMinutes;

    @Option(
            names = "--peers",
            split = ",",
            paramLabel = "PEER",
            description = "Only these of balsa, aeron, floor, jraft, ratis and microraft, in that order (default: all;"
                    + " quick: the first three).")
    private List<String> peers = List.of();

    @Option(
            names = "--rows",
            split = ",",
            paramLabel = "ROW",
            description = "Only these (default: all; quick: see there): default, default-typed, default-tls,"
                    + " default-page-cache, single-fsync, single-page-cache, gc-g1, gc-parallel, gc-z"
                    + " (percentiles), timeline, timeline-warm, remote-page-cache, size-32, clients-200 (each with"
                    + " one command in flight), remote-fsync, embedded-page-cache, embedded-fsync,"
                    + " processes-page-cache, processes-fsync (where the client stands, and the durability), knee"
                    + " (at rising rates), failover-kill, failover-close, failover-stop, failover-partition and"
                    + " failover-stalled-disk (these two as root only, and left out for others), start, replay,"
                    + " catch-up, slow-follower, memory, idle, soak (bench failover and bench rows say what these"
                    + " are), size-1024, size-4096, size-65536 (bytes of a command).")
    private List<String> rows = List.of();

    @Option(
            names = "--windows",
            split = ",",
            paramLabel = "COMMANDS",
            description = "These windows in every row that has windows (default: those of the row).")
    private List<Integer> windows = List.of();

    @Option(
            names = "--reps",
            paramLabel = "N",
            description = "Repetitions of each cell, of which the report has the median (default: " + REPETITIONS
                    + "; quick: " + QUICK_REPETITIONS
                    + "). The rows embedded-fsync, processes and sizes above 256 run at most twice. Those of"
                    + " bench failover and bench rows run once, because they are long or repeat their"
                    + " measurement themselves.")
    private @Nullable Integer repetitions;

    @Option(
            names = "--modes",
            paramLabel = "N",
            description =
                    "Only so many modes of each peer, the most telling first (default: all; quick: those that may be"
                            + " its fastest).")
    private @Nullable Integer modes;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description =
                    "Where results and report lie (default: target/compare, or target/compare-quick, from where you"
                        + " are): a file of results and a log for each process, under the name of its row, and"
                        + " report.md. What is there is not measured again: the same command goes on where it was"
                        + " interrupted, more --reps add to what there is, and to measure anew give another directory"
                        + " or delete this one.")
    private @Nullable Path directory;

    @Option(
            names = "--earlier",
            paramLabel = "JAR",
            description =
                    "The balsa-benchmarks.jar of an earlier commit. Its nodes and client are the baseline: they take"
                        + " turns with these under this build's load generator, and the report says for each cell of"
                        + " load how many times better this build is (default: none).")
    private @Nullable Path earlierJar;

    @Option(
            names = "--network",
            paramLabel = "KIND",
            description = Network.HELP + " With --figures the default is ethernet.")
    private @Nullable String network;

    @Option(
            names = "--set",
            paramLabel = "SETTINGS",
            description = "Further settings of this build's Balsa, in HOCON (default: none).")
    private String settings = "";

    @Option(
            names = "--baseline-set",
            paramLabel = "SETTINGS",
            description = "Further settings of the baseline. Without --earlier the baseline is this build, so that two"
                    + " settings take turns (default: none).")
    private @Nullable String baselineSettings;

    private @Nullable Build baseline;

    @Option(
            names = "--p99-limit",
            paramLabel = "MICROSECONDS",
            description =
                    "The report names the highest measured rate that kept p99 within this. Another limit needs no new"
                            + " runs (default: 10000).")
    private int p99LimitUs = 10_000;

    @Mixin
    private Machines machines = new Machines();

    @Option(
            names = "--no-fill",
            description = "Leaves the page cache as it is, instead of filling it before each process. Where a host"
                    + " takes unused memory back all the time, filling takes as long as measuring.")
    private boolean noFill;

    @Option(names = "--rough", hidden = true, description = "For tests: floors of a moment, memory as it is.")
    private boolean rough;

    /** Whether what prepares and frames the measurements is cut short, for tests. */
    boolean isRough() {
        return rough;
    }

    /** Whether the page cache is filled before each process. */
    boolean fills() {
        return !noFill && !rough && !figures;
    }

    /** Whether {@code bench floor} runs before and after the rows. */
    boolean measuresMachine() {
        return !figures && (!quick || rough);
    }

    /** Those that replace the windows of the rows; empty for none. */
    List<Integer> windows() {
        return windows;
    }

    boolean hasTimeLimit() {
        return timeLimitMinutes != null;
    }

    long timeLimitS() {
        return timeLimitMinutes == null ? Long.MAX_VALUE : TimeUnit.MINUTES.toSeconds(timeLimitMinutes);
    }

    int p99LimitUs() {
        return p99LimitUs;
    }

    Network network() {
        return network != null ? Network.of(network) : figures ? Network.ETHERNET : Network.LOOPBACK;
    }

    Machines machines() {
        return machines;
    }

    boolean isFigures() {
        return figures;
    }

    /** Where saved figures are published; null to measure. */
    @Nullable
    Path checkout() {
        return checkout;
    }

    boolean isQuick() {
        return quick;
    }

    /** Longest time to fill memory before each process, in seconds. */
    int mostFillS() {
        return quick ? QUICK_FILL_S : FILL_S;
    }

    Path directory() {
        return directory != null
                ? directory
                : Path.of("target", figures ? "figures" : quick ? "compare-quick" : "compare");
    }

    int repetitions() {
        return repetitions != null ? repetitions : quick ? QUICK_REPETITIONS : REPETITIONS;
    }

    @Override
    protected boolean needsDisk() {
        return true;
    }

    @Override
    protected int untoldWarmupS() {
        return figures ? FIGURES_WARMUP_S : quick ? QUICK_WARMUP_S : super.untoldWarmupS();
    }

    @Override
    protected int untoldSeconds() {
        return figures ? FIGURES_SECONDS : quick ? QUICK_SECONDS : super.untoldSeconds();
    }

    @Override
    protected void describeDefaults(Map<String, String> texts) {
        super.describeDefaults(texts);
        texts.put(
                "default-warmup",
                super.untoldWarmupS() + "; quick: " + QUICK_WARMUP_S + "; figures: " + FIGURES_WARMUP_S);
        texts.put(
                "default-seconds",
                super.untoldSeconds() + "; quick: " + QUICK_SECONDS + "; figures: " + FIGURES_SECONDS);
    }

    @Override
    public void check() {
        super.check();
        if (repetitions() < 1) {
            throw new IllegalArgumentException("--reps is 1 or more");
        }
        if (modes != null && modes < 1) {
            throw new IllegalArgumentException("--modes is 1 or more");
        }
        if (p99LimitUs < 1) {
            throw new IllegalArgumentException("--p99-limit is 1 or more");
        }
        if (timeLimitS() < 1) {
            throw new IllegalArgumentException("--time-limit is 1 or more");
        }
        checkFigures();
        machines.check();
        if (machines.areGiven() && (earlierJar != null || !rows().stream().allMatch(Row::isDistributable))) {
            throw new IllegalArgumentException(
                    "--node works for the rows default* and processes*, and without --earlier");
        }
        // Before anything is made of what was typed.
        network();
        peers();
        rows();
        windows.forEach(Pace::closed);
        baseline = earlierJar == null && baselineSettings == null ? null : baselineOf(earlierJar);
    }

    private void checkFigures() {
        if (checkout != null && !figures) {
            throw new IllegalArgumentException("--publish needs --figures");
        }
        boolean hasBaseline = earlierJar != null || baselineSettings != null;
        if (figures && (quick || hasBaseline || machines.areGiven() || !windows.isEmpty() || !settings.isEmpty())) {
            throw new IllegalArgumentException(
                    "--figures cannot be combined with --quick, --earlier, --baseline-set, --node, --windows or --set");
        }
    }

    private Build baselineOf(@Nullable Path jar) {
        try (JarFile isJar = jar == null ? null : new JarFile(jar.toFile())) {
            return Build.baseline(jar, baselineSettings == null ? "" : baselineSettings);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "--earlier: " + jar + " is no jar that can be read; name benchmarks/target/balsa-benchmarks.jar"
                            + " of a checkout that was built",
                    e);
        }
    }

    /** This build with its settings. */
    Build current() {
        return Build.current(settings);
    }

    /** What takes turns with this build. After {@link #check}. */
    Optional<Build> baseline() {
        return Optional.ofNullable(baseline);
    }

    /** @throws IllegalArgumentException when one of the names is unknown */
    List<Peer> peers() {
        if (peers.isEmpty() && figures) {
            return List.of(Peers.of(Results.OURS), Peers.of(FigureRow.AERON));
        }
        if (peers.isEmpty()) {
            return quick ? Peers.all().subList(0, QUICK_PEERS) : Peers.all();
        }
        return peers.stream().map(Peers::of).toList();
    }

    /** In which that peer is run; the most telling come first. */
    List<String> modes(Peer peer) {
        if (modes != null) {
            return peer.modes().stream().limit(modes).toList();
        }
        return quick ? peer.fastestModes() : peer.modes();
    }

    /** @throws IllegalArgumentException when one of the names is unknown */
    List<Row> rows() {
        return selectedRows().stream()
                .map(row -> row instanceof LoadRow load && !windows.isEmpty() ? load.withWindows(windows) : row)
                .toList();
    }

    private List<Row> selectedRows() {
        List<Row> known = figures ? FigureRow.all(rough) : Matrix.rows(quick);
        Stream<String> selections =
                figures ? FigureRow.SELECTIONS.keySet().stream().sorted() : Stream.empty();
        List<String> names =
                Stream.concat(known.stream().map(Row::id), selections).toList();
        for (String id : rows) {
            if (!names.contains(id)) {
                throw new IllegalArgumentException(
                        "--rows: there is no row '" + id + "'; " + Spelling.advice(id, names));
            }
        }
        if (rows.isEmpty()) {
            return (quick ? Matrix.quick() : known)
                    .stream().filter(this::runsByDefault).toList();
        }
        return known.stream()
                .filter(row -> rows.contains(row.id()) || (row instanceof FigureRow figure && figure.isIn(rows)))
                .toList();
    }

    private boolean runsByDefault(Row row) {
        if (row instanceof FigureRow figure) {
            return figure.runsByDefault();
        }
        if (machines.areGiven()) {
            return row.isDistributable();
        }
        if (quick && (earlierJar != null || baselineSettings != null)) {
            // Tails are too noisy for the ratio of a few short runs.
            return row instanceof LoadRow;
        }
        return !Matrix.isForRoot(row.id()) || "root".equals(System.getProperty("user.name"));
    }
}
