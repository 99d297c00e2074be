package io.balsa.internal.membership;

/** What is known of the change of members that a leader began last. */
public enum ChangeState {
    /** It is under way. */
    UNDER_WAY,
    /** Its configuration is in force, and committed. */
    DONE,
    /** It was refused, and undone. */
    REFUSED,
    /** It had not begun when this node lost its leadership, or was replaced by another leader's entry: it will never take effect. */
    LOST,
    /** It took effect in part, and the leader waits no longer for the rest. */
    OVERDUE,
    /** The log that would tell is gone, or the leadership that was needed to end it. */
    UNKNOWN
}
