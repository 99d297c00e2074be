package io.balsa.internal.feed;

import io.balsa.api.CommandFeed;
import io.balsa.api.Identity;
import io.balsa.codec.FeedMode;
import io.balsa.internal.client.feed.FeedFetch;
import io.balsa.internal.core.Raft;
import io.balsa.internal.request.LoopContext;
import io.balsa.internal.statemachine.GuardedStateMachine;
import java.util.List;

/** Decides what a client gets of the feed (Rule 40): everything, or the topics that the state machine allows it. Loop thread. */
final class ReaderRights {
    enum Verdict {
        ALLOWED,
        DENIED,
        /** The state cannot be asked now, or may lack the entry that has granted the right. */
        LATER
    }

    private final LoopContext context;
    private final GuardedStateMachine machine;

    ReaderRights(LoopContext context, GuardedStateMachine machine) {
        this.context = context;
        this.machine = machine;
    }

    /** Whether the client's role may be enough for such a request. The end of the log is no secret, because the status shows it too. */
    boolean mayAsk(long link, FeedMode mode, long from, long snapshot) {
        return context.authorizer().mayReadFeed(link)
                || (context.authorizer().readerOf(link) != null
                        && snapshot == FeedFetch.COMMANDS
                        && (mode == FeedMode.TOPICS || from == CommandFeed.END));
    }

    /** Before each page. */
    Verdict judge(long link, FeedFetch fetch) {
        if (!mayAsk(link, fetch.mode, fetch.from, fetch.wantedSnapshot)) {
            return Verdict.DENIED;
        }
        Identity reader = context.authorizer().readerOf(link);
        if (reader == null
                || fetch.from == CommandFeed.END
                || context.authorizer().mayReadFeed(link)) {
            return Verdict.ALLOWED;
        }
        if (!machine.service().isReadable() || machine.service().isHalted()) {
            return Verdict.LATER;
        }
        List<String> topics = fetch.topics.names();
        for (int i = 0; i < topics.size(); i++) {
            if (!machine.allowsTopic(reader, topics.get(i))) {
                return hasAppliedEarlierTerms() ? Verdict.DENIED : Verdict.LATER;
            }
        }
        return topics.isEmpty() ? Verdict.DENIED : Verdict.ALLOWED;
    }

    private boolean hasAppliedEarlierTerms() {
        Raft raft = context.raft();
        return machine.service().reachedTerm() == raft.term();
    }
}
