package io.balsa.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftNode;
import io.balsa.admin.ServiceProcess;
import io.balsa.cli.process.FreePorts;
import io.balsa.harness.Program;
import io.balsa.internal.membership.StopNote;
import io.balsa.journal.ChronicleJournal;
import io.balsa.server.host.KvStateMachine;
import io.balsa.spi.Journal;
import io.balsa.transport.aeron.AeronTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("thorough")
class StopMessageTest {
    private static final String REASON = "another history serves";

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReplacedNodeSaysOnceWhyItStops(boolean isServer) throws IOException {
        Path file = Files.writeString(
                folder.resolve("node.conf"), """
                    balsa.cluster { name = test, members = [{ id = 1, address = "127.0.0.1:%d" }] }
                    balsa { node.id = 1, journal.directory = "%s", server.port = 0, admin.port = 0 }
                    """.formatted(FreePorts.udp(1).getFirst(), folder.resolve("data")));
        try (Journal journal = StoppedNode.of(file).open()) {
            new StopNote(REASON, 1).keepIn(journal);
            journal.awaitNotes();
        }

        Program node = isServer ? Program.balsa("node", "--config", file) : Program.java(FailingSetup.class, file);

        assertThat(node.run(1)).containsOnlyOnce(REASON).doesNotContain("\tat ");
    }

    /** A service whose setup fails with its node. */
    static final class FailingSetup {
        public static void main(String[] args) {
            ServiceProcess.run(args, process -> {
                RaftNode node = process.start(RaftNode.builder(process.config())
                        .journal(ChronicleJournal::open)
                        .transport(AeronTransport::open)
                        .stateMachine(new KvStateMachine()));
                throw new IllegalStateException(node.awaitStop());
            });
        }
    }
}
