package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.harness.Program;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.platform.BoundedBuffer;
import io.balsa.internal.runtime.TurnedCluster.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an embedder's code reads beyond its command or result is refused alike by every replica, whatever the flags of its JVM. */
class BeyondCommandsTest {
    private static final String REFUSED = "IndexOutOfBoundsException";
    private static final List<String> SIX_ALIKE = Collections.nCopies(6, "sum 3, refused 1");
    private static final UnsafeBuffer EMPTY = new UnsafeBuffer(new byte[0]);

    @TempDir
    Path directory;

    @Test
    void everyReplicaRefusesAlikeAndSoDoesItsReplay() {
        assertThat(readings()).isEqualTo(SIX_ALIKE);
    }

    @Tag("thorough")
    @Test
    void soDoOnesWithoutTheBoundsChecksOfAgrona() throws Exception {
        Path found = directory.resolve("found");
        Program.java(List.of("-Dagrona.disable.bounds.checks=true"), BeyondCommandsTest.class, found)
                .run(0);
        assertThat(Files.readAllLines(found))
                .containsExactly("bounds checks: false", SIX_ALIKE.toString(), REFUSED, "0 0");
    }

    /** In a JVM without bounds checks. @param arguments where to write what was found */
    public static void main(String[] arguments) throws IOException {
        List<String> found = new ArrayList<>();
        found.add("bounds checks: " + UnsafeBuffer.SHOULD_BOUNDS_CHECK);
        found.add(readings().toString());
        DirectBuffer view = viewOf("abc");
        found.add(refusal(() -> view.getStringUtf8(0)));
        // Buffers that embedders wrap around it check nothing here, but find the same on every replica.
        UnsafeBuffer own = new UnsafeBuffer(view, 0, view.capacity());
        found.add(own.getByte(3) + " " + own.getLong(1000));
        Files.write(Path.of(arguments[0]), found);
    }

    /** The view of a short payload, after that of a long one. */
    private static DirectBuffer viewOf(String payload) {
        UnsafeBuffer bytes = new UnsafeBuffer(new byte[100_000]);
        bytes.setMemory(0, bytes.capacity(), (byte) 'x');
        UnsafeBuffer view = BoundedBuffer.make();
        view.wrap(bytes, 0, bytes.capacity());
        bytes.putStringWithoutLengthUtf8(7, payload);
        view.wrap(bytes, 7, payload.length());
        return view;
    }

    private static String refusal(Runnable read) {
        try {
            read.run();
            return "not refused";
        } catch (RuntimeException e) {
            return e.getClass().getSimpleName();
        }
    }

    /** What three replicas make of an empty command between others, of which each reads eight bytes; then what their replay does. */
    private static List<String> readings() {
        TurnedCluster cluster = new TurnedCluster(3);
        Node leader = cluster.leader();
        leader.add(1);
        leader.calls.call(CallForms.SUBMIT, EMPTY, 0, 0);
        leader.add(2);
        List<String> readings = new ArrayList<>(readings(cluster));
        List.copyOf(cluster.nodes.values()).forEach(cluster::kill);
        for (int id = 1; id <= 3; id++) {
            cluster.start(id);
        }
        readings.addAll(readings(cluster));
        return readings;
    }

    private static List<String> readings(TurnedCluster cluster) {
        cluster.until("all applied", () -> cluster.nodes.values().stream().allMatch(node -> node.adder.sum() >= 3));
        return cluster.nodes.values().stream()
                .map(node -> "sum " + node.adder.sum() + ", refused " + node.adder.refused)
                .toList();
    }

    @Test
    void aHandlerSeesItsOwnResultAndNoOther() {
        TurnedCluster cluster = new TurnedCluster(1);
        Node node = cluster.leader();
        List<String> seen = new ArrayList<>();
        node.calls.call(CallForms.SUBMIT, new UnsafeBuffer(Adder.add(3)), 0, Long.BYTES, 7, new OutcomeHandler() {
            @Override
            public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
                seen.add(result.getLong(offset) + " in " + result.capacity() + " bytes");
                seen.add(refusal(() -> result.getByte(offset + length)));
            }

            @Override
            public void onNotAppended(long correlationId, Reason reason) {}

            @Override
            public void onUnknown(long correlationId, Reason reason) {}
        });
        cluster.until("the outcome", () -> !seen.isEmpty());
        assertThat(seen).containsExactly("3 in 8 bytes", REFUSED);
    }
}
