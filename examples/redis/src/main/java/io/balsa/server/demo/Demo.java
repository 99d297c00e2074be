package io.balsa.server.demo;

import io.balsa.cli.client.RedisClient;
import io.balsa.cli.console.ProgressBar;
import io.balsa.cli.console.StillBusy;
import io.balsa.cli.survey.NodeInfo;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeProcess;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;

/**
 * The demo, act by act: elect, load, kill the leader, recover, restart it, compare states, look for lost writes, sum up.
 * Every act either holds or throws. One thread, except for {@link #summary}.
 */
public final class Demo {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration LOAD_PATIENCE = Duration.ofMinutes(10);
    private static final long SHOW_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int WRITERS = 32;
    private static final int BATCH = 32;
    private static final int VALUE_BYTES = 64;
    private static final int SINGLE_COMMANDS = 2000;
    private static final int SHOWN_EVERY = 20;

    private final PrintStream out;
    private final LocalCluster cluster;
    private final Load.Plan plan;
    private final Summary summary = new Summary();

    /** @param commands that are loaded */
    public Demo(PrintStream out, LocalCluster cluster, int commands) {
        this.out = out;
        this.cluster = cluster;
        this.plan = new Load.Plan(commands, WRITERS, BATCH, VALUE_BYTES);
    }

    /**
     * Runs all acts; the cluster stays up.
     *
     * @return whether everything that was promised held
     */
    public boolean run() throws IOException, InterruptedException {
        NodeProcess leader = elect();
        summary.onSingleClient(oneAtATime(leader));
        Load load = new Load(cluster.nodes(), plan);
        summary.onLoadStarted(load);
        LeaderKill kill = new LeaderKill(cluster, load, new ProgressBar(out, "load      ", plan.total()));
        summary.onLoadEnded(loadAndKill(load, kill), plan, load.calmLatencies());
        NodeProcess killed = kill.finish();
        String hash = awaitEqualState();
        say("state", "equal on all %d nodes: hash %s", cluster.nodes().size(), hash);
        LossCheck check = LossCheck.of(load, killed, new ProgressBar(out, "read back ", plan.total()));
        summary.onChecked(check);
        summary().forEach(out::println);
        return check.isClean();
    }

    /** The results so far, as lines. */
    public List<String> summary() {
        return summary.lines();
    }

    private NodeProcess elect() throws IOException {
        long startNs = System.nanoTime();
        say("start", "%d node processes, journals in %s", cluster.nodes().size(), cluster.folder());
        cluster.startAll();
        NodeProcess leader = awaitLeader();
        NodeInfo info = leader.info();
        if (info == null) {
            throw new IOException("node " + leader.id() + " stopped answering:\n" + leader.logTail());
        }
        double seconds = (System.nanoTime() - startNs) / 1e9;
        say("leader", "node %d in term %d, %.1f s after the start", leader.id(), info.term(), seconds);
        say("durability", "%s", info.text("durability"));
        say(
                "metrics",
                "%s",
                cluster.nodes().stream()
                        .map(node -> cluster.metrics(node.id()).toString())
                        .collect(Collectors.joining(" ")));
        return leader;
    }

    private NodeProcess awaitLeader() throws IOException {
        try (StillBusy busy = busy("start      waiting for a leader")) {
            return cluster.awaitLeader(PATIENCE);
        }
    }

    private String awaitEqualState() throws IOException {
        try (StillBusy busy = busy("state      waiting until every node has applied everything")) {
            return cluster.awaitEqualState(PATIENCE);
        }
    }

    private StillBusy busy(String what) {
        return StillBusy.everywhere(new PrintWriter(out, true), what);
    }

    /** One client that waits for each answer before it sends the next command. */
    private Histogram oneAtATime(NodeProcess node) throws IOException {
        Histogram latencies = Writer.histogram();
        ProgressBar bar = new ProgressBar(out, "single    ", SINGLE_COMMANDS);
        try (RedisClient client = node.connect(PATIENCE)) {
            for (int i = 0; i < SINGLE_COMMANDS; i++) {
                long startNs = System.nanoTime();
                Object answer = client.call("SET", "single", Integer.toString(i));
                if (!"OK".equals(answer)) {
                    throw new IOException("SET was answered with " + answer);
                }
                if (i >= SINGLE_COMMANDS / 2) {
                    latencies.recordValue((System.nanoTime() - startNs) / 1000);
                }
                if ((i + 1) % SHOWN_EVERY == 0) {
                    bar.show(i + 1, "1 client, one at a time");
                }
            }
        }
        bar.end();
        return latencies;
    }

    /** @return how long the load took */
    private long loadAndKill(Load load, LeaderKill kill) throws IOException, InterruptedException {
        ProgressBar bar = kill.bar();
        long deadlineNs = System.nanoTime() + LOAD_PATIENCE.toNanos();
        load.start();
        while (!load.isFinished()) {
            long done = load.settled.sum();
            bar.show(done, note(load));
            kill.proceed(done > plan.total() / 3);
            requireNoDeath();
            LockSupport.parkNanos(SHOW_NS);
            if (System.nanoTime() - deadlineNs > 0) {
                throw new IOException(
                        "the load did not end within " + LOAD_PATIENCE.toMinutes() + " minutes" + errorOf(load));
            }
        }
        long elapsedNs = System.nanoTime() - load.startedNs();
        bar.show(load.settled.sum(), note(load));
        bar.end();
        load.requireWholeWriters();
        long unknown = load.settled.sum() - load.acknowledged.sum();
        if (unknown > 0) {
            say("load", "%,d writes have an unknown outcome%s", unknown, errorOf(load));
            say("load", "these writers speak the Redis protocol, which has no sessions to make a retry safe");
            say("load", "Balsa's own client would resend such writes, and each would be applied once");
        }
        return elapsedNs;
    }

    private static String errorOf(Load load) {
        return load.lastError.isEmpty() ? "" : "; the last error was " + load.lastError;
    }

    /** Without a majority the writers would try until the load's time is over. */
    private void requireNoDeath() throws IOException {
        for (NodeProcess node : cluster.nodes()) {
            if (node.hasDied()) {
                throw new IOException("node " + node.id() + " exited unexpectedly under load:\n" + node.logTail());
            }
        }
    }

    private static String note(Load load) {
        return String.format(Locale.ROOT, "%,d acknowledged", load.acknowledged.sum());
    }

    private void say(String title, String format, Object... values) {
        out.println(Summary.line(title, format, values));
    }
}
