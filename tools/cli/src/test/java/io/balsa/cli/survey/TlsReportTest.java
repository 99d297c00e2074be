package io.balsa.cli.survey;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class TlsReportTest {
    @Test
    void redisClientsOfAnEarlierReleaseAreUnknownAndNotNone() {
        assertThat(TlsReport.of(new NodeInfo(Map.of("tls_mode", "prefer"))).plainText())
                .startsWith("possibly Redis clients");
        assertThat(TlsReport.of(new NodeInfo(Map.of("tls_mode", "prefer", "sync_ms", "0")))
                        .plainText())
                .isEqualTo("none");
    }
}
