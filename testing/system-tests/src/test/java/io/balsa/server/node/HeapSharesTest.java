package io.balsa.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.BalsaConfig;
import io.balsa.redis.MemoryConfig;
import org.junit.jupiter.api.Test;

class HeapSharesTest {
    private static final BalsaConfig CONFIG = BalsaConfig.parse("""
        balsa.cluster { name = test, members = [{ id = 1, address = "127.0.0.1:1" }] }
        balsa.node.id = 1
        """, "test");

    @Test
    void retainedResultsFitBesideKeysClientsAndScripts() {
        long heap = Runtime.getRuntime().maxMemory();
        MemoryConfig server = new MemoryConfig(0, 0, 0).of(heap);

        assertThat(resultBytes(CONFIG))
                .isPositive()
                .isLessThan(heap - server.maxMemory() - server.maxMemoryClients() - heap / 10);
    }

    @Test
    void messagesFitThereToo() {
        long heap = Runtime.getRuntime().maxMemory();
        MemoryConfig server = new MemoryConfig(0, 0, 0).of(heap);

        assertThat(RunningNode.withMessageShare(CONFIG).sessions().messages().maxTotalBytes())
                .isPositive()
                .isLessThan(heap - server.maxMemory() - server.maxMemoryClients() - heap / 10 - resultBytes(CONFIG));
    }

    @Test
    void aConfiguredLimitStays() {
        assertThat(resultBytes(CONFIG.with("balsa.sessions.max-total-result-bytes = 1GiB")))
                .isEqualTo(1L << 30);
    }

    private static long resultBytes(BalsaConfig config) {
        return RunningNode.withResultShare(config).sessions().maxTotalResultBytes();
    }
}
