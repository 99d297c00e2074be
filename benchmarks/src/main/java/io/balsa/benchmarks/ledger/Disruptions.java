package io.balsa.benchmarks.ledger;

import io.balsa.benchmarks.command.Findings;
import io.balsa.benchmarks.load.SteadyLoad;
import io.balsa.benchmarks.process.BenchNode;
import io.balsa.benchmarks.process.LedgerRequest;
import io.balsa.benchmarks.process.ProcessCluster;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;

/** What happens to the members of Balsa's ledger while its load goes on. */
record Disruptions(ProcessCluster cluster, SteadyLoad load, Findings findings) {
    /** The id of the member that {@code --priority} prefers. */
    static final int PREFERRED = 1;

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
