package io.balsa.internal.core;

import io.balsa.internal.membership.HistoryId;
import org.agrona.collections.IntHashSet;
import org.jspecify.annotations.Nullable;

/**
 * A leader gives an id to a log that an earlier release began (Rule 34). Two ids for one log would split the cluster, and members of earlier
 * releases store none, so a majority is not enough: every member must have answered in this term that it has no id. None of them can get
 * one from an earlier leader after that. A leader that finds an id at a follower takes that one.
 */
final class HistoryNaming {
    private final RaftState state;
    /** Null while there are none, as in every log that has had an id from its start. */
    private @Nullable IntHashSet withoutId;

    private long term;

    HistoryNaming(RaftState state) {
        this.state = state;
    }

    /** A member accepted an append of this leadership, while the log has no id here. */
    void onAccepted(int member, long history) {
        forgetEarlierTerms();
        if (HistoryId.isCommitted(history)) {
            state.history.name(history);
        } else if (history == HistoryId.UNNAMED) {
            withoutId = withoutId == null ? new IntHashSet() : withoutId;
            withoutId.add(member);
        }
    }

    /** Once a turn, while the log has no id here. */
    void poll(Progress[] members) {
        forgetEarlierTerms();
        for (Progress member : members) {
            if (withoutId == null || !withoutId.contains(member.id)) {
                return;
            }
        }
        if (state.configurations.index() <= state.commitIndex()) {
            state.history.name(HistoryId.committed(state.drawName()));
        }
    }

    private void forgetEarlierTerms() {
        if (term != state.term()) {
            term = state.term();
            withoutId = null;
        }
    }
}
