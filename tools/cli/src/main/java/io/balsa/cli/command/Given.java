package io.balsa.cli.command;

import io.balsa.journal.Durability;
import java.util.Arrays;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Looks at the values of options before anything starts. */
public final class Given {
    private Given() {}

    public static void requirePositive(String option, int value) {
        if (value < 1) {
            throw new UserError(option + " is 1 or more, not " + value);
        }
    }

    public static void requireWithin(String option, int value, int least, int most) {
        if (value < least || value > most) {
            throw new UserError(option + " is " + least + " to " + most + ", not " + value);
        }
    }

    /**
     * Warns of each of these options that is on the command line. That is no error, because scripts pass the same options in every case.
     *
     * @param when completes "has no effect"
     */
    static void warnOfNoEffect(CommandSpec command, String when, String... options) {
        CommandLine line = command.commandLine();
        for (String option : options) {
            if (line.getParseResult().hasMatchedOption(option)) {
                line.getErr().println("balsa: warning: " + option + " has no effect " + when);
                line.getErr().flush();
            }
        }
    }

    /** @return the setting of a node that {@code --durability} stands for */
    public static String durability(String level) {
        List<String> levels =
                Arrays.stream(Durability.values()).map(Durability::label).toList();
        if (!levels.contains(level)) {
            throw new UserError("--durability is " + String.join(" or ", levels) + ", not " + level);
        }
        return "balsa.journal.durability = \"" + level + "\"";
    }
}
