package io.balsa.redis;

import io.balsa.redis.resp.Arguments;
import io.balsa.redis.store.EventClasses;
import io.balsa.redis.store.Glob;
import io.balsa.redis.store.Operation;
import io.balsa.redis.store.Result;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** CONFIG GET, which clients ask how the server is set, and CONFIG SET. */
final class ConfigCommand {
    private static final String EVENTS = "notify-keyspace-events";

    private ConfigCommand() {}

    static void config(Call call) {
        Arguments words = call.arguments;
        if (words.is(1, "SET")) {
            set(call);
        } else if (!words.is(1, "GET")) {
            call.error("ERR CONFIG " + words.shown(1, 64).toUpperCase(Locale.ROOT)
                    + " is not supported: change the node's configuration file instead");
        } else if (words.count() == 2) {
            call.error(ErrorText.arity("config|get"));
        } else {
            get(call);
        }
    }

    /** The one setting that clients change is the whole cluster's: it is in the log. */
    private static void set(Call call) {
        Arguments words = call.arguments;
        if (words.count() < 4 || words.count() % 2 == 1) {
            call.error(ErrorText.arity("config|set"));
        } else if (words.count() > 4 || !words.text(2).equalsIgnoreCase(EVENTS)) {
            call.error("ERR CONFIG SET is not supported except for " + EVENTS
                    + ": change the node's configuration file instead");
        } else {
            int classes = EventClasses.parse(words.text(3));
            if (classes < 0) {
                call.error("ERR CONFIG SET failed (possibly related to argument '" + EVENTS
                        + "') - Invalid event class character. Use 'Ag$lshzxeKEtd'.");
            } else {
                call.request(Operation.NOTIFY).putVarint(classes);
                call.write(Shape.PLAIN);
            }
        }
    }

    private static void get(Call call) {
        Arguments words = call.arguments;
        Map<String, String> settings = settings(call.node);
        settings.keySet().removeIf(name -> !isAskedFor(words, name));
        if (isAskedFor(words, EVENTS)) {
            call.request(Operation.NOTIFIED);
            Question question = call.ask();
            if (question.reason() != null) {
                call.error(call.node.redirection().notApplied(question.reason(), false));
                return;
            }
            boolean isKnown = question.answer()[0] == Result.INTEGER;
            settings.put(EVENTS, isKnown ? EventClasses.text((int) ReplyEncoder.longAt(question.answer(), 1)) : "");
        }
        call.reply().map(settings.size());
        settings.forEach((name, value) -> call.reply().bulk(name).bulk(value));
    }

    private static boolean isAskedFor(Arguments words, String name) {
        for (int i = 2; i < words.count(); i++) {
            if (Glob.of(words.text(i).toLowerCase(Locale.ROOT)).matches(name)) {
                return true;
            }
        }
        return false;
    }

    /** What benchmarks and clients ask for, by Redis's names. */
    private static Map<String, String> settings(Node node) {
        ServerConfig config = node.config();
        return new TreeMap<>(Map.ofEntries(
                Map.entry("appendonly", "yes"),
                Map.entry("bind", config.address()),
                Map.entry("databases", "1"),
                Map.entry("maxclients", Integer.toString(node.clients().limit())),
                Map.entry("maxmemory", Long.toString(node.room().room())),
                Map.entry("maxmemory-policy", "noeviction"),
                Map.entry("port", Integer.toString(config.port())),
                Map.entry("proto-max-bulk-len", Integer.toString(config.maxValueLength())),
                // Clients that keep writes from replicas look at these.
                Map.entry("replica-read-only", "no"),
                Map.entry("save", ""),
                Map.entry("slave-read-only", "no"),
                Map.entry("timeout", Long.toString(config.idleTimeoutNs() / 1_000_000_000))));
    }
}
