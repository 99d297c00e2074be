package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An embedder's own keys, read by its program and by a tool that lacks its classes. */
public class EmbedderSectionsTest {
    @TempDir
    private Path folder;

    private final List<String> skipped = new ArrayList<>();

    public record Book(int depth) {}

    public static class AtTheTop implements ConfigSection<Book> {
        @Override
        public String path() {
            return "book";
        }

        @Override
        public Class<Book> type() {
            return Book.class;
        }

        @Override
        public Book read(SectionReader in) {
            return new Book(in.integer("depth", 1, 100));
        }
    }

    public static final class UnderBalsa extends AtTheTop {
        @Override
        public String path() {
            return "balsa.book";
        }
    }

    public static final class Nested extends AtTheTop {
        @Override
        public String path() {
            return "com.acme.book";
        }
    }

    public static final class NearBalsa extends AtTheTop {
        @Override
        public String path() {
            return "salsa";
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {AtTheTop.class, UnderBalsa.class, Nested.class, NearBalsa.class})
    void aSectionMayLieAnywhere(Class<? extends AtTheTop> type) throws Exception {
        String path = type.getConstructor().newInstance().path();
        Files.writeString(folder.resolve("reference.conf"), path + ".depth = 10\ncom.other = ${MISSING}\n");
        Path services = Files.createDirectories(folder.resolve("META-INF/services"));
        Files.writeString(services.resolve(ConfigSection.class.getName()), type.getName());
        try (URLClassLoader jar = new URLClassLoader(new URL[] {folder.toUri().toURL()}, type.getClassLoader())) {
            BalsaConfig defaults = new BalsaConfig(ConfigFile.text(Configs.MINIMAL, "n.conf"), Schema.of(jar), null);
            assertThat(defaults.section(Book.class)).isEqualTo(new Book(10));

            BalsaConfig set = defaults.with(path + ".depth = 7\ncom.acme.unrelated = 1");
            assertThat(set.section(Book.class)).isEqualTo(new Book(7));
            assertThat(set.settings()).contains(new Setting(path + ".depth", "7", "override:1", false));

            Schema schema = Schema.of(jar);
            assertThat(schema.isOutsideBalsa(path + ".depth"))
                    .as("may be a system property")
                    .isEqualTo(type != UnderBalsa.class);
            assertThat(schema.isOutsideBalsa(path + ".other")).isFalse();

            assertThatExceptionOfType(ConfigException.class)
                    .isThrownBy(() -> defaults.with(path + ".dept = 7"))
                    .withMessage("override:1: %s.dept: is not a known key; did you mean \"%s.depth\"?", path, path);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ${java.io.tmpdir}"/book"  |                    | TMP/book
        ${?java.io.tmpdir}"/book" |                    | TMP/book
        ${app.books}              |                    | /srv/books
        ${app.books}              | app.base = /mnt    | /mnt/books
        ${app.scratch}            |                    | TMP/1
        a, book.title = ${?NO_SUCH_LIST[]} |           | a
        ${only.in.file}           | only.in.file = x   | x
        ${?only.in.file}          | book.title = y     | y
        ${?limits.max-clients}x   | limits.max-clients = 5 | 5x
        """)
    void defaultsResolveAsInTypesafeConfig(String value, @Nullable String line, String expected) throws Exception {
        List<Setting> settings = withDefaults("book.title = " + value, line == null ? "" : line);

        assertThat(settings)
                .filteredOn(setting -> setting.key().equals("book.title"))
                .extracting(Setting::value)
                .containsExactly('"' + expected.replace("TMP", System.getProperty("java.io.tmpdir")) + '"');
        assertThat(settings).allMatch(setting -> setting.key().matches("(balsa|book)\\..*"));
    }

    @Test
    void aDefaultThatCannotBeResolvedIsAnErrorOfTheConfiguration() {
        assertThatExceptionOfType(ConfigException.class)
                .isThrownBy(() -> withDefaults("book.title = ${only.in.file}", ""))
                .withMessageContainingAll("reference.conf:", "${only.in.file}");
    }

    @Test
    void aSectionWithDefaultsIsTheApplicationsAlsoUnderANameOfBalsa() throws Exception {
        assertThat(withDefaults("limits.max-clients = 1", "limits.max-clients = 5"))
                .contains(new Setting("balsa.limits.max-clients", "1024", "default", true));
    }

    private List<Setting> withDefaults(String defaults, String lines) throws IOException {
        Files.writeString(folder.resolve("reference.conf"), """
            book.depth = 10
            app { base = /srv, books = ${app.base}/books, scratch = ${java.io.tmpdir}/${balsa.node.id} }
            app.unused = ${MISSING}
            """ + defaults);
        Path services = Files.createDirectories(folder.resolve("META-INF/services"));
        Files.writeString(services.resolve(ConfigSection.class.getName()), AtTheTop.class.getName());
        try (URLClassLoader jar = new URLClassLoader(
                new URL[] {folder.toUri().toURL()}, getClass().getClassLoader())) {
            return new BalsaConfig(ConfigFile.text(Configs.MINIMAL + lines, "n.conf"), Schema.of(jar), null).settings();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"kafka.server.host = a", "balance.limit = 1", "calls = 3", "sales.node.name = x"})
    void aNameThatOnlyResemblesBalsaIsTheEmbedders(String line) {
        assertThat(Configs.with(line).cluster().nodeId()).isOne();
    }

    @Test
    void aToolSkipsUnknownSectionsAndNamesThem() throws IOException {
        BalsaConfig config = asTool("""
            balsa.book { depth = 5, password = ${NO_SUCH_VARIABLE_ANYWHERE} }
            balsa.store.directory = books
            database.password = ${NO_SUCH_VARIABLE_ANYWHERE}
            shared.window = 9
            balsa.raft.window-messages = ${shared.window}
            balsa.node.id = ${?NO_SUCH_VARIABLE_ANYWHERE}
            """);
        assertThat(skipped).containsExactly("balsa.book", "balsa.store");
        assertThat(config.raft().windowMessages()).isEqualTo(9);
        assertThat(config.cluster().nodeId()).isOne();
        assertThat(config.with("balsa.node.id = 2").cluster().nodeId()).isEqualTo(2);
        assertThat(config.settings()).noneMatch(setting -> setting.key().contains("book"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "balsa.raft.electon-timeout = 1s",
                "balsa.rafft.a = 1",
                "balsa.rfat.a = 1",
                "balsa.RAFT.a = 1",
                "balsa.snaphsot.interval = 1h",
                "balsa.election-timeout = 1s",
                "blasa.raft.window-messages = 9",
                "bolso.raft.window-messages = 9",
                "balsa { \"raft.x\" { a = 1 } }",
                "balsa.raft.window-messages = ${NO_SUCH_VARIABLE_ANYWHERE}",
                "balsa.raft = ${NO_SUCH_VARIABLE_ANYWHERE}",
                "balsa = ${NO_SUCH_VARIABLE_ANYWHERE}"
            })
    void aToolStillRefusesMistakesInBalsasOwnKeys(String line) {
        assertThatExceptionOfType(ConfigException.class)
                .isThrownBy(() -> asTool(line + "\nbalsa.book.depth = 5"))
                .withMessageContaining("node.conf:4: ");
    }

    private BalsaConfig asTool(String more) throws IOException {
        Path file = Files.writeString(folder.resolve("node.conf"), Configs.MINIMAL + more);
        return BalsaConfig.loadSkippingUnknownSections(file, skipped::add);
    }
}
