package io.balsa.internal.platform;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.config.BalsaConfig;
import org.junit.jupiter.api.Test;

class DirectMemoryTest {
    private final BalsaConfig config = BalsaConfig.parse("""
        balsa.cluster { name = test, members = [{ id = 1, address = "localhost:1" }] }
        balsa.node.id = 1
        balsa.raft.tail-bytes = 64MiB
        balsa.limits.submit-ring-bytes = 16MiB
        """, "test");

    @Test
    void whatIsMissingIsToldWithTheFlagThatGivesIt() {
        assertThatThrownBy(() -> DirectMemory.check(config, 60 << 20))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("68 MiB", "60 MiB", "-XX:MaxDirectMemorySize=68m", "balsa.raft.tail-bytes");
        assertThatCode(() -> DirectMemory.check(config, 68 << 20)).doesNotThrowAnyException();
        assertThatCode(() -> DirectMemory.check(config)).doesNotThrowAnyException();
    }
}
