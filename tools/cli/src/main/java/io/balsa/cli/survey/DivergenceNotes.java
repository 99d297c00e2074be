package io.balsa.cli.survey;

import io.balsa.internal.wire.StatusFrames;
import java.util.List;

/** What a member says of how its data compares with the others', as a note of {@code status}. */
public final class DivergenceNotes {
    private DivergenceNotes() {}

    /** Empty when nothing is wrong, also after a repair. */
    public static String of(NodeInfo member) {
        String chosen = member.text(StatusFrames.AWAITS_STATE_OF);
        if (!chosen.isEmpty()) {
            return "it answers no reads until it has fetched the state of member " + chosen
                    + ", which an operator has chosen; if that is lost, name another with balsa dispute resolve";
        }
        String range = "between index " + member.text("diverged_from") + " and " + member.text("diverged_to");
        return switch (member.text("divergence")) {
            case "fenced" ->
                "its data diverged from the majority's " + range
                        + ": it answers no reads until it has fetched the leader's snapshot";
            case "disputed" ->
                "its data differs from another member's " + range
                        + ", and no majority agrees: start the members that are down, or name the right one with"
                        + " balsa dispute resolve (docs/divergence.md)";
            default -> ofWaitingMembers(member);
        };
    }

    /** Whether that member gets no snapshot from the sender until it has a witness. */
    static boolean awaitsWitness(int id, NodeInfo sender) {
        return List.of(sender.text(StatusFrames.AWAITING_WITNESS).split(", ")).contains(Integer.toString(id));
    }

    private static String ofWaitingMembers(NodeInfo sender) {
        String waiting = sender.text(StatusFrames.AWAITING_WITNESS);
        return waiting.isEmpty()
                ? ""
                : "it sends no snapshot to " + (waiting.contains(",") ? "members " : "member ") + waiting
                        + " until a witness has computed the same state: start the members that are down, or accept"
                        + " its state with balsa dispute resolve (docs/divergence.md)";
    }
}
