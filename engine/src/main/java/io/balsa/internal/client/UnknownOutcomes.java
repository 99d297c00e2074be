package io.balsa.internal.client;

import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Commands that ended with an unknown outcome. The session asks the cluster what became of each, and the caller looks the answer up by the
 * {@link Outcome.Unknown} that it got. An answer is kept as long as that object is reachable.
 */
public final class UnknownOutcomes {
    private final ArrayDeque<Doubt> unsettled = new ArrayDeque<>(0);
    private final Map<Told, Doubt> told = new ConcurrentHashMap<>();
    private final ReferenceQueue<Outcome.Unknown> forgotten = new ReferenceQueue<>();
    private volatile boolean isOver;

    /** One such command. */
    public final class Doubt {
        private final long number;
        private final CompletableFuture<Outcome> answer = new CompletableFuture<>();

        private Doubt(long number) {
            this.number = number;
        }

        /** Number of the command. */
        public long number() {
            return number;
        }

        /** What became of it. Loop thread: whoever waits for the answer goes on elsewhere. */
        public void settle(Outcome outcome) {
            answer.completeAsync(() -> outcome, Thread::startVirtualThread);
        }

        /** Gets the same answer as another one. */
        void follow(Doubt other) {
            other.answer.thenAccept(answer::complete);
        }

        /** The outcome for the caller, by which it can ask later. Any thread. */
        Outcome.Unknown tell(Reason reason) {
            forget();
            Outcome.Unknown outcome = new Outcome.Unknown(reason);
            told.put(new Told(outcome, forgotten), this);
            return outcome;
        }
    }

    /** An outcome that a caller has; the same one, and not one that says the same. */
    private static final class Told extends WeakReference<Outcome.Unknown> {
        private final int hash;

        Told(Outcome.Unknown outcome, @Nullable ReferenceQueue<Outcome.Unknown> queue) {
            super(outcome, queue);
            hash = System.identityHashCode(outcome);
        }

        @Override
        public int hashCode() {
            return hash;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            Outcome.Unknown outcome = get();
            return this == other || other instanceof Told that && outcome != null && that.refersTo(outcome);
        }
    }

    private void forget() {
        for (Reference<?> gone = forgotten.poll(); gone != null; gone = forgotten.poll()) {
            told.remove(gone);
        }
    }

    /** A command ended so. Loop thread. */
    Doubt begin(long number) {
        Doubt doubt = new Doubt(number);
        unsettled.add(doubt);
        return doubt;
    }

    /** A caller gives up before the loop has told it anything. The call's own outcome settles it. Any thread. */
    Doubt late() {
        return new Doubt(0);
    }

    /** Loop thread. */
    boolean hasUnsettled() {
        return !unsettled.isEmpty();
    }

    /** The next one that the cluster is to be asked about, or null. Loop thread. */
    public @Nullable Doubt next() {
        return unsettled.poll();
    }

    /** It is the next one again. Loop thread. */
    public void putBack(Doubt doubt) {
        unsettled.addFirst(doubt);
    }

    /** The cluster did not answer. Loop thread. */
    public void again(Doubt doubt) {
        unsettled.add(doubt);
    }

    /** Nobody is asked any more. Loop thread. */
    void end() {
        isOver = true;
        for (Doubt doubt = next(); doubt != null; doubt = next()) {
            doubt.settle(new Outcome.Unknown(Reason.CLOSED));
        }
    }

    /** What became of a command, or the same outcome again when that is not known in time. Any thread. */
    CompletableFuture<Outcome> ask(Outcome.Unknown outcome, long timeoutNs) {
        Doubt doubt = told.get(new Told(outcome, null));
        if (doubt == null) {
            return CompletableFuture.completedFuture(new Outcome.Unknown(Reason.FORGOTTEN));
        }
        if (isOver && !doubt.answer.isDone()) {
            return CompletableFuture.completedFuture(outcome);
        }
        return doubt.answer.copy().completeOnTimeout(outcome, timeoutNs, TimeUnit.NANOSECONDS);
    }
}
