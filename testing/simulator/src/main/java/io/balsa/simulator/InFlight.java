package io.balsa.simulator;

/**
 * A message in flight, decoded from its bytes. An immutable view, as of the time it was requested.
 *
 * @param id unique within the run; a duplicate has its own
 * @param from node that sent it; negative for a remote client
 * @param to node that it is for; negative for a remote client
 * @param type what it is
 * @param term the message's term; for a pre-vote, the proposed term; 0 for types without one
 * @param firstIndex APPEND: of its first entry, or the index after {@code prevLogIndex} when it has none; SNAPSHOT_REQUEST and
 *     SNAPSHOT_CHUNK: of the first byte, within the snapshot; else 0
 * @param lastIndex APPEND: of its last entry, or {@code prevLogIndex}; APPEND_REPLY: what is acknowledged, or of a refusal what was
 *     refused; requests for votes: last index of the sender's log; READ_INDEX_REPLY: the index; SNAPSHOT_OFFER and SNAPSHOT_REQUEST: the
 *     last that the snapshot reflects
 * @param commit APPEND: the leader's commit index; else 0
 * @param isPositive replies: granted or accepted
 * @param isHeld whether it is held until the test releases it
 */
public record InFlight(
        long id,
        int from,
        int to,
        MessageType type,
        long term,
        long firstIndex,
        long lastIndex,
        long commit,
        boolean isPositive,
        boolean isHeld) {
    /** Whether it is an AppendEntries that carries entries. */
    public boolean hasEntries() {
        return type == MessageType.APPEND && lastIndex >= firstIndex;
    }

    @Override
    public String toString() {
        return "message " + id + " " + from + ">" + to + " " + type + " term " + term + details();
    }

    private String details() {
        return switch (type) {
            case APPEND -> " entries " + firstIndex + ".." + lastIndex + " commit " + commit;
            case APPEND_REPLY -> (isPositive ? " match " : " refuses ") + lastIndex;
            case VOTE_REPLY, PRE_VOTE_REPLY -> isPositive ? " granted" : " refused";
            case VOTE_REQUEST, PRE_VOTE_REQUEST, READ_INDEX_REPLY -> " last " + lastIndex;
            case SNAPSHOT_OFFER -> " of index " + lastIndex;
            case SNAPSHOT_REQUEST -> " of index " + lastIndex + " from byte " + firstIndex;
            case SNAPSHOT_CHUNK -> " from byte " + firstIndex;
            default -> "";
        };
    }
}
