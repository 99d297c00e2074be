package io.balsa.internal.request;

import io.balsa.internal.request.SenderQueue.Account;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Whose commands a leader has appended in its term and not yet applied, in runs of one sender (Rule 89). Unlike {@link PendingEntries}, it keeps
 * those of a caller that has gone, because they still take their time. Loop thread.
 */
final class AdmittedCommands {
    final long term;

    /** Up to here, the log has commands of unknown senders. */
    final long inheritedIndex;

    final QueueLimit limit;

    final FollowerSpeed followers = new FollowerSpeed();

    private final ArrayDeque<Run> runs = new ArrayDeque<>();
    private final ArrayDeque<Run> spare = new ArrayDeque<>();

    /** When the commands would be done at the pace that lets a member catch up. */
    private long pacedUntilNs;

    private boolean isPaced;

    AdmittedCommands(long term, long inheritedIndex, QueueLimit limit) {
        this.limit = limit;
        this.term = term;
        this.inheritedIndex = inheritedIndex;
    }

    /** So many commands were appended, the last of them at that index. */
    void add(Account sender, int count, long lastIndex) {
        sender.onQueued(count);
        Run run = runs.peekLast();
        if (run == null || run.sender != sender || run.lastIndex != lastIndex - count) {
            run = spare.isEmpty() ? new Run(sender) : spare.removeLast();
            run.sender = sender;
            run.firstIndex = lastIndex - count + 1;
            runs.addLast(run);
        }
        run.lastIndex = lastIndex;
    }

    /** The sender of the command that is applied next, at that index; null for any other entry. */
    @Nullable
    Account senderOf(long index, long nowNs) {
        onApplied(index - 1, nowNs);
        Run run = runs.peekFirst();
        return run != null && run.firstIndex == index ? run.sender : null;
    }

    void onApplied(long index, long nowNs) {
        for (Run run = runs.peekFirst(); run != null && run.firstIndex <= index; run = runs.peekFirst()) {
            long next = Math.min(index, run.lastIndex) + 1;
            run.sender.onDone(next - run.firstIndex, nowNs);
            run.firstIndex = next;
            if (next > run.lastIndex) {
                spare.addLast(runs.removeFirst());
            }
        }
    }

    /** The term is over, so these commands may be replaced. */
    void abandon() {
        for (Run run : runs) {
            run.sender.onDropped(run.lastIndex - run.firstIndex + 1);
        }
    }

    /** The length of the queue as admission sees it, which is longer while a member catches up. */
    long paced(long queuedNs, boolean isCatchingUp, long nowNs) {
        long pacedNs = isPaced && isCatchingUp ? Math.max(queuedNs, pacedUntilNs - nowNs) : queuedNs;
        isPaced = isCatchingUp;
        pacedUntilNs = nowNs + pacedNs;
        return pacedNs;
    }

    void addPaced(long workNs) {
        pacedUntilNs += workNs;
    }

    /** Commands at consecutive indexes. */
    private static final class Run {
        Account sender;
        long firstIndex;
        long lastIndex;

        Run(Account sender) {
            this.sender = sender;
        }
    }
}
