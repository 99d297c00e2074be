package io.balsa.redis;

import io.balsa.api.Reason;
import io.balsa.redis.resp.Arguments;
import io.balsa.redis.resp.ReplyWriter;
import io.balsa.redis.store.Decimal;
import io.balsa.redis.store.Operation;
import io.balsa.redis.store.RequestEncoder;
import io.balsa.redis.store.Users;
import io.balsa.spi.Backoff;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One command being carried out: its arguments, and the ways to answer. A command calls exactly one of {@link #write},
 * {@link #read} and {@link #readApart}, after filling {@link #request}, or writes its answer into {@link #reply}. Reused by its
 * connection's reader.
 */
final class Call {
    private static final long SHORTEST_WAIT_NS = 50_000;
    private static final long LONGEST_WAIT_NS = 5_000_000;

    final Node node;
    final Session session;
    final Transaction transaction;
    final Subscriber subscriber;
    final Access access;
    /** Of the command that is carried out: what the parser holds, or one of a transaction. */
    Arguments arguments;

    final ReplyQueue queue;
    private final RequestEncoder request = new RequestEncoder();
    private final ReplyWriter reply = new ReplyWriter();
    private @Nullable Batch batch;
    private @Nullable Reply place;
    private boolean leaving;
    /** What the request may add to the store beyond its own length. */
    private long addition;

    Call(Node node, Session session, Arguments arguments, ReplyQueue queue, Subscriber subscriber, Access access) {
        this.access = access;
        this.node = node;
        this.session = session;
        this.arguments = arguments;
        this.queue = queue;
        this.subscriber = subscriber;
        this.transaction = new Transaction(node.config().maxRequestLength());
    }

    /** Starts a request to the store. */
    RequestEncoder request(byte operation) {
        addition = 0;
        return request.begin(operation);
    }

    /** The request may add so many bytes to the value of argument 1 beyond its own length. To be said after {@link #request}. */
    void mayAdd(long bytes) {
        addition = batch == null ? bytes : batch.further(arguments.copy(1), bytes);
    }

    private int growth() {
        long growth = StateRoom.growthOf(request.buffer(), request.length(), arguments.count()) + addition;
        return (int) Math.min(growth, Integer.MAX_VALUE);
    }

    /** Appends argument {@code i} to the request. */
    Call with(int i) {
        request.putBlob(arguments.bytes(), arguments.offset(i), arguments.length(i));
        return this;
    }

    /** Appends these bytes to the request. */
    Call with(byte[] bytes) {
        request.putBlob(bytes);
        return this;
    }

    /** Appends all arguments from {@code from} on to the request, as a list of elements of so many each. */
    Call withList(int from, int perElement) {
        request.putVarint((arguments.count() - from) / perElement);
        for (int i = from; i < arguments.count(); i++) {
            with(i);
        }
        return this;
    }

    /** Argument {@code i} as an integer; null when it is none. */
    @Nullable
    Long integer(int i) {
        return Decimal.parseOrNull(arguments.bytes(), arguments.offset(i), arguments.length(i));
    }

    /** Where the reader answers by itself. */
    ReplyWriter reply() {
        return reply.version(session.version);
    }

    void error(String text) {
        reply().error(text);
    }

    /** An error that is told before the command is carried out: a transaction fails as a whole. */
    void refuse(String text) {
        transaction.spoil();
        error(text);
    }

    /** Carries out commands that waited for EXEC: what they ask of the store is gathered, not sent. */
    Batch gather(List<Transaction.Queued> commands) {
        Batch gathered = new Batch();
        Arguments own = arguments;
        batch = gathered;
        int counted = 0;
        try {
            for (Transaction.Queued command : commands) {
                arguments = command.words();
                Denial denial = access.check(command.spec(), arguments);
                if (denial == null) {
                    command.spec().action().carryOut(this);
                } else {
                    error(denial.atExec());
                }
                if (reply.length() > 0) {
                    gathered.addAnswer(reply.toByteArray(), session.version);
                    reply.clear();
                    boolean fits = queue.mayHold(counted, gathered.heldBytes());
                    counted = gathered.heldBytes();
                    if (!fits) {
                        throw new CancellationException("no memory for the answers of a transaction");
                    }
                }
            }
        } finally {
            queue.released(counted);
            batch = null;
            arguments = own;
        }
        return gathered;
    }

    /** Whether the command is part of a transaction. */
    boolean isGathering() {
        return batch != null;
    }

    /** Submits a transaction. */
    void write(Batch commands) {
        submit(Reply.Kind.WRITE, Shape.PLAIN, commands);
    }

    /** The users on this node, with the changes of earlier commands in the same transaction. */
    Users users() {
        return batch == null || batch.users == null ? node.access().users() : batch.users;
    }

    /**
     * Submits the request, which changes users. Outside a transaction, it answers only when this node enforces the change.
     *
     * @param change what the request will do
     */
    void changeUsers(Consumer<Users.Editor> change) {
        if (batch != null) {
            Users.Editor changed = users().edit();
            change.accept(changed);
            batch.users = changed.build();
            write(Shape.PLAIN);
            return;
        }
        Question question = submitAndWait();
        Reason reason = question.reason();
        if (reason != null) {
            error(
                    question.isUnknown()
                            ? ErrorText.unknown(reason)
                            : node.redirection().notApplied(reason, true));
            return;
        }
        // The leader's answer can arrive before this node has applied the command.
        node.access().lease().renew(this);
        new ReplyEncoder(reply(), node.redirection()).encode(question.answer(), Shape.PLAIN);
    }

    /** The connection ends after this answer. */
    void leave() {
        leaving = true;
    }

    /** Submits the request to the log. */
    void write(Shape shape) {
        submit(Reply.Kind.WRITE, shape);
    }

    /**
     * Asks the store; through the log while writes of this connection are under way, so that the read sees them and later
     * writes need not wait for it. For reads that cost little: every replica would carry it out.
     */
    void read(Shape shape) {
        boolean isKnown = Operation.versionOf(request.buffer().getByte(0))
                <= node.roster().get().version();
        submit(isKnown && queue.hasLoggedUnderWay() ? Reply.Kind.LOGGED_READ : Reply.Kind.QUERY, shape);
    }

    /** Asks the store through the log, for what only its time can tell. */
    void readInLog(Shape shape) {
        submit(Reply.Kind.LOGGED_READ, shape);
    }

    /** Asks the store, never through the log: waits for this connection's writes first. */
    void readApart(Shape shape) {
        submit(Reply.Kind.QUERY, shape);
    }

    /** Asks the store, never through the log, and waits for the answer after waiting for this connection's writes. */
    Question ask() {
        return await(() -> Question.query(node.replicated(), request));
    }

    /** The same. @param then done on the node's loop when there is an answer, with the state that was asked */
    Question ask(Runnable then) {
        return await(() -> Question.queryHere(node.replicated(), request, reason -> {
            if (reason == null) {
                then.run();
            }
        }));
    }

    /** Submits the request to the log, and waits for its outcome after waiting for this connection's writes. */
    Question submitAndWait() {
        return await(() -> Question.submit(node.replicated(), request));
    }

    private Question await(Supplier<Question> asking) {
        queue.awaitLogged();
        Question question = asking.get();
        long deadlineNs = System.nanoTime() + node.config().busyTimeoutNs();
        while (question.reason() == Reason.BUSY && System.nanoTime() - deadlineNs < 0) {
            LockSupport.parkNanos(LONGEST_WAIT_NS);
            question = asking.get();
        }
        return question;
    }

    /** One that gathers what commands of a script ask of the store, in the second version of the protocol. */
    Call forScript() {
        Session own = new Session(session.id, session.remoteAddress, session.localAddress);
        return new Call(node, own, arguments, queue, subscriber, access);
    }

    /**
     * Does something on the node's loop, which has then applied all that any client was told before, and waits for it.
     *
     * @param onlyWhenKnown whether that matters; else it is done also when the node cannot say so
     * @return why it was not done; null when it was
     */
    @Nullable
    Reason onLoop(boolean onlyWhenKnown, Runnable action) {
        RequestEncoder any = request(Operation.SIZE);
        Question question;
        do {
            question = Question.queryHere(node.replicated(), any, reason -> {
                // It is asked again after BUSY.
                if (reason == null || !onlyWhenKnown && reason != Reason.BUSY) {
                    action.run();
                }
            });
            if (question.reason() == Reason.BUSY) {
                LockSupport.parkNanos(LONGEST_WAIT_NS);
            }
        } while (question.reason() == Reason.BUSY && !queue.isAbandoned());
        return question.reason();
    }

    /** The reader answers by itself, after a write. Messages that come meanwhile, those of the write included, follow the answer. */
    void keepPlace() {
        if (subscriber.isSubscribed()) {
            place = queue.add(Reply.Kind.LOCAL, Shape.PLAIN, session.version, 0);
        }
    }

    /** Hands over what the reader answered by itself. @return whether the connection goes on */
    boolean finish() {
        if (place != null) {
            place.onApplied(0, 0, new UnsafeBuffer(reply.toByteArray()), 0, reply.length());
            place = null;
            reply.clear();
        } else if (reply.length() > 0 || leaving) {
            byte[] bytes = reply.toByteArray();
            reply.clear();
            queue.addLocal(bytes, leaving);
        }
        return !leaving;
    }

    /** Before the reader waits for input. */
    void trimBuffers() {
        long kept = node.keptBufferBytes();
        request.trim(kept);
        reply.trim(kept);
    }

    private void submit(Reply.Kind kind, Shape shape) {
        if (batch == null) {
            submit(kind, shape, null);
        } else {
            batch.add(request, shape, session.version);
            batch.expect(growth(), longestAnswer());
        }
    }

    private void submit(Reply.Kind kind, Shape shape, @Nullable Batch many) {
        StateRoom room = node.room();
        int growth = many == null ? growth() : many.growth();
        if (growth > 0 && !room.letsIn(growth, queue::isAbandoned)) {
            error(room.refusal(growth));
            return;
        }
        int longest =
                many == null ? longestAnswer() : many.longestAnswer(node.store().longestAnswer()) + many.heldBytes();
        Reply pending = queue.add(kind, shape, session.version, longest);
        pending.answers(many);
        if (growth > 0) {
            pending.grows(room, growth);
        }
        offerOrGiveUp(pending);
    }

    private void offerOrGiveUp(Reply pending) {
        if (offer(pending)) {
            return;
        }
        long deadlineNs = System.nanoTime() + node.config().busyTimeoutNs();
        Backoff backoff = new Backoff(SHORTEST_WAIT_NS, LONGEST_WAIT_NS);
        do {
            LockSupport.parkNanos(backoff.nextNs());
            if (offer(pending)) {
                return;
            }
        } while (System.nanoTime() - deadlineNs < 0 && !queue.isAbandoned());
        pending.onNotAppended(0, Reason.BUSY);
    }

    private int longestAnswer() {
        return AnswerBound.of(request.buffer().getByte(0), arguments.count(), node.store());
    }

    private boolean offer(Reply pending) {
        Replicated replicated = node.replicated();
        return pending.kind.isLogged()
                ? replicated.submit(request.buffer(), 0, request.length(), 0, pending)
                : replicated.query(request.buffer(), 0, request.length(), 0, pending);
    }
}
