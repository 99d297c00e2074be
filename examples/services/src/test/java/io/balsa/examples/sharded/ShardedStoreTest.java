package io.balsa.examples.sharded;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftHost;
import io.balsa.RaftHostClient;
import io.balsa.RaftNode;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three hosts with real UDP sockets and journals. */
@Tag("thorough")
class ShardedStoreTest {
    private static final List<String> KEYS =
            IntStream.range(0, 500).mapToObj(i -> "key-" + i).toList();

    @TempDir
    private Path directory;

    private final List<RaftHost> hosts = new ArrayList<>();

    @AfterEach
    void stopHosts() {
        hosts.forEach(RaftHost::close);
        hosts.clear();
    }

    @Test
    void keysSurviveTheLossOfAHostAndARestartFromSnapshots() throws IOException {
        List<Integer> ports = FreePorts.udp(3);
        startHosts(ports);
        try (RaftHostClient client = connect(ports)) {
            ShardedStore store = ShardedStore.open(client);
            assertThat(forAllKeys(key -> store.put(key, "value of " + key))).containsOnly(false);
            assertThat(KEYS.stream().map(store::shardOf).distinct()).hasSizeGreaterThan(ShardedStore.SHARDS * 9 / 10);
            takeSnapshot(hosts.getFirst().node("store-0").join());

            hosts.removeLast().close();
            assertThat(StoreClient.execute(store, "delete key-1")).isEqualTo("deleted");
            assertThat(StoreClient.execute(store, "put city São Paulo")).isEqualTo("added");
            assertThat(StoreClient.execute(store, "put city")).startsWith("put KEY VALUE");
            byte[] truncated = {StoreShard.PUT, 0, 0, 0, 9};
            assertThat(store.shardOf("city").submit(truncated).join().asBytes()).containsExactly(StoreShard.INVALID);
        }
        stopHosts();

        startHosts(ports);
        try (RaftHostClient client = connect(ports)) {
            ShardedStore store = ShardedStore.open(client);
            assertThat(StoreClient.execute(store, "get city")).isEqualTo("São Paulo");
            assertThat(forAllKeys(store::get))
                    .isEqualTo(KEYS.stream()
                            .map(key -> key.equals("key-1") ? Optional.empty() : Optional.of("value of " + key))
                            .toList());
        }
    }

    private static RaftHostClient connect(List<Integer> ports) {
        List<String> addresses = ports.stream().map(port -> "127.0.0.1:" + port).toList();
        return RaftHostClient.start(StoreClient.settings(addresses).submitTimeout(Duration.ofMinutes(1)));
    }

    private static <T> List<T> forAllKeys(Function<String, CompletableFuture<T>> call) {
        return KEYS.stream().map(call).toList().stream()
                .map(CompletableFuture::join)
                .toList();
    }

    private static void takeSnapshot(RaftNode shard) {
        shard.takeSnapshot();
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> shard.snapshotIndex() > 0);
    }

    private void startHosts(List<Integer> ports) {
        BalsaConfig config = BalsaConfig.parse("""
            balsa.cluster.name = app
            balsa.cluster.members = [
              { id = 1, address = "127.0.0.1:%d" }, { id = 2, address = "127.0.0.1:%d" }, { id = 3, address = "127.0.0.1:%d" }
            ]
            balsa.node.id = 1
            balsa.limits.submit-timeout = 60s
            """.formatted(ports.toArray()), "test");
        for (int id = 1; id <= ports.size(); id++) {
            String own = "balsa.node.id = %d, balsa.journal.directory = \"%s\"";
            hosts.add(StoreHost.builder(config.with(own.formatted(id, directory.resolve("host-" + id))))
                    .start());
        }
        hosts.forEach(StoreHost::createGroups);
    }
}
