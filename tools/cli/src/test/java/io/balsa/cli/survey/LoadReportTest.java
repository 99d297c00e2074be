package io.balsa.cli.survey;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

class LoadReportTest {

    @Test
    void membersAreListedByTheirIds() {
        assertThat(LoadReport.lines(List.of(), "node")).isEmpty();
        assertThat(LoadReport.lines(LoadReport.of(Stream.of(member(2, 0, 0), member(1, 41, 0))), "node"))
                .containsExactly("state machine utilization: node 1 41%, node 2 0%");
    }

    @Test
    void theAdviceDependsOnTheUtilization() {
        assertThat(LoadReport.lines(LoadReport.of(Stream.of(member(1, 97, 1200))), "node"))
                .endsWith("node 1 is refusing calls for overload (1,200/s), so callers wait or get BUSY. If this lasts,"
                        + " send less, or make commands and queries cheaper: see docs/sizing.md#capacity-and-overload");
        assertThat(LoadReport.lines(List.of(new LoadReport(2, 5, 7, "orders", 0, 0, LoadReport.Latency.NONE)), "host")
                        .getLast())
                .startsWith("host 2 is refusing calls for overload (7/s, most in group orders)")
                .contains("disks and network");
    }

    @Test
    void timersHaveTheirShareAndALineWhileTheyAreBehind() {
        NodeInfo leader = new NodeInfo(Map.of(
                "node_id",
                "1",
                "utilization_percent",
                "92",
                "timer_utilization_percent",
                "88",
                "timers_behind_ms",
                "12340"));

        assertThat(LoadReport.lines(LoadReport.of(Stream.of(leader, member(2, 4, 0))), "node"))
                .containsExactly(
                        "state machine utilization: node 1 92% (timers 88%), node 2 4%",
                        "timers on node 1 are 12.3 s behind, and so is the cluster time. If this lasts, make them"
                                + " fewer or cheaper: see docs/develop/state-machine.md#timers-under-load");
    }

    @Test
    void aMemberThatHasCommittedCommandsShowsTheirLatency() {
        NodeInfo leader = NodeInfo.parse("node_id:1\r\ncommit_latency_samples:8123\r\ncommit_latency_p50_us:412\r\n"
                + "commit_latency_p99_us:1900\r\ncommit_latency_max_us:31004");
        List<LoadReport> members = LoadReport.of(Stream.of(leader, member(2, 0, 0)));

        assertThat(LoadReport.lines(members, "node"))
                .containsExactly(
                        "state machine utilization: node 1 0%, node 2 0%",
                        "commit latency on node 1: p50 0.412 ms, p99 1.900 ms, max 31.004 ms (8123 samples in the last"
                                + " 10 to 20 s)");
        assertThat(new JsonMapper().writeValueAsString(members))
                .contains(
                        "\"commitLatency\":{\"samples\":8123,\"p50Us\":412,\"p99Us\":1900,\"maxUs\":31004}",
                        "\"commitLatency\":{\"samples\":0,\"p50Us\":-1,\"p99Us\":-1,\"maxUs\":-1}");
    }

    @Test
    void aHostThatAnswersTwiceIsListedOnce() {
        assertThat(LoadReport.of(Stream.of(member(1, 40, 0), member(1, 41, 0)))).hasSize(1);
    }

    private static NodeInfo member(int id, int percent, int refusals) {
        return new NodeInfo(
                Map.of("node_id", "" + id, "utilization_percent", "" + percent, "refusals_per_second", "" + refusals));
    }
}
