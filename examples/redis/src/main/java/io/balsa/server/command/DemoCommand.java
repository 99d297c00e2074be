package io.balsa.server.command;

import io.balsa.cli.command.Given;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeProcess;
import io.balsa.server.demo.Demo;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/** {@code balsa demo}: three processes, a load, a killed leader, and the proof that nothing was lost. */
@Command(
        name = "demo",
        description = {
            "Runs three node processes on this machine, loads them, kills the leader under load, and checks that"
                    + " nothing was lost.",
            "They stay up until Ctrl-C; then everything is deleted, unless --keep is given."
        },
        mixinStandardHelpOptions = true)
final class DemoCommand implements Callable<Integer> {
    private static final int NODES = 3;
    private static final int SIGNAL_GRACE_SECONDS = 2;
    private static final List<String> NODE_FLAGS = List.of("-Xmx1g");

    @Option(names = "--exit", description = "Exit after the checks, with 0 if all passed.")
    private boolean exit;

    @Option(names = "--keep", description = "Keep the journals, and print how to visualize them.")
    private boolean keep;

    @Option(names = "--secure", description = "Require TLS on every port, with new certificates.")
    private boolean secure;

    @Option(
            names = "--commands",
            defaultValue = "300000",
            paramLabel = "N",
            description = "Commands to load (default: ${DEFAULT-VALUE}).")
    private int commands;

    @Option(
            names = "--durability",
            defaultValue = "fsync",
            paramLabel = "LEVEL",
            description = "fsync or page-cache (default: ${DEFAULT-VALUE}).")
    private String durability = "fsync";

    @Override
    public Integer call() throws IOException, InterruptedException {
        Given.requirePositive("--commands", commands);
        String settings = Given.durability(durability);
        PrintStream out = progressStream();
        try (LocalCluster cluster = LocalCluster.create("balsa-demo", NODES, settings, NODE_FLAGS, secure)) {
            if (keep) {
                // Before the run: the journals matter most when it breaks off.
                cluster.keepFolder();
            }
            boolean held = run(out, cluster);
            if (keep) {
                out.println("watch      once the nodes have ended: " + cluster.watch());
            }
            if (!exit) {
                invite(out, cluster);
                awaitExit();
            }
            return held ? ExitCode.OK : ExitCode.SOFTWARE;
        }
    }

    /** Runs the demo. From now on Ctrl-C closes {@code progress}, and prints the summary. */
    private boolean run(PrintStream progress, LocalCluster cluster) throws IOException, InterruptedException {
        Demo demo = new Demo(progress, cluster, commands);
        CountDownLatch interrupted = new CountDownLatch(1);
        cluster.onShutdown(() -> {
            progress.close();
            System.out.println();
            demo.summary().forEach(System.out::println);
            interrupted.countDown();
        });
        try {
            return demo.run();
        } catch (IOException e) {
            // A terminal sends Ctrl-C to the nodes too, and their end can be noticed before the signal.
            if (interrupted.await(SIGNAL_GRACE_SECONDS, TimeUnit.SECONDS)) {
                awaitExit();
            }
            throw e;
        }
    }

    private static void awaitExit() throws InterruptedException {
        new CountDownLatch(1).await();
    }

    /** Writes to the standard output, which stays open when this is closed. */
    private static PrintStream progressStream() {
        OutputStream shared = new FilterOutputStream(System.out) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                out.write(bytes, offset, length);
            }

            @Override
            public void close() {}
        };
        return new PrintStream(shared, true, System.out.charset());
    }

    private void invite(PrintStream out, LocalCluster cluster) {
        out.println();
        out.println("The cluster stays up. Talk to any of its nodes:");
        String tls = secure ? " --tls " + cluster.certificateOptions() : "";
        for (NodeProcess node : cluster.nodes()) {
            out.println("  redis-cli -p " + node.address().getPort() + tls + "        # node " + node.id());
        }
        int port = cluster.node(1).address().getPort();
        out.println("  redis-cli -p " + port + tls + " info raft");
        out.println("  redis-benchmark -p " + port + tls + " -t set,get,incr -P 16 -n 200000");
        if (secure) {
            out.println("  curl " + cluster.certificateOptions() + " " + cluster.metrics(1));
            out.println("  ./balsa status --config " + cluster.folder().resolve("node1.conf"));
        }
        out.println(keep ? "Ctrl-C ends it." : "Ctrl-C ends it and deletes everything.");
    }
}
