package io.balsa.simulator.script;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.MembershipChange;
import io.balsa.internal.core.Raft;
import io.balsa.simulator.ClusterCall;
import io.balsa.simulator.Node;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** Commands about who is a member, and who leads. What becomes of a request is told when it is known. */
final class MemberCommands {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final Reporter reporter;
    private final List<Asked> open = new ArrayList<>();

    private record Asked(String what, ClusterCall call) {}

    MemberCommands(Reporter reporter) {
        this.reporter = reporter;
    }

    /** Another cluster. */
    void begin(Simulation begun) {
        open.clear();
        begun.observe((simulation, step) -> tellOutcomes());
    }

    /** @return false for a command of another kind */
    boolean follow(Node node, Words words) {
        switch (words.command) {
            case "members" -> reporter.say(node + " knows " + show(node.membership()));
            case "change" -> change(node, words);
            case "add-learner" -> ask(node, from(node, words).putLearner(SimulationOptions.member(words.number(1))));
            case "promote" -> ask(node, from(node, words).promote(words.number(1)));
            case "transfer" -> transfer(node, words);
            case "readmit" -> open.add(new Asked("readmission", node.readmit(words.number(1), PATIENCE)));
            default -> {
                return false;
            }
        }
        return true;
    }

    /** Starts from the configuration that the node knows, unless the command names another. */
    private static MembershipChange from(Node node, Words words) {
        Raft raft = node.raft();
        int present = raft == null ? 0 : (int) raft.members().configurationIndex();
        return MembershipChange.from(words.named("from", present));
    }

    private void change(Node node, Words words) {
        MembershipChange change = from(node, words);
        for (int id : ids(words, "add")) {
            change = change.put(SimulationOptions.member(id));
        }
        for (int id : ids(words, "remove")) {
            change = change.remove(id);
        }
        ask(node, change);
    }

    private void ask(Node node, MembershipChange change) {
        open.add(new Asked("change", node.changeMembers(change, PATIENCE)));
    }

    private static List<Integer> ids(Words words, String name) {
        String given = words.named().get(name);
        return given == null
                ? List.of()
                : Arrays.stream(given.split(",")).map(Words::numberOf).toList();
    }

    private void transfer(Node node, Words words) {
        int successor = words.has(1) ? words.number(1) : 0;
        open.add(new Asked("transfer", node.transferLeadership(successor, PATIENCE)));
    }

    private void tellOutcomes() {
        if (open.isEmpty()) {
            return;
        }
        for (Asked asked : List.copyOf(open)) {
            if (!asked.call().isOpen()) {
                open.remove(asked);
                reporter.say("the " + asked.what() + outcome(asked.call().outcome()));
            }
        }
    }

    private static String outcome(ClusterOutcome outcome) {
        return switch (outcome) {
            case ClusterOutcome.Done done ->
                " is done: node " + done.leaderId() + " leads " + show(done.membership()) + " of index " + done.index();
            case ClusterOutcome.Refused refused -> " is refused: " + refused.why();
            case ClusterOutcome.Unknown unknown -> " has an unknown outcome: " + unknown.reason();
        };
    }

    /** {@code voters 1 2 4, before 1 2 3, learners 5}. */
    private static String show(Membership membership) {
        return "voters " + ids(membership.voters())
                + (membership.isJoint() ? ", before " + ids(membership.outgoing()) : "")
                + (membership.learners().isEmpty() ? "" : ", learners " + ids(membership.learners()));
    }

    private static String ids(List<Member> members) {
        return members.isEmpty()
                ? "nobody"
                : members.stream().map(member -> String.valueOf(member.id())).collect(Collectors.joining(" "));
    }
}
