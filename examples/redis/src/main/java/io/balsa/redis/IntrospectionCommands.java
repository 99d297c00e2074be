package io.balsa.redis;

import io.balsa.redis.CommandSpec.Keys;
import io.balsa.redis.resp.Arguments;
import io.balsa.redis.resp.ReplyWriter;
import io.balsa.redis.store.Operation;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** COMMAND, which clients ask what the server can do, TIME, and BGSAVE. */
final class IntrospectionCommands {
    static final List<CommandSpec> ALL = List.of(
            spec("bgsave", -1, "1.0.0", "Takes a snapshot on this node.", IntrospectionCommands::save),
            spec("command", -1, "2.8.13", "Describes the commands.", IntrospectionCommands::command),
            spec("config", -2, "2.0.0", "Returns a few settings, and changes one.", ConfigCommand::config),
            spec("time", 1, "2.6.0", "Returns the time of the cluster.", IntrospectionCommands::time));

    private IntrospectionCommands() {}

    private static CommandSpec spec(String name, int arity, String since, String summary, CommandSpec.Action action) {
        CommandSpec.Doc doc = new CommandSpec.Doc("server", since, summary);
        return new CommandSpec(name, arity, List.of("loading", "stale"), Keys.NONE, doc, action);
    }

    private static void command(Call call) {
        Arguments words = call.arguments;
        CommandTable commands = call.node.commands();
        if (words.count() == 1) {
            describeAll(call.reply(), commands.specs());
            return;
        }
        switch (words.text(1).toUpperCase(Locale.ROOT)) {
            case "COUNT" -> call.reply().integer(commands.specs().size());
            case "INFO" -> info(call, commands);
            case "DOCS" -> docs(call, commands);
            case "GETKEYS" -> keys(call, commands);
            case "LIST" -> {
                call.reply().array(commands.specs().size());
                commands.specs().forEach(spec -> call.reply().bulk(spec.name()));
            }
            default -> call.error(ErrorText.unknownSubcommand(words.shown(1, 64), "COMMAND"));
        }
    }

    private static void info(Call call, CommandTable commands) {
        Arguments words = call.arguments;
        if (words.count() == 2) {
            describeAll(call.reply(), commands.specs());
            return;
        }
        call.reply().array(words.count() - 2);
        for (int i = 2; i < words.count(); i++) {
            describe(call.reply(), commands.find(words.text(i)));
        }
    }

    private static void describeAll(ReplyWriter reply, Collection<CommandSpec> specs) {
        reply.array(specs.size());
        specs.forEach(spec -> describe(reply, spec));
    }

    /** Name, arity, flags, first key, last key, step, categories, hints, key specifications, subcommands. */
    private static void describe(ReplyWriter reply, @Nullable CommandSpec spec) {
        if (spec == null) {
            reply.nil();
            return;
        }
        reply.array(10).bulk(spec.name()).integer(spec.arity());
        reply.set(spec.flags().size());
        spec.flags().forEach(reply::status);
        Keys keys = spec.keys();
        reply.integer(keys.first()).integer(keys.last()).integer(keys.step());
        reply.set(1).status("@" + spec.doc().group()).array(0).array(0).array(0);
    }

    private static void docs(Call call, CommandTable commands) {
        Arguments words = call.arguments;
        Map<String, CommandSpec> chosen = new TreeMap<>();
        for (int i = 2; i < words.count(); i++) {
            CommandSpec spec = commands.find(words.text(i));
            if (spec != null) {
                chosen.put(spec.name(), spec);
            }
        }
        Collection<CommandSpec> specs = words.count() == 2 ? commands.specs() : chosen.values();
        ReplyWriter reply = call.reply().map(specs.size());
        for (CommandSpec spec : specs) {
            reply.bulk(spec.name()).map(3);
            reply.bulk("summary").bulk(spec.doc().summary());
            reply.bulk("since").bulk(spec.doc().since());
            reply.bulk("group").bulk(spec.doc().group());
        }
    }

    /** The keys of a command that follows in whole: cluster clients ask when these have no fixed positions. */
    private static void keys(Call call, CommandTable commands) {
        int count = call.arguments.count();
        if (count == 2) {
            call.error(ErrorText.arity("command|getkeys"));
            return;
        }
        Arguments words = Arguments.of(
                IntStream.range(2, count).mapToObj(call.arguments::copy).toList());
        CommandSpec spec = commands.find(words);
        if (spec == null) {
            call.error("ERR Invalid command specified");
        } else if (spec.keys() == Keys.NONE) {
            call.error("ERR The command has no key arguments");
        } else if (!spec.takes(words.count())) {
            call.error("ERR Invalid number of arguments specified for command");
        } else {
            List<byte[]> keys = spec.keys().of(words);
            if (keys.isEmpty() && !spec.flags().contains(CommandSpec.MAY_LACK_KEYS)) {
                call.error("ERR Invalid arguments specified for command");
                return;
            }
            call.reply().array(keys.size());
            keys.forEach(key -> call.reply().bulk(key, 0, key.length));
        }
    }

    /** The log's time, which is that of its leader and never falls: it costs an entry. */
    private static void time(Call call) {
        call.request(Operation.TIME);
        call.write(Shape.TIME);
    }

    private static void save(Call call) {
        call.node.replicated().takeSnapshot();
        call.reply().status("Background saving started");
    }
}
