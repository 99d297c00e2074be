package io.balsa.internal.client.remote;

import io.balsa.internal.client.OwnSession;
import io.balsa.internal.client.Request;
import io.balsa.internal.client.Sender;
import io.balsa.internal.client.SessionCalls;
import io.balsa.internal.membership.HistoryId;
import io.balsa.internal.membership.Timeline;
import io.balsa.internal.wire.Features;
import io.balsa.spi.RestoredTerms;

/** What a client knows of its cluster's history. It notices a recovery or a restore, and refuses the nodes of a replaced history. Loop thread. */
final class KnownHistory {
    private final LeaderSearch search;
    private final Greeting greeting;
    private final Sender requests;
    private final OwnSession session;

    /** Of the cluster that answered last with a leader. */
    private long history = HistoryId.UNKNOWN;

    /** As the last welcome reported it. */
    private long nodeTerm;

    private long firstTerm;

    private final RefusedHistories refusals = new RefusedHistories();
    private boolean isOfOtherHistory;

    KnownHistory(LeaderSearch search, Greeting greeting, Sender requests, OwnSession session) {
        this.search = search;
        this.greeting = greeting;
        this.requests = requests;
        this.session = session;
    }

    /** Whether the cluster was ever recovered or restored. */
    boolean wasRecovered() {
        return RestoredTerms.isJump(0, search.term());
    }

    /** Whether the last welcome came from another history, which has no leader. */
    boolean isNodeOfOther() {
        return isOfOtherHistory;
    }

    boolean differsFrom(long reported) {
        return HistoryId.differ(history, reported);
    }

    /** Whether that node belongs to a drill, and this client has not begun with one. */
    boolean refusesDrill(int nodeId, long reported) {
        boolean refuses = HistoryId.isDrill(reported) && HistoryId.isNamed(history) && !HistoryId.isDrill(history);
        if (refuses) {
            refusals.onDrill(nodeId, search.aimedAt());
        }
        return refuses;
    }

    /**
     * Before {@link #onWelcome}: the history of the node's log. Another one that has a leader belongs to a cluster that took the place of the
     * known one, with sessions and terms of its own.
     *
     * @return false for a node of another history without a leader: its term says nothing about the known cluster
     */
    boolean accepts(long reported, int leaderId) {
        isOfOtherHistory = false;
        if (!HistoryId.isNamed(reported) || !HistoryId.isSound(reported)) {
            return true;
        }
        boolean isOther = differsFrom(reported);
        if (leaderId == 0) {
            isOfOtherHistory = isOther;
            return !isOther;
        }
        if (isOther) {
            requests.loseCluster();
            greeting.seen.continueFrom(0, 0);
            search.forgetTerm();
        }
        history = reported;
        return true;
    }

    /**
     * Passes a welcome on to the search, with the term that the cluster is certain to have reached.
     *
     * @return false for a node from before a recovery, whose state and messages may be those of lost entries
     */
    boolean onWelcome(int nodeId, int leaderId, long term, long electionNs, int version) {
        noticeRecovery(term, leaderId);
        search.arrived(nodeId, leaderId, reachedByCluster(term, leaderId), electionNs);
        if (isOlder(term)) {
            if (leaderId != 0) {
                refusals.onOlderHistory(nodeId, term, search.term());
            }
            return false;
        }
        if (greeting.seen.index() == 0 || version < Features.SURVIVING_ENTRY) {
            endDoubt(0, 0);
        }
        return true;
    }

    /** Before {@link #onWelcome}: the first term of the node's history; at most 0 if it reports none. */
    void onFirstTerm(long reported) {
        firstTerm = reported;
    }

    private void noticeRecovery(long term, int leaderId) {
        boolean isRepeated = leaderId == 0 && term == nodeTerm;
        nodeTerm = term;
        if (search.isNewCluster(term) && !isRepeated) {
            requests.onRecovery();
            greeting.seen.doubt();
        }
    }

    /**
     * Each recovered or restored node begins in a term from its own clock, and the others may elect a leader in a lower one. So without a leader,
     * only the first term of the history is certain.
     */
    private long reachedByCluster(long term, int leaderId) {
        return leaderId == 0 && RestoredTerms.isJump(0, term)
                ? Math.min(term, Math.max(search.term(), firstTerm))
                : term;
    }

    private boolean isOlder(long term) {
        return Timeline.compareLive(term, search.term()) == Timeline.Order.OLDER;
    }

    /** The log has survived up to that entry. */
    void endDoubt(long index, long term) {
        if (greeting.seen.isInDoubt()) {
            session.onRecovered(greeting.isCoveredBy(index, term));
            greeting.seen.continueFrom(index, term);
        }
    }

    /** The client has received a message of that entry. */
    void onMessage(long index) {
        greeting.seen.add(index, Math.max(search.term(), nodeTerm), nodeTerm);
    }

    /** A node of the cluster before a recovery may still answer stale reads, which say nothing about the present log. */
    void onResult(Request request, long index, long term) {
        if (SessionCalls.revealsState(request) && !(request.isRead() && isOlder(term))) {
            greeting.seen.add(index, term, nodeTerm);
        }
    }
}
