package io.balsa.benchmarks.peer;

/**
 * The time that the state machine spends on each command and each query.
 *
 * @param us    microseconds
 * @param waits whether it sleeps instead of computing, so that nodes that share processors behave as if each had its own
 */
public record Cost(int us, boolean waits) {
    public static final Cost NONE = new Cost(0, false);

    /** As {@code --cost-kind} names it. */
    public String kind() {
        return waits ? "wait" : "compute";
    }

    /** For reports: empty, or a remark that begins with a comma. */
    public String remark() {
        return us == 0 ? "" : ", the state machine " + kind() + "s for " + us + " us in each call";
    }
}
