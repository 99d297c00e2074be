package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.config.LimitsConfig;
import io.balsa.internal.client.lane.Sender;
import io.balsa.internal.statemachine.Service;
import io.balsa.spi.NodeIdentity;
import io.balsa.testing.MemoryJournal;
import io.balsa.testing.MemoryNetwork;
import org.junit.jupiter.api.Test;

/** What a transport cannot carry is refused before anything is appended. */
class FrameLimitsTest {
    private static final int MAX = MemoryNetwork.MAX_FRAME_LENGTH;

    private static NodeLoop loop(int maxCommandLength, int maxResultLength) {
        LimitsConfig limits = LimitsConfig.builder()
                .maxCommandLength(maxCommandLength)
                .maxResultLength(maxResultLength)
                .submitRingBytes(1 << 25)
                .backlogs(LimitsConfig.Backlogs.behind(1 << 25))
                .build();
        return new ReplicaAssembly(
                        new NodeIdentity("test", 0, 1),
                        MemoryNetwork.membership(3),
                        TestConfigs.raft(),
                        limits,
                        new MemoryJournal(),
                        new MemoryNetwork().transport(1),
                        Service.of(new Adder()),
                        new ManualClock().clocks(1))
                .assemble();
    }

    /** Its entry in an append is longer than the request that brought it. */
    @Test
    void commandThatFitsItsRequestButNoAppendIsRefused() {
        int fits = MAX - Sender.frameLength(0);
        assertThatThrownBy(() -> loop(fits, 100))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("balsa.limits.max-command-length = " + fits)
                .hasMessageContaining("lower it to 2096973,");
        assertThat(loop(2_096_973, 100).status().lastIndex()).isZero();
    }

    @Test
    void resultThatFitsNoReplyIsRefused() {
        assertThatThrownBy(() -> loop(100, MAX))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("balsa.limits.max-result-length = " + MAX);
    }
}
