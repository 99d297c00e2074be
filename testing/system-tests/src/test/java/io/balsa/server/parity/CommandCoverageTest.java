package io.balsa.server.parity;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.command.RootCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** A new command must work on nodes and on hosts, or the manual must say why not. */
class CommandCoverageTest {
    private static final Path MANUAL = Path.of("../../docs/hosts/hosts.md");
    private static final Pattern NAMED = Pattern.compile("`balsa ([a-z -]+)`");

    @Test
    void everyCommandIsInTheSuiteOrInTheSectionOnDifferences() throws IOException {
        List<String> tested = Stream.of(CommandSuite.class.getDeclaredMethods())
                .flatMap(test -> Stream.ofNullable(test.getAnnotation(CommandSuite.Covers.class)))
                .flatMap(covers -> Stream.of(covers.value()))
                .toList();
        List<String> listed = Files.readAllLines(MANUAL).stream()
                .dropWhile(line -> !line.equals("## Differences between nodes and hosts"))
                .flatMap(row -> NAMED.matcher(row).results())
                .map(name -> name.group(1))
                .toList();

        assertThat(Stream.concat(tested.stream(), listed.stream()))
                .as("the commands in CommandSuite and in the differences of %s", MANUAL)
                .hasSameElementsAs(commandsUnder(RootCommand.commandLine(), "").toList());
    }

    private static Stream<String> commandsUnder(CommandLine parent, String prefix) {
        return parent.getSubcommands().values().stream()
                .filter(command -> !command.getCommandSpec().helpCommand()
                        && !command.getCommandSpec().usageMessage().hidden())
                .flatMap(command -> {
                    String name = prefix + command.getCommandName();
                    boolean runs = command.getSubcommands().isEmpty() || command.getCommand() instanceof Callable;
                    return Stream.concat(runs ? Stream.of(name) : Stream.empty(), commandsUnder(command, name + " "));
                });
    }
}
