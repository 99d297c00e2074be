package io.balsa.internal.divergence;

import io.balsa.internal.wire.Decision;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A member's answer to {@code ResolveDispute}.
 *
 * @param reason why the request waits or is refused, for the operator
 * @param token for a request that chooses the member's present state
 * @param followed the decision that its state follows
 */
public record ResolveReply(int member, Step step, String reason, long token, Decision followed) {
    /** The token of a request that changes nothing. */
    public static final long QUERY = 0;

    private static final String MEMBER = "node_id";
    private static final String STEP = "resolve_step";
    private static final String REASON = "resolve_reason";
    private static final String TOKEN = "resolve_token";
    private static final String DECISION = "decision_id";
    private static final String CHOSEN = "chosen_member";

    /** The names are sent. */
    public enum Step {
        /** The request is to be repeated. */
        WAITING,
        /** The decision is durable, or the query is answered. */
        DONE,
        REFUSED
    }

    public static ResolveReply refused(int member, String reason) {
        return new ResolveReply(member, Step.REFUSED, reason, QUERY, Decision.NONE);
    }

    /** Null if those are the values of another reply. */
    public static @Nullable ResolveReply parse(Map<String, String> values) {
        try {
            return new ResolveReply(
                    Integer.parseInt(values.get(MEMBER)),
                    Step.valueOf(values.getOrDefault(STEP, "")),
                    values.getOrDefault(REASON, ""),
                    Long.parseLong(values.get(TOKEN)),
                    new Decision(Long.parseLong(values.get(DECISION)), Integer.parseInt(values.get(CHOSEN))));
        } catch (IllegalArgumentException other) {
            return null;
        }
    }

    /** For a {@code StatusReply}. */
    public Map<String, ?> values() {
        return Map.of(
                MEMBER,
                member,
                STEP,
                step.name(),
                REASON,
                reason,
                TOKEN,
                token,
                DECISION,
                followed.id(),
                CHOSEN,
                followed.member());
    }
}
