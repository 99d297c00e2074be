package io.balsa.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.RaftHost;
import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.journal.JournalDump;
import io.balsa.transport.aeron.AeronTransport;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A host on real files, whose groups are equally busy and have small states. */
@Timeout(180)
@Tag("thorough")
class BundledSnapshotsOnHostTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int GROUPS = 12;

    @TempDir
    Path directory;

    private long rounds;

    private static final class Count implements StateMachine {
        private long count;

        @Override
        public void apply(Command command, ResultWriter result) {
            result.putLong(++count);
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            result.putLong(count);
        }

        @Override
        public StateSnapshot snapshot() {
            long then = count;
            return out -> new DataOutputStream(out).writeLong(then);
        }

        @Override
        public Runnable restore(InputStream state) throws IOException {
            long then = new DataInputStream(state).readLong();
            return () -> count = then;
        }
    }

    @Test
    void theirLogsArePurgedBehindABundleFromWhichTheyRestart() throws IOException {
        try (RaftHost host = start()) {
            List<RaftNode> nodes = nodes(host);
            await().pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .atMost(TIMEOUT)
                    .until(() -> {
                        countOnce(nodes);
                        return nodes.stream().allMatch(node -> node.status().firstIndex() > 1)
                                && directory.resolve("groups/bundle-1").toFile().exists();
                    });
        }
        StringBuilder report = new StringBuilder();
        assertThat(JournalDump.print(directory, false, report)).as("%s", report).isTrue();

        try (RaftHost host = start()) {
            countOnce(nodes(host));
        }
    }

    private void countOnce(List<RaftNode> nodes) {
        rounds++;
        var calls =
                nodes.stream().map(node -> node.submit(new byte[4096], TIMEOUT)).toList();
        assertThat(calls.stream().map(CompletableFuture::join)).allMatch(outcome -> outcome.asLong() == rounds);
    }

    private static List<RaftNode> nodes(RaftHost host) {
        return IntStream.range(0, GROUPS)
                .mapToObj(group -> host.createGroup("g" + group, "count").join())
                .map(group -> host.node(group.name()).join())
                .toList();
    }

    private RaftHost start() throws IOException {
        String config = """
            balsa.cluster { name = bundles, members = [ { id = 1, address = "127.0.0.1:%d" } ] }
            balsa.node.id = 1
            balsa.journal { directory = "%s", segment-size = 1MiB, max-record-length = 256KiB }
            balsa.limits { max-command-length = 200KiB, submit-timeout = 60s }
            balsa.host { retained-bytes = 1MiB, snapshot-bytes = 8KiB }
            """.formatted(FreePorts.udp(1).getFirst(), directory);
        return RaftHost.builder(BalsaConfig.parse(config, "bundles"))
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachines(_ -> new Count())
                .start();
    }
}
