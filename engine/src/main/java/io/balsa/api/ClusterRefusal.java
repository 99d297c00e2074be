package io.balsa.api;

/** Why the cluster refused an administrative request. The code is part of the wire protocol. */
public enum ClusterRefusal {
    /** Another change is in progress. Fetch the membership again when it has finished. */
    CHANGE_UNDER_WAY(1),
    /** The change is based on an outdated membership. Fetch the membership and check what changed. */
    OUTDATED(2),
    /** No voter would be left. */
    NO_VOTER(3),
    /** No member has that id. */
    UNKNOWN_MEMBER(4),
    /** Two members would have the same address. */
    ADDRESS_TAKEN(5),
    /** The id belonged to a removed member. Give the new member an unused id. */
    ID_TAKEN(6),
    /**
     * A new member, or one being readmitted, did not respond for {@code balsa.raft.learner-silence-limit}. Start it, and check that the
     * other members can reach its address.
     */
    SILENT_MEMBER(7),
    /** A new member had not caught up after {@code balsa.raft.learner-timeout}. */
    NOT_CAUGHT_UP(8),
    /** A leadership transfer is already in progress. */
    TRANSFER_UNDER_WAY(9),
    /**
     * The target of a leadership transfer (without a target: every other member) is a learner, does not respond, or has a log position that
     * is not known yet. Also returned if the target, or a majority, runs a release without leadership transfer.
     */
    NO_SUCCESSOR(10),
    /** The target is far behind in applying the log, did not become leader within an election timeout, or another member did. */
    NOT_TAKEN_OVER(11),
    /** No leader accepted the request before the timeout. Nothing was changed. */
    NOT_ASKED(12),
    /**
     * Too few members respond to commit the change, which needs a majority of both the current and the new voters. A member that changes
     * its address or is being readmitted does not count. Start or remove the missing members first, and move one member at a time.
     */
    NO_MAJORITY(13),
    /**
     * A new member runs a release that is older than the cluster's version, or has a journal that cannot store its log. Upgrade that member.
     */
    EARLIER_RELEASE(14),
    /** The member was readmitted 127 times. Replace it by one with another id. */
    READMITTED_TOO_OFTEN(15),
    /** The member is already a voter: it cannot be promoted, or added as a learner. {@link MembershipChange#demote} makes it a learner. */
    VOTES_ALREADY(16),
    /** The cluster time is not ahead of the members' clocks by more than {@code balsa.raft.max-clock-skew}. If the clocks are wrong, set them first. */
    TIME_NOT_AHEAD(17),
    /** No majority of the voters has clocks that agree, so the right time is not known. Set the clocks, and start the members that are down. */
    CLOCKS_DISAGREE(18),
    /** The cluster time was reset more than 500 times. */
    TIME_RESET_TOO_OFTEN(19),
    /** The request needs a certificate with the role {@code operate}. */
    OPERATE_ROLE_NEEDED(20),
    /** The client presented the certificate of a member that was removed. Use a client's certificate, or that of a current member. */
    REMOVED_MEMBER(21),
    /** The request demotes a replica of a group on hosts, where the catalogue decides which replicas vote. Evacuate the host instead. */
    PLACED_BY_CATALOGUE(22);

    private static final ClusterRefusal[] BY_CODE = values();

    private final int code;

    ClusterRefusal(int code) {
        this.code = code;
    }

    /** The wire code of this refusal. */
    public int code() {
        return code;
    }

    /**
     * The refusal with this wire code.
     *
     * @throws IllegalArgumentException if the code is unknown
     */
    public static ClusterRefusal of(int code) {
        if (code < 1 || code > BY_CODE.length) {
            throw new IllegalArgumentException("no refusal has the code " + code);
        }
        return BY_CODE[code - 1];
    }
}
