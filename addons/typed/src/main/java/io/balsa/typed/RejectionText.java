package io.balsa.typed;

import io.balsa.api.CommandStream;
import io.balsa.typed.TypedOutcome.Rejected.Kind;
import java.util.List;

/**
 * The phrases of a rejection, from which a client learns its {@link Kind}. Nodes and clients of different releases exchange them, so they
 * must not change. The cause of a command's rejection is one of:
 *
 * <ul>
 *   <li>a phrase of the decoder, and details: the command is malformed;
 *   <li>what keeps a release from coming into force, {@link #AND}, and such a phrase: it is too early;
 *   <li>any other text: the state machine has refused it.
 * </ul>
 */
final class RejectionText {
    static final String COMMAND = CommandStream.REJECTED_BECAUSE.substring(1);
    static final String QUERY = "the cluster cannot decode the query: ";

    static final String INVALID = "it is not a valid ";
    static final String MISMATCH = "it does not fit the schema in force: ";
    static final String OTHER_FORMAT = "the schema in force has only the formats ";
    static final String NO_SCHEMA = "binary commands need a schema in force, and the cluster has none yet";
    static final String NO_COMMANDS = "the old and the new release have no command in common";

    private static final String AND = ", and ";
    private static final String OWN_REASON = "the state machine says: ";
    private static final List<String> PHRASES = List.of(INVALID, MISMATCH, OTHER_FORMAT, NO_SCHEMA, NO_COMMANDS, QUERY);

    /** Leaves room for the phrase behind it, in a text that is cut at 1,024 bytes. */
    private static final int MAX_OBSTACLE_LENGTH = 800;

    private RejectionText() {}

    /** @param obstacle in ASCII; empty if this node knows of none */
    static String tooEarly(String obstacle, String cause) {
        String shown = obstacle.substring(0, Math.min(obstacle.length(), MAX_OBSTACLE_LENGTH));
        return (shown.isEmpty() ? "the new release is not in force yet" : shown) + AND + cause;
    }

    /** Marks a state machine's reason that would read as another kind. It may quote the caller's input. */
    static String refused(String reason) {
        return kindOfCause(reason) == Kind.REFUSED ? reason : OWN_REASON + reason;
    }

    static Kind kindOf(String message) {
        return kindOfCause(message.startsWith(COMMAND) ? message.substring(COMMAND.length()) : message);
    }

    private static Kind kindOfCause(String cause) {
        if (cause.startsWith(OWN_REASON)) {
            return Kind.REFUSED;
        }
        if (cause.startsWith(NO_SCHEMA) || cause.startsWith(NO_COMMANDS)) {
            return Kind.TOO_EARLY;
        }
        for (String phrase : PHRASES) {
            if (cause.startsWith(phrase)) {
                return Kind.MALFORMED;
            }
        }
        for (int at = cause.indexOf(AND); at >= 0; at = cause.indexOf(AND, at + 1)) {
            for (String phrase : PHRASES) {
                if (cause.startsWith(phrase, at + AND.length())) {
                    return Kind.TOO_EARLY;
                }
            }
        }
        return Kind.REFUSED;
    }
}
