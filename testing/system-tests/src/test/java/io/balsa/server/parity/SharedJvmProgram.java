package io.balsa.server.parity;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.RaftNode;
import io.balsa.api.Outcome;
import io.balsa.api.ReplicatedStateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import net.openhft.chronicle.core.io.BackgroundResourceReleaser;

/** An application with one member, for {@link SharedJvmTest}. Arguments: the scenario, the kind of member, its folder and its settings. */
final class SharedJvmProgram {
    private static final byte[] QUARTER_MIB = Arrays.copyOf(Tally.ADD, 256 << 10);

    private SharedJvmProgram() {}

    public static void main(String[] arguments) throws Exception {
        var kind = EmbeddedCluster.Kind.valueOf(arguments[1]);
        try (var cluster = new EmbeddedCluster(kind, Path.of(arguments[2]), 1, arguments[3])) {
            cluster.startAll();
            switch (arguments[0]) {
                case "interrupts" -> interruptAllThreads(cluster);
                case "restarts" -> restart(cluster);
                case "serve" -> serve(cluster);
                default -> throw new IllegalArgumentException(arguments[0]);
            }
        }
    }

    private static void interruptAllThreads(EmbeddedCluster cluster) {
        RaftClient client = cluster.client(_ -> {});
        AtomicBoolean isReleased = new AtomicBoolean();
        for (int count = 1; count <= 8; count++) {
            var outcome = submitThreeMib(client);
            Thread.getAllStackTraces().keySet().forEach(Thread::interrupt);
            Thread.interrupted();
            assertThat(outcome.join().asLong()).isEqualTo(12L * count);
        }
        // The journal stands in for Chronicle's thread only when it prepares a segment, and that thread may die late.
        BackgroundResourceReleaser.run(() -> isReleased.set(true));
        EmbeddedCluster.eventually(() -> {
            submitThreeMib(client).join().asLong();
            assertThat(isReleased).as("Chronicle's files are still unmapped").isTrue();
        });
        cluster.takeSnapshots(1);
        assertThat(Thread.getAllStackTraces().keySet())
                .extracting(Thread::getName)
                .contains("balsa-credentials");
    }

    /** The closed members stay reachable, as they do in the old generation until a full collection. */
    private static void restart(EmbeddedCluster cluster) throws IOException {
        List<RaftNode> closed = new ArrayList<>();
        List<Long> residentMib = new ArrayList<>();
        for (int run = 0; run < 3; run++) {
            RaftNode node = (run == 0 ? cluster.replica(1) : cluster.start(1)).node();
            for (int i = 0; i < 23; i++) {
                submitThreeMib(node).join().asLong();
            }
            cluster.takeSnapshots(1);
            cluster.close();
            closed.add(node);
            residentMib.add(residentMib());
        }
        System.out.println("resident MiB: " + residentMib);
        assertThat(residentMib.get(2) - residentMib.get(1))
                .as("MiB for each restart")
                .isLessThan(32);
        assertThat(closed).allMatch(RaftNode::isStopped);
    }

    private static CompletableFuture<Outcome> submitThreeMib(ReplicatedStateMachine service) {
        for (int i = 0; i < 11; i++) {
            var _ = service.submit(QUARTER_MIB);
        }
        return service.submit(QUARTER_MIB);
    }

    private static long residentMib() throws IOException {
        return Files.readAllLines(Path.of("/proc/self/status")).stream()
                .filter(line -> line.startsWith("RssAnon:") || line.startsWith("RssShmem:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) >> 10)
                .sum();
    }

    private static void serve(EmbeddedCluster cluster) throws InterruptedException {
        cluster.client(_ -> {}).submit(Tally.ADD).join().asLong();
        Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
        System.out.println("serving");
        Thread.currentThread().join();
    }
}
