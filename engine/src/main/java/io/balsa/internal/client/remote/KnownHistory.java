package io.balsa.internal.client.remote;

import io.balsa.codec.WelcomeDecoder;
import io.balsa.internal.client.Request;
import io.balsa.internal.client.SessionCalls;
import io.balsa.internal.client.lane.Sender;
import io.balsa.internal.client.session.OwnSession;
import io.balsa.internal.membership.HistoryId;
import io.balsa.internal.membership.Lineage;
import io.balsa.internal.membership.Survivor.Entry;
import io.balsa.internal.membership.TermGaps;
import io.balsa.spi.Plausible;

/** What a client knows of its cluster's history. It follows a later history, and refuses an earlier one (Rule 83). Loop thread. */
final class KnownHistory {
    private final LeaderSearch search;
    private final Greeting greeting;
    private final SeenLog seen;
    private final Sender requests;
    private final OwnSession session;

    /** Of the cluster that answered last with a leader. */
    private long history = HistoryId.UNKNOWN;

    /** As the last welcome reported it. */
    private long nodeTerm;

    /** Of the newest entry in the frame that is being read; at most 0 if the node does not say. */
    private long frameTerm;

    private final RefusedHistories refusals = new RefusedHistories();
    private boolean acceptsState = true;
    private boolean isOfOtherHistory;

    KnownHistory(LeaderSearch search, Greeting greeting, Sender requests, OwnSession session) {
        this.search = search;
        this.greeting = greeting;
        this.seen = greeting.seen;
        this.requests = requests;
        this.session = session;
    }

    /**
     * Whether the node of the last welcome may serve stale reads and messages. One that names no history yet may not, because the client could
     * not say later where it has seen them. A new client still sends it requests: a fenced survivor names none until an operator has chosen it.
     */
    boolean acceptsState() {
        return acceptsState;
    }

    /** Whether that node may answer feeds. One that may be of another history would end them, or deliver commands that the known one lacks. */
    boolean acceptsFeeds() {
        return !isOfOtherHistory;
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
     * Compares the history of a node with the known one, and passes its welcome on to the search.
     *
     * @return false for a node of an earlier history, whose state and messages may be those of lost entries
     */
    boolean onWelcome(WelcomeDecoder welcome, long origin, Lineage lineage) {
        isOfOtherHistory = !followOrigin(origin, welcome.leaderId())
                || (lineage.isPending() && seen.lineage().isNamed());
        acceptsState = !isOfOtherHistory && !lineage.isPending();
        boolean areNamed = lineage.isNamed() && seen.lineage().isNamed();
        if (isOfOtherHistory || !(areNamed ? followByName(lineage) : followByTerms(welcome, lineage))) {
            search.arrived(welcome.nodeId(), 0, 0, welcome.electionTimeoutNs());
            if (!isOfOtherHistory && welcome.leaderId() != 0) {
                refusals.onOlderHistory(welcome.nodeId(), welcome.term(), search.term());
            }
            return isOfOtherHistory;
        }
        nodeTerm = welcome.term();
        long term = lineage.isNamed() || welcome.leaderId() != 0
                ? nodeTerm
                : TermGaps.reachedWithoutLeader(nodeTerm, Math.max(search.term(), welcome.firstTerm()));
        search.arrived(welcome.nodeId(), welcome.leaderId(), term, welcome.electionTimeoutNs());
        if (seen.isInDoubt() && seen.question().index() == 0) {
            endDoubt(0, 0);
        }
        return true;
    }

    /**
     * Another origin that has a leader belongs to a cluster that took the place of the known one, with sessions and terms of its own.
     *
     * @return false for a node of another origin without a leader
     */
    private boolean followOrigin(long reported, int leaderId) {
        if (!HistoryId.isNamed(reported) || !HistoryId.isSound(reported)) {
            return true;
        }
        if (leaderId == 0) {
            return !differsFrom(reported);
        }
        if (differsFrom(reported)) {
            changeTo(Lineage.NONE);
            endDoubt(0, 0);
            search.forgetTerm();
        }
        history = reported;
        return true;
    }

    private boolean followByName(Lineage lineage) {
        if (!lineage.equals(seen.lineage())) {
            // Two recoveries that began in the same term have no order, so a client could move back and forth.
            if (lineage.firstTerm() <= seen.lineage().firstTerm()) {
                return false;
            }
            changeTo(lineage);
            search.forgetTerm();
        }
        seen.follow(lineage);
        return true;
    }

    /** For a client that is new, and for a cluster whose version records no forks. */
    private boolean followByTerms(WelcomeDecoder welcome, Lineage lineage) {
        long term = welcome.term();
        // One welcome with a term that cannot be must not make all later ones old.
        if (TermGaps.separatesLive(term, search.term()) && Plausible.isTerm(search.term(), term)) {
            return false;
        }
        boolean isRepeated = welcome.leaderId() == 0 && term == nodeTerm;
        if (TermGaps.separatesLive(search.term(), term) && Plausible.isTerm(term, search.term()) && !isRepeated) {
            changeTo(Lineage.NONE);
        }
        if (lineage.isNamed()) {
            seen.follow(lineage);
        }
        return true;
    }

    private void changeTo(Lineage lineage) {
        requests.onRecovery();
        seen.doubt(lineage, search.term());
    }

    /** The leader's answer to the question of the {@link SeenLog}, which may have another. */
    void endDoubt(long index, long term) {
        if (seen.onAnswer(new Entry(term, index)) instanceof Entry kept) {
            boolean hasAllSeen = greeting.isCoveredBy(kept.index(), kept.term());
            session.onRecovered(hasAllSeen);
            seen.continueFrom(kept.index(), kept.term(), nodeTerm);
            if (!hasAllSeen) {
                greeting.forgetSession();
            }
        }
    }

    /** Before the results or messages of a frame. */
    void onFrame(long lastTerm) {
        frameTerm = lastTerm;
    }

    /** The client has received a message of that entry. */
    void onMessage(long index) {
        seen.add(index, frameTerm > 0 ? frameTerm : Math.max(search.term(), nodeTerm), nodeTerm);
    }

    void onResult(Request request, long index, long term) {
        if (SessionCalls.revealsState(request)) {
            seen.add(index, frameTerm > 0 ? Math.min(frameTerm, term) : term, Math.max(term, nodeTerm));
        }
    }
}
