package io.balsa.examples.counter;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.benchmarks.Main;
import io.balsa.harness.Program;
import io.balsa.manual.Javac;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The README's counter is measured with the first page's command, in real forks, and compared with the file in the page on tuning. */
@Tag("thorough")
class MeasuredCounterTest {
    private static final Path ROOT = Path.of(System.getProperty("repository.root"));
    private static final String FIRST_PAGE = "docs/getting-started.md";
    private static final String JAVA = "(?s)```java\n(.*?)```";

    @TempDir
    private Path project;

    @Test
    void aChangedKeyShowsInTheComparison() throws IOException {
        Path target = Files.createDirectory(project.resolve("target"));
        List<String> sources = new ArrayList<>(find("README.md", JAVA));
        sources.addAll(find(FIRST_PAGE, JAVA));
        Path classes = Javac.compile(Files.createDirectory(project.resolve("build")), sources);
        Files.move(classes, target.resolve("classes"));
        Files.copy(ROOT.resolve("examples/starter/node1.conf"), project.resolve("node1.conf"));
        Files.writeString(
                project.resolve("tuned.conf"),
                find("docs/tuning.md", "(?s)```hocon\n(# tuned.conf\n.*?)```").getFirst());
        String command = find(FIRST_PAGE, "(?m)^\\.\\./balsa/balsa bench (commit .*)$")
                        .getFirst() + " --compare tuned.conf --forks 2 --warmup 1 --seconds 1 --rate 200";

        String output = Program.plainJava(
                        Program.JVM_ARGS, "-XX:TieredStopAtLevel=1", Main.class.getName(), command.split(" "))
                .in(project)
                .started()
                .assertExit(0, Duration.ofMinutes(10));

        assertThat(output)
                .contains("Counter with the commands of CounterCommands", "A is node1.conf: 3 nodes in one JVM, fsync")
                .contains("balsa.journal.max-sync-delay is \"1 ms\" in A, and \"0ms\" in B")
                .containsSubsequence(
                        "1 of 2: node1.conf", "1 of 2: tuned.conf", "2 of 2: node1.conf", "2 of 2: tuned.conf")
                .containsPattern("(?m)^ +200 +A +[1-9].*\n +200 +B +[1-9].*\n +B/A +\\d")
                .containsPattern("(?m)^ +peak +A +[1-9].*\n +peak +B +[1-9].*\n +B/A +\\d")
                .containsPattern("(?m)^ +200 +p50 B( +[\\d,]+){8}$")
                .containsPattern("(?m)^ +200 +B +[\\d,]+ +command: ")
                .doesNotContain("rejected");
        assertThat(project.resolve("data")).doesNotExist();
    }

    private static List<String> find(String page, String pattern) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(ROOT.resolve(page)))
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
