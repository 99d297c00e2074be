package io.balsa.api;

/** Why a cluster did not change its members, or its leader. The code is part of the wire protocol. */
public enum ClusterRefusal {
    /** Another change is under way. Ask for the members again once it has ended. */
    CHANGE_UNDER_WAY(1),
    /** The change starts from a configuration that is not in force any more. Ask for the members, and look at what changed. */
    OUTDATED(2),
    /** Nobody would be left to vote. */
    NO_VOTER(3),
    /** No member has that id. */
    UNKNOWN_MEMBER(4),
    /** Two members would have the same address. */
    ADDRESS_TAKEN(5),
    /** A member of that id was removed. Give the new one an id of its own. */
    ID_TAKEN(6),
    /** A new member, or one that is to be readmitted, did not answer for {@code balsa.raft.learner-silence-limit}. Start it, and see that the others reach its address. */
    SILENT_MEMBER(7),
    /** A new member had not caught up after {@code balsa.raft.learner-timeout}. */
    NOT_CAUGHT_UP(8),
    /** Leadership is being handed over already. */
    TRANSFER_UNDER_WAY(9),
    /**
     * The member that was named, or every other one, is a learner, does not answer, or is only about to find out what it lacks. Or it, or a majority, runs the
     * first release, which knows no transfer.
     */
    NO_SUCCESSOR(10),
    /** The member did not take over within an election timeout, or another one did. */
    NOT_TAKEN_OVER(11),
    /** No leader took the request before the caller's timeout: nothing was changed. */
    NOT_ASKED(12),
    /**
     * Too few members answer to commit the change: it needs a majority of the present voters and of the future ones. A member that gets another
     * address, or is readmitted, does not count. Start the missing members or remove them first, and move one member at a time.
     */
    NO_MAJORITY(13),
    /**
     * A member runs a release that does not know what was asked for, or the leader has not heard which one it runs. Upgrade it, start it, or
     * remove it.
     */
    EARLIER_RELEASE(14),
    /** The member was readmitted 127 times. Replace it by one with another id. */
    READMITTED_TOO_OFTEN(15),
    /** The member votes already: it cannot be promoted, and does not become a learner again. */
    VOTES_ALREADY(16),
    /** The cluster time is not ahead of the members' clocks by more than {@code balsa.raft.max-clock-skew}. If the clocks are wrong, set them first. */
    TIME_NOT_AHEAD(17),
    /** No majority of the voters has clocks that agree, so the right time is not known. Set the clocks, and start the members that are down. */
    CLOCKS_DISAGREE(18),
    /** The cluster time was reset more than 500 times. */
    TIME_RESET_TOO_OFTEN(19);

    private static final ClusterRefusal[] BY_CODE = values();

    private final int code;

    ClusterRefusal(int code) {
        this.code = code;
    }

    /** The number that stands for this refusal on the wire. */
    public int code() {
        return code;
    }

    /**
     * The refusal of a code.
     *
     * @throws IllegalArgumentException when none has it
     */
    public static ClusterRefusal of(int code) {
        if (code < 1 || code > BY_CODE.length) {
            throw new IllegalArgumentException("no refusal has the code " + code);
        }
        return BY_CODE[code - 1];
    }
}
