package io.balsa.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.benchmarks.command.ReportFiles;
import io.balsa.benchmarks.peer.Cost;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** A sweep reports every rate and accounts for every call, however well the peer does. */
class SweepRunTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int load(String arguments) {
        return new CommandLine(new LoadCommand())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(arguments.split(" "));
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "--processes --tls --clients 3 --reads 50",
                "--single --place embedded",
                "--single --mode low-latency --clients 2",
                "--peer aeron"
            })
    void everyCallHasOneOutcome(String layout, @TempDir Path directory) throws Exception {
        Path file = directory.resolve("run.json");
        int exit = load("--sweep --cost 2000 --cost-kind wait --shares 10,0.5 --warmup 0 --seconds 2 --timeout 1500"
                + " --recovery 2 --report " + file + " " + layout);

        assertThat(err.toString()).isEmpty();
        assertThat(exit).isZero();
        assertThat(out.toString()).contains("waits for 2000 us", "capacity: ", "recovery s");
        assertThat(directory.resolve("run-share-0.5.hdr")).exists();
        SweepReport report = ReportFiles.read(file, SweepReport.class);
        assertThat(report.workload().cost()).isEqualTo(new Cost(2000, true));
        assertThat(report.rates()).extracting(SweepReport.Rate::share).containsExactly(10.0, 0.5);
        assertThat(report.rates().getFirst().recoveryS() != null
                        || report.rates().getLast().isNewCluster())
                .as("a cluster that has not recovered is replaced")
                .isTrue();
        for (SweepReport.Rate rate : report.rates()) {
            requireAccounted(rate.load());
            requireAccounted(rate.bystander());
        }
    }

    private static void requireAccounted(SweepReport.Calls calls) {
        long failed = Stream.concat(calls.refused().values().stream(), calls.unknown().values().stream())
                .mapToLong(Long::longValue)
                .sum();
        assertThat(calls.sent()).isPositive().isEqualTo(calls.answered() + failed);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --cost -1                                      | --cost is 0 to 1000000
        --cost 200 --peer floor                        | need --peer balsa or aeron
        --cost 200 --cost-kind wiat                    | there are compute, wait
        --cost-kind wait                               | needs a --cost
        --shares 2                                     | need --sweep
        --sweep --peer typed                           | need --peer balsa or aeron
        --sweep --cost 10001                           | 10000 microseconds with --sweep
        --sweep --shares 1,0                           | --shares are above 0
        --sweep --shares NaN                           | --shares are above 0
        --sweep --timeout 0                            | --timeout is 1 to
        --sweep --recovery 5                           | longer than --timeout
        --sweep --rate 100                             | --shares selects its rates
        --sweep --window 1,2                           | more than one --window
        --sweep --window 0                             | a window is 1 to
        --sweep --cold 1                               | cannot be combined
        --sweep --idle-clients 1                       | cannot be combined
        --sweep --clients 0                            | --clients is 1 to
        --sweep --clients 2 --place embedded           | --place remote
        --sweep --clients 2 --peer aeron               | --clients needs --peer balsa
        --sweep --reads 100 --peer aeron               | no reads outside its log
        --sweep --tls --peer aeron                     | leave out --tls
        --sweep --set balsa.limits.submit-timeout=1s   | use --timeout
        """)
    void optionsThatDoNotFitAreRefused(String arguments, String message) {
        assertThat(load(arguments)).isEqualTo(2);
        assertThat(err.toString()).contains(message);
    }
}
