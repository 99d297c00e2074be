package io.balsa.simulator.script;

import io.balsa.api.Outcome;
import io.balsa.api.RoleName;
import io.balsa.simulator.InFlight;
import io.balsa.simulator.MessageType;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Registers;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.Step;
import io.balsa.simulator.StepObserver;
import io.balsa.simulator.machine.Message;
import io.balsa.spi.SnapshotHead;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Tells what a reader of a scenario wants to know: roles, ends of lives, outcomes, and messages that bring news. */
final class Reporter implements StepObserver, NodeObserver {
    private static final Set<MessageType> LEFT_OUT = EnumSet.of(
            MessageType.READ_INDEX_REQUEST,
            MessageType.READ_INDEX_REPLY,
            MessageType.SNAPSHOT_CHUNK,
            MessageType.OTHER);

    private final List<String> lines = new ArrayList<>();
    private final Map<Integer, String> roles = new TreeMap<>();
    private final Set<Integer> up = new TreeSet<>();
    private final Map<String, String> lastNews = new TreeMap<>();
    private final Map<Integer, List<SnapshotHead>> snapshots = new TreeMap<>();
    private boolean withMessages;
    private boolean withOutcomes = true;

    /** Another cluster. */
    void begin() {
        roles.clear();
        up.clear();
        lastNews.clear();
        snapshots.clear();
        withMessages = false;
        withOutcomes = true;
    }

    void withMessages(boolean wanted) {
        withMessages = wanted;
    }

    void withOutcomes(boolean wanted) {
        withOutcomes = wanted;
    }

    void say(String line) {
        lines.add(line);
    }

    List<String> take() {
        List<String> taken = List.copyOf(lines);
        lines.clear();
        return taken;
    }

    @Override
    public void afterStep(Simulation simulation, Step step) {
        if (withMessages) {
            for (Message message : step.sent()) {
                tell(simulation.network().read(message), message.isLost() ? ", lost" : "");
            }
        }
        simulation.nodes().forEach(this::tellRole);
        simulation.nodes().forEach(this::tellSnapshots);
        if (withOutcomes) {
            step.ended().forEach(operation -> tellOutcome(simulation, operation));
        }
    }

    /** Left out: heartbeats and answers that say what was said before, and questions by which nodes also introduce themselves. */
    private void tell(InFlight message, String fate) {
        if (LEFT_OUT.contains(message.type())) {
            return;
        }
        String link = message.from() + ">" + message.to() + message.type();
        String news = switch (message.type()) {
            case APPEND -> message.hasEntries() ? "" : "commit " + message.commit();
            case APPEND_REPLY -> "match " + message.lastIndex();
            case SNAPSHOT_OFFER -> "index " + message.lastIndex();
            default -> "";
        };
        String before = lastNews.put(link, news + message.term());
        if (news.isEmpty() || !(news + message.term()).equals(before)) {
            say("  " + Which.show(message) + (message.isHeld() ? ", held" : fate));
        }
    }

    private void tellRole(Node node) {
        if (!node.isUp()) {
            if (up.remove(node.id()) && node.failure() != null) {
                say(node + " stops: " + reason(node));
            }
            roles.remove(node.id());
            return;
        }
        up.add(node.id());
        String role = node.role() + " in term " + node.term();
        boolean wasFollower =
                roles.getOrDefault(node.id(), RoleName.FOLLOWER.name()).startsWith("FOLLOWER");
        boolean isFollower = node.role() == RoleName.FOLLOWER;
        if (!role.equals(roles.put(node.id(), role)) && !(wasFollower && isFollower)) {
            say(node + " is " + role);
        }
    }

    private void tellSnapshots(Node node) {
        List<SnapshotHead> now = node.snapshots();
        List<SnapshotHead> before = snapshots.getOrDefault(node.id(), List.of());
        if (now != before) {
            snapshots.put(node.id(), now);
            say(node + " has " + snapshots(node));
        }
    }

    /** What a node could begin from. */
    static String snapshots(Node node) {
        List<SnapshotHead> heads = node.snapshots();
        if (heads.isEmpty()) {
            return "no snapshots";
        }
        return (heads.size() == 1 ? "a snapshot of " : "snapshots of ")
                + heads.stream().map(head -> String.valueOf(head.index())).collect(Collectors.joining(" and "));
    }

    @Override
    public void onRestore(Node node, long index) {
        say(node + " takes over the state of index " + index);
    }

    @Override
    public void onTimer(Node node, long timer, long index) {
        say(node + " fires timer " + timer + " at index " + index);
    }

    /** Why a node ended or could not begin. */
    static String reason(Node node) {
        RuntimeException failure = node.failure();
        return failure == null ? "the cause is unknown" : String.valueOf(failure.getMessage());
    }

    /** A call as others refer to it. */
    static String name(Operation operation) {
        return "call " + operation.id();
    }

    private void tellOutcome(Simulation simulation, Operation operation) {
        say(name(operation)
                + switch (operation.outcome()) {
                    case Outcome.Applied applied
                    when operation.kind() == Operation.Kind.QUERY -> " reads " + Registers.value(applied.result());
                    case Outcome.Applied applied -> " is applied at index " + applied.index();
                    case Outcome.NotAppended refused -> " is certainly not appended: " + refused.reason();
                    case Outcome.Unknown unknown -> " has an unknown outcome: " + unknown.reason();
                    case null -> " is given up" + (isDead(simulation, operation) ? ": its node died" : "");
                });
    }

    private static boolean isDead(Simulation simulation, Operation operation) {
        return !simulation.node(operation.nodeId()).isUp();
    }
}
