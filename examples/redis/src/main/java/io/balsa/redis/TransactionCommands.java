package io.balsa.redis;

import io.balsa.redis.CommandSpec.Action;
import io.balsa.redis.CommandSpec.Doc;
import io.balsa.redis.CommandSpec.Keys;
import io.balsa.redis.resp.Arguments;
import io.balsa.redis.store.Operation;
import io.balsa.redis.store.RequestEncoder;
import io.balsa.redis.store.Result;
import java.util.List;
import java.util.Set;

/** Several commands as one: the log has them as one entry. */
final class TransactionCommands {
    static final List<CommandSpec> ALL = List.of(
            spec("multi", 1, "1.2.0", "Begins a transaction.", TransactionCommands::begin),
            spec("exec", 1, "1.2.0", "Executes a transaction.", TransactionCommands::execute),
            spec("discard", 1, "2.0.0", "Drops a transaction.", TransactionCommands::discard),
            new CommandSpec(
                    "watch",
                    -2,
                    List.of("fast"),
                    Keys.ALL,
                    doc("2.2.0", "Aborts the next transaction if a key changes before it."),
                    TransactionCommands::watch),
            spec("unwatch", 1, "2.2.0", "Forgets the watched keys.", TransactionCommands::unwatch));

    /** What is carried out at once, also in a transaction. */
    private static final Set<String> AT_ONCE = Set.of("multi", "exec", "discard", "watch", "quit", "reset");

    /** What an entry of the log cannot do. */
    private static final Set<String> NEVER = Set.of("subscribe", "unsubscribe", "psubscribe", "punsubscribe");

    private TransactionCommands() {}

    private static CommandSpec spec(String name, int arity, String since, String summary, Action action) {
        return new CommandSpec(name, arity, List.of("fast"), Keys.NONE, doc(since, summary), action);
    }

    private static Doc doc(String since, String summary) {
        return new Doc("transactions", since, summary);
    }

    /** Whether a command has to wait for EXEC; then that was answered. */
    static boolean isQueued(Call call, CommandSpec spec) {
        Transaction transaction = call.transaction;
        if (!transaction.isOpen() || AT_ONCE.contains(spec.name())) {
            return false;
        }
        if (NEVER.contains(spec.name())) {
            call.refuse("ERR Command not allowed inside a transaction");
        } else if (transaction.queue(spec, call.arguments)) {
            call.reply().status("QUEUED");
        } else {
            call.error(ErrorText.TRANSACTION_TOO_LONG);
        }
        return true;
    }

    private static void begin(Call call) {
        if (call.transaction.isOpen()) {
            call.error("ERR MULTI calls can not be nested");
        } else {
            call.transaction.open();
            call.reply().status("OK");
        }
    }

    private static void discard(Call call) {
        if (call.transaction.isOpen()) {
            call.transaction.end();
            call.reply().status("OK");
        } else {
            call.error("ERR DISCARD without MULTI");
        }
    }

    private static void execute(Call call) {
        Transaction transaction = call.transaction;
        if (!transaction.isOpen()) {
            call.error("ERR EXEC without MULTI");
        } else if (transaction.isBroken()) {
            transaction.end();
            call.error("EXECABORT Transaction discarded because of previous errors.");
        } else {
            List<Transaction.Queued> queued = transaction.queued();
            List<Transaction.Watched> watched = transaction.watched();
            transaction.end();
            if (queued.stream()
                    .anyMatch(command ->
                            ScriptCommands.RUNNING.contains(command.spec().name()))) {
                Trials.run(call, queued, watched);
                return;
            }
            execute(call, call.gather(queued), watched);
        }
    }

    private static void execute(Call call, Batch batch, List<Transaction.Watched> watched) {
        int version = knownVersion(call);
        if (batch.neededVersion() > version) {
            call.error(ErrorText.ofResult(Result.MALFORMED));
            return;
        }
        RequestEncoder request = call.request(Operation.EXECUTE);
        if (version >= Operation.versionOf(Operation.EXECUTE_WHOLE)) {
            int longest = call.node.store().longestAnswer();
            request.begin(Operation.EXECUTE_WHOLE).putLong(Long.MAX_VALUE).putVarint(longest);
        }
        request.putVarint(watched.size());
        watched.forEach(key -> request.putLong(key.changedAt()).putBlob(key.key()));
        batch.writeTo(request);
        call.write(batch);
    }

    /** What all members know. A node that has yet to hear of it asks first. */
    private static int knownVersion(Call call) {
        if (call.node.roster().get().version() < Operation.versionOf(Operation.EXECUTE_WHOLE)) {
            call.request(Operation.SIZE);
            call.ask();
        }
        return call.node.roster().get().version();
    }

    /** Waits for the answer: what comes next may be a transaction that needs it. */
    private static void watch(Call call) {
        if (call.transaction.isOpen()) {
            call.error("ERR WATCH inside MULTI is not allowed");
            return;
        }
        call.request(Operation.CHANGED);
        Question question = call.withList(1, 1).ask();
        if (question.reason() != null) {
            call.error(call.node.redirection().notApplied(question.reason(), false));
        } else if (question.answer()[0] != Result.LIST) {
            call.error(ErrorText.ofResult(question.answer()[0]));
        } else {
            watch(call, question.answer());
        }
    }

    private static void watch(Call call, byte[] changes) {
        Arguments words = call.arguments;
        for (int i = 1; i < words.count(); i++) {
            // Each element has one byte of length before it.
            long changedAt = ReplyEncoder.longAt(changes, 2 + (i - 1) * (1 + Long.BYTES));
            if (!call.transaction.watch(words.copy(i), changedAt)) {
                call.error(ErrorText.TRANSACTION_TOO_LONG);
                return;
            }
        }
        call.reply().status("OK");
    }

    private static void unwatch(Call call) {
        call.transaction.unwatch();
        call.reply().status("OK");
    }
}
