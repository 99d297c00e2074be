package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.CapturedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Text that is valid HOCON, but does not set what its author meant to set. */
class IgnoredSettingsTest {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        security { mode = require }                          | balsa.security.mode
        security { mode = Prefer, realm = shop }             | balsa.security.mode
        mode = require                                       | balsa.security.mode
        tls = require, security.mode = ${tls}                | balsa.security.mode
        security { mode = require, mode = ${?NO_SUCH_MODE} } | balsa.security.mode
        raft.election-timeout = 9s                           | balsa.raft.election-timeout
        "raft.election-timeout" = 9s                         | balsa.raft.election-timeout
        raft { election-timeout = 9s, hartbeat-interval = 1s } | balsa.raft.election-timeout
        raft.election-timeout = 9s # ${raft.election-timeout} | balsa.raft.election-timeout
        raft.election-timeout = ${?NO_SUCH_VARIABLE_ANYWHERE} | balsa.raft.election-timeout
        security.denied += shop                              | balsa.security.denied
        limits.max-clients = 5, balsa.limits.max-clients = 6 | balsa.limits.max-clients
        """)
    void aKeyOutsideBalsaIsAnErrorThatShowsItsPlace(String line, String place) throws IOException {
        assertThat(Configs.errorsWith(line))
                .singleElement()
                .asString()
                .startsWith("n.conf:4: ")
                .contains("outside the section balsa", "write " + place);
        Path file = write("node.conf", Configs.MINIMAL + line);
        assertThatThrownBy(() -> BalsaConfig.loadForCheck(file, _ -> {})).hasMessageContaining("write " + place);
        assertThatThrownBy(() -> Configs.with("").with(line)).hasMessageContaining("write " + place);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "admin { port = 8080, user = root }",
                "security { mode = oauth, issuer = x }",
                "port = 8080, name = shop, timeout = 5s, directory = /a//b",
                "host = \"10.0.0.1\"",
                "login = oauth, security { mode = ${login}, issuer = x }",
                "app.home = ${?user.home}",
                "node.id = 2, balsa.node.id = ${node.id}",
                "raft.election-timeout = 9s, balsa.raft.election-timeout = ${raft.election-timeout}",
                "raft.election-timeout = 9s, balsa.raft = ${raft}",
                "raft.window-messages = 9, app.window = ${?raft.window-messages}",
                "balsa.cluster.name = test//a comment"
            })
    void anApplicationsSectionsAndVariablesLoadInSilence(String line) {
        assertThat(warningsOf(line)).isEmpty();
    }

    /** The application may have defaults for the section, which only its own class path shows. */
    @ParameterizedTest
    @ValueSource(strings = {"limits.max-clients = 5", "warm-up.directory = pages", "security.mode = require"})
    void aToolReadsAFileWithAKeyOutsideBalsa(String line) throws IOException {
        Path file = write("node.conf", Configs.MINIMAL + line);

        BalsaConfig config = BalsaConfig.loadSkippingUnknownSections(file, _ -> {});

        assertThat(config.warnings()).singleElement().asString().contains("outside the section balsa");
        assertThat(config.with("balsa.raft.election-timeout = 1s").warnings()).isEqualTo(config.warnings());
    }

    @Test
    void aVariableStaysOneWhenAUrlUsesIt() throws IOException {
        Path use = write("use.conf", "balsa.raft.election-timeout = ${raft.election-timeout}");

        BalsaConfig config = Configs.with("raft.election-timeout = 9s\ninclude url(\"" + use.toUri() + "\")");

        assertThat(config.raft().electionTimeoutNs()).isEqualTo(9_000_000_000L);
    }

    @Test
    void aVariableStaysOneWhenItIsIncludedOrItsUseIsOverridden() throws IOException {
        write("use.conf", "balsa.raft.election-timeout = ${raft.election-timeout}");
        Path file = write("node.conf", Configs.MINIMAL + "raft.election-timeout = 9s\ninclude \"use.conf\"");

        BalsaConfig config = BalsaConfig.load(file);

        assertThat(config.raft().electionTimeoutNs()).isEqualTo(9_000_000_000L);
        assertThat(config.resolved().raft()).isEqualTo(config.raft());
        assertThat(config.with("balsa.raft.election-timeout = 1s").raft().electionTimeoutNs())
                .isEqualTo(1_000_000_000L);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        admin.port = 9187                           | balsa.admin.port
        limits { max-clients = 5, max-upload = 1M } | balsa.limits.max-clients
        election-timeout = 9s                       | balsa.raft.election-timeout
        denied += shop                              | balsa.security.denied
        """)
    void aKeyThatMayBeTheApplicationsLoadsWithAWarning(String line, String place) {
        assertThat(warningsOf(line)).singleElement().asString().contains("n.conf:4: ", "write " + place);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "balsa.warm-up.directory = /var/lib//orders",
                "balsa.warm-up { directory = /var/lib//orders\n}",
                "base = /var/lib//orders\nbalsa.warm-up.directory = ${base}",
                "balsa.warm-up.directory = ${base}//orders\nbase = /var/lib"
            })
    void aCommentInAPathIsNamed(String lines) {
        assertThat(Configs.errorsWith(lines))
                .singleElement()
                .asString()
                .contains("n.conf:4: ", "// begins a comment", "double quotes");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"/var//lib\"", "/var/lib // orders", "/var/lib //orders", "\"/var/lib\"//orders"})
    void aPathInQuotesOrBeforeASeparateCommentIsTaken(String value) {
        assertThat(Configs.with("balsa.warm-up.directory = " + value)
                        .section(WarmUpConfig.class)
                        .directory())
                .isEqualTo(Path.of("/var/lib"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "balsa.warm-up.directory = ${?user.home}\"/book\"",
                "balsa.warm-up.directory = ${?user.home}",
                "base = ${?user.home}\"/book\", balsa.warm-up.directory = ${base}"
            })
    void anOptionalSubstitutionOfASystemPropertyIsAnError(String line) {
        assertThat(Configs.errorsWith(line)).singleElement().asString().contains("${?user.home}", "system propert");
    }

    @ParameterizedTest
    @CsvSource({"security.deny,security.denied", "security.cert,security.certificate", "security.kye,security.key"})
    void aHintPrefersTheKeyThatBeginsAlike(String written, String meant) {
        assertThat(Configs.errorsWith("balsa." + written + " = x"))
                .singleElement()
                .asString()
                .endsWith("did you mean \"balsa." + meant + "\"?");
    }

    private static List<String> warningsOf(String line) {
        try (CapturedLog log = new CapturedLog("io.balsa.config")) {
            Configs.with(line);
            return log.containing("n.conf");
        }
    }

    private Path write(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), text);
    }
}
