package io.balsa.cli.survey;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class TlsReportTest {
    @Test
    void redisClientsInPlainTextAreCounted() {
        assertThat(TlsReport.of(new NodeInfo(Map.of("tls_mode", "prefer", "redis_plain_text_clients", "2")))
                        .plainText())
                .isEqualTo("2 Redis clients");
        assertThat(TlsReport.of(new NodeInfo(Map.of("tls_mode", "prefer"))).plainText())
                .isEqualTo("none");
    }
}
