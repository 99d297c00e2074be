package io.balsa.internal.host.journal;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Chooses how much of the log compaction copies forward on a full disk. The copies go into the reserve before anything is freed, so it
 * compares a few prefixes of the log by what each costs and frees. One for each survey.
 */
final class ReclaimPlan {
    private static final int PREFIXES = 16;

    private final LogSize size;
    /** The block after each prefix, longest first. The first prefix is the whole log. */
    private final long[] ends = new long[PREFIXES];

    private final long[] costs = new long[PREFIXES];
    /** A repair needs this block, and no copy changes that. */
    private long pinnedBlock = Long.MAX_VALUE;

    /** @param end the block after it; {@link Long#MAX_VALUE} for the whole log */
    record Prefix(long end, long costBytes) {}

    ReclaimPlan(LogSize size, long firstBlock) {
        this.size = size;
        long step = size.bytesFrom(firstBlock) / PREFIXES;
        Arrays.setAll(ends, i -> i == 0 ? Long.MAX_VALUE : size.blockAtDistance(i * step));
    }

    void add(GroupJournal group) {
        for (int i = 0; i < PREFIXES; i++) {
            costs[i] += group.state().bytesToCopy(ends[i]);
        }
        if (group.repair().repaired() < group.repair().found()) {
            pinnedBlock = Math.min(pinnedBlock, group.oldestBlock());
        }
    }

    /** The longest prefix within the budget that is worth copying; null for none. */
    @Nullable
    Prefix choose(long firstBlock, long budgetBytes, long leastGainBytes) {
        for (int i = 0; i < PREFIXES; i++) {
            long gain = size.bytesBetween(firstBlock, ends[i]) - costs[i];
            if (ends[i] <= pinnedBlock && costs[i] <= budgetBytes && gain >= Math.max(leastGainBytes, costs[i] / 4)) {
                return new Prefix(ends[i], costs[i]);
            }
        }
        return null;
    }
}
