package io.balsa.cli.backup;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.internal.client.feed.LogFeed;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Asks where the committed log ends. It never waits. One thread.
 *
 * <p>A leader answers after a majority has confirmed it, but a follower answers with what it last heard, and a page does not say which of them
 * sent it. So a barrier asks twice, and in between who leads. If that member gave both answers in one term, it was the leader of that term, and
 * every command that was acknowledged before the question lies before the end.
 */
public final class EndQuestion implements AutoCloseable {
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ReplicatedStateMachine client;
    private final Duration timeout;
    private final boolean isBarrier;

    private @Nullable CommandFeed feed;
    private @Nullable Answer previous;
    /** Asked after the previous answer, and answered before the next question. */
    private @Nullable CompletableFuture<ClusterOutcome> members;

    private long askAtNs = System.nanoTime();
    private boolean isDisputed;

    private record Answer(int member, long term) {}

    /** @param isBarrier whether only an end that a majority has confirmed counts */
    public EndQuestion(ReplicatedStateMachine client, Duration timeout, boolean isBarrier) {
        this.client = client;
        this.timeout = timeout;
        this.isBarrier = isBarrier;
    }

    /**
     * @return the position after the last committed entry; null until that is known
     * @throws CommandFeed.FeedException if the cluster does not serve its feed, or has had no leader for the timeout
     */
    public @Nullable Checkpoint poll() {
        if ((members != null && !members.isDone()) || System.nanoTime() - askAtNs < 0) {
            return null;
        }
        if (feed == null) {
            feed = client.tail(CommandFeed.END);
            feed.leaderTimeout(timeout);
        }
        CommandFeed asked = feed;
        try {
            // Only for a reader of entries does a leader confirm the end with a majority.
            LogFeed.of(asked).pollEntries(_ -> {}, Duration.ZERO);
        } catch (CommandFeed.GapException | CommandFeed.LogChangedException afterTheEnd) {
            // That concerns this feed's read-ahead.
            retry();
            return null;
        }
        if (asked.position() == CommandFeed.END) {
            return null;
        }
        close();
        isDisputed = LogFeed.of(asked).isSourceDisputed();
        Checkpoint end = asked.checkpoint();
        return !isBarrier || isOfLeader(new Answer(LogFeed.of(asked).sourceId(), end.term())) ? end : null;
    }

    private boolean isOfLeader(Answer answer) {
        if (answer.equals(previous)
                && members != null
                && members.join() instanceof ClusterOutcome.Done done
                && done.leaderId() == answer.member()) {
            return true;
        }
        if (previous != null) {
            retry();
        }
        previous = answer;
        members = client.members(timeout);
        return false;
    }

    private void retry() {
        close();
        askAtNs = System.nanoTime() + RETRY_NS;
    }

    /** Whether the member that answered last is in a dispute. */
    boolean isDisputed() {
        return isDisputed;
    }

    @Override
    public void close() {
        if (feed != null) {
            feed.close();
            feed = null;
        }
    }
}
