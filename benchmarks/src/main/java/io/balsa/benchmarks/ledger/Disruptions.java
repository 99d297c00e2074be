package io.balsa.benchmarks.ledger;

import io.balsa.RaftClient;
import io.balsa.api.ClusterOutcome;
import io.balsa.api.Member;
import io.balsa.api.MembershipChange;
import io.balsa.benchmarks.command.Findings;
import io.balsa.benchmarks.load.SteadyLoad;
import io.balsa.benchmarks.peer.LedgerNode;
import io.balsa.benchmarks.peer.Spec;
import io.balsa.benchmarks.peer.balsa.BalsaPeer;
import io.balsa.benchmarks.process.BenchNode;
import io.balsa.benchmarks.process.LedgerRequest;
import io.balsa.benchmarks.process.ProcessCluster;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.util.List;

/** What happens to the members of Balsa's ledger while its load goes on. */
record Disruptions(ProcessCluster cluster, SteadyLoad load, Findings findings) {
    /** The id of the member that {@code --priority} prefers. */
    static final int PREFERRED = 1;

    private static final int SNAPSHOTS = 10;
    private static final int KILL_AFTER = 4;
    private static final int REPLACE_AFTER = 7;
    private static final int NEW_ID = Spec.NODES + 1;
    private static final int POLL_MS = 100;
    private static final int PROBE_TIMEOUT_MS = 1000;

    /** Restarts every member in turn as an orchestrator does, which knows only the answer of {@code /readyz}. */
    void restartInTurn(boolean hasPriority) throws IOException, InterruptedException {
        for (BenchNode node : cluster.nodes()) {
            node.close();
            node.awaitEnd();
            long beganNs = System.nanoTime();
            node.start();
            awaitReady(node);
            findings.find("member " + (node.node() + 1) + " ready after, s", (System.nanoTime() - beganNs) / 1e9);
        }
        if (hasPriority) {
            // Its return to the lead is part of the restart.
            await(
                    "the preferred member's lead",
                    () -> cluster.nodes().get(PREFERRED - 1).facts().leads());
        }
    }

    /** Every member takes ten snapshots. Between them, the leader is killed and started again, and a follower is replaced. */
    void snapshotKillAndReplace() throws IOException, InterruptedException {
        for (int snapshot = 1; snapshot <= SNAPSHOTS; snapshot++) {
            // A member writes no snapshot of a state that has not changed.
            load.awaitDueBy(load.elapsedNs());
            load.awaitAnswers(1);
            cluster.settle();
            LedgerRequest.AWAIT_SNAPSHOT.askAll(cluster);
            if (snapshot == KILL_AFTER) {
                killLeader();
            } else if (snapshot == REPLACE_AFTER) {
                replaceFollower();
            }
        }
        findings.find("snapshots under load", SNAPSHOTS);
    }

    private void killLeader() throws IOException, InterruptedException {
        BenchNode leader = leader();
        List<BenchNode> others =
                cluster.nodes().stream().filter(node -> !node.equals(leader)).toList();
        leader.kill();
        await("a new leader", () -> ProcessCluster.leader(others).isPresent());
        long beganNs = System.nanoTime();
        leader.start();
        cluster.settle();
        findings.find("killed leader back after, s", (System.nanoTime() - beganNs) / 1e9);
    }

    /** The follower dies, and a member with a new id, a new address and no data takes its place. */
    private void replaceFollower() throws IOException, InterruptedException {
        BenchNode node = cluster.nodes().get((leader().node() + 1) % Spec.NODES);
        node.kill();
        String address = cluster.replace(node);
        long beganNs = System.nanoTime();
        node.start();
        node.facts(); // waits for the start
        try (RaftClient client =
                BalsaPeer.client(cluster.spec(), cluster.ground().members())) {
            ClusterOutcome outcome = client.members(LedgerNode.SNAPSHOT_TIMEOUT).join();
            if (outcome instanceof ClusterOutcome.Done now) {
                MembershipChange change = MembershipChange.from(now.index())
                        .put(new Member(NEW_ID, address, Member.DEFAULT_PRIORITY))
                        .remove(node.node() + 1);
                outcome = client.changeMembers(change, LedgerNode.SNAPSHOT_TIMEOUT)
                        .join();
            }
            if (!(outcome instanceof ClusterOutcome.Done)) {
                throw new IllegalStateException("the member was not replaced: " + outcome);
            }
        }
        findings.find("member replaced after, s", (System.nanoTime() - beganNs) / 1e9);
    }

    private BenchNode leader() throws IOException, InterruptedException {
        cluster.settle();
        return cluster.leader().orElseThrow(() -> new IllegalStateException("there is no leader"));
    }

    private static void awaitReady(BenchNode node) throws IOException, InterruptedException {
        URI probe = URI.create("http://127.0.0.1:" + node.ask(LedgerRequest.ADMIN_PORT.name()) + "/readyz");
        await("200 from " + probe, () -> isOk(probe));
    }

    private static boolean isOk(URI probe) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) probe.toURL().openConnection(Proxy.NO_PROXY);
        connection.setConnectTimeout(PROBE_TIMEOUT_MS);
        connection.setReadTimeout(PROBE_TIMEOUT_MS);
        try {
            return connection.getResponseCode() == HttpURLConnection.HTTP_OK;
        } catch (IOException unanswered) {
            return false;
        } finally {
            connection.disconnect();
        }
    }

    private static void await(String what, ProcessCluster.Condition condition)
            throws IOException, InterruptedException {
        ProcessCluster.await(what, () -> {
            Thread.sleep(POLL_MS);
            return condition.holds();
        });
    }
}
