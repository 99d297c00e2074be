package io.balsa.internal.core;

/** Why a node refuses its vote, or a pre-vote. The first that is true of those in this order. */
public enum VoteRefusal {
    /** Its data directory is new, or lost: a majority does not know it yet (Rule 16). */
    MAY_NOT_VOTE,
    /** The candidate asks in a term that is over (Raft §5.1). */
    OLD_TERM,
    /** It asks for pre-votes itself, and does not yield. */
    CAMPAIGNS_ITSELF,
    /** It voted for another candidate in this term (Raft §5.2). */
    VOTED_FOR_ANOTHER,
    /** It heard a leader within an election timeout (dissertation §4.2.3), or promised one to keep its vote (§6.4.1). */
    HEARS_LEADER,
    /** Its own log is newer than the candidate's (Raft §5.4.1). */
    LOG_IS_NEWER
}
