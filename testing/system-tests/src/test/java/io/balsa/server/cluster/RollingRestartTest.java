package io.balsa.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.api.Identity;
import io.balsa.api.Outcome;
import io.balsa.cli.cert.CertificateFiles;
import io.balsa.cli.command.Operator;
import io.balsa.cli.survey.NodeInfo;
import io.balsa.internal.security.CertificateName;
import io.balsa.redis.store.Operation;
import io.balsa.redis.store.RequestEncoder;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronConfig;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * A release as an operator rolls it out, with TLS and the default timeouts of nodes and clients. {@code -Dtest.clients=N} changes the number of
 * clients.
 */
@Tag("thorough")
@Isolated
@Timeout(600)
class RollingRestartTest {
    private static final int CLIENTS = Integer.getInteger("test.clients", 50);
    private static final long CALL_EVERY_US = 200_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int PROBE_TIMEOUT_MS = 3000;
    private static final String KEY = "calls";
    private static final byte[] INCREMENT = new RequestEncoder()
            .begin(Operation.ADD)
            .putLong(1)
            .putBlob(KEY.getBytes(StandardCharsets.US_ASCII))
            .toByteArray();

    private final List<RaftClient> clients = new ArrayList<>();
    private final Queue<CompletableFuture<Outcome>> calls = new LinkedBlockingQueue<>();

    @Test
    void noCallFailsAndEachStoppedLeaderCostsOneElection() throws Exception {
        try (LocalCluster cluster = LocalCluster.create("balsa-rolling", 3, "", TestNodes.FLAGS, true);
                AutoCloseable _ = () -> CloseHelper.closeAll(clients)) {
            cluster.startAll();
            awaitReady(cluster);
            connect(cluster);
            long termBefore = info(cluster).term();

            int stoppedLeaders = restartUnderLoad(cluster);

            long elections = info(cluster).term() - termBefore;
            List<Outcome> failed = calls.stream()
                    .map(CompletableFuture::join)
                    .filter(outcome -> !outcome.isApplied())
                    .toList();
            assertThat(failed.stream().distinct())
                    .as("%d of %d calls failed, in %d elections", failed.size(), calls.size(), elections)
                    .isEmpty();
            assertThat(elections).as("elections").isEqualTo(stoppedLeaders);
            assertThat(Operator.call(cluster.node(1), "GET", KEY)).isEqualTo(Integer.toString(calls.size()));
        }
    }

    private void connect(LocalCluster cluster) {
        Path folder = cluster.folder().resolve("certs");
        CertificateName name = new CertificateName.Client(cluster.name(), new Identity("admin", Identity.Role.OPERATE));
        AeronConfig config = AeronConfig.of(new CertificateFiles(folder, folder).settings(name, "require"));
        while (clients.size() < CLIENTS) {
            clients.add(RaftClient.builder(cluster.peerAddresses())
                    .cluster(cluster.name())
                    .transport(() -> AeronClientTransport.open(config))
                    .start());
            calls.add(CompletableFuture.completedFuture(clients.getLast().submitAndWait(INCREMENT, TIMEOUT)));
        }
    }

    /** Takes the leader next whenever it has not been restarted yet, which is the worst order. @return how many leaders were stopped */
    private int restartUnderLoad(LocalCluster cluster) throws Exception {
        int stoppedLeaders = 0;
        try (ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor()) {
            Future<?> load = thread.scheduleAtFixedRate(
                    () -> calls.add(clients.get(calls.size() % CLIENTS).submit(INCREMENT)),
                    0,
                    CALL_EVERY_US / CLIENTS,
                    TimeUnit.MICROSECONDS);
            awaitCalls(cluster, 25);
            List<NodeProcess> left = new ArrayList<>(cluster.nodes());
            while (!left.isEmpty()) {
                NodeProcess leader = cluster.node(info(cluster).leaderId());
                NodeProcess node = left.contains(leader) ? leader : left.getFirst();
                left.remove(node);
                stoppedLeaders += node.equals(leader) ? 1 : 0;
                assertThat(node.terminate(TIMEOUT)).as("ended by SIGTERM").isTrue();
                node.start();
                awaitReady(cluster);
            }
            awaitCalls(cluster, 10);
            assertThat(load).isNotDone();
        }
        return stoppedLeaders;
    }

    private void awaitCalls(LocalCluster cluster, int perClient) throws IOException {
        int enough = calls.size() + perClient * CLIENTS;
        cluster.await("further calls", TIMEOUT, () -> calls.size() >= enough);
    }

    /** From the first node that knows a leader. Asking all would give the cluster time that a rollout does not give it. */
    private static NodeInfo info(LocalCluster cluster) throws IOException {
        NodeInfo[] found = new NodeInfo[1];
        cluster.await(
                "a leader",
                TIMEOUT,
                () -> cluster.nodes().stream().anyMatch(node -> {
                    found[0] = node.info();
                    return found[0] != null && found[0].leaderId() != 0;
                }));
        return found[0];
    }

    private static void awaitReady(LocalCluster cluster) throws IOException {
        for (NodeProcess node : cluster.nodes()) {
            URI probe =
                    URI.create("http://127.0.0.1:" + cluster.metrics(node.id()).getPort() + "/readyz");
            cluster.await("200 from " + probe, TIMEOUT, () -> passes(probe));
        }
    }

    private static boolean passes(URI probe) {
        try {
            HttpURLConnection connection = (HttpURLConnection) probe.toURL().openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout(PROBE_TIMEOUT_MS);
            connection.setReadTimeout(PROBE_TIMEOUT_MS);
            int status = connection.getResponseCode();
            connection.disconnect();
            return status == HttpURLConnection.HTTP_OK;
        } catch (IOException notListeningYet) {
            return false;
        }
    }
}
