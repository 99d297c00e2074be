package io.balsa.redis;

import io.balsa.api.Reason;
import io.balsa.redis.CommandSpec.Keys;
import io.balsa.redis.resp.Arguments;
import io.balsa.redis.resp.ReplyWriter;
import io.balsa.redis.script.Budget;
import io.balsa.redis.script.Commands;
import io.balsa.redis.store.Draft;
import io.balsa.redis.store.MissingKey;
import io.balsa.redis.store.Operation;
import io.balsa.redis.store.Result;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Commands of a script, carried out one after the other on copies of their keys. {@link #commit} submits what they changed as one command,
 * which does nothing if a key has changed meanwhile.
 */
final class Trial implements Commands {
    /** Commands without keys that a script may use. */
    private static final Set<String> WITHOUT_KEYS = Set.of("publish", "time", "ping", "echo");
    /** What Redis allows them and this server does not. */
    private static final Set<String> WHOLE_STORE = Set.of("keys", "scan", "randomkey", "dbsize", "flushall", "flushdb");

    private final Call call;
    private final Call gatherer;
    private final Needs needs;
    private final Budget budget;
    /** What the budget has been charged for the recorded writes. */
    private long recordedBytes;

    private boolean readsOnly;

    private final Draft draft;
    private final ReplyWriter reply = new ReplyWriter();
    private final ReplyEncoder encoder;

    /** What turned out to be needed before the first command: the next trial has it. */
    static final class Needs {
        final Set<ByteBuffer> keys = new LinkedHashSet<>();
        /** What must not have changed. */
        final List<Transaction.Watched> watched = new ArrayList<>();

        boolean time;
    }

    /** It has to begin anew. An error, because scripts can catch exceptions. */
    @SuppressWarnings("serial") // Never leaves its thread.
    static final class Again extends Error {
        Again() {
            super("again", null, false, false);
        }
    }

    /** The store did not answer. The message is what the client is told. */
    @SuppressWarnings("serial") // Never leaves its thread.
    static final class Unanswered extends Error {
        Unanswered(String reply) {
            super(reply, null, false, false);
        }

        @Override
        public String getMessage() {
            return Objects.requireNonNull(super.getMessage());
        }
    }

    /** Copies what is needed. */
    Trial(Call call, Needs needs, Budget budget) {
        this.budget = budget;
        this.call = call;
        this.gatherer = call.forScript();
        this.needs = needs;
        this.draft = new Draft(call.node.store().longestAnswer(), budget::tryHoldCopies);
        this.encoder = new ReplyEncoder(reply, call.node.redirection());
        if (needs.time) {
            call.request(Operation.TIME);
            requireAnswer(call.submitAndWait());
        }
        if (needs.time || !needs.keys.isEmpty()) {
            copy(needs.keys.stream().map(ByteBuffer::array).toList());
        }
        needs.watched.forEach(key -> draft.rely(key.key(), key.changedAt()));
    }

    /** Whether commands that write are refused from now on. */
    void readsOnly(boolean only) {
        readsOnly = only;
    }

    /** How many commands have changed something. */
    int effects() {
        return draft.effects();
    }

    @Override
    public byte[] call(List<byte[]> words, int version) {
        Arguments arguments = Arguments.of(words);
        CommandSpec spec = call.node.commands().find(arguments);
        String refusal = refusal(spec, arguments);
        if (spec == null || refusal != null) {
            reply.clear();
            return reply.error(refusal == null ? "" : refusal).toByteArray();
        }
        gatherer.session.version = version;
        return carryOut(gatherer, new Transaction.Queued(spec, arguments));
    }

    @Override
    public @Nullable Boolean isPermitted(List<byte[]> words) {
        Arguments arguments = Arguments.of(words);
        CommandSpec spec = call.node.commands().find(arguments);
        return spec == null || !spec.takes(arguments.count()) ? null : call.access.check(spec, arguments) == null;
    }

    /** Carries out a command of a transaction, which fails when the command needs more than keys, or is not known to all members. */
    byte[] callWhole(Transaction.Queued command) {
        return carryOut(call, command);
    }

    private byte[] carryOut(Call by, Transaction.Queued command) {
        copy(command.spec().keys().of(command.words()).stream()
                .filter(key -> !draft.knows(key))
                .toList());
        Batch batch = by.gather(List.of(command));
        Batch.Part part = batch.parts().getFirst();
        if (part.shape() == null) {
            return part.answer();
        }
        if (WHOLE_STORE.contains(command.spec().name()) || !Operation.concernsKeys(batch.lastRequest()[0])) {
            throw new Unanswered("ERR " + command.spec().name()
                    + " is not supported in a transaction with a script, which sees the keys that it names and no"
                    + " others; nothing was written. Send it before the transaction");
        }
        byte[] answer = execute(batch);
        if (by == call && answer[0] == Result.MALFORMED) {
            throw new Unanswered(ErrorText.ofResult(Result.MALFORMED));
        }
        reply.clear();
        reply.version(part.version());
        encoder.encode(answer, part.shape());
        return reply.toByteArray();
    }

    private @Nullable String refusal(@Nullable CommandSpec spec, Arguments arguments) {
        if (spec == null) {
            return "ERR Unknown Redis command called from script";
        }
        boolean isAllowed = WITHOUT_KEYS.contains(spec.name())
                || spec.keys() != Keys.NONE
                        && !spec.name().equals("watch")
                        && !ScriptCommands.RUNNING.contains(spec.name());
        if (!isAllowed) {
            return WHOLE_STORE.contains(spec.name())
                    ? "ERR " + spec.name()
                            + " is not supported in scripts, which see the keys that they name and no others;"
                            + " send it before the script"
                    : "ERR This Redis command is not allowed from script";
        }
        if (!spec.takes(arguments.count())) {
            return "ERR Wrong number of args calling Redis command from script";
        }
        Denial denial = call.access.check(spec, arguments);
        if (denial != null) {
            return denial.inScript();
        }
        return readsOnly && spec.flags().contains("write")
                ? "ERR Write commands are not allowed from read-only scripts."
                : null;
    }

    private byte[] execute(Batch batch) {
        byte[] request = batch.lastRequest();
        if (Operation.tellsTime(request[0]) && !needs.time) {
            needs.time = true;
            throw new Again();
        }
        try {
            byte[] answer = draft.execute(new UnsafeBuffer(request), 0, request.length);
            budget.holdCopies(draft.copiesBytes());
            budget.hold(draft.recordedBytes() - recordedBytes);
            recordedBytes = draft.recordedBytes();
            return answer;
        } catch (MissingKey e) {
            needs.keys.add(ByteBuffer.wrap(e.key()));
            throw new Again();
        }
    }

    /** The node's loop reserves the memory of each copy, while this thread waits. */
    private void copy(List<byte[]> keys) {
        List<byte[]> rest = keys;
        while (!rest.isEmpty() || draft.isNew()) {
            List<byte[]> asked = rest;
            call.request(Operation.SIZE);
            requireAnswer(
                    budget.await(() -> call.ask(() -> call.node.replicated().copy(asked, draft))));
            budget.holdCopies(draft.copiesBytes() + draft.lackingBytes());
            rest = draft.lackingBytes() == 0
                    ? List.of()
                    : asked.stream().filter(key -> !draft.knows(key)).toList();
        }
    }

    /** @return whether all was as the commands saw it; else nothing was done */
    boolean commit() {
        return draft.effects() > 0 ? write() : isTrue();
    }

    /** Whether the commands saw what was there at one moment. */
    boolean isTrue() {
        if (draft.isOfOneMoment() && needs.watched.isEmpty()) {
            return true;
        }
        return isUnchanged(draft);
    }

    /** Whether it is of no use to try again. */
    boolean isWatchedChanged() {
        if (needs.watched.isEmpty()) {
            return false;
        }
        Draft watched = new Draft(call.node.store().longestAnswer(), _ -> false);
        needs.watched.forEach(key -> watched.rely(key.key(), key.changedAt()));
        return !isUnchanged(watched);
    }

    private boolean isUnchanged(Draft keys) {
        keys.writeQuestionTo(call.request(Operation.CHANGED));
        byte[] changes = requireAnswer(call.ask());
        if (changes[0] != Result.LIST) {
            throw new Unanswered(ErrorText.ofResult(changes[0]));
        }
        return keys.isStill(changes);
    }

    private boolean write() {
        StateRoom room = call.node.room();
        int more = Math.clamp(draft.growth(), 0, Integer.MAX_VALUE);
        if (more > 0 && !room.letsIn(more, call.queue::isAbandoned)) {
            throw new Unanswered(room.refusal(more));
        }
        draft.writeTo(call.request(Operation.EXECUTE_WHOLE));
        Question question = call.submitAndWait();
        if (more > 0 && question.reason() == null) {
            room.applied(more, question.index());
        } else if (more > 0) {
            room.release(more);
        }
        byte result = requireAnswer(question)[0];
        if (result == Result.MALFORMED) {
            throw new Unanswered(ErrorText.ofResult(result));
        }
        return result != Result.NIL;
    }

    private byte[] requireAnswer(Question question) {
        if (question.lacksOwnStore()) {
            throw new Unanswered(ErrorText.OWN_STORE_UNUSABLE);
        }
        Reason reason = question.reason();
        if (reason != null) {
            throw new Unanswered(
                    question.isUnknown()
                            ? ErrorText.unknown(reason)
                            : call.node.redirection().notApplied(reason, true));
        }
        return question.answer();
    }
}
