package io.balsa.released;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RemovalTest {
    private static final String CHANGELOG = """
        ## 2.0

        ### Removed

        `RaftConfig`, `raft.max-lag`

        ### Changed

        `NodeStatus`

        ## 1.0

        ### Removed

        `Outcome`
        """;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        class io.balsa.api.Outcome                                   | Outcome
        class io.balsa.config.RaftConfig$Changes.new(long, int) void | RaftConfig
        class io.balsa.api.Limits.MAX io.balsa.api.Size              | Limits
        key balsa.raft.max-lag                                       | raft.max-lag
        metric node balsa_tls_mode{mode}                             | balsa_tls_mode
        wire schema 8112 Messages#23 2:newest#2(int64)               | Messages
        command balsa member replace --from                          | --from
        """)
    void aMarkedLineHasASubject(String name, String subject) {
        Removal removal = new Removal(name, "2.0");
        assertThat(Removal.parse(name)).isEmpty();
        assertThat(Removal.parse(removal.line())).contains(removal);
        assertThat(removal.subject()).isEqualTo(subject);
    }

    @Test
    void onlyTheWholeNameAmongTheRemovalsOfThatReleaseIsAStep() {
        assertThat(hasStep("class a.RaftConfig")).isTrue();
        assertThat(hasStep("key balsa.raft.max-lag")).isTrue();
        assertThat(hasStep("class a.Raft")).isFalse();
        assertThat(hasStep("key balsa.raft.max")).isFalse();
        assertThat(hasStep("class a.NodeStatus")).isFalse();
        assertThat(hasStep("class a.Outcome")).isFalse();
    }

    private static boolean hasStep(String name) {
        return new Removal(name, "2.0").hasStepIn(CHANGELOG);
    }
}
