package io.balsa.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class HostAlertsTest {
    @Test
    void onlyGroupsThatStayBrokenRaiseAnAlert() throws Exception {
        Path rules = Path.of(
                System.getProperty("repository.root"), "testing/system-tests/src/test/resources/host-alerts-test.yml");
        Prometheus.Answer answer = Prometheus.tool(null, "test", "rules", rules.toString());
        assertThat(answer.output()).contains("SUCCESS").doesNotContain("FAILED");
        assertThat(answer.exitCode()).isZero();
    }
}
