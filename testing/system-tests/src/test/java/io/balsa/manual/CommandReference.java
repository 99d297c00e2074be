package io.balsa.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.benchmarks.cluster.ClusterCommand;
import io.balsa.benchmarks.cluster.CommitCommand;
import io.balsa.benchmarks.command.MeasureCommand;
import io.balsa.benchmarks.compare.CompareCommand;
import io.balsa.benchmarks.failover.FailoverCommand;
import io.balsa.benchmarks.floor.FloorCommand;
import io.balsa.benchmarks.ledger.LedgerCommand;
import io.balsa.benchmarks.load.LoadCommand;
import io.balsa.benchmarks.rows.RowsCommand;
import io.balsa.cli.command.RootCommand;
import io.balsa.harness.Program;
import io.balsa.simulator.cli.Simulate;
import io.balsa.visualizer.Visualize;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** What {@code --help} prints for every command of the server and of the launcher, as Markdown. */
final class CommandReference {
    private static final int WIDTH = 100;
    private static final List<String> TLS_OPTIONS =
            List.of("--cacert", "--cert", "--key", "--key-store", "--password-file");

    private final StringBuilder page = new StringBuilder();
    private final Set<String> tlsHelp = new HashSet<>();
    private final Path launcher;

    private CommandReference(Path launcher) {
        this.launcher = launcher;
    }

    static String of(Path launcher) throws IOException, InterruptedException {
        CommandReference reference = new CommandReference(launcher);
        reference.add("balsa", RootCommand.commandLine());
        reference.addToolsOfACheckout();
        assertThat(reference.tlsHelp)
                .as("the help of the TLS options is the same in all commands")
                .hasSize(1);
        reference.add("TLS options", reference.tlsHelp.iterator().next());
        return reference.page.toString();
    }

    private void addToolsOfACheckout() throws IOException, InterruptedException {
        ByteArrayOutputStream usage = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(usage, true, StandardCharsets.UTF_8);
        Visualize.run(out, out, "--help");
        add("balsa visualize", usage);
        Simulate.run(out, out, "--help");
        add("balsa simulate", usage);
        addOfLauncher("mutants");
        addOfLauncher("bench");
        for (Object command : List.of(
                new ClusterCommand(),
                new CommitCommand(),
                new LoadCommand(),
                new FloorCommand(),
                new FailoverCommand(),
                new RowsCommand(),
                new LedgerCommand(),
                new CompareCommand())) {
            CommandLine line = new CommandLine(command);
            if (command instanceof MeasureCommand measure) {
                line.setResourceBundle(measure.defaults());
            }
            String name = "balsa bench " + line.getCommandName();
            add(name, line.setCommandName(name));
        }
        addOfLauncher("format");
    }

    private void addOfLauncher(String command) {
        add("balsa " + command, Program.of(launcher, command, "--help").run(0));
    }

    private void add(String name, CommandLine command) {
        if (command.getCommandSpec().usageMessage().hidden()
                || command.getCommandSpec().helpCommand()) {
            return;
        }
        boolean hasTls = removeCommonOptions(command.getCommandSpec());
        add(name, command.setUsageHelpWidth(WIDTH).getUsageMessage(Ansi.OFF));
        if (hasTls) {
            page.append("It also takes the [TLS options](#tls-options).\n\n");
        }
        // An alias maps to the same command.
        for (CommandLine subcommand :
                new LinkedHashSet<>(command.getSubcommands().values())) {
            add(name + " " + subcommand.getCommandName(), subcommand);
        }
    }

    /** @return whether they included the TLS options */
    private boolean removeCommonOptions(CommandSpec command) {
        if (command.parent() != null) {
            List.copyOf(command.options()).stream()
                    .filter(option -> option.usageHelp() || option.versionHelp())
                    .forEach(command::remove);
        }
        if (!command.optionsMap().keySet().containsAll(TLS_OPTIONS)) {
            return false;
        }
        CommandSpec tls = CommandSpec.create();
        tls.usageMessage().width(WIDTH);
        for (String name : TLS_OPTIONS) {
            OptionSpec option = command.findOption(name);
            command.remove(option);
            tls.addOption(option);
        }
        tlsHelp.add(new CommandLine.Help(tls, CommandLine.Help.defaultColorScheme(Ansi.OFF))
                .optionList()
                .stripTrailing()
                .stripIndent());
        return true;
    }

    private void add(String name, ByteArrayOutputStream usage) {
        add(name, usage.toString(StandardCharsets.UTF_8));
        usage.reset();
    }

    private void add(String name, String usage) {
        page.append("#".repeat(Math.max(2, name.split(" ").length)))
                .append(' ')
                .append(name)
                .append("\n\n```text\n")
                .append(usage.strip().lines().map(String::stripTrailing).collect(Collectors.joining("\n")))
                .append("\n```\n\n");
    }
}
