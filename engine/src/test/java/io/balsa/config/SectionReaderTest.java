package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The kinds of value that no section of the engine has, but other modules' sections do. */
class SectionReaderTest {
    private final Errors errors = new Errors("n.conf");

    private SectionReader reader(String hocon) {
        Config config = ConfigFactory.parseString("s { " + hocon + " }");

        return new SectionReader(new Source(config.root(), config.root(), errors, Path.of("/etc/balsa")), "s");
    }

    @Test
    void relativePathStartsFromTheFilesDirectory() {
        assertThat(reader("dir = data").path("dir")).isEqualTo(Path.of("/etc/balsa/data"));
        assertThat(reader("dir = /var/data").path("dir")).isEqualTo(Path.of("/var/data"));
    }

    @Test
    void emptyPathIsRejected() {
        SectionReader in = reader("dir = \"\"");
        in.path("dir");
        assertThat(in.isRejected("dir")).isTrue();
    }

    @Test
    void flagIsTrueOrFalse() {
        SectionReader in = reader("a = true, b = off, c = perhaps");
        assertThat(in.flag("a")).isTrue();
        assertThat(in.flag("b")).isFalse();
        in.flag("c");
        assertThat(in.isRejected("c")).isTrue();
    }

    @Test
    void aFlagMayHaveAnyCaseAndBlanks() {
        SectionReader in = reader("a = TRUE, b = False, c = \" Yes \", d = OFF, e = On, f = NO, g = [true]");
        assertThat(Stream.of("a", "b", "c", "d", "e", "f").map(in::flag))
                .containsExactly(true, false, true, false, true, false);
        assertThat(Stream.of("a", "b", "c", "d", "e", "f")).noneMatch(in::isRejected);
        in.flag("g");
        assertThat(in.isRejected("g")).isTrue();
    }

    @Test
    void longIntegerTakesAllOfALong() {
        assertThat(reader("a = 9223372036854775807").longInteger("a", 0, Long.MAX_VALUE))
                .isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void sizesAndDurationsMayHaveFractionsAndBlanks() {
        assertThat(reader("a = 1.5 KiB").bytes("a", 0, 4096)).isEqualTo(1536);
        assertThat(reader("a = 0.5 ms").durationNs("a", 0, 1_000_000)).isEqualTo(500_000);
        assertThat(reader("a = \" 20us \"").durationNs("a", 0, 1_000_000)).isEqualTo(20_000);
    }

    @Test
    void sizeBeyondALongIsRejected() {
        SectionReader in = reader("a = 99999999 YiB");
        in.bytes("a", 0, Long.MAX_VALUE);
        assertThat(in.isRejected("a")).isTrue();
    }

    @Test
    void choiceIgnoresCase() {
        assertThat(reader("a = Low-Latency").choice("a", LoopConfig.Profile.class))
                .isEqualTo(LoopConfig.Profile.LOW_LATENCY);
    }

    @Test
    void keyWithoutADefaultIsAMistakeOfTheSection() {
        assertThatIllegalStateException()
                .isThrownBy(() -> reader("a = 1").text("b"))
                .withMessage("s.b is read but has no line in any reference.conf");
    }

    @Test
    void backslashInAPathIsToldWithTheRightSpelling() {
        reader("dir = \"data\\node-1\"").path("dir");
        assertThat(errors())
                .containsExactly("String:1: s.dir: \"data\\node-1\" has the control character \\n in it;"
                        + " write \"data/node-1\", or \\\\ where a backslash is meant");
    }

    @Test
    void backslashAtTheBeginningIsNoBlank() {
        SectionReader in = reader("dir = \"\\raft\"");
        in.path("dir");
        assertThat(in.isRejected("dir")).isTrue();
    }

    @Test
    void valueInAnotherEncodingNamesTheEncoding() {
        reader("dir = \"gr\uFFFD\uFFFDe\"").path("dir");
        assertThat(errors())
                .containsExactly("String:1: s.dir: \"gr\uFFFD\uFFFDe\" was not saved as UTF-8; save the file as UTF-8");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0.0.0.0", "::1", "[::1]", "node1.example.com"})
    void hostIsANameOrANumber(String host) {
        assertThat(reader("a = \"" + host + "\"").host("a")).isEqualTo(host);
        errors.throwIfAny();
    }

    @ParameterizedTest
    @CsvSource({"h:7001, h", "tcp://h, h", "http://h:7001/, h", "[::1]:7001, [::1]", "redis://[::1]:7001, [::1]"})
    void hostWithMoreThanThatIsToldWhatToWrite(String text, String host) {
        reader("a = \"" + text + "\"").host("a");
        assertThat(errors()).singleElement().asString().contains("write \"" + host + "\" alone");
    }

    private List<String> errors() {
        return catchThrowableOfType(ConfigException.class, errors::throwIfAny).errors();
    }
}
