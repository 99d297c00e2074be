package io.balsa.server.command;

import io.balsa.cli.command.Given;
import io.balsa.cli.command.UserError;
import io.balsa.server.chaos.Chaos;
import io.balsa.server.chaos.PlainKeyClient;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.LoopDisk;
import java.io.IOException;
import java.io.PrintStream;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/** {@code balsa chaos}: kills and stops processes at random under load, and checks every acknowledged write. */
@Command(
        name = "chaos",
        description = {
            "Runs node processes on this machine, and kills (SIGKILL) or pauses (SIGSTOP) one in each round while"
                    + " workers write, read and check every reply. The nodes take snapshots and compact their logs"
                    + " continuously.",
            "The engine's client also increments counters: each increment must apply exactly once.",
            "With --groups the processes are hosts. They are also restarted, killed all at once, and cut off in one or"
                    + " both directions, while some groups sleep and others are created and deleted.",
            "Exits with 0 if no acknowledged write was lost and no value was wrong."
        },
        mixinStandardHelpOptions = true)
final class ChaosCommand implements Callable<Integer> {
    /** Each is a process with a heap of its own. */
    private static final int MOST_NODES = 9;

    private static final List<String> NODE_FLAGS = List.of("-Xmx512m");

    @Option(
            names = "--rounds",
            defaultValue = "20",
            paramLabel = "N",
            description = "Number of faults (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--nodes",
            defaultValue = "3",
            paramLabel = "N",
            description = "Nodes or hosts, 1 to " + MOST_NODES + " (default: ${DEFAULT-VALUE}).")
    private int nodes;

    @Option(names = "--groups", paramLabel = "N", description = "Runs hosts with this many groups instead of nodes.")
    private @Nullable Integer groups;

    @Option(names = "--seed", paramLabel = "N", description = "Repeats the faults of another run (default: random).")
    private @Nullable Long seed;

    @Option(
            names = "--durability",
            defaultValue = "fsync",
            paramLabel = "LEVEL",
            description = "fsync or page-cache (default: ${DEFAULT-VALUE}).")
    private String durability = "fsync";

    @Option(
            names = "--power-cuts",
            arity = "0..1",
            fallbackValue = "ext4",
            paramLabel = "FS",
            description =
                    "Also cuts the power of one process or of all. Each gets a loop image with ext4 (the default) or"
                            + " xfs, which is shut down without a flush. Needs Linux and root.")
    private @Nullable String fileSystem;

    @Option(
            names = "--history",
            paramLabel = "FILE",
            description = "Writes the operations on lists in Jepsen's EDN format for list-append.")
    private @Nullable Path historyFile;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Given.requirePositive("--rounds", rounds);
        Given.requireWithin("--nodes", nodes, 1, MOST_NODES);
        String settings = Given.durability(durability) + "\n" + Chaos.SETTINGS
                + (fileSystem == null ? "" : Chaos.POWER_CUT_SETTINGS);
        if (fileSystem != null && !LoopDisk.FILE_SYSTEMS.contains(fileSystem)) {
            throw new UserError(
                    "--power-cuts is " + String.join(" or ", LoopDisk.FILE_SYSTEMS) + ", not " + fileSystem);
        }
        Integer groupCount = groups;
        if (groupCount != null) {
            Given.requirePositive("--groups", groupCount);
        }
        PrintStream out = System.out;
        long chosen = seed == null ? ThreadLocalRandom.current().nextLong(1_000_000) : seed;
        out.println("chaos, " + rounds + " rounds on " + nodes
                + (groupCount == null ? " nodes" : " hosts with " + groupCount + " groups") + ", seed " + chosen);
        try (Writer history = openHistory();
                LocalCluster cluster = groupCount == null
                        ? LocalCluster.create("balsa-chaos", nodes, settings, NODE_FLAGS)
                        : LocalCluster.ofHosts("balsa-chaos", nodes, settings + Chaos.HOST_SETTINGS, NODE_FLAGS)) {
            if (fileSystem != null) {
                mountDisks(cluster, fileSystem);
            }
            Chaos chaos = groupCount == null
                    ? new Chaos(out, cluster, PlainKeyClient::connect, chosen, history)
                    : Chaos.ofHosts(out, cluster, groupCount, chosen, history);
            boolean held = keepUnlessHeld(out, cluster, () -> chaos.run(rounds));
            history.flush();
            out.println(held ? "all checks passed" : "FAILED; repeat with --seed " + chosen);
            return held ? ExitCode.OK : ExitCode.SOFTWARE;
        }
    }

    private Writer openHistory() {
        try {
            return historyFile == null ? Writer.nullWriter() : Files.newBufferedWriter(historyFile);
        } catch (IOException e) {
            throw new UserError(
                    "cannot write --history " + historyFile + "; name a file in a writable directory (" + e + ")", e);
        }
    }

    private static void mountDisks(LocalCluster cluster, String fileSystem) {
        try {
            cluster.mountDisks(fileSystem);
        } catch (IOException e) {
            throw new UserError(
                    "--power-cuts needs Linux, mkfs." + fileSystem + " and the permission to mount loop images (root): "
                            + e.getMessage(),
                    e);
        }
    }

    /** What is run with a cluster. */
    @FunctionalInterface
    interface Rounds {
        boolean run() throws IOException, InterruptedException;
    }

    /** A failure is understood from what the nodes wrote, so that is deleted only when everything held. */
    static boolean keepUnlessHeld(PrintStream out, LocalCluster cluster, Rounds rounds)
            throws IOException, InterruptedException {
        boolean held = false;
        try {
            held = rounds.run();
            return held;
        } finally {
            if (!held && cluster.keepFolder()) {
                out.println("the nodes' files are kept in " + cluster.folder()
                        + (cluster.isOfHosts() ? "" : "; to watch what happened: " + cluster.watch()));
            }
        }
    }
}
