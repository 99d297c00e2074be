package io.balsa.internal.runtime;

import io.balsa.api.Refusal;

/** What an operator reads, and can do, when nodes do not listen to each other. */
final class RefusalAdvice {
    private static final String LOST =
            "Put its newest data directory back. If that is lost, readmit the node with balsa member readmit: see"
                    + " docs/recovery.md";

    private static final String AFTER_RECOVERY =
            ". After balsa recover, the cause may instead be that only one of the two nodes took part in it; see balsa"
                    + " status";

    /** Follows each advice to add a node. An empty node cannot know that it was a member once. */
    private static final String IF_REMOVED =
            ". The id of a removed member cannot be added again: stop such a node, move its data directory away, and"
                    + " configure and add it with an id that no member ever had; see docs/membership.md";

    /** In the logs of both nodes. */
    static final String OTHER_HISTORY =
            "their logs have different histories. They were restored from different backups or to different points, or"
                + " their clusters were bootstrapped separately under one name. Decide which data to keep. Stop each"
                + " node that has the other, move its data directory away, and start it empty. If it is a member, it"
                + " then gets the data from the leader, after balsa member readmit where its log asks for that; if"
                + " not, run balsa member add" + IF_REMOVED;

    private RefusalAdvice() {}

    /** In the log of an empty node that a member of its file does not list. */
    static String notListed(int nodeId, String address) {
        return "Editing balsa.cluster.members adds no member. If this node is new, leave it running and run balsa"
                + " member add --config FILE " + nodeId + "=" + address
                + " with the file of a member" + IF_REMOVED
                + ". To bootstrap a new cluster instead, stop all nodes, delete their data directories, and give them"
                + " equal lists of members";
    }

    /** In the log of the node that does not listen. */
    static String on(Refusal why) {
        return switch (why) {
            case OLDER_DATA ->
                "it runs from an older copy of its data, so it has lost votes and entries that it acknowledged. "
                        + LOST;
            case OTHER_DATA ->
                "its data directory was replaced, so it has lost votes and entries that it acknowledged. " + LOST
                        + AFTER_RECOVERY;
            case TWICE ->
                "its data directory is a copy, and another process runs, or ran, from the other one. Let only that one"
                        + " run. "
                        + LOST;
            case NO_MEMBER ->
                "it is not a member. Membership comes from the cluster's log, not from the configuration file. If it"
                        + " is to join, run balsa member add" + IF_REMOVED;
            case OTHER_CLUSTER ->
                "it belongs to another cluster. Compare balsa.cluster.name, group-id and the addresses in both files";
        };
    }

    /** In the log of the node that is not listened to. */
    static String toOneself(Refusal why) {
        return switch (why) {
            case OLDER_DATA ->
                "Its data directory is an older copy: votes and entries that it acknowledged are missing. " + LOST;
            case OTHER_DATA ->
                "Its data directory was replaced: votes and entries that it acknowledged are missing. " + LOST;
            case TWICE ->
                "Its data directory is a copy, and another process runs, or ran, from the other one. Let only that one"
                        + " run. "
                        + LOST;
            case NO_MEMBER ->
                "It is not a member. Membership comes from the cluster's log, not from the configuration file";
            case OTHER_CLUSTER -> "Compare balsa.cluster.name and group-id in both files";
        };
    }
}
