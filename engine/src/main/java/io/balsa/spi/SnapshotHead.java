package io.balsa.spi;

/**
 * The metadata of a snapshot: the last entry that it includes, and the configuration at that entry.
 *
 * @param index the last index that the state reflects
 * @param term of the entry at that index
 * @param clusterTimeMs highest time of any entry up to there
 * @param configurationIndex index of the entry that holds the configuration; at most {@code index}
 * @param configuration payload of that entry
 * @param id random, chosen when the snapshot is written, because two nodes may write the same state as different bytes. It also
 *     encodes which member computed the state, so a store must keep it unchanged
 */
public record SnapshotHead(
        long index, long term, long clusterTimeMs, long configurationIndex, byte[] configuration, long id) {
    /** Whether both describe the same snapshot, byte for byte. */
    public boolean isSame(SnapshotHead other) {
        return index == other.index && term == other.term && id == other.id;
    }
}
