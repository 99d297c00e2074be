package io.balsa.api;

/**
 * A leader's replication progress for one peer.
 *
 * @param nodeId id of the peer
 * @param state how the leader replicates to it
 * @param matchIndex last index that is durable there and equal to the leader's log; 0 while not known
 * @param nextIndex the next index to send to it
 */
public record PeerStatus(int nodeId, PeerState state, long matchIndex, long nextIndex) {}
