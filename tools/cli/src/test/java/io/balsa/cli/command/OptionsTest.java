package io.balsa.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.BalsaConfig;
import io.balsa.config.SecurityConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** What options do to a node's file, and what is said of those that cannot be used. No command here reaches a cluster. */
class OptionsTest {
    @TempDir
    private Path folder;

    private Path file = Path.of("");

    @BeforeEach
    void writeFile() throws IOException {
        file = Files.writeString(folder.resolve("node.conf"), """
            balsa.cluster { name = test, members = [{ id = 3, address = "127.0.0.1:1" }] }
            balsa.node.id = 3
            balsa.security.mode = off
            balsa.security.certificate = "member-"${balsa.node.id}".pem"
            """);
    }

    @Test
    void anAddressLeavesTheFileItsOwnCertificate() {
        List<BalsaConfig> configs = address("127.0.0.1:2").load(List.of(file));

        assertThat(configs.getFirst().section(SecurityConfig.class).certificate())
                .isEqualTo(folder.resolve("member-3.pem"));
        assertThat(AddressOption.addressesOf(configs)).containsExactly("127.0.0.1:2");
    }

    @Test
    void anAddressNeedsNeitherAFileNorTheRedisModule() {
        assertThat(AddressOption.addressesOf(address("127.0.0.1:2").load(List.of())))
                .containsExactly("127.0.0.1:2");
    }

    @Test
    void aBackupWithAConfigurationNamesTheCommandThatWasMeant() {
        String meant = "balsa backup " + folder.resolve("data/node-3") + " out.backup";

        assertThat(run(2, "backup --config FILE out.backup")).contains(meant, "--follow");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        tail --roll-cycle HOURLY                            | --roll-cycle
        tail --queue DIR/queue --output json                | --output
        replay --class A --compare-interval 5               | --compare-interval
        replay --class java.lang.Object --committed all     | --committed
        replay DIR --class java.lang.Object --timeout 5     | --timeout
        replay DIR --class java.lang.Object --cacert ca.pem | --cacert
        restore FILE --config FILE --committed all          | --committed
        restore FILE --config FILE --skip-missing           | --skip-missing
        recover --config FILE --drill --cacert ca.pem       | --cacert
        recover --config FILE --resume --cacert ca.pem      | --cacert
        """)
    void anOptionWithoutEffectIsReported(String line, String option) {
        StringWriter out = new StringWriter();

        execute(line, out);

        assertThat(out.toString()).containsOnlyOnce("warning: " + option + " has no effect");
    }

    @ParameterizedTest
    @CsvSource({"''", "--group g1", "--keep-delays --keep-deadlines"})
    void aResetOfTheTimeDemandsAChoiceAboutTimers(String options) {
        assertThat(run(2, ("time reset --config FILE --timeout 1 " + options).strip()))
                .contains("--keep-delays", "--keep-deadlines", "fires early");
    }

    /** Without a locale, the JVM gives U+FFFD for each byte beyond ASCII. */
    @Test
    void anArgumentThatDidNotDecodeIsRefused() {
        assertThat(run(2, "cert --config FILE --dir DIR/certs --client M\uFFFD\uFFFDller:read"))
                .contains("LC_ALL=C.UTF-8");
        assertThat(folder.resolve("certs")).doesNotExist();
    }

    @Test
    void theValidityOfAnAuthorityCountsOnlyForANewOne() {
        String line = "cert --config FILE --dir DIR/certs --authority-days 400 --client ";

        assertThat(run(0, line + "a:read")).doesNotContain("no effect");
        assertThat(run(0, line + "b:read")).contains("--authority-days has no effect");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        member remove 2 --from -5                       | --from is an index
        tail --topic a --queue DIR/queue                | give --topic or --queue, not both
        host --config FILE drain 2                      | write --config after drain
        """)
    void anOptionThatWouldBeDroppedIsRefused(String line, String advice) {
        assertThat(run(2, line)).contains(advice);
    }

    private static AddressOption address(String address) {
        return CommandLine.populateCommand(new AddressOption(), "--address", address);
    }

    private String run(int exitCode, String line) {
        StringWriter out = new StringWriter();
        assertThat(execute(line, out)).as("%s", out).isEqualTo(exitCode);
        return out.toString();
    }

    private int execute(String line, StringWriter out) {
        PrintWriter writer = new PrintWriter(out, true);
        String[] words = line.split(" ", -1);
        for (int i = 0; i < words.length; i++) {
            words[i] = words[i].replaceFirst("^FILE", file.toString()).replaceFirst("^DIR", folder.toString());
        }
        return RootCommand.commandLine().setOut(writer).setErr(writer).execute(words);
    }
}
