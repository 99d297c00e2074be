package io.balsa.manual;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.command.RootCommand;
import io.balsa.visualizer.Visualize;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** What {@code --help} prints for the users' commands, as Markdown. An option that many of them share is described once. */
final class CommandReference {
    private static final int WIDTH = 110;
    private static final List<String> TLS_OPTIONS =
            List.of("--cacert", "--cert", "--key", "--key-store", "--password-file");
    private static final List<String> CLUSTER_OPTIONS =
            List.of("--address", "--config", "--from", "--group", "--output", "--timeout");

    private final StringBuilder page = new StringBuilder();
    private final Map<String, OptionSpec> shared = new LinkedHashMap<>();

    private CommandReference() {}

    static String of() throws IOException, InterruptedException {
        CommandReference reference = new CommandReference();
        CommandLine root = RootCommand.commandLine();
        reference.addShared("Shared options", root, CLUSTER_OPTIONS);
        reference.addShared("TLS options", root, TLS_OPTIONS);
        String footer = root.getHelp().footer();
        reference.add(
                "Exit codes",
                footer.substring(footer.indexOf("  0 ")).stripTrailing().stripIndent());
        reference.addSubcommands("balsa", root);
        ByteArrayOutputStream usage = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(usage, true, StandardCharsets.UTF_8);
        Visualize.run(out, out, "--help");
        reference.add("balsa visualize", usage.toString(StandardCharsets.UTF_8));
        return reference.page.toString();
    }

    /** Takes each option from the first subcommand of {@code member} that has it. */
    private void addShared(String title, CommandLine root, List<String> names) {
        CommandSpec options = CommandSpec.create();
        options.usageMessage().width(WIDTH);
        for (String name : names) {
            OptionSpec option = requireNonNull(root.getSubcommands().get("member")).getSubcommands().values().stream()
                    .flatMap(command -> command.getCommandSpec().options().stream())
                    .filter(candidate -> candidate.longestName().equals(name))
                    .findFirst()
                    .orElseThrow();
            shared.put(name, option);
            options.addOption(option.toBuilder().build());
        }
        add(title, help(options).optionList().stripTrailing().stripIndent());
    }

    private void addSubcommands(String parent, CommandLine line) {
        // An alias maps to the same command.
        for (CommandLine subcommand : new LinkedHashSet<>(line.getSubcommands().values())) {
            CommandSpec command = subcommand.getCommandSpec();
            if (!command.usageMessage().hidden()
                    && !command.helpCommand()
                    && !command.name().equals("chaos")) {
                String name = parent + " " + command.name();
                add(name, usage(command));
                addSubcommands(name, subcommand);
            }
        }
    }

    private String usage(CommandSpec command) {
        command.usageMessage().width(WIDTH);
        boolean hasTls = command.optionsMap().keySet().containsAll(TLS_OPTIONS);
        for (OptionSpec option : List.copyOf(command.options())) {
            boolean ofTls = hasTls && TLS_OPTIONS.contains(option.longestName());
            assertThat(!ofTls || isShared(option))
                    .as("the help of %s is the same in all commands", option.longestName())
                    .isTrue();
            if (ofTls || option.usageHelp() || option.versionHelp()) {
                command.remove(option);
            }
        }
        // A command that only holds others needs no synopsis.
        String synopsis = command.args().isEmpty() && !command.subcommands().isEmpty()
                ? ""
                : help(command).synopsis(0).stripTrailing() + (hasTls ? " [TLS]\n" : "\n");
        List.copyOf(command.options()).stream().filter(this::isShared).forEach(command::remove);
        Help help = help(command);
        return synopsis + help.description() + help.parameterList() + help.optionList() + help.footer();
    }

    private boolean isShared(OptionSpec option) {
        OptionSpec same = shared.get(option.longestName());
        return same != null && List.of(same.description()).equals(List.of(option.description()));
    }

    private static Help help(CommandSpec command) {
        return new Help(command, Help.defaultColorScheme(Ansi.OFF));
    }

    private void add(String name, String usage) {
        page.append("#".repeat(Math.max(2, name.split(" ").length)))
                .append(' ')
                .append(name)
                .append("\n\n```text\n")
                .append(usage.stripTrailing().lines().map(String::stripTrailing).collect(Collectors.joining("\n")))
                .append("\n```\n\n");
    }
}
