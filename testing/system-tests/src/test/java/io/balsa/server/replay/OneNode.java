package io.balsa.server.replay;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.balsa.RaftNode;
import io.balsa.api.Outcome;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.api.StateMachine;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** A cluster of one node in this process, with a real journal in small segments. */
final class OneNode {
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    final Path directory;
    final Path file;
    final String address;

    OneNode(Path folder, String name) throws IOException {
        directory = folder.resolve(name);
        file = folder.resolve(name + ".conf");
        address = "127.0.0.1:" + FreePorts.udp(1).getFirst();
        Files.writeString(file, """
            balsa {
              node.id = 1
              cluster { name = sums, members = [{ id = 1, address = "%s" }] }
              journal { directory = "%s", durability = page-cache, segment-size = 1MiB, max-record-length = 256KiB }
              limits.max-command-length = 64KiB
              snapshots.min-free-space = 0
            }
            """.formatted(address, directory));
    }

    RaftNode start(StateMachine machine) {
        return RaftNode.builder(BalsaConfig.load(file))
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(machine)
                .start();
    }

    /** @return its index */
    static long submit(ReplicatedStateMachine cluster, String command) {
        return ((Outcome.Applied) cluster.submitAndWait(command.getBytes(US_ASCII), TIMEOUT)).index();
    }

    /** Adds 1 for each command, in more than a segment. @return the last index */
    static long fillASegment(ReplicatedStateMachine cluster) {
        long index = 0;
        for (int i = 0; i < 20; i++) {
            index = submit(cluster, "1" + " ".repeat(60_000));
        }
        return index;
    }
}
