package io.balsa.simulator.run;

import io.balsa.api.Command;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.check.Violation;
import io.balsa.simulator.trace.Judgements;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.agrona.DirectBuffer;

/**
 * Invariant 51: after {@code recover}, a group continues from exactly the most up-to-date log of its survivors, as one cluster. That log follows from the
 * appends that this checker saw, not from tokens or reports. The other checkers do not apply, because committed entries may be lost.
 */
final class SurvivorTruth implements NodeObserver {
    static final String NAME = "SurvivorTruth";

    private static final Position START = new Position(0, 0);
    private static final Comparator<Position> BY_RECENCY =
            Comparator.comparingLong(Position::term).thenComparingLong(Position::index);

    private final Simulation simulation;
    private final Judgements.Count count;
    /** By node: the term at each index. */
    private final Map<Integer, TreeMap<Long, Long>> logs = new TreeMap<>();
    /** All that any node appended before the recovery. */
    private final Map<Position, Entry> entries = new LinkedHashMap<>();

    private final Set<Position> chosen = new LinkedHashSet<>();
    private final Set<ByteBuffer> chosenPayloads = new LinkedHashSet<>();
    private final Map<Long, ByteBuffer> appliedSince = new LinkedHashMap<>();
    private final Map<ByteBuffer, Position> appliedAt = new LinkedHashMap<>();
    private long recoveredAtNs = Long.MAX_VALUE;

    private record Position(long term, long index) {}

    private record Entry(Position previous, ByteBuffer payload) {}

    /** Before the first entry. */
    SurvivorTruth(Simulation simulation) {
        this.simulation = simulation;
        this.count = simulation.judgements.of(NAME);
        simulation.observe(this);
    }

    private TreeMap<Long, Long> log(Node node) {
        return logs.computeIfAbsent(node.id(), id -> new TreeMap<>(Map.of(0L, 0L)));
    }

    /** Entries that a truncation removed return if it was not durable. */
    @Override
    public void onStart(Node node, Recovered recovered) {
        log(node).clear();
        for (Position at : logUpTo(new Position(termAtEnd(recovered), recovered.lastIndex()))) {
            log(node).put(at.index, at.term);
        }
    }

    private static long termAtEnd(Recovered recovered) {
        return recovered.runs().isEmpty() ? 0 : recovered.runs().getLast().term();
    }

    @Override
    public void onAppend(Node node, EntryFrame entry, long position) {
        if (!isRecovered()) {
            entries.putIfAbsent(
                    new Position(entry.term(), entry.index()),
                    new Entry(lastOf(node), copy(entry.buffer(), entry.offset(), entry.length())));
            log(node).put(entry.index(), entry.term());
        }
    }

    @Override
    public void onTruncate(Node node, long fromIndex, long position) {
        log(node).tailMap(fromIndex).clear();
    }

    @Override
    public void onBeginAfter(Node node, SnapshotHead head, long position) {
        log(node).tailMap(head.index()).clear();
        log(node).put(head.index(), head.term());
    }

    @Override
    public void onApply(Node node, Command command) {
        Position at = new Position(command.term(), command.index());
        ByteBuffer payload = copy(command.buffer(), command.offset(), command.length());
        appliedAt.putIfAbsent(payload, at);
        if (isRecovered()) {
            count.judge();
            require(
                    chosen.contains(at) || !entries.containsKey(at),
                    node + " applies " + at + ", which the best log lacks");
            require(
                    payload.equals(appliedSince.computeIfAbsent(at.index, index -> payload)),
                    node + " applies another command at " + at);
        }
    }

    /** These nodes, which have stopped without losing a write, are recovered. */
    void onRecovery(List<Node> survivors) {
        recoveredAtNs = simulation.nowNs();
        chosen.addAll(bestLog(survivors));
        chosen.stream().map(entries::get).filter(Objects::nonNull).forEach(entry -> chosenPayloads.add(entry.payload));
    }

    /** Whether the best log lacks what another survivor has in a snapshot, for which a recovery must be refused. */
    boolean conflicts(List<Node> survivors) {
        return !bestLog(survivors)
                .containsAll(survivors.stream().map(SurvivorTruth::snapshotOf).toList());
    }

    /** @param hasEffect whether a read from the recovered group shows that write, whose command is unique */
    void checkWrite(Operation write, boolean hasEffect, boolean hasSession) {
        if (write.invokedNs() > recoveredAtNs) {
            count.judge();
            require(
                    hasEffect ? write.isApplied() || write.isUnknown() : !write.isApplied(),
                    "the state contradicts " + write);
        } else if (chosenPayloads.contains(ByteBuffer.wrap(write.payload()))) {
            // A session skips a command whose predecessor is missing, and its repetition may be lost.
            boolean mayBeSkipped = hasSession && !chosen.contains(appliedAt.get(ByteBuffer.wrap(write.payload())));
            count.judgeUnless(mayBeSkipped);
            require(hasEffect || mayBeSkipped, "the best log has " + write + ", and the state lacks it");
        } else {
            count.judge();
            require(!hasEffect, "the state has " + write + ", and the best log lacks it");
        }
    }

    private Set<Position> bestLog(List<Node> survivors) {
        return logUpTo(survivors.stream().map(this::endOf).max(BY_RECENCY).orElse(START));
    }

    /** A snapshot that was received just before the end replaces a log that does not reach it. */
    private Position endOf(Node node) {
        return logUpTo(lastOf(node)).contains(snapshotOf(node)) ? lastOf(node) : snapshotOf(node);
    }

    private Position lastOf(Node node) {
        Map.Entry<Long, Long> last = log(node).lastEntry();
        return new Position(last.getValue(), last.getKey());
    }

    private static Position snapshotOf(Node node) {
        return node.snapshots().stream()
                .findFirst()
                .map(head -> new Position(head.term(), head.index()))
                .orElse(START);
    }

    private Set<Position> logUpTo(Position last) {
        Set<Position> log = new LinkedHashSet<>(List.of(START, last));
        for (Entry entry = entries.get(last); entry != null; entry = entries.get(entry.previous)) {
            log.add(entry.previous);
        }
        return log;
    }

    private boolean isRecovered() {
        return recoveredAtNs != Long.MAX_VALUE;
    }

    private static ByteBuffer copy(DirectBuffer buffer, int offset, int length) {
        byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        return ByteBuffer.wrap(bytes);
    }

    void require(boolean holds, String what) {
        if (!holds) {
            throw new Violation(NAME, "in a recovery, " + what, simulation.where());
        }
    }
}
