package io.balsa.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Command;
import io.balsa.api.Outcome;
import io.balsa.codec.RequestKind;
import io.balsa.codec.RequestsDecoder;
import io.balsa.internal.core.Raft;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.Step;
import io.balsa.simulator.StepObserver;
import io.balsa.simulator.frame.SentFrame;
import io.balsa.simulator.frame.SentFrame.CommandName;
import io.balsa.simulator.generate.Generators;
import io.balsa.simulator.machine.Message;
import io.balsa.simulator.plan.LoadAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Plan;
import io.balsa.spi.CommandNumber;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.SnapshotHead;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Seeds that pass say nothing about batches unless batches meet the faults. This counts the seeds in which they do. */
@Tag("thorough")
class BatchCoverageTest {
    private static final int SEEDS = 150;

    /** The slow start splits a sender's first long burst, and drawn plans rarely give it a second. */
    private static final Plan REPEATED_BURST = Plan.parse("""
        seed=1 safety-ms=4000 sessions=1 pending-calls=1024 commands-per-turn=1024 command-bytes=4096 \
        append-bytes=4096 uncommitted-bytes=16384; 1.500s transfer successor=1; \
        2.000s burst from=2 commands=300 bytes=4 timeoutMs=0; 2.100s burst from=2 commands=300 bytes=4 timeoutMs=0; \
        2.200s burst from=2 commands=300 bytes=4 timeoutMs=0; 2.201s power-cut node=1 fate=by-chance; \
        3.000s start node=1\
        """);

    private enum Case {
        OF_TWO_COMMANDS,
        OF_TENS_OF_COMMANDS,
        OF_HUNDREDS_OF_COMMANDS,
        WITH_SESSION,
        WITHOUT_SESSION,
        OF_A_LEADER,
        OF_A_FOLLOWER,
        OF_A_REMOTE_CLIENT,
        TRUNCATED,
        RETRY_ANSWERED_FROM_RETAINED_RESULTS,
        SETTLED_AFTER_IT_WAS_APPLIED,
        SPLIT,
        APPLYING_PAUSED_INSIDE,
        SENT_FROM_THE_JOURNAL,
        APPLIED_FROM_THE_JOURNAL,
        SNAPSHOT_INSTALLED_AFTER,
        SWITCHED_ON_AFTER_AN_UPGRADE
    }

    @Test
    void seedsWithBurstsReachEveryCase() {
        Map<Case, Integer> seeds = new EnumMap<>(Case.class);
        Stream.concat(LongStream.rangeClosed(1, SEEDS).mapToObj(Generators::draw), Stream.of(REPEATED_BURST))
                .parallel()
                .filter(plan -> plan.actions().stream().anyMatch(timed -> timed.action() instanceof LoadAction.Burst))
                .map(BatchCoverageTest::casesOf)
                .forEachOrdered(cases -> cases.forEach(reached -> seeds.merge(reached, 1, Integer::sum)));

        assertThat(seeds).as("seeds that reach each case").containsOnlyKeys(Case.values());
    }

    private static Set<Case> casesOf(Plan plan) {
        Counter counter = new Counter(plan);
        Result result = Run.watched(plan, simulation -> {
            simulation.observe((NodeObserver) counter);
            simulation.observe((StepObserver) counter);
        });
        assertThat(result.failure()).as("seed %d", plan.seed()).isNull();
        return counter.cases;
    }

    private record Batch(long first, long last, long term, CommandName name) {
        boolean covers(long index) {
            return first <= index && index <= last;
        }
    }

    private static final class Counter implements NodeObserver, StepObserver {
        private final Set<Case> cases = new HashSet<>();
        private final boolean hasOldNodes;
        private final SentFrame frame = new SentFrame();
        private final ReceivedFrame envelope = new ReceivedFrame();
        private final RequestsDecoder requests = new RequestsDecoder();
        private final EntryFrame entry = new EntryFrame();
        /** By node and first index. */
        private final Map<Integer, NavigableMap<Long, Batch>> logs = new HashMap<>();
        /** Batches of sessions that were applied, by their first command. */
        private final Map<CommandName, Batch> applied = new HashMap<>();

        private final Set<CommandName> appliedInBatches = new HashSet<>();
        private final Set<CommandName> sentInBatches = new HashSet<>();
        /** Where batches were applied that a leader has passed a second time. */
        private final Set<Long> repeated = new HashSet<>();

        private final Map<Integer, Long> appliedIndexes = new HashMap<>();
        private final Map<Long, Boolean> wasMadeAtLeader = new HashMap<>();
        private final Set<Long> indexesOfBatches = new HashSet<>();
        private boolean hasAppliedCommands;
        private boolean hasBatches;

        Counter(Plan plan) {
            hasOldNodes = plan.parameters().get(Parameter.OLD_NODES) > 0;
        }

        private void note(Case reached, boolean isReached) {
            if (isReached) {
                cases.add(reached);
            }
        }

        private NavigableMap<Long, Batch> logOf(Node node) {
            return logs.computeIfAbsent(node.id(), id -> new TreeMap<>());
        }

        private static CommandName nameOf(EntryFrame entry) {
            return new CommandName(entry.isOnce() ? entry.session() : 0, CommandNumber.number(entry.sequence()));
        }

        @Override
        public void onBatch(Node node, EntryFrame batch) {
            int count = batch.indexCount();
            note(Case.OF_TWO_COMMANDS, count == 2);
            note(Case.OF_TENS_OF_COMMANDS, count >= 20 && count < 100);
            note(Case.OF_HUNDREDS_OF_COMMANDS, count >= 200);
            note(batch.isOnce() ? Case.WITH_SESSION : Case.WITHOUT_SESSION, true);
            note(Case.SWITCHED_ON_AFTER_AN_UPGRADE, hasOldNodes && hasAppliedCommands && !hasBatches);
            hasBatches = true;
            logOf(node).put(batch.index(), new Batch(batch.index(), batch.lastIndex(), batch.term(), nameOf(batch)));
            if (batch.isOnce()) {
                sentInBatches.add(nameOf(batch));
            }
        }

        @Override
        public void onAppend(Node node, EntryFrame appended, long position) {
            note(Case.SETTLED_AFTER_IT_WAS_APPLIED, appliedInBatches.contains(SentFrame.settledBy(appended)));
        }

        @Override
        public void onTruncate(Node node, long fromIndex, long position) {
            Map<Long, Batch> lost = logOf(node).tailMap(fromIndex, true);
            note(Case.TRUNCATED, !lost.isEmpty());
            lost.clear();
        }

        @Override
        public void onBeginAfter(Node node, SnapshotHead head, long position) {
            note(Case.SNAPSHOT_INSTALLED_AFTER, indexesOfBatches.stream().anyMatch(index -> index <= head.index()));
            logOf(node).clear();
        }

        @Override
        public void onApply(Node node, Command command) {
            hasAppliedCommands = true;
            Batch batch = batchAt(node, command.index());
            CommandName name = new CommandName(command.session(), command.sequence());
            if (batch == null) {
                note(Case.SPLIT, sentInBatches.contains(name));
                return;
            }
            indexesOfBatches.add(command.index());
            appliedInBatches.add(name);
            applied.putIfAbsent(batch.name(), batch);
            note(Case.APPLIED_FROM_THE_JOURNAL, !isInMemory(node, command.index()));
        }

        private @Nullable Batch batchAt(Node node, long index) {
            Map.Entry<Long, Batch> floor = logOf(node).floorEntry(index);
            Batch batch = floor == null ? null : floor.getValue();
            return batch != null && batch.covers(index) && batch.term() == node.termAt(index) ? batch : null;
        }

        private boolean isInMemory(Node node, long index) {
            Raft raft = Objects.requireNonNull(node.raft());
            return raft.entryAt(index, entry);
        }

        @Override
        public void afterStep(Simulation simulation, Step step) {
            Node node = step.turned();
            if (node != null && node.isUp()) {
                afterTurn(node);
                step.sent().forEach(message -> onSent(node, message));
            }
            step.sent().forEach(this::noteRequests);
            for (Operation operation : step.invoked()) {
                int at = operation.nodeId();
                wasMadeAtLeader.put(
                        operation.id(), at != 0 && simulation.node(at).isLeader());
            }
            step.ended().forEach(this::onEnded);
        }

        private void afterTurn(Node node) {
            long now = node.appliedIndex();
            long before = Objects.requireNonNullElse(appliedIndexes.put(node.id(), now), 0L);
            if (now <= before || now < node.firstIndex()) {
                return;
            }
            Batch open = batchAt(node, now);
            note(Case.APPLYING_PAUSED_INSIDE, open != null && now < open.last());
            for (Batch passed : logOf(node).subMap(before, false, now, true).values()) {
                Batch first = applied.get(passed.name());
                if (node.isLeader()
                        && passed.name().session() != 0
                        && first != null
                        && first.first() < passed.first()) {
                    repeated.add(first.first());
                }
            }
        }

        private void onSent(Node node, Message message) {
            if (frame.wrap(message.frame(), message.length()).isAppend()) {
                for (EntryFrame sent : frame.entries()) {
                    note(Case.SENT_FROM_THE_JOURNAL, sent.isBatch() && !isInMemory(node, sent.index()));
                }
            }
        }

        private void noteRequests(Message message) {
            if (envelope.wrap(message.frame(), 0, message.length())
                    && envelope.template() == RequestsDecoder.TEMPLATE_ID) {
                requests.wrap(message.frame(), envelope.bodyOffset(), envelope.blockLength(), envelope.version());
                for (RequestsDecoder.RequestDecoder request : requests.request()) {
                    if (request.kind() == RequestKind.ONCE_BATCH) {
                        sentInBatches.add(new CommandName(request.session(), CommandNumber.number(request.sequence())));
                    }
                    request.skipPayload();
                }
            }
        }

        private void onEnded(Operation operation) {
            if (operation.kind() == Operation.Kind.COMMAND
                    && operation.outcome() instanceof Outcome.Applied outcome
                    && indexesOfBatches.contains(outcome.index())) {
                boolean isAtLeader = wasMadeAtLeader.getOrDefault(operation.id(), false);
                Case ofNode = isAtLeader ? Case.OF_A_LEADER : Case.OF_A_FOLLOWER;
                cases.add(operation.nodeId() == 0 ? Case.OF_A_REMOTE_CLIENT : ofNode);
                note(Case.RETRY_ANSWERED_FROM_RETAINED_RESULTS, repeated.contains(outcome.index()));
            }
        }
    }
}
