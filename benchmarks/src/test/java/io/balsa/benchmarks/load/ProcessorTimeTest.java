package io.balsa.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.benchmarks.command.ReportFiles;
import io.balsa.benchmarks.peer.NodeWork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessorTimeTest {
    private static final List<NodeWork> BEFORE =
            List.of(new NodeWork(5_000, 10, 0), new NodeWork(7_000, 10, 99), new NodeWork(9_000, 10, 0));

    @Test
    void eachNodesTimeInTheIntervalIsDividedByWhatItApplied() {
        List<NodeWork> after =
                List.of(new NodeWork(205_000, 110, 0), new NodeWork(507_000, 110, 99), new NodeWork(209_000, 60, 0));

        assertThat(ProcessorTime.between(BEFORE, after, 150_000, 100, 0)).isEqualTo(new ProcessorTime(5.0, 3.0, 1.5));
    }

    @Test
    void readsCountForEveryNode() {
        List<NodeWork> after =
                List.of(new NodeWork(105_000, 10, 0), new NodeWork(507_000, 10, 99), new NodeWork(109_000, 10, 0));

        assertThat(ProcessorTime.between(BEFORE, after, 150_000, 100, 100)).isEqualTo(new ProcessorTime(5.0, 1.0, 1.5));
    }

    @Test
    void anElectionLeavesOnlyTheClientsTime() {
        List<NodeWork> after =
                List.of(new NodeWork(205_000, 110, 120), new NodeWork(507_000, 110, 0), new NodeWork(209_000, 110, 0));

        assertThat(ProcessorTime.between(BEFORE, after, 150_000, 100, 0)).isEqualTo(new ProcessorTime(null, null, 1.5));
    }

    @Test
    void nodesInTheClientsProcessHaveNoTimesOfTheirOwn() {
        assertThat(ProcessorTime.between(List.of(), List.of(), 150_000, 100, 0)).isNull();
    }

    @Test
    void aReportWithoutTheseTimesIsRead(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("pace.json"), """
            {"pace": "window-1", "ratePerSec": 0, "throughput": 10.0, "valid": true, "isWarm": true, "cpuUs": 3.0,
             "allocatedBytes": null, "p50Us": 1.0, "p99Us": 2.0, "p999Us": 3.0, "maxUs": 4.0, "busiestUs": null,
             "diskBytes": null, "syncs": null, "curve": []}
            """);

        LoadReport.PaceReport pace = ReportFiles.read(file, LoadReport.PaceReport.class);

        assertThat(pace.cpuUs()).isEqualTo(3);
        assertThat(pace.byProcess()).isNull();
    }
}
