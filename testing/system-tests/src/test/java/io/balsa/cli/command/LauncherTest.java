package io.balsa.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.harness.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The script {@code balsa}, with a Maven that says how it was called and builds nothing. */
@Tag("thorough")
class LauncherTest {
    private static final Path LAUNCHER = Path.of(System.getProperty("repository.root"), "balsa");

    @TempDir
    private Path folder;

    @BeforeEach
    void makeMaven() throws IOException {
        makeProgram("mvn", "echo \"mvn $* with $MAVEN_OPTS\"");
    }

    @Test
    void benchSaysWhatItTakesAndBuildsNothing() throws Exception {
        assertThat(run(2, "bench")).startsWith("usage: ./balsa bench BENCHMARK").doesNotContain("mvn ", "building");
        assertThat(run(2, "bench", "unheard-of"))
                .startsWith("balsa: there is no 'bench unheard-of'\nusage: ./balsa bench BENCHMARK");
        assertThat(run(0, "bench", "--help")).startsWith("usage: ./balsa bench BENCHMARK");
    }

    @Test
    void mutantsSaysWhatItTakesAndBuildsNothing() throws Exception {
        assertThat(run(0, "mutants", "--help"))
                .startsWith("usage: ./balsa mutants [PART-OF-A-NAME...]")
                .contains("target/mutants.md", "Exit codes")
                .doesNotContain("mvn ");
    }

    @Test
    void aPartOfANameThatNoMutantHasIsNotPassedOverInSilence() throws Exception {
        assertThat(run(2, "mutants", "quorum-off", "unheard-of"))
                .startsWith("balsa: no mutant has 'unheard-of' in its name; there are:\n  ")
                .contains("\n  quorum-off-by-one\n")
                .doesNotContain("mvn ");
        assertThat(run(0, "mutants", "quorum-off")).contains("mvn ", "-Dmutants=quorum-off");
    }

    @Test
    void filesSelectTheMutantsThatEditThemOrAreDefinedInThem() throws Exception {
        Path checkout = Files.createDirectories(folder.resolve("checkout"));
        Path mutants = Files.createDirectories(checkout.resolve("testing/simulator/src/test/resources/mutants"));
        Files.writeString(mutants.resolve("both.mutant"), "file: A.java\nfile: B.java\n");
        Files.writeString(mutants.resolve("second.mutant"), "file: B.java\n");
        String a = Files.createFile(checkout.resolve("A.java")).toString();
        String b = Files.createFile(checkout.resolve("B.java")).toString();
        Path launcher = Files.copy(LAUNCHER, checkout.resolve("balsa"), StandardCopyOption.COPY_ATTRIBUTES);
        assertThat(run(launcher, 0, "mutants", "--files", a)).contains("-Dmutants=both with");
        assertThat(run(launcher, 0, "mutants", "--files", a, b)).contains("-Dmutants=both second with");
        assertThat(run(launcher, 0, "mutants", "--files", mutants + "/second.mutant"))
                .contains("-Dmutants=second with");
    }

    @Test
    void filesThatNoMutantEditsSelectNoneButMustExist() throws Exception {
        assertThat(run(0, "mutants", "--files", LAUNCHER.toString())).isEqualTo("no mutant edits these files\n");
        assertThat(run(0, "mutants", "--files")).isEqualTo("no mutant edits these files\n");
        assertThat(run(2, "mutants", "--files", "Unheard.java")).isEqualTo("balsa: there is no file 'Unheard.java'\n");
    }

    @Test
    void whatIsNoNameOfAMutantButAnOptionIsUnknown() throws Exception {
        assertThat(run(2, "mutants", "--foo"))
                .startsWith("balsa: there is no option '--foo'")
                .hasLineCount(1);
    }

    @Test
    void itRunsWithoutAHomeDirectory() {
        assertThat(Program.of("env", "-u", "HOME", LAUNCHER, "bench", "--help").run(0))
                .startsWith("usage: ");
    }

    @Test
    void formatTakesNothing() throws Exception {
        assertThat(run(2, "format", "foo"))
                .startsWith("balsa: format takes nothing, not 'foo'")
                .doesNotContain("mvn ");
        assertThat(run(0, "format", "--help"))
                .startsWith("usage: ./balsa format")
                .doesNotContain("mvn ");
    }

    @Test
    void mavenEndsWithoutEscapeCodes() throws Exception {
        assertThat(run(0, "format")).contains("mvn -B -q ", "with -Djansi.noreset=true");
    }

    /** A second of the launcher takes no time here, and Maven waits for twelve of them, 20 s at most. */
    @Test
    void aLongBuildSaysHowLongItHasBeenGoingOn() throws Exception {
        Path ticks = Files.createFile(folder.resolve("ticks"));
        makeProgram("sleep", "echo tick >>" + ticks);
        makeProgram(
                "mvn", "for i in $(seq 400); do [ $(wc -l <" + ticks + ") -lt 12 ] || exit 0; /bin/sleep 0.05; done");
        Path checkout = Files.createDirectories(folder.resolve("checkout"));
        Files.createDirectories(checkout.resolve("testing/simulator/target"));
        Path launcher = Files.copy(LAUNCHER, checkout.resolve("balsa"), StandardCopyOption.COPY_ATTRIBUTES);
        assertThat(run(launcher, 1, "simulate"))
                .startsWith("balsa: building simulator")
                .contains("balsa: still building simulator, for 10 s so far\n");
    }

    @Test
    void theJarOfABuildThatDidNotFinishIsNotRun() throws Exception {
        Path checkout = Files.createDirectories(folder.resolve("checkout"));
        Files.createDirectories(checkout.resolve("testing/simulator/target"));
        Path launcher = Files.copy(LAUNCHER, checkout.resolve("balsa"), StandardCopyOption.COPY_ATTRIBUTES);
        makeProgram("mvn", "echo half >testing/simulator/target/balsa-simulator.jar; exit 1");
        assertThat(run(launcher, 2, "simulate")).contains("the build failed");
        assertThat(run(launcher, 2, "simulate")).startsWith("balsa: building simulator");
    }

    private void makeProgram(String name, String script) throws IOException {
        Path program = Files.writeString(folder.resolve(name), "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    }

    /** @return what it printed */
    private String run(int exitCode, String... arguments) {
        return run(LAUNCHER, exitCode, arguments);
    }

    private String run(Path launcher, int exitCode, String... arguments) {
        return Program.of(launcher, arguments)
                .env("PATH", folder + File.pathSeparator + System.getenv("PATH"))
                .run(exitCode);
    }
}
