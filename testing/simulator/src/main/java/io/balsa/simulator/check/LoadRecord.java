package io.balsa.simulator.check;

import io.balsa.api.Command;
import io.balsa.api.Outcome;
import io.balsa.api.RoleName;
import io.balsa.api.StateMachine.SessionEnd;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Registers;
import io.balsa.simulator.Seconds;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.Step;
import io.balsa.simulator.StepObserver;
import io.balsa.spi.Recovered;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * What happened under an offered load, for {@link ServesAtCapacity} and {@link AnswersInTime}: the calls and their outcomes, what each state machine was
 * given and when, and who was elected. It reads no counter of a node.
 *
 * @hidden Internal, not part of the API.
 */
public final class LoadRecord implements NodeObserver, StepObserver {
    static final long MS = 1_000_000;
    static final long SECOND = 1_000 * MS;
    static final long NEVER = Long.MAX_VALUE;

    final Simulation simulation;
    final long sinceNs;
    final long timeoutNs;
    final List<Operation> offered = new ArrayList<>();
    /** Those of the offered calls that {@code serve-light-callers} protects. */
    final List<Operation> light = new ArrayList<>();

    final List<Costly> costly = new ArrayList<>();
    final List<Operation> ofBystander = new ArrayList<>();
    final List<Election> elections = new ArrayList<>();
    final List<Outage> outages = new ArrayList<>();
    final List<Restart> restarts = new ArrayList<>();
    /** Broken promises that no load excuses. */
    final List<String> defects = new ArrayList<>();
    /** The longest that a majority applied a command after the first member, outages aside. */
    long backlogNs;

    private final Long2ObjectHashMap<Operation> commands = new Long2ObjectHashMap<>();
    /** By the number of an offered command. */
    private final Long2LongHashMap indexes = new Long2LongHashMap(0);
    /** By session: an offered command that it has sent. */
    private final Long2ObjectHashMap<Operation> sessions = new Long2ObjectHashMap<>();
    /** By client. */
    private final Long2LongHashMap lastCommandNs = new Long2LongHashMap(0);
    /** By node: the last command of its present process, and of any. */
    private final Long2LongHashMap applied = new Long2LongHashMap(0);

    /** By node: when its last process ended. */
    private final Long2LongHashMap endedNs = new Long2LongHashMap(-1);

    private final Long2LongHashMap everApplied = new Long2LongHashMap(0);
    private final ArrayDeque<FirstApplied> awaitingMajority = new ArrayDeque<>();
    private long highestApplied;
    private long term;
    private boolean isClosed;

    record Election(int leader, long atNs) {
        @Override
        public String toString() {
            return "node " + leader + " at " + Seconds.limit(atNs);
        }
    }

    record Costly(Operation call, long costNs) {}

    private record FirstApplied(long index, long atNs) {}

    /** From the end of a leader's process to the first answer after the next election. */
    static final class Outage {
        final long fromNs;
        final long term;
        /** The terms that the election took; 0 until there is a leader. */
        long terms;

        long untilNs = NEVER;

        Outage(long fromNs, long term) {
            this.fromNs = fromNs;
            this.term = term;
        }

        boolean overlaps(long beginNs, long endNs) {
            return beginNs <= untilNs && endNs >= fromNs;
        }
    }

    /** How many indexes a member lacked, and how many there were, one second after it had started. */
    record Restart(Node node, long atNs, long lag, long highestApplied) {}

    /** Begins to record. */
    public LoadRecord(Simulation simulation) {
        this.simulation = simulation;
        sinceNs = simulation.nowNs();
        timeoutNs = simulation.options().node().limits().submitTimeoutNs();
        for (Node node : simulation.nodes()) {
            term = Math.max(term, node.isLeader() ? node.term() : 0);
            highestApplied = Math.max(highestApplied, node.appliedIndex());
        }
        simulation.observe((NodeObserver) this);
        simulation.observe((StepObserver) this);
    }

    /**
     * @param number what a command expects in its register, negated
     * @param costNs its own time in the state machine
     */
    public void onOffered(Operation call, long number, long costNs, boolean isLight) {
        offered.add(call);
        if (isLight) {
            light.add(call);
        }
        if (costNs > 0) {
            costly.add(new Costly(call, costNs));
        }
        if (call.kind() == Operation.Kind.COMMAND) {
            commands.put(number, call);
            lastCommandNs.put(call.client().id(), call.invokedNs());
        }
    }

    public void onBystander(Operation call) {
        ofBystander.add(call);
    }

    /** Records no more. */
    public void close() {
        isClosed = true;
    }

    @Override
    public void onApply(Node node, Command command) {
        if (isClosed) {
            return;
        }
        long index = command.index();
        long number = -Registers.expectedBy(command);
        if (commands.get(number) instanceof Operation call) {
            sessions.put(command.session(), call);
            long before = indexes.put(number, index);
            if (before != 0 && before != index) {
                defects.add(call + " was applied at " + before + " and at " + index);
            }
        }
        if (index > highestApplied) {
            highestApplied = index;
            awaitingMajority.add(new FirstApplied(index, simulation.nowNs()));
        }
        applied.put(node.id(), index);
        everApplied.put(node.id(), Math.max(index, everApplied.get(node.id())));
        measureBacklog();
    }

    private void measureBacklog() {
        long nowNs = simulation.nowNs();
        while (awaitingMajority.peek() instanceof FirstApplied oldest) {
            if (outages.stream().noneMatch(outage -> outage.overlaps(oldest.atNs, nowNs))) {
                backlogNs = Math.max(backlogNs, nowNs - oldest.atNs);
            }
            int having = 0;
            int members = 0;
            for (Node node : simulation.nodes()) {
                if (!node.isRemoved()) {
                    members++;
                    having += everApplied.get(node.id()) >= oldest.index ? 1 : 0;
                }
            }
            if (2 * having <= members) {
                return;
            }
            awaitingMajority.remove();
        }
    }

    @Override
    public void onRestore(Node node, long index) {
        applied.put(node.id(), index);
    }

    @Override
    public void onStart(Node node, Recovered recovered) {
        applied.remove(node.id());
        // A member applies from memory what its disk has yet to write, so what it has missed counts too.
        long missed = highestApplied - everApplied.get(node.id());
        simulation.in(
                Duration.ofNanos(SECOND),
                () -> restarts.add(
                        new Restart(node, simulation.nowNs(), Math.max(missed, lagOf(node)), highestApplied)));
    }

    long highestApplied() {
        return highestApplied;
    }

    long lagOf(Node node) {
        return highestApplied - applied.get(node.id());
    }

    @Override
    public void onEnd(Node node) {
        endedNs.put(node.id(), simulation.nowNs());
        if (!isClosed && node.role() == RoleName.LEADER && node.term() == term) {
            outages.add(new Outage(simulation.nowNs(), term));
        }
    }

    /** The session of a caller that has stopped, or whose process has ended, may expire. */
    @Override
    public void onSessionEvent(Node node, long session, @Nullable SessionEnd end, long index) {
        if (!isClosed && end == SessionEnd.EXPIRED && sessions.remove(session) instanceof Operation call) {
            boolean isCalling =
                    simulation.nowNs() - lastCommandNs.get(call.client().id()) < SECOND;
            boolean hasEnded = !call.client().isRemote() && call.invokedNs() <= endedNs.get(call.nodeId());
            if (isCalling && !hasEnded && call.client().nodeId() == call.nodeId()) {
                defects.add("the session of client " + call.client().id() + " expired at "
                        + Seconds.limit(simulation.nowNs()) + ", although it kept submitting commands");
            }
        }
    }

    @Override
    public void afterStep(Simulation same, Step step) {
        if (isClosed) {
            return;
        }
        Outage outage = outages.isEmpty() ? null : outages.getLast();
        if (step.turned() instanceof Node node && node.isLeader() && node.term() > term) {
            term = node.term();
            elections.add(new Election(node.id(), simulation.nowNs()));
            if (outage != null && outage.terms == 0) {
                outage.terms = term - outage.term;
            }
        }
        if (outage != null
                && outage.terms > 0
                && outage.untilNs == NEVER
                && step.ended().stream().anyMatch(Operation::isApplied)) {
            outage.untilNs = simulation.nowNs();
        }
    }

    Stream<Operation> calls() {
        return Stream.concat(offered.stream(), ofBystander.stream());
    }

    /** A call whose own process was killed has nobody to tell. */
    Stream<Operation> failures() {
        return calls().filter(call -> !call.isApplied() && !call.isLost());
    }

    boolean isInTime(Operation call) {
        return call.isApplied() && call.endedNs() - call.invokedNs() <= timeoutNs;
    }

    /** Of the bystander's calls of that kind before that time; {@link #NEVER} if that call failed. */
    long bystanderNs(Operation.Kind kind, long untilNs, int percentile) {
        return latencyNs(ofBystander, kind, untilNs, percentile);
    }

    static long latencyNs(List<Operation> calls, Operation.Kind kind, long untilNs, int percentile) {
        long[] latenciesNs = calls.stream()
                .filter(call -> call.kind() == kind && call.invokedNs() < untilNs)
                .mapToLong(call -> call.isApplied() ? call.endedNs() - call.invokedNs() : NEVER)
                .sorted()
                .toArray();
        return latenciesNs.length == 0 ? 0 : latenciesNs[(latenciesNs.length - 1) * percentile / 100];
    }

    /** Compares the outcomes with what the state machines were given, and returns the first of the {@link #defects}. */
    List<String> firstDefects() {
        List<String> all = new ArrayList<>(defects);
        commands.forEach((number, call) -> {
            long index = indexes.get(number.longValue());
            boolean isFalse = call.outcome() instanceof Outcome.Applied answer
                    ? answer.index() != index
                    : call.outcome() instanceof Outcome.NotAppended && index != 0;
            if (isFalse) {
                all.add(call + " ended as " + wordOf(call) + ", but was "
                        + (index == 0 ? "not applied" : "applied at " + index));
            }
        });
        calls().filter(Operation::isOpen).findFirst().ifPresent(call -> all.add(call + " has outlasted its timeout"));
        return all.stream().limit(3).toList();
    }

    /** The figures that both checkers report. */
    String summary(long untilNs) {
        StringBuilder text = new StringBuilder("offered " + outcomesOf(offered.stream()));
        text.append(", bystander ").append(outcomesOf(ofBystander.stream()));
        for (Operation.Kind kind : Operation.Kind.values()) {
            text.append(", its ").append(kind.name().toLowerCase(Locale.ROOT));
            text.append(" median ").append(inMs(bystanderNs(kind, untilNs, 50)));
            text.append(" p99 ").append(inMs(bystanderNs(kind, untilNs, 99)));
        }
        text.append(", backlog of the majority ").append(inMs(backlogNs));
        text.append(", elected ").append(elections);
        outages.forEach(outage -> text.append(", failover ")
                .append(inMs(outage.untilNs == NEVER ? NEVER : outage.untilNs - outage.fromNs)));
        return text.toString();
    }

    static Map<String, Long> outcomesOf(Stream<Operation> calls) {
        Map<String, Long> counts = new TreeMap<>();
        calls.forEach(call -> counts.merge(wordOf(call), 1L, Long::sum));
        return counts;
    }

    private static String wordOf(Operation call) {
        return switch (call.outcome()) {
            case null -> call.isOpen() ? "open" : "lost";
            case Outcome.Applied _ -> "Applied";
            case Outcome.NotAppended refused -> "NotAppended(" + refused.reason() + ")";
            case Outcome.Unknown unknown -> "Unknown(" + unknown.reason() + ")";
        };
    }

    static String inMs(long ns) {
        return ns == NEVER ? "never" : ns / MS + " ms";
    }

    /** Adds the figures to the story, and throws if anything is broken. */
    void conclude(String checker, List<String> broken, String figures) {
        close();
        simulation.judgements.of(checker).judge();
        simulation.tell(() -> "--- " + checker + ": " + figures);
        if (!broken.isEmpty()) {
            // Without its figures and its details, which follow a comma or a colon.
            String bound = broken.getFirst().replaceAll("\\d+|[,:].*", "");
            throw new Violation(
                    checker, bound, String.join("; ", broken) + "; figures: " + figures, simulation.where());
        }
    }
}
