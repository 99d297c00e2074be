package io.balsa.cli.command;

import io.balsa.cli.console.StillBusy;
import io.balsa.cli.survey.StoredHistory;
import io.balsa.internal.host.journal.OfflineReplay;
import io.balsa.internal.membership.StopNote;
import io.balsa.journal.JournalDump;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.JournalException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code balsa journal}: looks at the journal of a node or host that does not run. */
@Command(
        name = "journal",
        description = "Prints or checks the journal of a stopped node or host.",
        mixinStandardHelpOptions = true,
        subcommands = CommandLine.HelpCommand.class)
final class JournalCommand {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Command(
            description = "Prints every file and record of a journal, a summary, and its typed commands.",
            mixinStandardHelpOptions = true)
    int dump(
            @Parameters(paramLabel = "DIR", description = "balsa.journal.directory of the node.") Path directory,
            @Option(
                            names = "--summary",
                            description = "Prints only the first record of each file, and the number of records.")
                    boolean summary) {
        return print(directory, !summary);
    }

    @Command(
            description = "Checks every record and snapshot. Exits with 0 if a node can start from them, otherwise 1.",
            mixinStandardHelpOptions = true)
    int verify(@Parameters(paramLabel = "DIR", description = "balsa.journal.directory of the node.") Path directory) {
        return print(directory, false);
    }

    private int print(Path directory, boolean records) {
        PrintWriter out = spec.commandLine().getOut();
        try (StillBusy busy = new StillBusy(spec.commandLine().getErr(), "reading the journal")) {
            Groups groups = new Groups();
            boolean isSound = JournalDump.print(directory, records, out, groups) && !reportsStop(directory, out);
            if (records) {
                TypedDump.print(directory, groups.replay, out);
            }
            return isSound ? ExitCode.OK : ExitCode.SOFTWARE;
        } catch (JournalException | UncheckedIOException e) {
            throw new UserError(e.getMessage(), e);
        } finally {
            out.flush();
        }
    }

    /** Not part of the journal's own verdict, because a stopped member can still be recovered and replayed. */
    private static boolean reportsStop(Path directory, PrintWriter out) {
        StopNote stop = StoredHistory.read(directory).stop();
        if (stop.isStopped()) {
            out.println("STOPPED: " + stop.reason());
        }
        return stop.isStopped();
    }

    static final class Groups implements JournalDump.GroupLogs {
        private final OfflineReplay replay = new OfflineReplay();

        @Override
        public void onEntry(EntryFrame entry) {
            replay.add(entry);
        }

        @Override
        public Map<Integer, Long> firstIndexes() {
            return replay.firstIndexes();
        }
    }
}
