package io.balsa.internal.client;

import io.balsa.api.CommandId;
import io.balsa.api.Outcome;
import io.balsa.codec.SessionChange;
import io.balsa.codec.SessionEntryEncoder;
import io.balsa.codec.SessionOpeningEncoder;
import io.balsa.codec.SessionTermsEncoder;
import io.balsa.internal.wire.SettledCommand;
import java.util.HexFormat;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Calls about the session of this process and the ids of commands. Rare, so they allocate. Any thread, where nothing else is said. */
public final class SessionCalls {
    private final CallForms forms;
    private final CallQueue queue;

    /** Questions that wait for an open session; null until there is one. Made under the lock of the queue. */
    private volatile @Nullable Queue<Question<?>> waiting;

    private volatile boolean staysOpen;

    /** Odd while the cluster gives this process no session. Grows with each change. Written by the loop. */
    private volatile int availability;

    /** An open session, by the id that the state machine knows. */
    public record Name(long id, int check) {
        private static final Pattern TEXT = Pattern.compile("([1-9]\\d{0,17})-([0-9a-f]{8})");

        public static Name parse(String text) {
            Matcher parts = TEXT.matcher(text.strip());
            if (!parts.matches()) {
                throw new IllegalArgumentException(
                        "\"" + text + "\" is not a session; expected the text of one, such as 1042-9f3a12c4");
            }
            return new Name(Long.parseLong(parts.group(1)), HexFormat.fromHexDigits(parts.group(2)));
        }

        @Override
        public String toString() {
            return id + "-" + HexFormat.of().toHexDigits(check);
        }
    }

    /** The session as the loop knows it, which answers the questions of callers. */
    public interface OpenSession {
        Name name();

        CommandId reserve(long timeoutNs);
    }

    private record Question<T>(CompletableFuture<T> answer, Function<OpenSession, T> source) {
        void answerFrom(OpenSession session) {
            answer.complete(source.apply(session));
        }
    }

    SessionCalls(CallForms forms, CallQueue queue) {
        this.forms = forms;
        this.queue = queue;
    }

    /** Asks the cluster, whichever process sent the command. */
    public CompletableFuture<Outcome> whatBecameOf(CommandId id, long timeoutNs) {
        DirectBuffer request = question(id);
        return forms.call(CallForms.LOOKUP, request, 0, request.capacity(), timeoutNs)
                .thenApply(answer -> outcomeOf(id, answer));
    }

    /** A request about a session. */
    public static DirectBuffer encode(SessionChange change, long session, long command, int check, long idleMs) {
        UnsafeBuffer request =
                new UnsafeBuffer(new byte[SessionEntryEncoder.BLOCK_LENGTH + SessionTermsEncoder.BLOCK_LENGTH]);
        new SessionEntryEncoder()
                .wrap(request, 0)
                .session(session)
                .command(command)
                .change(change);
        new SessionTermsEncoder()
                .wrap(request, SessionEntryEncoder.BLOCK_LENGTH)
                .check(check)
                .idleMs(idleMs);
        return request;
    }

    /** A request to open or resume a session. */
    public static DirectBuffer withToken(DirectBuffer opening, long token) {
        UnsafeBuffer request = new UnsafeBuffer(new byte[opening.capacity() + SessionOpeningEncoder.BLOCK_LENGTH]);
        request.putBytes(0, opening, 0, opening.capacity());
        new SessionOpeningEncoder().wrap(request, opening.capacity()).token(token);
        return request;
    }

    /** Whether a client relies on the entry that answered a request. The loss of a keep-alive changes nothing. */
    public static boolean revealsState(Request request) {
        if (request.kind() != CallKinds.SESSION) {
            return request.kind() != CallKinds.CLUSTER;
        }
        return request.buffer().getByte(request.offset() + SessionEntryEncoder.changeEncodingOffset())
                != SessionChange.KEEP_ALIVE.value();
    }

    /** The payload of a {@link CallForms#LOOKUP}. */
    public static DirectBuffer question(CommandId id) {
        return encode(SessionChange.SETTLE, id.session(), id.number(), id.check(), 0);
    }

    /** A question that was not appended says nothing about the command. */
    private static Outcome outcomeOf(CommandId id, Outcome answer) {
        Outcome outcome = answer instanceof Outcome.Applied applied
                ? SettledCommand.read(new UnsafeBuffer(applied.result()), 0, applied.result().length)
                : answer instanceof Outcome.NotAppended refused ? new Outcome.Unknown(refused.reason()) : answer;
        return outcome instanceof Outcome.Unknown unknown ? id.unknown(unknown.reason()) : outcome;
    }

    /** The present session; opens one if there is none. */
    public CompletableFuture<Name> name(long timeoutNs) {
        return offLoop(whenOpen(OpenSession::name), timeoutNs);
    }

    public CompletableFuture<CommandId> reserveId(long timeoutNs) {
        return offLoop(reserveIdOnLoop(timeoutNs), timeoutNs);
    }

    /** As {@link #reserveId}, without another thread: the loop completes the future, which has no timeout. */
    public CompletableFuture<CommandId> reserveIdOnLoop(long timeoutNs) {
        return whenOpen(session -> session.reserve(timeoutNs));
    }

    private <T> CompletableFuture<T> offLoop(CompletableFuture<T> answer, long timeoutNs) {
        return answer.isCompletedExceptionally() ? answer : forms.offLoop(answer, timeoutNs);
    }

    /** Records whether the cluster opens a session for this process. Loop thread. */
    public void onAvailable(boolean isAvailable) {
        int last = availability;
        if (isAvailable != (last % 2 == 0)) {
            availability = last + 1;
        }
    }

    int availability() {
        return availability;
    }

    /** Closing this process does not end its session. */
    public void stayOpen() {
        staysOpen = true;
    }

    public boolean staysOpen() {
        return staysOpen;
    }

    private <T> CompletableFuture<T> whenOpen(Function<OpenSession, T> source) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        long stamp = queue.lock();
        try {
            if (queue.isClosed()) {
                return CompletableFuture.failedFuture(new IllegalStateException("this node or client is closed"));
            }
            Queue<Question<?>> questions = waiting;
            questions = questions == null ? new ConcurrentLinkedQueue<>() : questions;
            questions.add(new Question<>(answer, source));
            waiting = questions;
        } finally {
            queue.unlock(stamp);
        }
        return answer;
    }

    /** Whether a caller waits for the session to open. Loop thread. */
    public boolean hasQuestions() {
        Queue<Question<?>> questions = waiting;
        if (questions == null) {
            return false;
        }
        while (!questions.isEmpty() && questions.element().answer().isDone()) {
            questions.remove();
        }
        return !questions.isEmpty();
    }

    /** Loop thread. */
    public void answer(OpenSession open) {
        for (Question<?> question = next(); question != null; question = next()) {
            question.answerFrom(open);
        }
    }

    /** No session will open for the callers that wait. Loop thread. */
    public void fail(String why) {
        for (Question<?> question = next(); question != null; question = next()) {
            question.answer().completeExceptionally(new IllegalStateException(why));
        }
    }

    private @Nullable Question<?> next() {
        Queue<Question<?>> questions = waiting;
        return questions != null && hasQuestions() ? questions.poll() : null;
    }
}
