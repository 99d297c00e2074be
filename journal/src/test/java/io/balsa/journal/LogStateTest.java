package io.balsa.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.spi.Recovered.ConfigurationEntry;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogStateTest {
    /** Otherwise two starts in a row would find different histories. */
    @Test
    void configurationsThatOnlyPurgedEntriesNeededAreForgottenWhereverReplayBegan() {
        LogState state = new LogState();
        state.start(3, 0, 41, 2, List.of(at(1), at(32), at(33)));
        assertThat(state.recovered(1, 0, null).configurations())
                .extracting(ConfigurationEntry::index)
                .containsExactly(33L);
    }

    private static ConfigurationEntry at(long index) {
        return new ConfigurationEntry(index, new byte[1]);
    }
}
