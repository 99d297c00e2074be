package io.balsa.cli.command;

import io.balsa.config.HomePaths;
import io.balsa.config.SavedText;
import io.balsa.config.Spelling;
import io.balsa.internal.platform.Release;
import io.balsa.spi.TransportException;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The command that all others are under. */
@Command(
        name = "balsa",
        description = "Operates Balsa clusters, and runs a replicated key-value store over the Redis protocol.",
        mixinStandardHelpOptions = true,
        versionProvider = RootCommand.Version.class,
        subcommands = {
            HostCommand.class,
            JournalCommand.class,
            SnapshotCommand.class,
            BackupCommand.class,
            RestoreCommand.class,
            ReplayCommand.class,
            RecoverCommand.class,
            GroupCommand.class,
            MemberCommand.class,
            LeaderCommand.class,
            TimeCommand.class,
            UpgradeCommand.class,
            DisputeCommand.class,
            TailCommand.class,
            CursorCommand.class,
            StatusCommand.class,
            TopCommand.class,
            DoctorCommand.class,
            ConfigCommand.class,
            CertCommand.class,
            CompletionCommand.class
        },
        footer = {
            "",
            "Commands of the launcher:",
            "  visualize Shows a simulated cluster in a browser.",
            "  simulate  Runs nodes on a simulated clock, network and disk, with faults.",
            "  mutants   Checks that the simulator detects deliberate bugs.",
            "  bench     Benchmarks components, a whole cluster, and other systems.",
            "  format    Formats every Java source.",
            "Each of them has its own --help.",
            "",
            "Exit codes:",
            "  0         Success.",
            "  1         The command failed.",
            "  2         Invalid arguments or configuration.",
            "  130, 143  Stopped by Ctrl-C or SIGTERM."
        })
public final class RootCommand {
    private static final String CONFIG = "--config";
    private static final List<String> OF_THE_LAUNCHER = List.of("visualize", "simulate", "mutants", "bench", "format");

    /** The system property in which a launcher lists the commands that it lacks, separated by commas. */
    private static final String LACKING = "BALSA_LAUNCHER_LACKS";

    public static CommandLine commandLine() {
        CommandLine line = new CommandLine(new RootCommand());
        BundledServer.find().ifPresent(server -> addFirst(line, server.commands()));
        UsageMessageSpec help = line.getCommandSpec().usageMessage();
        help.footer(Stream.of(help.footer())
                .filter(text -> !isLacking(text.strip()))
                .toArray(String[]::new));
        line.setCaseInsensitiveEnumValuesAllowed(true);
        line.registerConverter(Path.class, RootCommand::path);
        line.setExecutionStrategy(RootCommand::execute);
        line.setExecutionExceptionHandler((failure, command, parsed) -> report(failure, command.getErr()));
        CommandLine.IParameterExceptionHandler usual = line.getParameterExceptionHandler();
        line.setParameterExceptionHandler((wrong, arguments) -> {
            if (reportsUndecoded(List.of(arguments), wrong.getCommandLine())) {
                return CommandLine.ExitCode.USAGE;
            }
            List<String> unknown = unknownIn(wrong);
            return unknown.isEmpty()
                    ? usual.handleParseException(wrong, arguments)
                    : report(wrong.getCommandLine(), unknown.getFirst().split("=", 2)[0]);
        });
        return line;
    }

    /** The commands that the launcher of this process has. */
    static List<String> ofTheLauncher() {
        return OF_THE_LAUNCHER.stream().filter(name -> !isLacking(name)).toList();
    }

    /** Whether a line begins with a command that the launcher of this process lacks. */
    static boolean isLacking(String line) {
        return !line.isEmpty()
                && List.of(System.getProperty(LACKING, "").split(",")).contains(line.split(" ", 2)[0]);
    }

    /** Only the last command of a line runs, and it does not see the options of those before it. */
    private static int execute(CommandLine.ParseResult parsed) {
        if (reportsUndecoded(parsed.expandedArgs(), parsed.commandSpec().commandLine())) {
            return CommandLine.ExitCode.USAGE;
        }
        for (var outer = parsed; outer.hasSubcommand(); outer = outer.subcommand()) {
            String inner = outer.subcommand().commandSpec().name();
            Given.warnOfNoEffect(outer.commandSpec(), "here; write " + CONFIG + " after " + inner, CONFIG);
        }
        return new CommandLine.RunLast().execute(parsed);
    }

    private static boolean reportsUndecoded(List<String> arguments, CommandLine command) {
        Optional<String> wrong =
                arguments.stream().filter(SavedText::isUndecoded).findFirst();
        wrong.ifPresent(word -> command.getErr().println("balsa: the argument " + word + " " + SavedText.WRONG_LOCALE));
        return wrong.isPresent();
    }

    /** The help lists commands in the order in which they were added. */
    private static void addFirst(CommandLine line, List<Class<?>> commands) {
        List<CommandLine> others = line.getSubcommands().keySet().stream()
                .map(line.getCommandSpec()::removeSubcommand)
                .toList();
        commands.forEach(line::addSubcommand);
        others.forEach(line::addSubcommand);
    }

    private static Path path(String text) {
        try {
            return HomePaths.expand(text);
        } catch (IllegalArgumentException e) {
            throw new CommandLine.TypeConversionException(e.getMessage());
        }
    }

    /** What nobody knows is told before what is missing, which it may have been meant to be. */
    private static List<String> unknownIn(CommandLine.ParameterException wrong) {
        return switch (wrong) {
            case CommandLine.UnmatchedArgumentException unmatched -> unmatched.getUnmatched();
            case CommandLine.MissingParameterException missing ->
                missing.getCommandLine().getUnmatchedArguments();
            default -> List.of();
        };
    }

    /** A mistyped word gets the nearest known one, not the whole usage. */
    private static int report(CommandLine command, String word) {
        if (command.getCommandSpec().findOption(CONFIG) != null && Files.isRegularFile(Path.of(word))) {
            command.getErr().println("balsa: did you mean " + CONFIG + " " + word + "? (--help explains the options)");
            return CommandLine.ExitCode.USAGE;
        }
        List<String> known = new ArrayList<>(command.getSubcommands().keySet());
        if (command.getParent() == null) {
            known.addAll(ofTheLauncher());
        }
        command.getCommandSpec().options().forEach(option -> known.add(option.longestName()));
        known.remove("train");
        command.getErr()
                .println("balsa: there is no '" + word + "'; " + Spelling.advice(word, known)
                        + " (--help explains them)");
        return CommandLine.ExitCode.USAGE;
    }

    static int report(Exception failure, PrintWriter err) {
        if (failure instanceof UserError) {
            for (String line : String.valueOf(failure.getMessage()).split("\n")) {
                err.println("balsa: " + line);
            }
            return CommandLine.ExitCode.USAGE;
        }
        if (failure.getMessage() == null
                || (failure instanceof RuntimeException && !(failure instanceof TransportException))) {
            failure.printStackTrace(err);
        } else if (failure instanceof FileSystemException file && file.getReason() == null) {
            // Its message is only the path.
            err.println("balsa: " + file.getMessage() + ": " + reasonOf(file));
        } else {
            err.println("balsa: " + failure.getMessage());
        }
        return CommandLine.ExitCode.SOFTWARE;
    }

    private static String reasonOf(FileSystemException failure) {
        return switch (failure) {
            case NoSuchFileException _ -> "no such file or directory";
            case AccessDeniedException _ -> "permission denied";
            case FileAlreadyExistsException _ -> "exists already";
            default -> failure.getClass().getSimpleName();
        };
    }

    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {"balsa " + Release.name(), "Java " + Runtime.version()};
        }
    }
}
