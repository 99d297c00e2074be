package io.balsa.server.cli;

import io.balsa.cli.command.RootCommand;
import io.balsa.internal.cli.OutOfMemory;

/** The main class of the command line, for the launchers and for programs that ship {@code balsa-cli}. */
public final class BalsaCommand {
    private BalsaCommand() {}

    /** Runs one command and ends the process with its exit code. */
    public static void main(String[] arguments) {
        OutOfMemory.endsTheProcess();
        System.exit(RootCommand.commandLine().execute(arguments));
    }
}
