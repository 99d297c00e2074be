package io.balsa.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** What is given wrongly ends with exit code 2 and says what is wrong, before anybody is asked. */
class BadInputTest {
    private static final String ROOT = System.getProperty("repository.root");
    private static final String FILE =
            Path.of(ROOT, "examples/redis/conf", "node1.conf").toString();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "member remove --config FILE --timeout 1 2 2",
                "member remove --config FILE --timeout 1 0",
                "member remove --config FILE --timeout 1 two",
                "member add --config FILE --timeout 1 4=127.0.0.1:9 4=127.0.0.1:10",
                "member add --config FILE --timeout 1 --priority 1001 4=127.0.0.1:9",
                "member add --config FILE --timeout 1 --priority -1 4=127.0.0.1:9",
                "member add --config FILE --timeout 1 4=somewhere",
                "member add --config FILE --timeout 1 4=127.0.0.1:70000",
                "member replace --config FILE --timeout 1 4 4=127.0.0.1:9",
                "member replace --config FILE --timeout 1 -4 5=127.0.0.1:9",
                "leader transfer --config FILE --timeout 1 -- -1",
                "top --config FILE --count -1",
                "top --config FILE --interval 0",
                "status --config ROOT",
                "status --config ROOT/missing.conf",
                "config check --config ROOT",
                "config show --config FILE --output xml",
                "doctor --config ROOT/missing.conf",
                "journal verify FILE",
                "journal dump ROOT",
                "recover --config ROOT/missing.conf",
                "demo --commands 0",
                "chaos --nodes 10",
                "chaos --durability none",
            })
    void endsWithTwo(String line) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine command = RootCommand.commandLine();
        command.setOut(new PrintWriter(out, true));
        command.setErr(new PrintWriter(err, true));
        int exitCode =
                command.execute(line.replace("FILE", FILE).replace("ROOT", ROOT).split(" "));
        assertThat(exitCode).as(err.toString()).isEqualTo(2);
        assertThat(err.toString()).isNotBlank().doesNotContain("\tat ");
        assertThat(out.toString()).isEmpty();
    }
}
