package io.balsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Command;
import io.balsa.api.CommandId;
import io.balsa.api.Freshness;
import io.balsa.api.Outcome;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.internal.client.EchoTransport;
import io.balsa.internal.runtime.RingNetwork;
import io.balsa.testing.MemoryDisk;
import io.balsa.testing.MemoryJournal;
import io.balsa.testing.MemorySnapshotStore;
import java.io.IOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Reserved ids, stale reads and snapshots through the public API of a running node. */
@Timeout(60)
class NodeCallFormsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final byte[] LONGEST = new byte[4096];

    private final MemorySnapshotStore store = new MemorySnapshotStore();
    private volatile @Nullable StateSnapshot snapshot = out -> out.write(1);

    private RaftNode start() {
        return RaftNode.builder(new ThreadedCluster("").config(1, 1))
                .journal((identity, config) -> new MemoryJournal(new MemoryDisk(), store))
                .transport((identity, config) -> new RingNetwork().open(identity.nodeId()))
                .stateMachine(new Lengths())
                .start();
    }

    @Test
    void staleReadsAndReservedIdsTakeTheLongestPayloadInEveryForm() {
        try (RaftNode node = start()) {
            CommandId id = node.reserveId(TIMEOUT).join();
            Outcome.Applied applied = (Outcome.Applied) node.submitAndWait(id, LONGEST, TIMEOUT);
            assertThat(applied.asLong()).isEqualTo(LONGEST.length);
            assertThat(node.whatBecameOf(id, TIMEOUT).join().asLong()).isEqualTo(LONGEST.length);
            Result command = new Result();
            node.submit(node.reserveId(TIMEOUT).join(), LONGEST, TIMEOUT, 1, command);
            assertThat(command.value.join()).isEqualTo(LONGEST.length);

            Freshness since = Freshness.since(applied.index());
            for (ReplicatedStateMachine calls : List.of(node, node.withoutSession())) {
                Result read = new Result();
                calls.query(new UnsafeBuffer(LONGEST), 0, LONGEST.length, since, TIMEOUT, 1, read);
                assertThat(read.value.join()).isEqualTo(LONGEST.length);
                assertThat(calls.query(LONGEST, since, TIMEOUT).join().asLong()).isEqualTo(LONGEST.length);
                assertThat(calls.queryAndWait(LONGEST, since, TIMEOUT).asLong()).isEqualTo(LONGEST.length);
                assertThat(calls.queryAndWait(LONGEST, Freshness.since(1 << 20), TIMEOUT))
                        .isEqualTo(new Outcome.NotAppended(Reason.FAILED));
            }
        }
    }

    @Test
    void primitivesAreWrittenLittleEndian() {
        try (RaftNode node = start()) {
            assertThat(HexFormat.of()
                            .formatHex(node.queryAndWait(new byte[0], TIMEOUT).asBytes()))
                    .isEqualTo("04030201" + "0605" + "4100" + "01" + "0000803f" + "000000000000f03f" + "07");
        }
    }

    @Test
    void takingASnapshotReportsWhenItIsDurable() {
        RaftNode node = start();
        try (node) {
            long applied = ((Outcome.Applied) node.submitAndWait(LONGEST, TIMEOUT)).index();

            assertThat(node.takeSnapshot(TIMEOUT).join()).isEqualTo(applied).isEqualTo(node.snapshotIndex());
            assertThat(node.takeSnapshot(TIMEOUT).join()).isEqualTo(applied);

            node.submitAndWait(LONGEST, TIMEOUT).asLong();
            snapshot = out -> {
                throw new IOException("no space");
            };
            assertThatThrownBy(node.takeSnapshot(TIMEOUT)::join).hasRootCauseMessage("no space");
        }
        assertThatThrownBy(node.takeSnapshot(TIMEOUT)::join).hasCauseInstanceOf(IllegalStateException.class);
        assertThatThrownBy(node.reserveId(TIMEOUT)::join).hasCauseInstanceOf(IllegalStateException.class);
    }

    @Test
    void aStateMachineWithoutSnapshotsFailsTheRequest() {
        snapshot = null;
        try (RaftNode node = start()) {
            node.submitAndWait(LONGEST, TIMEOUT).asLong();

            assertThatThrownBy(node.takeSnapshot(TIMEOUT)::join)
                    .hasCauseInstanceOf(UnsupportedOperationException.class);
        }
    }

    @Test
    void aClientResumesOnlyWithASessionTimeout() {
        RaftClient.Builder builder =
                RaftClient.builder(List.of("n1:1")).cluster("any").transport(EchoTransport::new);

        assertThatIllegalArgumentException().isThrownBy(() -> builder.sessionTimeout(Duration.ZERO));
        assertThatIllegalArgumentException()
                .isThrownBy(builder.resume(new RaftClient.Session(2, 3), 0)::start)
                .withMessageContaining("sessionTimeout");
    }

    /** Answers with the length of the payload, and an empty query with one of each primitive. */
    private final class Lengths implements StateMachine {
        @Override
        public void apply(Command command, ResultWriter result) {
            result.putLong(command.length());
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            if (length > 0) {
                result.putLong(length);
                return;
            }
            result.putInt(0x01020304).putShort((short) 0x0506).putChar('A').putBoolean(true);
            result.putFloat(1).putDouble(1).putBytes(new byte[] {7});
        }

        @Override
        public @Nullable StateSnapshot snapshot() {
            return snapshot;
        }
    }

    private static final class Result implements OutcomeHandler {
        final CompletableFuture<Long> value = new CompletableFuture<>();

        @Override
        public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
            value.complete(result.getLong(offset));
        }

        @Override
        public void onNotAppended(long correlationId, Reason reason) {
            value.completeExceptionally(new AssertionError(reason));
        }

        @Override
        public void onUnknown(long correlationId, Reason reason) {
            onNotAppended(correlationId, reason);
        }
    }
}
