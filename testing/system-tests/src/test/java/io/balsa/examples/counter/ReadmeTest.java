package io.balsa.examples.counter;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.process.FreePorts;
import io.balsa.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the README and the manual's first page show is what stands here, and it runs as they say. */
class ReadmeTest {
    private static final Path ROOT = Path.of(System.getProperty("repository.root"));
    private static final Path SOURCES = ROOT.resolve("examples/services/src/main/java/io/balsa/examples/counter");
    private static final Pattern PROPERTY = Pattern.compile("<([a-z0-9.-]+\\.version)>(.*?)</");
    private static final Pattern VERSIONED =
            Pattern.compile("<artifactId>(?!my-service)[^<]*</artifactId>\\s*<version>[^<]*</version>");
    private static final int PROMISED_LINES = 25;

    @TempDir
    private Path folder;

    private List<Integer> ports = List.of();

    private String pages = "";

    @BeforeEach
    void read() throws IOException {
        pages = Files.readString(ROOT.resolve("README.md")) + Files.readString(ROOT.resolve("docs/getting-started.md"));
    }

    @Test
    void theReadmeShowsTheSources() throws IOException {
        assertThat(blocks("java"))
                .containsExactly(
                        shown("Counter"), shown("CounterNode"), shown("CounterClient"), shown("CounterCommands"));
        assertThat(blocks("hocon")).containsExactly(Files.readString(ROOT.resolve("examples/starter/node1.conf")));
    }

    @Test
    void aCounterWithSnapshotsTakesTwentyFiveLines() throws IOException {
        assertThat(shown("Counter").lines()).hasSizeLessThanOrEqualTo(PROMISED_LINES);
        assertThat(new Counter().snapshot()).isNotNull();
    }

    /** A project that copies them gets what Balsa itself is built and tested with. */
    @Test
    void theStarterPomHasTheVersionsOfThisBuild() throws IOException {
        String build = withProperties(Files.readString(ROOT.resolve("pom.xml")))
                + Files.readString(ROOT.resolve("addons/bom/pom.xml"));
        String pom = withProperties(Files.readString(ROOT.resolve("examples/starter/pom.xml")));
        List<String> versioned = VERSIONED
                .matcher(pom)
                .results()
                .map(match -> match.group().replace("junit-jupiter", "junit-bom"))
                .toList();
        assertThat(versioned)
                .hasSize(12)
                .allSatisfy(artifact -> assertThat(build).containsIgnoringWhitespaces(artifact));
    }

    @Test
    void threeNodesAndAClientRunAsTheReadmeSays() throws Exception {
        startNodes();

        assertThat(runClient()).contains("added, which makes 5", "the counter is 5");
    }

    @Tag("thorough")
    @Test
    void theClientWorksWhileNodeOneIsStopped() throws Exception {
        Program first = startNodes().getFirst();
        runClient();
        first.process().destroy();
        first.awaitExit();

        assertThat(runClient()).contains("the counter is 10");
    }

    private List<Program> startNodes() throws IOException {
        ports = FreePorts.udp(3);
        String config = onFreePorts(blocks("hocon").getFirst());
        List<Program> nodes = new ArrayList<>();
        for (int id = 1; id <= ports.size(); id++) {
            String own = config.replace("node.id = 1", "node.id = " + id);
            Path file = Files.writeString(folder.resolve("node" + id + ".conf"), own);
            nodes.add(start(Program.JVM_ARGS, CounterNode.class, file.toString()));
        }
        for (Program node : nodes) {
            node.awaitOutput("metrics on http://127.0.0.1:");
        }
        nodes.getFirst()
                .await(
                        "a leader",
                        () -> nodes.stream().anyMatch(node -> node.output().contains("is LEADER")));
        return nodes;
    }

    /** With the arguments that the page gives it. */
    private String runClient() {
        String addresses = onFreePorts(pages.replaceFirst("(?s).*-Drun=\"CounterClient (.*?)\".*", "$1"));
        return start(Program.JVM_ARGS, CounterClient.class, addresses.split(" "))
                .assertExit(0);
    }

    private String onFreePorts(String text) {
        String result = text;
        for (int id = 1; id <= ports.size(); id++) {
            result = result.replace("127.0.0.1:910" + id, address(ports.get(id - 1)));
        }
        return result;
    }

    @Tag("thorough")
    @Test
    void withoutTheFlagsOfTheJvmEachIsNamed() throws Exception {
        Path file =
                Files.writeString(folder.resolve("node.conf"), blocks("hocon").getFirst());
        String missing = "the JVM lacks --add-opens=java.base/jdk.internal.misc=ALL-UNNAMED";
        start("-Xmx64m", CounterNode.class, file.toString()).awaitOutput(missing);
        start("-Xmx64m", CounterClient.class, "127.0.0.1:9101").awaitOutput(missing);
    }

    @Tag("thorough")
    @Test
    void aJvmThatDeniesUnsafeIsNamed() throws Exception {
        Path file =
                Files.writeString(folder.resolve("node.conf"), blocks("hocon").getFirst());
        Path flags = Files.writeString(
                folder.resolve("jvm.args"),
                Files.readString(ROOT.resolve("jvm.args")).replace("=allow", "=deny"));

        start("@" + flags, CounterNode.class, file.toString())
                .awaitOutput("lacks --sun-misc-unsafe-memory-access=allow");
    }

    /** Each property in the place of its name; those of the project itself stay. */
    private static String withProperties(String pom) {
        String version = pom.replaceFirst("(?s).*?<artifactId>balsa</artifactId>\\s*<version>(.*?)</version>.*", "$1");
        String text = pom.replace("${project.version}", version);
        for (MatchResult property : PROPERTY.matcher(pom).results().toList()) {
            text = text.replace("${" + property.group(1) + "}", property.group(2));
        }
        return text;
    }

    private static String address(int port) {
        return "127.0.0.1:" + port;
    }

    /** Without the package, which an embedder's file has not. */
    private static String shown(String type) throws IOException {
        String source = Files.readString(SOURCES.resolve(type + ".java"));
        return source.substring(source.indexOf("import "));
    }

    private List<String> blocks(String language) {
        return Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(pages)
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    private static Program start(String flags, Class<?> main, String... arguments) {
        return Program.plainJava(flags, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", main.getName(), arguments)
                .env("BALSA_LOG_LEVEL", "INFO")
                .started();
    }
}
