package io.balsa.simulator;

import io.balsa.api.Command;
import io.balsa.api.CommandId;
import io.balsa.api.Outcome;
import io.balsa.api.StateMachine.SessionEnd;
import io.balsa.simulator.frame.SingleEntries;
import io.balsa.simulator.machine.JournalObserver;
import io.balsa.simulator.machine.SimHistory;
import io.balsa.simulator.machine.Sources;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Everybody who watches a simulation, told in the order in which they came; of a step, first those that are told of every one. */
final class Observers {
    private final List<StepObserver> ofSteps = new ArrayList<>();
    private final List<StepObserver> ofBusySteps = new ArrayList<>();
    private final List<NodeObserver> ofNodes = new ArrayList<>();
    private final List<NodeObserver> ofAllHistories = new ArrayList<>();
    private final EntryFrame entry = new EntryFrame();
    private final SingleEntries singles = new SingleEntries();
    /** By the id of each node that is starting: what it has done so far. */
    private final Map<Integer, List<Runnable>> early = new TreeMap<>();

    void add(StepObserver observer) {
        (observer.skipsQuietSteps() ? ofBusySteps : ofSteps).add(observer);
    }

    void add(NodeObserver observer) {
        ofNodes.add(observer);
        if (observer.watchesAllHistories()) {
            ofAllHistories.add(observer);
        }
    }

    private List<NodeObserver> of(Node node) {
        return node.isApart() ? ofAllHistories : ofNodes;
    }

    void onSend(Node node, long session, long number, long index) {
        of(node).forEach(observer -> observer.onSend(node, session, number, index));
    }

    void clear() {
        ofSteps.clear();
        ofBusySteps.clear();
        ofNodes.clear();
        ofAllHistories.clear();
    }

    void afterStep(Simulation simulation, Step step) {
        for (int i = 0; i < ofSteps.size(); i++) {
            ofSteps.get(i).afterStep(simulation, step);
        }
        if (!step.isQuiet()) {
            for (int i = 0; i < ofBusySteps.size(); i++) {
                ofBusySteps.get(i).afterStep(simulation, step);
            }
        }
    }

    void onFailure(Simulation simulation, Step step) {
        ofSteps.forEach(observer -> observer.onFailure(simulation, step));
        ofBusySteps.forEach(observer -> observer.onFailure(simulation, step));
    }

    /** A node is about to begin: what it does until then is told after its start. */
    void beforeStart(Node node) {
        early.put(node.id(), new ArrayList<>());
    }

    void onStart(Node node, Recovered recovered) {
        List<NodeObserver> told = of(node);
        for (int i = 0; i < told.size(); i++) {
            told.get(i).onStart(node, recovered);
        }
        List<Runnable> done = early.remove(node.id());
        if (done != null) {
            done.forEach(Runnable::run);
        }
    }

    private void tell(Node node, Consumer<NodeObserver> event) {
        List<Runnable> deferred = early.get(node.id());
        if (deferred != null) {
            deferred.add(() -> tell(node, event));
            return;
        }
        of(node).forEach(event);
    }

    void onRestore(Node node, long index) {
        tell(node, observer -> observer.onRestore(node, index));
    }

    void onPause(Node node, boolean isOpen) {
        tell(node, observer -> observer.onPause(node, isOpen));
    }

    void onTimer(Node node, long timer, long index) {
        tell(node, observer -> observer.onTimer(node, timer, index));
    }

    void onSessionEvent(Node node, long session, @Nullable SessionEnd end, long index) {
        tell(node, observer -> observer.onSessionEvent(node, session, end, index));
    }

    void onEviction(Node node, long session, long index) {
        tell(node, observer -> observer.onEviction(node, session, index));
    }

    void onNextSession(Node node, long after, long next, long index) {
        tell(node, observer -> observer.onNextSession(node, after, next, index));
    }

    void onEvent(Node node, SimEvent event) {
        tell(node, observer -> observer.onEvent(node, event));
    }

    void onPublish(Node node, String topic, DirectBuffer event, int offset, int length) {
        tell(node, observer -> observer.onPublish(node, topic, event, offset, length));
    }

    void onRollback(Node node, long index, EngineState before, EngineState after) {
        tell(node, observer -> observer.onRollback(node, index, before, after));
    }

    void onLookup(SimHistory history, CommandId id, Outcome outcome) {
        ofNodes.forEach(observer -> observer.onLookup(history, id, outcome));
    }

    void onErased(Node node) {
        of(node).forEach(observer -> observer.onErased(node));
    }

    void onRequest(Node node, String what, ClusterCall call) {
        of(node).forEach(observer -> observer.onRequest(node, what, call));
    }

    void onWipe(Node node) {
        of(node).forEach(observer -> observer.onWipe(node));
    }

    void onRefused(Node node) {
        early.remove(node.id());
        List<NodeObserver> told = of(node);
        for (int i = 0; i < told.size(); i++) {
            told.get(i).onRefused(node);
        }
    }

    void onApply(Node node, Command command) {
        List<NodeObserver> told = of(node);
        for (int i = 0; i < told.size(); i++) {
            told.get(i).onApply(node, command);
        }
    }

    void onQuery(Node node, DirectBuffer query, int offset, int length) {
        of(node).forEach(observer -> observer.onQuery(node, query, offset, length));
    }

    void onEvictionHeard(Sources sources, long session) {
        ofNodes.forEach(observer -> observer.onEvictionHeard(sources, session));
    }

    void onMessage(Hearer hearer, long session, long number) {
        for (int i = 0; i < ofNodes.size(); i++) {
            ofNodes.get(i).onMessage(hearer, session, number);
        }
    }

    void onEnd(Node node) {
        List<NodeObserver> told = of(node);
        for (int i = 0; i < told.size(); i++) {
            told.get(i).onEnd(node);
        }
    }

    /** Passes on what is written to the journal of a node. */
    JournalObserver journalObserver(Node node) {
        return new NodeJournalObserver(node);
    }

    private final class NodeJournalObserver implements JournalObserver {
        private final Node node;

        NodeJournalObserver(Node node) {
            this.node = node;
        }

        @Override
        public void onAppend(DirectBuffer frames, int offset, int length, long position) {
            if (ofNodes.isEmpty()) {
                return;
            }
            for (int at = offset; at < offset + length; at += entry.frameLength()) {
                entry.wrap(frames, at);
                if (entry.isBatch()) {
                    of(node).forEach(observer -> observer.onBatch(node, entry));
                }
                singles.forEach(entry, single -> onEntry(single, position));
            }
        }

        private void onEntry(EntryFrame single, long position) {
            List<NodeObserver> told = of(node);
            for (int i = 0; i < told.size(); i++) {
                told.get(i).onAppend(node, single, position);
            }
        }

        @Override
        public void onTruncate(long fromIndex, long position) {
            List<NodeObserver> told = of(node);
            for (int i = 0; i < told.size(); i++) {
                told.get(i).onTruncate(node, fromIndex, position);
            }
        }

        @Override
        public void onBeginAfter(SnapshotHead head, long position) {
            tell(node, observer -> observer.onBeginAfter(node, head, position));
        }

        @Override
        public void onVote(long term, int votedFor, long position) {
            List<NodeObserver> told = of(node);
            for (int i = 0; i < told.size(); i++) {
                told.get(i).onVote(node, term, votedFor, position);
            }
        }

        @Override
        public void onDurable(long position) {
            List<NodeObserver> told = of(node);
            for (int i = 0; i < told.size(); i++) {
                told.get(i).onDurable(node, position);
            }
        }
    }
}
