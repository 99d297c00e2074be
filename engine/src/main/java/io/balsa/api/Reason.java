package io.balsa.api;

/** Why a command was not applied, or why that is not known. The code is part of the wire protocol. */
public enum Reason {
    /** Back-pressure: a bounded queue is full. Slow down, then submit again. */
    BUSY(1),
    /** Longer than {@code balsa.limits.max-command-length} of any member. */
    TOO_LARGE(2),
    /** No leader is known at present. Submit again after a while. */
    NO_LEADER(3),
    /** The node is not the leader and could not forward the command. Submit again. */
    NOT_LEADER(4),
    /** The caller's deadline passed, or an outage left too little of the timeout for an answer. */
    DEADLINE(5),
    /** Another leader's entry was committed in its place: it will never be applied. */
    SUPERSEDED(6),
    /** The node or client is closed or closing. */
    CLOSED(7),
    /** The leader changed, or the connection to it was lost, while the command was in flight. */
    LEADER_LOST(8),
    /**
     * The state machine threw while it answered the query; the node's log says more. Or the query's {@link Freshness} names an index that the
     * cluster has not committed.
     */
    FAILED(9),
    /** The client connected to a node of another cluster; the client's log names both clusters. */
    OTHER_CLUSTER(10),
    /** The outcome is no longer recorded: the command's session ended before it was looked up. */
    FORGOTTEN(11),
    /** The client's certificate has the role {@code read}, and commands need {@code write}. */
    WRITE_ROLE_NEEDED(12),
    /** The request needs a certificate with the role {@code operate}. */
    OPERATE_ROLE_NEEDED(13),
    /** The client presented the certificate of a member that was removed. Use a client's certificate, or that of a current member. */
    REMOVED_MEMBER(14),
    /** The client could not connect: its certificate or the node's has expired, or is not valid yet. The client's log says which. */
    CERTIFICATE_EXPIRED(15),
    /** The client could not connect: one end does not trust the authority of the other's certificate. The client's log says which. */
    UNKNOWN_AUTHORITY(16),
    /** The client could not connect: a certificate names another cluster or nobody, or is denied, or the node's is not that of a member. */
    WRONG_ID(17),
    /** The client could not connect: {@code balsa.security.mode} is {@code require} at one end and {@code off} at the other. */
    PLAIN_TEXT_REFUSED(18),
    /** Another process has resumed this client's session. This client submits no more commands; close it. */
    FENCED(19),
    /** The node's state machine has diverged from the majority's, or its code is too old for the log, so it answers no queries. Ask another node. */
    DIVERGED(20),
    /**
     * The cluster is read-only, because no majority of its members has room on its disk. Submit again once there is room. Commands for which
     * {@link StateMachine#freesSpace} is true are still accepted, as long as the members' reserves last.
     */
    DISK_FULL(21),
    /** An earlier command of the same {@link CommandStream} failed. Resume the stream, then submit again. */
    STREAM_BROKEN(22),
    /** An earlier command of the session is missing. Nodes and clients then send both again, so callers never see this reason. */
    OUT_OF_ORDER(23),
    /** The deadline passed, and so many replicas of the group have stopped that it has no majority. The logs of their hosts say why. */
    GROUP_STOPPED(24),
    /** The client's group has been deleted. A new group of the same name needs a new client. */
    GROUP_DELETED(25),
    /** The client could not connect: the node has no room for another client. The logs of both name the limit. */
    TOO_MANY_CLIENTS(26),
    /**
     * The client has no session, and {@code balsa.sessions.max-open} or {@code max-total-result-bytes} is reached. Close unused clients or raise
     * that limit, then submit again.
     */
    NO_FREE_SESSION(27),
    /**
     * A node was lost while this query took much of its time or memory, or two nodes in turn fell silent while they had it. So it was not sent to
     * another. It, or another query at that time, may take longer than the election timeout, or fill the heap. The logs of those nodes say so.
     */
    NODES_STALLED(28),
    /** The client found only nodes of a release before 0.10.0. Its log names both wire versions. */
    NODE_TOO_OLD(29);

    private static final Reason[] BY_CODE = new Reason[values().length + 1];

    static {
        for (Reason reason : values()) {
            BY_CODE[reason.code] = reason;
        }
    }

    private final int code;

    Reason(int code) {
        this.code = code;
    }

    /** The wire code of this reason. */
    public int code() {
        return code;
    }

    /**
     * Whether the same command or query can succeed later, through the same node or client, although no operator or program changes
     * anything. Only the outcome says whether it is safe to send it again.
     *
     * <p>It is false for {@link #NODES_STALLED}, because a repeated query may stall further nodes. It is true for {@link #FORGOTTEN},
     * because the next command opens a session; asking {@code whatBecameOf} again does not help.
     */
    public boolean isTransient() {
        return switch (this) {
            case BUSY,
                    NO_LEADER,
                    NOT_LEADER,
                    DEADLINE,
                    SUPERSEDED,
                    LEADER_LOST,
                    FORGOTTEN,
                    DIVERGED,
                    OUT_OF_ORDER,
                    TOO_MANY_CLIENTS,
                    NO_FREE_SESSION -> true;
            case TOO_LARGE,
                    CLOSED,
                    FAILED,
                    OTHER_CLUSTER,
                    WRITE_ROLE_NEEDED,
                    OPERATE_ROLE_NEEDED,
                    REMOVED_MEMBER,
                    CERTIFICATE_EXPIRED,
                    UNKNOWN_AUTHORITY,
                    WRONG_ID,
                    PLAIN_TEXT_REFUSED,
                    FENCED,
                    DISK_FULL,
                    STREAM_BROKEN,
                    GROUP_STOPPED,
                    GROUP_DELETED,
                    NODES_STALLED,
                    NODE_TOO_OLD -> false;
        };
    }

    /**
     * The reason with this wire code.
     *
     * @throws IllegalArgumentException if the code is unknown
     */
    public static Reason of(int code) {
        if (code < 1 || code >= BY_CODE.length) {
            throw new IllegalArgumentException("no reason has the code " + code);
        }
        return BY_CODE[code];
    }
}
