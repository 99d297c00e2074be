package io.balsa.simulator.run;

import io.balsa.api.Command;
import io.balsa.api.Outcome;
import io.balsa.internal.runtime.StandbyLag;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Provisioning;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.check.Violation;
import io.balsa.simulator.trace.Judgements;
import io.balsa.spi.Recovered;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Invariants 64 and 65: a learner has every command that is older than its lag, a promotion loses only what the best learner lacks, each client
 * that has lost a result is told, and nothing is applied twice. It judges by when and where it saw each command applied.
 */
final class StandbyTruth implements NodeObserver {
    static final String NAME = "StandbyTruth";
    private static final long NS_PER_MS = 1_000_000;

    private final Simulation simulation;
    private final Judgements.Count count;
    private final List<Node> firstSite;
    private final Map<Integer, StandbyLag> lags = new TreeMap<>();
    /** By index: the commands that were committed before the promotion. */
    private final TreeMap<Long, Commit> commits = new TreeMap<>();
    /** The index of each command of the log that goes on. Commands are unique. */
    private final Map<ByteBuffer, Long> indexes = new LinkedHashMap<>();

    private long promotedAtNs = Long.MAX_VALUE;
    private long keptIndex;
    private long keptCommitIndex;

    private record Commit(long index, long term, long atNs, ByteBuffer payload) {
        boolean isIn(Node node) {
            return index < node.firstIndex() || (index <= node.lastIndex() && node.termAt(index) == term);
        }
    }

    /** Before the learners start. */
    StandbyTruth(Simulation simulation) {
        this.simulation = simulation;
        count = simulation.judgements.of(NAME);
        firstSite = List.copyOf(simulation.nodes());
        simulation.observe(this);
    }

    @Override
    public void onStart(Node node, Recovered recovered) {
        lags.put(node.id(), Provisioning.measureStandbyLag(node));
    }

    @Override
    public void onApply(Node node, Command command) {
        byte[] bytes = new byte[command.length()];
        command.buffer().getBytes(command.offset(), bytes);
        Commit commit = new Commit(command.index(), command.term(), simulation.nowNs(), ByteBuffer.wrap(bytes));
        if (promotedAtNs == Long.MAX_VALUE) {
            commits.putIfAbsent(commit.index, commit);
        } else if (!firstSite.contains(node)) {
            keep(commit);
        }
    }

    private void keep(Commit commit) {
        long first = indexes.computeIfAbsent(commit.payload, _ -> commit.index);
        require(first == commit.index, "the command of index " + first + " is applied again at " + commit.index);
    }

    StandbyLag.Reading lagOf(Node learner) {
        return Objects.requireNonNull(lags.get(learner.id())).read();
    }

    void checkLag(Node learner) {
        StandbyLag.Reading lag = lagOf(learner);
        for (Commit commit : commits.descendingMap().values()) {
            if (commit.isIn(learner)) {
                return;
            }
            long ageMs = (simulation.nowNs() - commit.atNs) / NS_PER_MS;
            require(
                    ageMs <= lag.ms(),
                    learner + " reports " + lag + ", and lacks index " + commit.index + " of " + ageMs + " ms ago");
        }
    }

    /** Just before these learners stop. */
    void onPromotion(List<Node> learners) {
        Node best = learners.stream()
                .max(Comparator.comparingLong(Node::lastTerm).thenComparingLong(Node::lastIndex))
                .orElseThrow();
        promotedAtNs = simulation.nowNs();
        keptCommitIndex = best.commitIndex();
        for (Commit commit : commits.values()) {
            if (commit.isIn(best)) {
                keep(commit);
                keptIndex = commit.index;
            }
        }
    }

    /** @param hasEffect whether a read at the end shows the write */
    void checkWrite(Operation write, boolean hasEffect) {
        if (!(write.outcome() instanceof Outcome.Applied applied)) {
            require(write.isUnknown() || !hasEffect, "the state contradicts " + write);
            return;
        }
        if (hasEffect) {
            return;
        }
        simulation.judgements.reach("a promotion loses a result");
        require(write.endedNs() < promotedAtNs && applied.index() > keptIndex, "the state lacks " + write);
        checkLossIsTold(write, applied.index());
    }

    /** @param index of the lost command that the result of this operation shows */
    void checkLossIsTold(Operation operation, long index) {
        long term = Objects.requireNonNull(commits.get(index)).term;
        require(
                Provisioning.lostResultsOf(operation.client()).stream()
                        .anyMatch(lost -> index > lost.lastIndex() || term > lost.lastTerm()),
                "its client is not told of the loss of " + operation);
    }

    /** A leader that has compacted the entry cannot tell, and says so. */
    void checkNotices(SimClient client) {
        Provisioning.lostResultsOf(client)
                .forEach(lost -> require(
                        lost.lastIndex() == 0
                                || (lost.seenIndex() > keptCommitIndex && lost.lastIndex() >= keptCommitIndex),
                        "a client is told " + lost + ", although the log is kept up to " + keptCommitIndex));
    }

    void require(boolean holds, String what) {
        count.judge();
        if (!holds) {
            throw new Violation(NAME, "with a standby site, " + what, simulation.where());
        }
    }
}
