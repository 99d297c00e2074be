package io.balsa.benchmarks.failover;

import io.balsa.benchmarks.command.Spread;
import io.balsa.benchmarks.load.SteadyLoad;
import io.balsa.benchmarks.machine.Directories;
import io.balsa.benchmarks.peer.Place;
import io.balsa.benchmarks.process.BenchNode;
import io.balsa.benchmarks.process.NodeFacts;
import io.balsa.benchmarks.process.ProcessCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Takes a leader away, again and again, from three nodes in processes of their own under clients that send at a rate. */
final class FailoverRun {
    /** Nodes note when they begin to lead. Asking them takes processor time that a handover needs. */
    private static final long UNASKED_MS = 200;

    /** A change is over when a term has lasted this long, and has served every client. */
    private static final long STABLE_NS = 500_000_000;

    private final FailoverOptions options;
    private int startedAgain;
    private long failedCalls;

    FailoverRun(FailoverOptions options) {
        this.options = options;
    }

    /**
     * One leader that was taken away.
     *
     * @param electedMs     from the fault until another node led
     * @param firstCommitMs from the fault until a client had the first answer of another leader
     * @param silenceMs     the longest time without any answer meanwhile
     */
    record Trial(double electedMs, double firstCommitMs, double silenceMs) {}

    /**
     * One change of leader, until all clients were served again.
     *
     * @param waitsMs   the longest wait of each client
     * @param elections how many terms began
     */
    record Change(Trial trial, Spread waitsMs, long failedCalls, long elections) {}

    List<Change> run(Consumer<Change> onChange) throws Exception {
        Path directory = Directories.temporary("failover");
        try (ProcessCluster cluster = ProcessCluster.start(
                options.peer(), options.prepare(directory), options.fault().ground(directory))) {
            Clients clients = new Clients(
                    options.clients(), options.ratePerSec(), replies -> cluster.connect(Place.REMOTE, replies));
            try (SteadyLoad load = SteadyLoad.start(options.ratePerSec(), options.payload(), clients::attach)) {
                load.awaitAnswers(options.warmupS() * options.ratePerSec());
                List<Change> changes = changes(cluster, load, clients.waits(), onChange);
                requireKept(cluster, load);
                return changes;
            }
        } finally {
            Directories.delete(directory);
        }
    }

    /** Nodes that ended by themselves in what was done to them, so that they had to be started again. */
    int startedAgain() {
        return startedAgain;
    }

    /** Calls that failed after the warm-up, including those between the changes, while a node returned. */
    long failedCalls() {
        return failedCalls;
    }

    private List<Change> changes(ProcessCluster cluster, SteadyLoad load, ClientWaits waits, Consumer<Change> onChange)
            throws Exception {
        List<Change> changes = new ArrayList<>();
        long lostBefore = load.lost();
        for (int n = 0; n < options.times(); n++) {
            startedAgain += cluster.settleStartingAgain();
            load.awaitAnswers(options.seconds() * options.ratePerSec());
            awaitServed(load, waits, System.nanoTime());
            changes.add(change(cluster, load, waits));
            onChange.accept(changes.getLast());
        }
        failedCalls = load.lost() - lostBefore;
        return changes;
    }

    private Change change(ProcessCluster cluster, SteadyLoad load, ClientWaits waits)
            throws IOException, InterruptedException {
        BenchNode leader = awaitLeader(cluster);
        // After a transfer, a further election can return the lead to the same node.
        List<BenchNode> running = cluster.nodes().stream()
                .filter(node -> node != leader || options.fault() == Fault.TRANSFER)
                .toList();
        long termBefore = leader.term();
        long lostBefore = load.lost();
        waits.reset();
        long faultNs = System.nanoTime();
        options.fault().inject(cluster, leader);
        Thread.sleep(UNASKED_MS);
        long electedNs = awaitElection(running, faultNs);
        long term;
        do {
            term = highestTerm(running);
            awaitServed(load, waits, System.nanoTime() + STABLE_NS);
        } while (term != highestTerm(running));
        Change change = new Change(
                trial(faultNs, electedNs, load.answersNs(faultNs)),
                waits.longestMs(),
                load.lost() - lostBefore,
                term - termBefore);
        options.fault().heal(cluster, leader);
        return change;
    }

    private static void awaitServed(SteadyLoad load, ClientWaits waits, long sinceNs)
            throws IOException, InterruptedException {
        ProcessCluster.await("an answer to every client", () -> {
            load.awaitAnswers(1);
            return waits.areAnsweredSince(sinceNs);
        });
    }

    private static BenchNode awaitLeader(ProcessCluster cluster) throws IOException, InterruptedException {
        List<BenchNode> found = new ArrayList<>();
        ProcessCluster.await("a leader", () -> {
            cluster.leader().ifPresent(found::add);
            return !found.isEmpty();
        });
        return found.getFirst();
    }

    private static long awaitElection(List<BenchNode> running, long faultNs) throws IOException, InterruptedException {
        long[] electedNs = {0};
        ProcessCluster.await("another leader", () -> {
            electedNs[0] = ledSinceNs(running, faultNs);
            return electedNs[0] != 0;
        });
        return electedNs[0];
    }

    private static long highestTerm(List<BenchNode> running) throws IOException, InterruptedException {
        long term = 0;
        for (BenchNode node : running) {
            term = Math.max(term, node.term());
        }
        return term;
    }

    /** When one of those began to lead after the fault; 0 when none did. */
    private static long ledSinceNs(List<BenchNode> others, long faultNs) throws IOException, InterruptedException {
        for (BenchNode node : others) {
            NodeFacts facts = node.facts();
            if (facts.leads() && facts.leaderSinceNs() - faultNs > 0) {
                return facts.leaderSinceNs();
            }
        }
        return 0;
    }

    /** {@code answersNs}: ascending; the first may be from before the fault. */
    static Trial trial(long faultNs, long electedNs, List<Long> answersNs) {
        double silenceMs = 0;
        long beforeNs = Math.min(faultNs, answersNs.getFirst());
        for (long ns : answersNs) {
            silenceMs = Math.max(silenceMs, (ns - beforeNs) / 1e6);
            beforeNs = ns;
            // Answers of the old leader were on their way no longer than it takes others to elect.
            if (ns - electedNs > 0) {
                return new Trial((electedNs - faultNs) / 1e6, (ns - faultNs) / 1e6, silenceMs);
            }
        }
        throw new IllegalArgumentException("no node answered after the election");
    }

    /** What was answered was applied, in the same order everywhere. */
    private void requireKept(ProcessCluster cluster, SteadyLoad load) throws IOException, InterruptedException {
        load.close();
        startedAgain += cluster.settleStartingAgain();
        ProcessCluster.await(
                "equal logs",
                () -> cluster.facts().stream()
                                .map(facts -> List.of(facts.applied(), facts.hash()))
                                .distinct()
                                .count()
                        == 1);
        long applied = cluster.facts().getFirst().applied();
        if (applied < load.answered()) {
            throw new IllegalStateException(
                    load.answered() + " commands were answered, and only " + applied + " are there");
        }
    }
}
