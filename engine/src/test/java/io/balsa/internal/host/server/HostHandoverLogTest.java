package io.balsa.internal.host.server;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.CapturedLog;
import io.balsa.api.RoleName;
import io.balsa.internal.core.RaftView;
import java.util.List;
import org.junit.jupiter.api.Test;

class HostHandoverLogTest {
    @Test
    void aGroupLogsWhyItLeavesAHostAndWhyItReturns() {
        TurnedHosts hosts = new TurnedHosts(3, "");
        hosts.await(hosts.host(1).catalogue().create("g", "count", 100, 0, List.of(1, 2, 3)));
        hosts.pass(3_000);
        RaftView raft = requireNonNull(
                        requireNonNull(hosts.host(1).shard.find(1)).loop())
                .raft();
        hosts.until("host 1 leads", () -> raft.role() == RoleName.LEADER);

        try (CapturedLog log = new CapturedLog("io.balsa.node")) {
            hosts.await(hosts.host(1).catalogue().drain(1, true));
            hosts.until("the handover", () -> raft.role() != RoleName.LEADER);
            hosts.await(hosts.host(1).catalogue().drain(1, false));
            hosts.until("the return", () -> raft.role() == RoleName.LEADER);

            assertThat(log.containing("of group 1 hands the lead to node"))
                    .satisfiesExactly(
                            line -> assertThat(line).startsWith("node 1 ").contains("because its host is drained"),
                            line -> assertThat(line).endsWith("1, because that host is preferred for the group"));
        }
    }
}
