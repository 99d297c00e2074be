package io.balsa.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The classes that the manual prints are the ones that this module builds and tests, without their packages and tiers. */
class ManualSourcesTest {
    private static final Path ROOT = Path.of(System.getProperty("repository.root"));
    private static final String COUNTER_TEST = "test/java/io/balsa/examples/counter/CounterTest.java";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "main/java/io/balsa/examples/counter/ByteCounter.java",
                "test/java/io/balsa/examples/counter/CounterUnitTest.java"
            })
    void onePageShowsTheSource(String file) throws IOException {
        String block = "```java\n" + shown(file) + "```\n";
        int pagesWithBlock = 0;
        for (Path page : pages()) {
            pagesWithBlock += Files.readString(page).contains(block) ? 1 : 0;
        }
        assertThat(pagesWithBlock).as("pages under docs/ that show %s", file).isOne();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "main/java/io/balsa/examples/counter/OnceCounter.java",
                "main/java/io/balsa/examples/ticker/Ticker.java",
                "main/java/io/balsa/examples/ticker/PriceClient.java",
                COUNTER_TEST
            })
    void aPageLinksToTheSource(String file) throws IOException {
        assertThat(pages())
                .anySatisfy(page -> assertThat(page).content().contains("(../../examples/services/src/" + file + ")"));
    }

    @Test
    void aSimulatorTestTakesAtMostFortyLines() throws IOException {
        assertThat(shown(COUNTER_TEST).lines().filter(line -> !line.isBlank() && !line.startsWith("import ")))
                .hasSizeLessThanOrEqualTo(40);
    }

    @Test
    void theManualShowsTheBanksExportWhichTakesAtMostTenLines() throws IOException {
        String server = shown("main/java/io/balsa/examples/http/BankServer.java");
        int start = server.indexOf("    static JdbcExporter export(");
        String export = server.substring(start, server.indexOf("\n    }\n", start) + "\n    }".length());

        assertThat(export.lines()).hasSizeLessThanOrEqualTo(10);
        assertThat(ROOT.resolve("docs/develop/embedding.md")).content().contains(export);
    }

    private static String shown(String file) throws IOException {
        String source = Files.readString(ROOT.resolve("examples/services/src").resolve(file));
        return source.substring(source.indexOf("import "))
                .replace("import org.junit.jupiter.api.Tag;\n", "")
                .replace("@Tag(\"thorough\")\n", "");
    }

    private static List<Path> pages() throws IOException {
        try (Stream<Path> files = Files.walk(ROOT.resolve("docs"))) {
            return files.filter(file -> file.toString().endsWith(".md")).toList();
        }
    }
}
