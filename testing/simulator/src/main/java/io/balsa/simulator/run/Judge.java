package io.balsa.simulator.run;

import io.balsa.api.Command;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Registers;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.Step;
import io.balsa.simulator.StepObserver;
import io.balsa.simulator.check.HistoryRecord;
import io.balsa.simulator.check.HistoryRecords;
import io.balsa.simulator.check.OperatorRecord;
import io.balsa.simulator.check.PerHistory;
import io.balsa.simulator.history.History;
import io.balsa.simulator.history.Linearizability;
import io.balsa.simulator.history.Oracle;
import io.balsa.simulator.history.RegisterModel;
import io.balsa.simulator.history.Verdict;
import io.balsa.simulator.trace.Judgements;
import io.balsa.spi.Recovered;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Makes the calls of all clients and judges what they are told: at once with the {@link Oracle}, and at the end all of it with
 * {@link Linearizability}, to which it proposes the order of the log. No value is written twice; each attempt of a {@link Call}
 * is an operation of the history.
 */
final class Judge implements StepObserver, NodeObserver {
    /** Of the search, for each key: a part of a second. Nearly all histories need some thousands. */
    private static final long MOST_STEPS = 200_000;

    private final Simulation simulation;
    private final HistoryRecords histories;
    private final Jury jury;
    private final int maxLength;
    private final PerHistory<JudgedCalls> judged;
    private final Judgements.Count answers;
    private final Long2ObjectHashMap<Call> open = new Long2ObjectHashMap<>();
    /** The lowest limit of commands that a member has run with. */
    private int leastMaxLength;

    private long lastSerial;

    Judge(OperatorRecord record, Jury jury) {
        this.simulation = record.simulation();
        this.histories = record.histories();
        this.jury = jury;
        this.answers = simulation.judgements.of(Jury.ORACLE);
        this.maxLength = simulation.options().node().limits().maxCommandLength();
        this.leastMaxLength = maxLength;
        simulation.nodes().forEach(this::noteLimit);
        this.judged = new PerHistory<>(
                histories,
                history -> new JudgedCalls(history, anomaly -> {
                    if (jury.includes(Jury.ORACLE)) {
                        throw impossible(anomaly.kind().name(), anomaly + in(history));
                    }
                }));
        simulation.observe((StepObserver) this);
        simulation.observe((NodeObserver) this);
    }

    @Override
    public void onStart(Node node, Recovered recovered) {
        noteLimit(node);
    }

    private void noteLimit(Node node) {
        leastMaxLength = Math.min(leastMaxLength, node.options().limits().maxCommandLength());
    }

    private String in(HistoryRecord history) {
        return histories.hasForked() ? ", in " + history : "";
    }

    private HistoryException impossible(String what, String text) {
        return new HistoryException(what, text + "; " + simulation.where());
    }

    Operation write(SimClient client, int key) {
        return begin(client, new Call.Wish(Call.Kind.WRITE, key, Registers.LONG_LENGTH))
                .operation();
    }

    Operation read(SimClient client, int key) {
        return begin(client, new Call.Wish(Call.Kind.READ, key, Long.BYTES)).operation();
    }

    /** A first attempt. A compare-and-set expects what was written last, by anybody, as far as clients can tell. */
    Call begin(SimClient client, Call.Wish wish) {
        long expected = wish.kind() == Call.Kind.COMPARE_AND_SET ? lastSerial : Call.ANYTHING;
        Call call = new Call(client, wish, wish.kind().isRead() ? 0 : ++lastSerial, expected);
        attempt(call);
        return call;
    }

    /** One more attempt, perhaps through another node, of a call that was refused. */
    Call again(Call call) {
        attempt(call);
        return call;
    }

    private void attempt(Call call) {
        Operation operation = call.attempt();
        judged.tellAll(calls -> calls.onAttempt(call, operation));
        open.put(operation.id(), call);
    }

    @Override
    public boolean watchesAllHistories() {
        return true;
    }

    @Override
    public void onApply(Node node, Command command) {
        long index = command.index();
        long written = Registers.written(command);
        long writtenIfExpected = Registers.writtenIfExpected(command);
        judged.tell(node.history(), index, calls -> calls.onApply(index, written, writtenIfExpected));
    }

    @Override
    public void afterStep(Simulation same, Step step) {
        for (int i = 0; i < step.ended().size(); i++) {
            Operation operation = step.ended().get(i);
            Call call = open.remove(operation.id());
            if (call != null) {
                end(operation, call);
            }
        }
    }

    @Override
    public boolean skipsQuietSteps() {
        return true;
    }

    private void end(Operation operation, Call call) {
        if (operation.nodeId() == 0 || !simulation.node(operation.nodeId()).isApart()) {
            requireRefusedIfTooLong(operation, call);
        }
        if (operation.isApplied() || (!operation.isUnknown() && call.serial() != 0)) {
            answers.judge();
        }
        judged.tellAll(calls -> {
            if (histories.holdsIn(calls.history, operation)) {
                calls.onEnded(operation);
            }
        });
    }

    /** By a node that is up, or by the client: one that is down does not look at it. */
    private void requireRefusedIfTooLong(Operation operation, Call call) {
        boolean isTooLong = call.length() > maxLength;
        boolean isRefusedAsSuch =
                operation.outcome() instanceof Outcome.NotAppended refused && refused.reason() == Reason.TOO_LARGE;
        boolean isOfNoNode =
                operation.outcome() instanceof Outcome.NotAppended refused && refused.reason() == Reason.CLOSED;
        if (isTooLong ? !isRefusedAsSuch && !isOfNoNode : isRefusedAsSuch && call.length() <= leastMaxLength) {
            throw impossible(
                    "length misjudged",
                    operation + " of " + call.length() + " bytes, limit " + maxLength + ": " + operation.outcome());
        }
    }

    /** All that clients asked so far, and what they were told. */
    History history() {
        return judged.of(histories.followed().id).operations;
    }

    /** Judges all calls, for each history. @return false when that took more steps than it may, which is no verdict */
    boolean atEnd() {
        if (!jury.includes(Jury.LINEARIZABILITY)) {
            return true;
        }
        boolean isDecided = true;
        for (JudgedCalls calls : judged.all()) {
            isDecided &= isLinearizable(calls);
        }
        return isDecided;
    }

    private boolean isLinearizable(JudgedCalls calls) {
        Verdict verdict = new Linearizability(MOST_STEPS, () -> false).check(new RegisterModel(), calls.operations);
        if (calls.hasApplied()) {
            boolean isDecided = verdict instanceof Verdict.Linearizable || verdict instanceof Verdict.Violated;
            simulation.judgements.of(Jury.LINEARIZABILITY).judgeUnless(!isDecided);
        }
        if (verdict instanceof Verdict.Violated violated) {
            throw impossible("not linearizable", violated + in(calls.history));
        }
        return verdict instanceof Verdict.Linearizable;
    }
}
