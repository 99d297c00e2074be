package io.balsa.released;

import io.balsa.benchmarks.cluster.ClusterCommand;
import io.balsa.benchmarks.cluster.CommitCommand;
import io.balsa.benchmarks.compare.CompareCommand;
import io.balsa.benchmarks.failover.FailoverCommand;
import io.balsa.benchmarks.floor.FloorCommand;
import io.balsa.benchmarks.ledger.LedgerCommand;
import io.balsa.benchmarks.load.LoadCommand;
import io.balsa.benchmarks.rows.RowsCommand;
import io.balsa.cli.command.RootCommand;
import io.balsa.simulator.cli.Simulate;
import io.balsa.visualizer.Visualize;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Every command, and every option that it takes: {@code balsa node --config}. */
final class CommandLines {
    private static final Pattern OPTION = Pattern.compile("(?<![\\w-])--[a-z][a-z-]*");

    private final Collection<String> lines = new TreeSet<>();

    private CommandLines() {}

    static Collection<String> all() throws IOException, InterruptedException {
        CommandLines found = new CommandLines();
        found.add("balsa", RootCommand.commandLine().getCommandSpec());
        for (Object command : List.of(
                new ClusterCommand(),
                new CommitCommand(),
                new LoadCommand(),
                new FloorCommand(),
                new FailoverCommand(),
                new RowsCommand(),
                new LedgerCommand(),
                new CompareCommand())) {
            found.add("balsa bench " + new CommandLine(command).getCommandName(), command);
        }
        ByteArrayOutputStream usage = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(usage, true, StandardCharsets.UTF_8);
        Simulate.run(out, out, "--help");
        found.addUsage("balsa simulate", usage);
        Visualize.run(out, out, "--help");
        found.addUsage("balsa visualize", usage);
        return found.lines;
    }

    private void add(String path, Object command) {
        add(path, new CommandLine(command).getCommandSpec());
    }

    private void add(String path, CommandSpec command) {
        lines.add(path);
        command.options().stream()
                .filter(option -> !option.hidden())
                .flatMap(option -> List.of(option.names()).stream())
                .forEach(name -> lines.add(path + " " + name));
        command.subcommands().forEach((name, subcommand) -> add(path + " " + name, subcommand.getCommandSpec()));
    }

    private void addUsage(String path, ByteArrayOutputStream usage) {
        lines.add(path);
        Matcher option = OPTION.matcher(usage.toString(StandardCharsets.UTF_8));
        while (option.find()) {
            lines.add(path + " " + option.group());
        }
        usage.reset();
    }
}
