package io.balsa.simulator.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.mutant.MemoryCompiler;
import io.balsa.simulator.mutant.Mutant;
import io.balsa.simulator.mutant.MutantWorld;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SimulateHostsTest {
    private static final String SEED_WITH_HOSTS = Integer.toString(Campaign.SEEDS_PER_HOST_RUN);

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(bytes, true, UTF_8);

    private String run(int exitCode, String... arguments) throws InterruptedException {
        bytes.reset();
        assertThat(Simulate.run(out, out, arguments)).as("%s", bytes).isEqualTo(exitCode);
        return bytes.toString(UTF_8);
    }

    @Test
    void someSeedsRunHostsTooUnlessTheClusterSizeIsGiven() throws InterruptedException {
        assertThat(run(0, "--from", SEED_WITH_HOSTS, "--seeds", "2"))
                .contains("2 seeds,", "hosts: 1 seeds,", "no failure")
                .containsPattern("(?m)^LIVE_LEADER +[1-9]\\d* +\\d+$");
        assertThat(run(0, "--from", SEED_WITH_HOSTS, "--seeds", "1", "--nodes", "1"))
                .doesNotContain("hosts");
    }

    @Tag("thorough")
    @Test
    void aReplayPrintsTheEventsAndIsTheSameEachTime() throws InterruptedException {
        String first = run(0, "--hosts", "--replay", "3");
        assertThat(first)
                .contains("host 1 starts", "is LEADER in term 1 [group 1]", "settled", "all is well; trace hash ");
        assertThat(run(0, "--hosts", "--replay", "3")).isEqualTo(first);
    }

    @Tag("thorough")
    @Test
    void aFailureNamesItsCheckAndHowToReplayIt() throws ReflectiveOperationException {
        Mutant mutant = Mutant.all().stream()
                .filter(one -> one.name().equals("host-sleeps-through-a-timer"))
                .findFirst()
                .orElseThrow();
        String[] arguments = {"--hosts", "--from", Integer.toString(mutant.seed()), "--seeds", "100"};
        Object exitCode = new MutantWorld(MemoryCompiler.compile(mutant.sources()))
                .loadClass(Simulate.class.getName())
                .getMethod("run", PrintStream.class, PrintStream.class, String[].class)
                .invoke(null, out, out, arguments);
        assertThat(exitCode).isEqualTo(1);
        assertThat(bytes.toString(UTF_8))
                .contains("of the hosts FAILED (SETTLES)", "./balsa simulate --hosts --replay ")
                .doesNotContain("no failure");
    }

    @Test
    void aPlanRunsOnHostsUnlessAnActionDoesNotApply() throws InterruptedException {
        assertThat(run(0, "--hosts", "--plan", "seed=7 safety-ms=4000; 2s crash node=2"))
                .contains("--- crash node=2", "[group 2]", "all is well");
        assertThat(run(2, "--hosts", "--plan", "seed=7; 2s add node=4"))
                .contains("leave out '2.000s add node=4': the catalogue decides");
    }

    @Test
    void optionsOfNodesAreRefused() throws InterruptedException {
        assertThat(run(2, "--hosts", "--nodes", "3")).contains("--hosts takes only");
    }
}
