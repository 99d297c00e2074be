package io.balsa.cli.command;

import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.restore.HostRecovery;
import io.balsa.internal.host.server.Shard;
import io.balsa.internal.membership.StopNote;
import io.balsa.journal.ChronicleJournal;
import io.balsa.journal.JournalConfig;
import io.balsa.journal.JournalDump;
import io.balsa.spi.Journal;
import java.io.IOException;
import java.io.PrintWriter;

/** {@code balsa recover --resume}: lets a node or host run again that a newer history has stopped. */
record Resumption(StoppedNode node, boolean isHost) {
    /**
     * @param isForced whether that history cannot stop it again
     * @return whether anything was changed
     */
    boolean run(boolean isMeant, boolean isForced, PrintWriter out) throws IOException {
        String name = (isHost ? "host " : "node ") + node.config().cluster().nodeId();
        StopNote stop = StopNote.of(
                isHost
                        ? HostBackups.noteOf(node.directory(), Catalogue.GROUP_ID, StopNote.NOTE)
                        : JournalDump.note(node.directory(), StopNote.NOTE));
        if (!stop.isStopped()) {
            out.println("nothing was changed; no newer history has stopped " + name);
            return false;
        }
        String recovery = "history " + Long.toHexString(stop.name());
        if (!isMeant) {
            out.println(stop.reason());
            out.println("nothing was changed; stop the nodes of " + recovery + ", and add --yes to resume");
            return false;
        }
        keep(stop.resumed(isForced));
        out.println(name + " may start again with its own history. "
                + (isForced
                        ? "It ignores " + recovery + " from now on, so make sure that no client reaches that"
                        : "It stops again if it hears of " + recovery)
                + "; restart the clients that have used it");
        return true;
    }

    private void keep(StopNote note) {
        if (isHost) {
            ChronicleJournal.check(node.config());
            HostRecovery.keep(
                    note,
                    ChronicleJournal.open(
                            Shard.identity(node.config()), node.config().section(JournalConfig.class)),
                    node.config());
            return;
        }
        try (Journal journal = node.open()) {
            note.keepIn(journal);
            journal.awaitNotes();
        }
    }
}
