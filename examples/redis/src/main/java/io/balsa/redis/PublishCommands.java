package io.balsa.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.balsa.api.Reason;
import io.balsa.redis.CommandSpec.Action;
import io.balsa.redis.CommandSpec.Doc;
import io.balsa.redis.CommandSpec.Keys;
import io.balsa.redis.resp.Arguments;
import io.balsa.redis.resp.ReplyWriter;
import io.balsa.redis.store.Glob;
import io.balsa.redis.store.Operation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Messages to whoever listens, on every node. They go through the log, so all hear them in one order. */
final class PublishCommands {
    static final List<CommandSpec> ALL = List.of(
            spec("publish", 3, "2.0.0", "Sends a message to a channel.", PublishCommands::publish),
            spec("subscribe", -2, "2.0.0", "Subscribes to channels.", call -> subscribe(call, false)),
            spec("unsubscribe", -1, "2.0.0", "Unsubscribes from channels.", call -> unsubscribe(call, false)),
            spec(
                    "psubscribe",
                    -2,
                    "2.0.0",
                    "Subscribes to channels that match patterns.",
                    call -> subscribe(call, true)),
            spec("punsubscribe", -1, "2.0.0", "Unsubscribes from patterns.", call -> unsubscribe(call, true)),
            spec("pubsub", -2, "2.8.0", "Returns the subscriptions on this node.", PublishCommands::describe));

    private static final Set<String> WHILE_LISTENING =
            Set.of("subscribe", "unsubscribe", "psubscribe", "punsubscribe", "ping", "quit", "reset");

    private PublishCommands() {}

    private static CommandSpec spec(String name, int arity, String since, String summary, Action action) {
        return new CommandSpec(
                name, arity, List.of("pubsub", "fast"), Keys.NONE, new Doc("pubsub", since, summary), action);
    }

    /** Whether a client of the second version that listens may not send this; then that was answered. */
    static boolean isRefused(Call call, CommandSpec spec) {
        boolean refused = call.subscriber.isListening() && !WHILE_LISTENING.contains(spec.name());
        if (refused) {
            call.error("ERR Can't execute '" + spec.name()
                    + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context");
        }
        return refused;
    }

    /** Answers with how many listen on this node, as a node of a Redis cluster does. */
    private static void publish(Call call) {
        call.request(Operation.PUBLISH).putVarint(call.node.subscriptions().receivers(call.arguments.copy(1)));
        call.with(1).with(2).write(Shape.PLAIN);
    }

    /** Once the node has come as far as the cluster had: what was published before is not heard. */
    private static void subscribe(Call call, boolean isPattern) {
        List<String> names = names(call.arguments);
        Set<String> different = new HashSet<>(names);
        String refusal = call.subscriber.admit(different, isPattern);
        if (refusal != null) {
            call.error(refusal);
            return;
        }
        Reason reason = call.onLoop(true, () -> call.subscriber.subscribe(names, isPattern));
        if (reason != null) {
            call.subscriber.forget(different, isPattern);
            call.error(call.node.redirection().notApplied(reason, false));
        }
    }

    private static void unsubscribe(Call call, boolean isPattern) {
        List<String> names = names(call.arguments);
        call.onLoop(false, () -> call.subscriber.unsubscribe(names, isPattern));
    }

    private static List<String> names(Arguments words) {
        List<String> names = new ArrayList<>();
        for (int i = 1; i < words.count(); i++) {
            names.add(new String(words.copy(i), ISO_8859_1));
        }
        return names;
    }

    private static void describe(Call call) {
        Arguments words = call.arguments;
        Subscriptions subscriptions = call.node.subscriptions();
        switch (words.text(1).toUpperCase(Locale.ROOT)) {
            case "CHANNELS" -> channels(call, words.count() == 2 ? Glob.of("*") : Glob.of(words.copy(2)));
            case "NUMSUB" -> {
                ReplyWriter reply = call.reply().array(2 * (words.count() - 2));
                for (int i = 2; i < words.count(); i++) {
                    reply.bulk(words.bytes(), words.offset(i), words.length(i));
                    reply.integer(subscriptions.count(new String(words.copy(i), ISO_8859_1)));
                }
            }
            case "NUMPAT" -> call.reply().integer(subscriptions.patterns());
            default -> call.error(ErrorText.unknownSubcommand(words.shown(1, 64), "PUBSUB"));
        }
    }

    private static void channels(Call call, Glob pattern) {
        List<byte[]> channels = call.node.subscriptions().channels().stream()
                .map(name -> name.getBytes(ISO_8859_1))
                .filter(pattern::matches)
                .toList();
        call.reply().array(channels.size());
        channels.forEach(name -> call.reply().bulk(name, 0, name.length));
    }
}
