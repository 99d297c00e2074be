package io.balsa.benchmarks.rows;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.benchmarks.NeedsPeers;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Rows run, for a moment: what the numbers are is nobody's business here. */
class RowsRunTest {
    @TempDir
    private Path directory;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int rows(String arguments) {
        return new CommandLine(new RowsCommand())
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(arguments.split(" "));
    }

    @Tag("thorough")
    @Test
    void aFollowerThatCatchesUpIsMeasured() throws Exception {
        requireFinding("catch-up", "answered meanwhile, % of --rate");
    }

    @Tag("thorough")
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "start         | first answer, ms, p50",
                "replay        | replayed by each, MiB/s",
                "snapshot      | 1, a follower writes, p99.9 us",
                "join          | it has the state after, ms at most",
                "slow-follower | one follower stopped, p99 us",
                "memory        | node 2, mapped MiB",
                "idle          | all nodes, % of one processor",
                "join-killed   | kills before it was whole",
                "feed          | due to delivered, p99 us",
                "messages      | to 3 sessions, received/s",
                "events        | after the result, p99 us",
                "timeline      | second of the kill, p99 us",
                "soak          | minute 2, p99.9 us"
            })
    void anyOtherRowFindsSomething(String row, String finding) throws Exception {
        requireFinding(row, finding);
    }

    @Tag("thorough")
    @Test
    void everyPartOfTheRowOfGroupsFindsSomething() {
        int exit = rows("groups --groups 30 --active 10 --warmup 1 --seconds 1 --rate 300"
                + " --set balsa.raft.priority-transfer-delay=1s");
        assertThat(err.toString()).isEmpty();
        assertThat(exit).isZero();
        assertThat(out.toString())
                .contains(
                        "idle, heap KiB/replica",
                        "block, elections",
                        "kill, all groups have leaders",
                        "fsync, acknowledged and none lost",
                        "page-cache, 10 x window 1, commands/s");
        assertThat(ProcessHandle.current().descendants()).isEmpty();
    }

    private void requireFinding(String row, String finding) throws Exception {
        Path report = directory.resolve("rows.json");
        int exit = rows(
                row + " --mb 1 --warmup 1 --seconds 1 --minutes 2 --minute 1 --times 1 --rate 50 --sessions 3 --report "
                        + report);
        assertThat(err.toString()).isEmpty();
        assertThat(exit).isZero();
        assertThat(out.toString()).contains("balanced, fsync", "\n" + row + "\n", finding);
        assertThat(Files.readString(report)).contains("\"" + row + "\"", "\"" + finding + "\"");
        assertThat(ProcessHandle.current().descendants()).isEmpty();
    }

    @Test
    @NeedsPeers
    void whatMakesNoSenseIsSaid() {
        for (String wrong : new String[] {
            "nap",
            "idle --peer jraft",
            "idle --mode fast",
            "soak --minutes 0",
            "groups --parts nap",
            "groups --groups 2"
        }) {
            assertThat(rows(wrong)).as(wrong).isEqualTo(2);
        }
        assertThat(err.toString()).contains("slow-follower", "jraft runs only under bench load");
    }
}
