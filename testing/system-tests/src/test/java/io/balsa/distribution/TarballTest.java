package io.balsa.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.harness.Program;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tarball, unpacked outside the checkout and started through a symbolic link, with no Maven on the path. */
class TarballTest {
    private static final String VERSION = System.getProperty("distribution.version");

    @TempDir
    private static Path folder;

    private static Path home() {
        return folder.resolve("with space/balsa-" + VERSION);
    }

    @BeforeAll
    static void unpack() throws Exception {
        Path tarball = Path.of(
                System.getProperty("repository.root"), "tools/distribution/target/balsa-" + VERSION + ".tar.gz");
        assumeTrue(Files.exists(tarball), "mvn package builds the tarball");
        Path parent = Files.createDirectory(folder.resolve("with space"));
        Program.of("tar", "-xzf", tarball, "-C", parent).run(0);
        Path path = Files.createDirectory(folder.resolve("path"));
        Files.createSymbolicLink(path.resolve("balsa"), path.relativize(home().resolve("bin/balsa")));
        for (String tool : List.of("dirname", "readlink", "sed")) {
            Files.createSymbolicLink(path.resolve(tool), Program.find(tool).orElseThrow());
        }
    }

    @Test
    void theServicesNodeRunsReportsAndStopsWithTheExitCodeThatTheUnitExpects() throws Exception {
        String raft = "127.0.0.1:" + FreePorts.udp(1).getFirst();
        Path file = Files.writeString(
                folder.resolve("node.conf"),
                Files.readString(home().resolve("conf/service.conf")).replace("127.0.0.1:9001", raft)
                        + "balsa { journal.directory = data, server.port = 0, admin.port = 0 }");
        Program node = balsa("node", "--config", file.toString());
        node.awaitOutput("is LEADER");

        assertThat(balsa("status", "--address", raft).assertExit(0)).contains("node 1 leads in term");

        node.process().destroy();
        assertThat(node.assertExit(143)).doesNotContain("SLF4J", "WARNING: ");
        assertThat(home().resolve("share/systemd/balsa.service"))
                .content()
                .containsPattern("SuccessExitStatus=.*143")
                .contains("StartLimitIntervalSec=0");
    }

    @Tag("thorough")
    @Test
    void theVisualizerServesItsPage() throws Exception {
        Program visualizer = balsa("visualize", "--port", "0");
        visualizer.await("its address", () -> visualizer.output().matches("(?s).*open http://\\S+\n.*"));
        URI page = URI.create(visualizer.output().replaceFirst("(?s).*open (http://\\S+)\n.*", "$1"));
        try (InputStream html = page.toURL().openStream()) {
            assertThat(html).asString(StandardCharsets.UTF_8).contains("<title>");
        }
    }

    @Tag("thorough")
    @Test
    void theLauncherKnowsItsVersionAndWhatNeedsACheckout() throws Exception {
        assertThat(balsa("--version").assertExit(0)).startsWith("balsa " + VERSION + "\n");
        assertThat(balsa("simulate", "--help").assertExit(0)).contains("--seeds");
        assertThat(balsa("bench", "jmh").assertExit(2)).contains("run ./balsa bench in a checkout");
    }

    @Tag("thorough")
    @Test
    void aProgramOnTheTypedLayerRunsWithTheLibraries() throws Exception {
        Path program = Files.writeString(folder.resolve("Typed.java"), """
            import io.balsa.typed.Protocol;

            record Add(long amount) {}

            record Get() {}

            void main() {
                IO.println(Protocol.binary(Add.class, Get.class, Long.class).getClass().getName());
            }
            """);
        String java = Path.of(System.getProperty("java.home"), "bin/java").toString();
        String flags = "@" + home().resolve("jvm.args");
        assertThat(Program.of(java, flags, "-cp", home() + "/lib/*", program).run(0))
                .contains("io.balsa.typed.Protocol");
    }

    @Test
    void everyLinkOfTheManualLeadsToAFile() throws IOException {
        Pattern link = Pattern.compile("]\\(([^#):\\s]+)[#)]");
        List<Path> targets = new ArrayList<>();
        try (Stream<Path> files = Files.walk(home())) {
            for (Path page :
                    files.filter(file -> file.toString().endsWith(".md")).toList()) {
                link.matcher(Files.readString(page))
                        .results()
                        .forEach(found ->
                                targets.add(page.resolveSibling(found.group(1)).normalize()));
            }
        }
        assertThat(targets).contains(home().resolve("CHANGELOG.md"), home().resolve("docs/develop/typed.md"));
        assertThat(targets.stream().filter(Files::notExists).distinct())
                .as("linked files that tarball.xml must include")
                .isEmpty();
    }

    @Test
    void theExampleConfigurationsAreValid() {
        for (String name : List.of("node1", "node2", "node3", "host1", "host4", "service")) {
            assertThat(BalsaConfig.load(home().resolve("conf/" + name + ".conf"))
                            .cluster()
                            .nodeId())
                    .isPositive();
        }
    }

    @Tag("thorough")
    @Test
    void bashCompletesCommands() throws Exception {
        String press = "source \"$0\"; COMP_WORDS=(balsa sta); COMP_CWORD=1; _complete_balsa 2>/dev/null;"
                + " echo -n \"${COMPREPLY[@]}\"";
        Path script = home().resolve("share/bash-completion/completions/balsa");
        assertThat(Program.of("bash", "-c", press, script).run(0)).isEqualTo("status");
    }

    @Test
    void theContainerfileCopiesOnlyWhatIsThere() throws IOException {
        List<String> sources = Files.readAllLines(home().resolve("Containerfile")).stream()
                .filter(line -> line.startsWith("COPY "))
                .map(line -> List.of(line.split(" ", -1)))
                .flatMap(words -> words.subList(1, words.size() - 1).stream())
                .toList();
        assertThat(sources)
                .contains("jvm.args")
                .allSatisfy(source -> assertThat(home().resolve(source)).exists());
    }

    /** The tool checks that the program exists, and only warns of an unknown key. */
    @Tag("thorough")
    @Test
    void systemdAcceptsTheUnit() throws Exception {
        String text = Files.readString(home().resolve("share/systemd/balsa.service"));
        Path unit = Files.writeString(
                folder.resolve("balsa.service"), text.replace("/opt/balsa/bin/", folder.resolve("path") + "/"));
        assertThat(Program.optional("systemd-analyze", "verify", "--man=no", unit)
                        .run(0))
                .doesNotContain("balsa.service");
    }

    @Test
    @Tag("thorough")
    void theDemoHolds() throws Exception {
        assertThat(balsa("demo", "--exit").assertExit(0)).contains("all checks passed");
    }

    private Program balsa(String... arguments) {
        return Program.of(folder.resolve("path/balsa"), arguments)
                .in(folder)
                .with(builder -> builder.environment().keySet().retainAll(List.of("JAVA_HOME")))
                .env("PATH", folder.resolve("path"))
                .env("BALSA_JAVA_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC")
                .started();
    }
}
