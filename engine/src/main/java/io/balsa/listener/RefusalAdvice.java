package io.balsa.listener;

import io.balsa.api.Refusal;

/** What an operator reads, and can do, when nodes do not listen to each other. */
final class RefusalAdvice {
    private static final String LOST =
            "Put its newest data directory back. When that is lost, balsa member readmit takes the node in"
                    + " again, as docs/operating.md says";

    private RefusalAdvice() {}

    /** In the log of the node that does not listen. */
    static String on(Refusal why) {
        return switch (why) {
            case OLDER_DATA ->
                "it runs from an older copy of its data, so it forgot votes and entries that it answered for. " + LOST;
            case OTHER_DATA ->
                "its data directory is not the one it had, so it forgot votes and entries that it answered for. "
                        + LOST;
            case TWICE ->
                "its data directory is a copy, and another process runs, or ran, from the other one. Let only that one"
                        + " run. "
                        + LOST;
            case NO_MEMBER ->
                "it is no member. The log of the cluster says who is, not the configuration file. If it is to join,"
                        + " add it to the cluster";
            case OTHER_CLUSTER ->
                "it belongs to another cluster. Compare balsa.cluster.name, group-id and the addresses in both files";
        };
    }

    /** In the log of the node that is not listened to. */
    static String toOneself(Refusal why) {
        return switch (why) {
            case OLDER_DATA ->
                "Its data directory is an older copy: votes and entries that it answered for are missing. " + LOST;
            case OTHER_DATA ->
                "Its data directory is not the one it had: votes and entries that it answered for are missing. " + LOST;
            case TWICE ->
                "Its data directory is a copy, and another process runs, or ran, from the other one. Let only that one"
                        + " run. "
                        + LOST;
            case NO_MEMBER -> "It is no member. The log of the cluster says who is, not the configuration file";
            case OTHER_CLUSTER -> "Compare balsa.cluster.name and group-id in both files";
        };
    }
}
