package io.balsa.cli.backup;

import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.internal.membership.HistoryId;
import io.balsa.journal.backup.GroupWriter;
import io.balsa.spi.TimeStamps;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Measures how far the copy of one log is behind. It asks where the committed log ends. Once the copy is there, it has everything that the
 * answering member knew to be committed when the question was sent. That needs no agreement between clocks, and holds for an idle log too. The follower's thread.
 */
final class Lag implements AutoCloseable {
    private final ReplicatedStateMachine client;
    private final GroupWriter writer;
    private final Duration timeout;

    private @Nullable Question open;
    /** The oldest answer that the copy has not reached. */
    private @Nullable Answer awaited;

    private long committedIndex;
    private long completeAtMs;
    private boolean isDisputed;

    /** @param nextIndex of the copy at that time */
    private record Question(EndQuestion end, long atMs, long nextIndex) {}

    private record Answer(Question question, Checkpoint end) {}

    Lag(ReplicatedStateMachine client, GroupWriter writer, Duration timeout) {
        this.client = client;
        this.writer = writer;
        this.timeout = timeout;
    }

    /** Does nothing while a question is open. The first answer must be the leader's, so that it covers all that preceded the backup. */
    void ask() {
        if (open == null) {
            open = new Question(
                    new EndQuestion(client, timeout, completeAtMs == 0),
                    System.currentTimeMillis(),
                    writer.next().index());
        }
    }

    void poll() {
        if (open != null) {
            poll(open);
        }
        if (awaited != null && writer.next().index() >= awaited.end().index()) {
            if (isOfCopiedLog(awaited)) {
                onComplete(awaited.question().atMs());
            }
            awaited = null;
        }
    }

    private void poll(Question question) {
        Checkpoint end = question.end().poll();
        if (end != null) {
            open = null;
            isDisputed = question.end().isDisputed();
            onAnswer(new Answer(question, end));
        }
    }

    private void onAnswer(Answer answer) {
        if (!HistoryId.differ(writer.next().history(), answer.end().history())) {
            committedIndex = answer.end().index() - 1;
            awaited = awaited == null ? answer : awaited;
        }
    }

    /** A member has compared the copy's checkpoint before it sent entries. Without new ones, only an equal end shows the same log. */
    private boolean isOfCopiedLog(Answer answer) {
        return writer.next().index() > answer.question().nextIndex() || isSameEnd(writer.next(), answer.end());
    }

    /** Only the time tells two separate recoveries with the same terms apart. A member gives 0 for what it has compacted. */
    static boolean isSameEnd(Checkpoint stored, Checkpoint end) {
        return stored.index() == end.index()
                && (end.term() == 0 || end.term() == stored.term())
                && (end.timeMs() == 0 || end.timeMs() == TimeStamps.millis(stored.timeMs()));
    }

    void onComplete(long atMs) {
        completeAtMs = atMs;
    }

    /** Whether the member that answered last is in a dispute. */
    boolean isDisputed() {
        return isDisputed;
    }

    /** The writer has everything that was committed at this time, by this machine's clock; 0 until that is known. */
    long completeAtMs() {
        return completeAtMs;
    }

    /** The entries that are known to be committed, and are not durable in the copy. */
    long entries() {
        return Math.max(0, committedIndex + 1 - writer.durable().next().index());
    }

    /** Forgets the open question. Another can be asked later. */
    @Override
    public void close() {
        if (open != null) {
            open.end().close();
        }
        open = null;
        awaited = null;
        isDisputed = false;
    }
}
