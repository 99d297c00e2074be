package io.balsa.redis.script;

import static io.balsa.redis.script.Values.NIL;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.balsa.redis.resp.Real;
import io.balsa.spi.Loggers;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code redis}. */
final class RedisLibrary {
    static final Bytes OK = Bytes.constant("ok");
    static final Bytes ERR = Bytes.constant("err");
    static final Bytes DOUBLE = Bytes.constant("double");
    static final Bytes MAP = Bytes.constant("map");
    static final Bytes SET = Bytes.constant("set");

    static final Table ALL = new Library()
            .function("call", RedisLibrary::call)
            .function("pcall", RedisLibrary::attempt)
            .function("error_reply", RedisLibrary::errorReply)
            .function("status_reply", RedisLibrary::statusReply)
            .function("sha1hex", RedisLibrary::sha1)
            .function("log", RedisLibrary::log)
            .value("LOG_DEBUG", 0.0)
            .value("LOG_VERBOSE", 1.0)
            .value("LOG_NOTICE", 2.0)
            .value("LOG_WARNING", 3.0)
            .function("setresp", RedisLibrary::setProtocol)
            .function("replicate_commands", args -> true)
            .function("set_repl", RedisLibrary::setReplication)
            .value("REPL_ALL", 3.0)
            .value("REPL_AOF", 1.0)
            .value("REPL_REPLICA", 2.0)
            .value("REPL_SLAVE", 2.0)
            .value("REPL_NONE", 0.0)
            .function("acl_check_cmd", RedisLibrary::isPermitted)
            .build();

    private static final System.Logger LOG = Loggers.getLogger("io.balsa.server.script.RedisLibrary");
    private static final String NO_COMMAND = "Please specify at least one argument for this redis lib call";
    private static final String NO_WORD = "Lua redis lib command arguments must be strings or integers";
    private static final String WRONG_ARGUMENTS = "wrong number or type of arguments";
    /** Copies of a command's words that exist at a time while it is encoded. */
    private static final int COPIES_OF_A_COMMAND = 2;

    private RedisLibrary() {}

    private static Object call(Args args) {
        Object reply = attempt(args);
        if (reply instanceof Table table && table.get(ERR) != NIL) {
            throw new LuaError(reply);
        }
        return reply;
    }

    private static Object attempt(Args args) {
        if (args.count() == 0) {
            return error(args, NO_COMMAND);
        }
        List<byte[]> words = words(args);
        if (words == null) {
            return error(args, NO_WORD);
        }
        long length = bytesOf(words);
        args.budget.hold(length);
        byte[] reply = args.lua.commands.call(words, args.lua.protocol);
        args.budget.hold(-length);
        args.budget.check();
        return new ReplyReader(args, reply).read();
    }

    /** The arguments as the words of a command; null if one is neither a string nor a number. */
    private static @Nullable List<byte[]> words(Args args) {
        List<byte[]> words = new ArrayList<>(args.count());
        for (int i = 1; i <= args.count(); i++) {
            if (args.get(i) instanceof Double number) {
                words.add(Real.format(number).getBytes(ISO_8859_1));
            } else if (args.get(i) instanceof Bytes text) {
                words.add(text.array);
            } else {
                return null;
            }
        }
        return words;
    }

    /** The memory that a command takes while it is encoded. One long string may be given thousands of times. */
    private static long bytesOf(List<byte[]> words) {
        long length = 0;
        for (byte[] word : words) {
            length += COPIES_OF_A_COMMAND * (long) word.length;
        }
        return length;
    }

    /** An error reply as scripts hold it. */
    private static Table error(Args args, String text) {
        return Table.of(ERR, args.lua.string("ERR " + text), args.budget);
    }

    /** The first word is the error's code, if there is a second. */
    private static Object errorReply(Args args) {
        if (args.count() != 1 || !(args.get(1) instanceof Bytes given)) {
            return error(args, WRONG_ARGUMENTS);
        }
        String text = given.toStringInC();
        int from = text.startsWith("-") ? 1 : 0;
        int blank = text.indexOf(' ');
        String code = blank < 0 ? "ERR" : text.substring(from, blank);
        int start = blank < 0 ? from : blank + 1;
        int end = text.length();
        while (start < end && "\r\n".indexOf(text.charAt(start)) >= 0) {
            start++;
        }
        while (start < end && "\r\n".indexOf(text.charAt(end - 1)) >= 0) {
            end--;
        }
        return Table.of(ERR, args.lua.string(code + " " + text.substring(start, end)), args.budget);
    }

    private static Object statusReply(Args args) {
        return args.count() == 1 && args.get(1) instanceof Bytes text
                ? Table.of(OK, text, args.budget)
                : error(args, WRONG_ARGUMENTS);
    }

    private static Object sha1(Args args) {
        require(args, args.count() == 1, "wrong number of arguments");
        return args.lua.string(Script.sha1(Values.isText(args.get(1)) ? args.bytes(1) : Bytes.EMPTY.array));
    }

    /** Every level is logged as DEBUG: a script may run several times for one command, and clients must not be able to fill the node's log. */
    private static Object log(Args args) {
        require(args, args.count() >= 2, "redis.log() requires two arguments or more.");
        require(args, Values.number(args.get(1)) != null, "First argument must be a number (log level).");
        require(args, args.intValue(1) >= 0 && args.intValue(1) <= 3, "Invalid debug level.");
        if (LOG.isLoggable(System.Logger.Level.DEBUG)) {
            Buffer line = args.buffer().add("script:");
            for (int i = 2; i <= args.count(); i++) {
                if (Values.isText(args.get(i))) {
                    line.add(' ').add(args.bytes(i));
                }
            }
            LOG.log(System.Logger.Level.DEBUG, line.finish().toString());
        }
        return Values.NONE;
    }

    private static Object setProtocol(Args args) {
        require(args, args.count() == 1, "redis.setresp() requires one argument.");
        int protocol = integerOrZero(args.get(1));
        require(args, protocol == 2 || protocol == 3, "RESP version must be 2 or 3.");
        args.lua.protocol = protocol;
        return Values.NONE;
    }

    /** Every write is replicated, whatever is set. */
    private static Object setReplication(Args args) {
        require(args, args.count() == 1, "redis.set_repl() requires two arguments.");
        require(
                args,
                (integerOrZero(args.get(1)) & ~3) == 0,
                "Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.");
        return Values.NONE;
    }

    private static Object isPermitted(Args args) {
        require(args, args.count() > 0, NO_COMMAND);
        List<byte[]> words = words(args);
        if (words == null) {
            throw new LuaError(error(args, NO_WORD));
        }
        long length = bytesOf(words);
        args.budget.hold(length);
        Boolean isPermitted = args.lua.commands.isPermitted(words);
        args.budget.hold(-length);
        args.budget.check();
        if (isPermitted == null) {
            throw new LuaError(error(args, "Invalid command passed to redis.acl_check_cmd()"));
        }
        return isPermitted;
    }

    private static int integerOrZero(Object value) {
        Double number = Values.number(value);
        return number == null ? 0 : number.intValue();
    }

    private static void require(Args args, boolean holds, String message) {
        if (!holds) {
            throw new LuaError(error(args, message));
        }
    }
}
