package io.balsa.internal.client;

import io.balsa.api.CommandId;
import io.balsa.api.Outcome;
import io.balsa.api.OutcomeTable;
import io.balsa.api.Reason;
import io.balsa.internal.platform.CallerThreads;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Commands that ended with an unknown outcome. The session asks the cluster what became of each, and the caller looks the answer up by the
 * {@link Outcome.Unknown} that it got. An answer is kept as long as that object is reachable.
 */
public final class UnknownOutcomes {
    private final ArrayDeque<Doubt> unsettled = new ArrayDeque<>(0);

    /** Null until {@link #told()} is called. */
    private @Nullable OutcomeTable<Doubt> told;

    private volatile boolean isOver;

    /** Commands that were given up and may still be applied, and those among them that a later chain would not exclude. */
    private int undecided;

    private int undecidedUnchained;

    /** One such command. */
    public final class Doubt {
        /** Null for a caller that gave up before its command had an outcome. */
        private final @Nullable CommandId id;

        private final CompletableFuture<Outcome> answer = new CompletableFuture<>();

        private boolean isUndecided;
        private boolean isUnchained;

        private Doubt(@Nullable CommandId id) {
            this.id = id;
        }

        public CommandId id() {
            return Objects.requireNonNull(id);
        }

        /** Number of the command. */
        public long number() {
            return id().number();
        }

        /** What became of it. Loop thread: whoever waits for the answer goes on elsewhere. */
        public void settle(Outcome outcome) {
            answer.completeAsync(() -> outcome, CallerThreads::start);
        }

        /** Gets the same answer as another one. */
        void follow(Doubt other) {
            other.answer.thenAccept(answer::complete);
        }

        /** The outcome for the caller, by which it can ask later. Any thread. */
        Outcome.Unknown tell(Reason reason) {
            Outcome.Unknown outcome = id == null ? new Outcome.Unknown(reason) : id.unknown(reason);
            told().put(outcome, this);
            return outcome;
        }
    }

    private synchronized OutcomeTable<Doubt> told() {
        told = told == null ? new OutcomeTable<>() : told;
        return told;
    }

    /** A command ended so. Loop thread. */
    public Doubt begin(CommandId id) {
        Doubt doubt = new Doubt(id);
        unsettled.add(doubt);
        return doubt;
    }

    /** As {@link #begin}, for a command that may still be applied. Loop thread. */
    Doubt beginUndecided(CommandId id, boolean isChained) {
        Doubt doubt = begin(id);
        doubt.isUndecided = true;
        doubt.isUnchained = !isChained;
        count(doubt, 1);
        return doubt;
    }

    /** The cluster has answered. Loop thread. */
    public void onSettled(Doubt doubt) {
        count(doubt, -1);
    }

    private void count(Doubt doubt, int change) {
        undecided += doubt.isUndecided ? change : 0;
        undecidedUnchained += doubt.isUnchained ? change : 0;
    }

    /** Whether a command that was given up may still be applied. Loop thread. */
    public boolean mayApplyAny() {
        return undecided > 0;
    }

    /** Whether it may even be applied after a later chain has begun. Loop thread. */
    public boolean mayApplyUnchained() {
        return undecidedUnchained > 0;
    }

    /** A caller gives up before the loop has told it anything. The call's own outcome settles it. Any thread. */
    Doubt late() {
        return new Doubt(null);
    }

    /** Loop thread. */
    public boolean hasUnsettled() {
        return !unsettled.isEmpty();
    }

    /** The next one that the cluster is to be asked about, if it {@link #hasUnsettled}. Loop thread. */
    public Doubt next() {
        return unsettled.remove();
    }

    /** The cluster did not answer. Loop thread. */
    public void again(Doubt doubt) {
        unsettled.add(doubt);
    }

    /** Nobody is asked any more. Loop thread. */
    void end() {
        isOver = true;
        while (hasUnsettled()) {
            next().settle(new Outcome.Unknown(Reason.CLOSED));
        }
    }

    /** What became of a command, or the same outcome again when that is not known in time; null for one from elsewhere. Any thread. */
    @Nullable
    CompletableFuture<Outcome> ask(Outcome.Unknown outcome, long timeoutNs) {
        Doubt doubt = told().get(outcome);
        if (doubt == null) {
            return null;
        }
        if (isOver && !doubt.answer.isDone()) {
            return CompletableFuture.completedFuture(outcome);
        }
        return doubt.answer.copy().completeOnTimeout(outcome, timeoutNs, TimeUnit.NANOSECONDS);
    }
}
