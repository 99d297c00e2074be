package io.balsa.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.LimitsConfig;
import io.balsa.config.SessionConfig;
import org.junit.jupiter.api.Test;

class ResultMemoryTest {
    private static final int MIB = 1 << 20;

    @Test
    void theGroupsOfAHostShareTheLimitAndOnlyLargeOnesRefuseSessions() {
        SessionConfig config = new SessionConfig(1, 1, 1, 1, SessionConfig.Messages.DEFAULT, 10 * MIB);
        ClientMemory.Budget host =
                new ClientMemory.Budget(LimitsConfig.builder().build());
        ClientMemory large = new ClientMemory(host);
        ClientMemory small = new ClientMemory(host);
        ClientMemory deleted = new ClientMemory(host);
        large.results.update(5 * MIB);
        small.results.update(MIB);
        assertThat(large.results.mayOpen(config)).isTrue();

        deleted.results.update(4 * MIB);
        assertThat(large.results.mayOpen(config)).isFalse();
        assertThat(small.results.mayOpen(config)).isTrue();

        deleted.close();
        assertThat(large.results.mayOpen(config)).isTrue();
    }
}
