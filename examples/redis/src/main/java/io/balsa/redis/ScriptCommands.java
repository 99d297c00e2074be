package io.balsa.redis;

import io.balsa.redis.CommandSpec.Action;
import io.balsa.redis.CommandSpec.Doc;
import io.balsa.redis.CommandSpec.Keys;
import io.balsa.redis.resp.Arguments;
import io.balsa.redis.script.Script;
import io.balsa.redis.script.ScriptException;
import io.balsa.redis.store.Decimal;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Lua scripts. */
final class ScriptCommands {
    static final List<CommandSpec> ALL = List.of(
            spec("eval", -3, "2.6.0", "Runs a script.", ScriptCommands::run),
            spec("evalsha", -3, "2.6.0", "Runs a script that the node knows.", ScriptCommands::run),
            spec("eval_ro", -3, "7.0.0", "Runs a script that changes nothing.", ScriptCommands::run),
            spec(
                    "evalsha_ro",
                    -3,
                    "7.0.0",
                    "Runs a script that the node knows and that changes nothing.",
                    ScriptCommands::run),
            spec("script", -2, "2.6.0", "Loads, checks, flushes or kills scripts.", ScriptCommands::manage));

    /** Those that run one. */
    static final Set<String> RUNNING = Set.of("eval", "evalsha", "eval_ro", "evalsha_ro");

    private static final int LONGEST_NAME = 16;

    private ScriptCommands() {}

    private static CommandSpec spec(String name, int arity, String since, String summary, Action action) {
        Doc doc = new Doc("scripting", since, summary);
        return name.equals("script")
                ? new CommandSpec(name, arity, List.of("noscript"), Keys.NONE, doc, action)
                : new CommandSpec(
                        name,
                        arity,
                        List.of("noscript", CommandSpec.MAY_LACK_KEYS, "movablekeys"),
                        Keys.OF_A_SCRIPT,
                        doc,
                        action);
    }

    private static void run(Call call) {
        try {
            Arguments words = call.arguments;
            String name = words.shown(0, LONGEST_NAME).toLowerCase(Locale.ROOT);
            Trials.run(call, find(call.node.scripts(), words, name));
        } catch (ScriptException e) {
            call.error(e.getMessage());
        }
    }

    /**
     * The script that the words of a command name, with its keys and arguments.
     *
     * @param name of the command, in lower case
     * @throws ScriptException when there is none, or the words are wrong
     */
    static ScriptCall find(Scripts scripts, Arguments words, String name) throws ScriptException {
        Long keys = Decimal.parseOrNull(words.bytes(), words.offset(2), words.length(2));
        if (keys == null) {
            throw new ScriptException(ErrorText.NOT_AN_INTEGER);
        }
        if (keys < 0) {
            throw new ScriptException("ERR Number of keys can't be negative");
        }
        if (keys > words.count() - 3) {
            throw new ScriptException("ERR Number of keys can't be greater than number of args");
        }
        Script script = name.startsWith("evalsha") ? scripts.find(words.text(1)) : scripts.compile(words.copy(1));
        if (script == null) {
            throw new ScriptException("NOSCRIPT No matching script. Please use EVAL.");
        }
        return ScriptCall.of(script, words, keys.intValue(), name.endsWith("_ro"));
    }

    private static @Nullable Script compile(Call call, int word) {
        try {
            return call.node.scripts().compile(call.arguments.copy(word));
        } catch (ScriptException e) {
            call.error(e.getMessage());
            return null;
        }
    }

    private static void flush(Call call) {
        Arguments words = call.arguments;
        if (words.count() == 3 && !words.is(2, "SYNC") && !words.is(2, "ASYNC")) {
            call.error("ERR SCRIPT FLUSH only support SYNC|ASYNC option");
        } else {
            call.node.scripts().clear();
            call.reply().status("OK");
        }
    }

    private static void manage(Call call) {
        Arguments words = call.arguments;
        Scripts scripts = call.node.scripts();
        switch (words.text(1).toUpperCase(Locale.ROOT) + " " + words.count()) {
            case "LOAD 3" -> {
                Script script = compile(call, 2);
                if (script != null) {
                    call.reply().bulk(script.sha());
                }
            }
            case "FLUSH 2", "FLUSH 3" -> flush(call);
            case "KILL 2" -> {
                if (scripts.kill()) {
                    call.reply().status("OK");
                } else {
                    call.error("NOTBUSY No scripts in execution right now.");
                }
            }
            default -> {
                if (words.is(1, "EXISTS") && words.count() > 2) {
                    call.reply().array(words.count() - 2);
                    for (int i = 2; i < words.count(); i++) {
                        call.reply().integer(scripts.find(words.text(i)) == null ? 0 : 1);
                    }
                } else {
                    call.error(ErrorText.unknownSubcommand(words.shown(1, 64), "SCRIPT"));
                }
            }
        }
    }
}
