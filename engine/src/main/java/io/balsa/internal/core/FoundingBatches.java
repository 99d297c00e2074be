package io.balsa.internal.core;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.config.RaftConfig;
import io.balsa.internal.membership.KnownIncarnations;
import io.balsa.spi.Journal;
import org.agrona.collections.IntHashSet;
import org.jspecify.annotations.Nullable;

/**
 * Rule 37 for a new cluster: a leader that founds it with the shipped journal assumes that members it has never heard store batches too. One that
 * does not store them stops at the entry that enables them ({@link RaftLog#requireBatches}).
 */
final class FoundingBatches {
    private final Journal journal;
    private final RaftConfig config;
    private final KnownIncarnations lives;
    private final Surroundings.@Nullable Host host;

    /** The members whose last vote reply reported support; null unless the log is empty. */
    private @Nullable IntHashSet supporters;

    /** The term in which this node founded the cluster under that assumption, or -1. */
    private long foundedTerm = -1;

    FoundingBatches(Journal journal, RaftConfig config, KnownIncarnations lives, Surroundings.@Nullable Host host) {
        this.journal = journal;
        this.config = config;
        this.lives = lives;
        this.host = host;
    }

    /** While the log is empty. */
    void onVoteReply(int member, boolean storesBatches) {
        supporters = supporters == null ? new IntHashSet() : supporters;
        if (storesBatches) {
            supporters.add(member);
        } else {
            supporters.remove(member);
        }
    }

    /**
     * This node writes the first entry of the log.
     *
     * @return whether that entry records the agreement. It does not if a member was heard, and has not reported support
     */
    boolean found(int self, Membership founders, long term) {
        boolean assumes =
                journal.isShipped() && !config.mixedJournals() && (host == null || host.mayFoundWithBatches());
        foundedTerm = assumes ? term : -1;
        boolean isAgreed = assumes;
        for (Member member : founders.all()) {
            int id = member.id();
            isAgreed &= id == self || assumesSupport(id, term) || (supporters != null && supporters.contains(id));
        }
        supporters = null;
        return isAgreed;
    }

    /** Whether the leader of that term need not wait for the member's report. */
    boolean assumesSupport(int member, long term) {
        return term == foundedTerm && !lives.wasHeard(member);
    }
}
