package io.balsa.api;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies a command in its cluster. Log it, or store its {@linkplain #toString text}, and pass it to
 * {@link StateMachineCalls#whatBecameOf(CommandId, java.time.Duration)} on any node or client, also after a restart.
 *
 * @param session the session in which the command was sent. Each resumption of a session has a number of its own here
 * @param number of the command in that session, from 1
 * @param check a random value of the session, so that an id from another cluster, group or history matches no command; 0 if the session
 *     opened before session events were on
 * @see Outcome.Unknown#id()
 * @see OutcomeHandler#onUnknown(long, Reason, CommandId)
 */
public record CommandId(long session, long number, int check) {
    private static final Pattern TEXT = Pattern.compile("([1-9]\\d{0,17})-([1-9]\\d{0,17})-([0-9a-f]{8})");

    /** @throws IllegalArgumentException if the session or the number is not positive */
    public CommandId {
        if (session < 1 || number < 1) {
            throw new IllegalArgumentException(
                    "the session and the number of a command are positive, not " + session + " and " + number);
        }
    }

    /**
     * Reads the text that {@link #toString} returns.
     *
     * @throws IllegalArgumentException if it is not such a text
     */
    public static CommandId parse(String text) {
        Matcher parts = TEXT.matcher(text.strip());
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "\"" + text + "\" is not a command id; expected the text of one, such as 1042-17-9f3a12c4");
        }
        return new CommandId(
                Long.parseLong(parts.group(1)),
                Long.parseLong(parts.group(2)),
                HexFormat.fromHexDigits(parts.group(3)));
    }

    /**
     * An unknown outcome that has this id.
     *
     * @hidden Internal, not part of the API.
     */
    public Outcome.Unknown unknown(Reason reason) {
        Outcome.Unknown outcome = new Outcome.Unknown(reason);
        OutcomeTable.IDS.put(outcome, this);
        return outcome;
    }

    /** The text form, such as {@code 1042-17-9f3a12c4}. It is the same in all releases. */
    @Override
    public String toString() {
        return session + "-" + number + "-" + HexFormat.of().toHexDigits(check);
    }
}
