package io.balsa.cli.command;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Spec;

/** Completes the launcher's own commands too: to users there is one balsa. */
@Command(
        name = "generate-completion",
        description = {
            "Prints a completion script for bash and zsh.",
            "Put this into ~/.bashrc or ~/.zshrc, or run it in the current shell:",
            "",
            "  source <(balsa generate-completion)",
            ""
        },
        mixinStandardHelpOptions = true,
        versionProvider = RootCommand.Version.class)
final class CompletionCommand implements Runnable {
    private static final String LIST = "launcher-commands.txt";

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        CommandLine all = RootCommand.commandLine();
        RootCommand.ofTheLauncher().forEach(name -> commandOf(all, name));
        // The options of bench jmh are those of JMH.
        Stream.concat(ofTheLauncher().stream(), Stream.of("bench jmh"))
                .filter(line -> !RootCommand.isLacking(line))
                .forEach(line -> add(all, line));
        spec.commandLine().getOut().print(AutoComplete.bash(all.getCommandName(), all) + "\n");
        spec.commandLine().getOut().flush();
    }

    /** Commands and options of other modules, which the server cannot ask: {@code bench load --window}. */
    static List<String> ofTheLauncher() {
        try (InputStream list = CompletionCommand.class.getResourceAsStream(LIST)) {
            return new String(Objects.requireNonNull(list, LIST).readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Adds a line such as {@code bench load --window}: commands, and at its end perhaps an option. */
    private static void add(CommandLine all, String line) {
        CommandLine command = all;
        for (String word : line.split(" ")) {
            if (!word.startsWith("-")) {
                command = commandOf(command, word);
            } else if (command.getCommandSpec().findOption(word) == null) {
                command.getCommandSpec().addOption(OptionSpec.builder(word).build());
            }
        }
    }

    private static CommandLine commandOf(CommandLine parent, String name) {
        CommandLine known = parent.getSubcommands().get(name);
        if (known != null) {
            return known;
        }
        CommandSpec help =
                CommandSpec.create().addOption(OptionSpec.builder("--help").build());
        parent.addSubcommand(name, help);
        return commandOf(parent, name);
    }
}
