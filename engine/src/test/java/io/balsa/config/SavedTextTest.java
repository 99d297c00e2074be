package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigValueFactory;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files as editors save them. */
class SavedTextTest {
    private static final String TEXT = "# größer, 敖韭\nbalsa.node.id = 1\n";

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void everyEncodingWithAByteOrderMarkIsRead(String charset) {
        assertThat(read("\uFEFF" + TEXT, Charset.forName(charset))).isEqualTo(TEXT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", Configs.MINIMAL})
    void utf16WithoutAMarkAtTheStartIsRefused(String before) throws IOException {
        Path file = Files.writeString(directory.resolve("n.conf"), before);
        Files.writeString(file, "# a comment\n", StandardCharsets.UTF_16LE, StandardOpenOption.APPEND);

        assertThatThrownBy(() -> BalsaConfig.load(file)).hasMessageContainingAll("n.conf", "save it as UTF-8");
    }

    @Test
    void aCommentInACodePageHarmsNothing() {
        assertThat(read("# größer\n" + Configs.MINIMAL, StandardCharsets.ISO_8859_1))
                .isEqualTo("# gr\uFFFD\uFFFDer\n" + Configs.MINIMAL);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "denied = [\"client:Müller\"]",
                "denied = [shop, Müller]",
                "feed-readers = [Müller]",
                "password = \"geheim-Müller\""
            })
    void aValueInACodePageIsRefusedWithItsCause(String setting) throws IOException {
        Path file = Files.writeString(
                directory.resolve("n.conf"),
                Configs.MINIMAL + "balsa.security { certificate = a.pem, authorities = b.pem, " + setting + " }",
                Charset.forName("windows-1252"));

        assertThatThrownBy(() -> BalsaConfig.load(file))
                .hasMessageContainingAll("n.conf:4", setting.split(" ", -1)[0], "save the file as UTF-8")
                .hasMessageNotContaining("geheim");
    }

    /** The JVM decodes both by its locale. */
    @Test
    void aValueFromOutsideAFileNamesTheLocale() {
        assertThatThrownBy(() -> Quantities.scalar(ConfigValueFactory.fromAnyRef("M\uFFFDller", "env variables"), ""))
                .hasMessageContaining("LC_ALL=C.UTF-8");
    }

    @Test
    void anEmptyFileIsEmpty() {
        assertThat(read("", StandardCharsets.UTF_8)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"\r", "\r\n"})
    void everyLineEndEndsAComment(String lineEnd) {
        String text = ("# one line\n" + Configs.MINIMAL).replace("\n", lineEnd);
        assertThat(BalsaConfig.parse(text, "n.conf").cluster().nodeId()).isEqualTo(1);
    }

    private static String read(String text, Charset charset) {
        return SavedText.decode(text.getBytes(charset));
    }
}
