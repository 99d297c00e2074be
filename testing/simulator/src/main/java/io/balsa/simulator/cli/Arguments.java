package io.balsa.simulator.cli;

import io.balsa.config.Spelling;
import java.io.PrintStream;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.MaxValuesExceededException;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** The picocli settings and error messages that {@code balsa simulate} and {@code balsa visualize} share. */
public final class Arguments {
    private static final int USAGE_WIDTH = 120;

    private Arguments() {}

    /**
     * Sets the options of a picocli command, or prints its usage when {@code --help} or {@code -h} is among the arguments.
     *
     * @return whether the command is to run
     * @throws IllegalArgumentException when the arguments are wrong; the message is one line for the user
     */
    public static boolean parse(Object command, PrintStream out, String... arguments) {
        CommandLine line = new CommandLine(command)
                .setExpandAtFiles(false)
                .setOverwrittenOptionsAllowed(true)
                .setUsageHelpWidth(USAGE_WIDTH);
        if (List.of(arguments).contains("--help") || List.of(arguments).contains("-h")) {
            line.setSeparator(" ").usage(out, Ansi.OFF);
            return false;
        }
        try {
            line.parseArgs(arguments);
            return true;
        } catch (ParameterException e) {
            throw new UsageException(explain(e));
        }
    }

    private static String explain(ParameterException error) {
        CommandLine line = error.getCommandLine();
        if (error instanceof UnmatchedArgumentException unmatched
                && !unmatched.getUnmatched().isEmpty()) {
            String name = unmatched.getUnmatched().getFirst().split("=", 2)[0];
            List<String> known = line.getCommandSpec().options().stream()
                    .map(OptionSpec::longestName)
                    .toList();
            return "there is no option '" + name + "'; " + Spelling.advice(name, known) + " (--help explains them)";
        }
        if (error instanceof MissingParameterException missing
                && missing.getMissing().getFirst() instanceof OptionSpec option) {
            return option.longestName() + " needs a value";
        }
        if (error instanceof MaxValuesExceededException) {
            return line.getCommandSpec().options().stream()
                    .map(OptionSpec::longestName)
                    .filter(String.valueOf(error.getMessage())::contains)
                    .findFirst()
                    .map(name -> name + " takes no value")
                    .orElse(String.valueOf(error.getMessage()));
        }
        if (error.getArgSpec() instanceof OptionSpec option && Number.class.isAssignableFrom(option.type())) {
            return option.longestName() + " needs a whole number, not '" + error.getValue() + "'";
        }
        return String.valueOf(error.getMessage());
    }
}
