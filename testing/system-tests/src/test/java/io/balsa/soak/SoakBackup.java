package io.balsa.soak;

import io.balsa.server.cli.BalsaCommand;
import io.balsa.upgrade.Console;

/** The process of {@code balsa backup --follow}, with a {@link Sampler}. It reports to its log, and ends with its input. */
final class SoakBackup {
    private SoakBackup() {}

    public static void main(String[] args) {
        System.setOut(System.err);
        Sampler.start();
        Thread.ofPlatform().start(() -> Console.serve(_ -> ""));
        BalsaCommand.main(args);
    }
}
