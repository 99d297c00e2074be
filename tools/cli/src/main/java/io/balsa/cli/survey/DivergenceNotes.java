package io.balsa.cli.survey;

import io.balsa.internal.wire.StatusFrames;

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
            default -> "";
        };
    }
}
