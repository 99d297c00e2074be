package io.balsa.cli.command;

import io.balsa.api.ClusterRefusal;

/** Explains to an operator why the cluster has refused a request. */
final class RefusalText {
    private RefusalText() {}

    static String of(ClusterRefusal why) {
        return switch (why) {
            case CHANGE_UNDER_WAY ->
                "another change is in progress; try again when balsa member list shows that it has finished";
            case OUTDATED -> "the membership has changed meanwhile; check balsa member list and try again";
            case NO_VOTER -> "no voter would be left";
            case UNKNOWN_MEMBER -> "no member has that id";
            case ADDRESS_TAKEN -> "two members would have the same address";
            case ID_TAKEN -> "a member of that id was removed before; give the new one an id of its own";
            case SILENT_MEMBER ->
                "the new member does not answer: check that it is running, and that the others can reach its address."
                        + " The leader waits for balsa.raft.learner-start-limit until one answers."
                        + " If it has stopped while it applied the log, its own log says why";
            case NOT_CAUGHT_UP -> "the new member did not catch up within balsa.raft.learner-timeout";
            case TRANSFER_UNDER_WAY -> "a leadership transfer is already in progress";
            case NO_SUCCESSOR ->
                "no other member can take over now: it does not answer, lacks entries, or is a learner";
            case NOT_TAKEN_OVER ->
                "the member did not take over in time; the leader is unchanged. balsa status shows whether it is still"
                        + " catching up";
            case NOT_ASKED -> "no leader is reachable; check that a majority of the nodes is running";
            case NO_MAJORITY ->
                "too few members are reachable to commit the change, and a member that moves or is readmitted does not"
                        + " count; start the missing members or remove them first, and move one member at a time";
            case EARLIER_RELEASE ->
                "the new member cannot store the cluster's log: its release is older than the cluster's version, or its"
                        + " journal has no batches. Upgrade it";
            case TIME_NOT_AHEAD ->
                "the cluster time is not ahead of the members' clocks; if these are wrong, set them first";
            case CLOCKS_DISAGREE ->
                "no majority of the members has clocks that agree: set the clocks, and start the members that are down";
            case TIME_RESET_TOO_OFTEN -> "the cluster time was reset too often; move the data to a new cluster";
            case OPERATE_ROLE_NEEDED -> "this needs a certificate with the role operate";
            case REMOVED_MEMBER -> "the certificate belongs to a removed member; use one with the role operate";
            case VOTES_ALREADY -> "that member is already a voter";
            case PLACED_BY_CATALOGUE -> "the catalogue decides which replicas vote; evacuate the host instead";
            case READMITTED_TOO_OFTEN -> "that member was readmitted too often; replace it by one with another id";
        };
    }
}
