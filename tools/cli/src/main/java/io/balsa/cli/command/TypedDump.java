package io.balsa.cli.command;

import io.balsa.api.Command;
import io.balsa.internal.host.journal.OfflineReplay;
import io.balsa.internal.statemachine.SchemaHistory;
import io.balsa.journal.JournalDump;
import io.balsa.journal.JournalHistory;
import io.balsa.spi.CommandBatch;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.JournalException;
import io.balsa.typed.internal.schema.Schema;
import io.balsa.typed.internal.schema.SchemaText;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Prints the commands of typed state machines for {@code balsa journal dump}, with the schemas in the data directory. */
final class TypedDump implements JournalHistory.Listener {
    private final boolean isHost;
    private final IntFunction<byte @Nullable []> notes;
    private final PrintWriter out;
    private final CommandBatch commands = new CommandBatch();
    private final Map<Integer, List<Schema>> schemasByGroup = new HashMap<>();

    private TypedDump(boolean isHost, IntFunction<byte @Nullable []> notes, PrintWriter out) {
        this.isHost = isHost;
        this.notes = notes;
        this.out = out;
    }

    /** @param groups has replayed the journal, if it is that of a host */
    static void print(Path directory, OfflineReplay groups, PrintWriter out) {
        try {
            boolean isHost = JournalDump.isOfHost(directory);
            byte[] own = JournalDump.note(directory, SchemaHistory.NOTE);
            JournalDump.read(
                    directory,
                    new TypedDump(isHost, group -> isHost ? groups.note(group, SchemaHistory.NOTE) : own, out));
        } catch (IOException | JournalException | IllegalArgumentException e) {
            out.println("no further commands can be printed: " + e.getMessage());
        }
    }

    @Override
    public void onEntry(EntryFrame entry) {
        if (isHost) {
            OfflineReplay.forEachEntry(entry, this::printCommands);
        } else {
            printCommands(entry, 0);
        }
    }

    private void printCommands(EntryFrame entry, int group) {
        if (!entry.isCommand() && !entry.isOnce()) {
            return;
        }
        List<Schema> schemas = schemasByGroup.computeIfAbsent(group, this::schemasOf);
        for (commands.wrap(entry); commands.next(); ) {
            if (!schemas.isEmpty() || isJsonObject(commands)) {
                String json = TypedFeed.print(schemas, commands);
                out.print((isHost ? "group " + group + " " : "") + "command " + commands.index() + " term "
                        + commands.term() + " " + (json == null ? FeedText.escaped(commands) : json) + "\n");
            }
        }
    }

    private List<Schema> schemasOf(int group) {
        return SchemaHistory.ofNote(notes.apply(group)).versions().reversed().stream()
                .map(version -> SchemaText.parse(version.text()))
                .toList();
    }

    /** Release 0.2.0 stored no schema with its typed commands. */
    private static boolean isJsonObject(Command command) {
        return command.length() > 1
                && command.buffer().getByte(command.offset()) == '{'
                && command.buffer().getByte(command.offset() + command.length() - 1) == '}';
    }
}
