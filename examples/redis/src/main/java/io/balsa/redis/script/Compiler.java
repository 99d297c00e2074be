package io.balsa.redis.script;

import io.balsa.redis.script.Code.Capture;
import io.balsa.redis.script.Code.Chunk;
import io.balsa.redis.script.Code.Local;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.regex.Pattern;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Prototype;
import org.luaj.vm2.compiler.LuaC;
import org.luaj.vm2.lib.MathLib;

/** Compiles Lua 5.1 with LuaJ, and converts the result to {@link Code}. */
final class Compiler {
    private static final String PLACEHOLDER_NAME = "chunk";
    private static final Pattern ERROR = Pattern.compile("(?s).*?" + PLACEHOLDER_NAME + ":(\\d+): (.*)");

    static {
        // LuaJ folds constant powers with this object, and without one by a series that is wrong from the fourth digit
        // on.
        MathLib.MATHLIB = new MathLib() {
            @Override
            public double dpow_lib(double base, double exponent) {
                return Numbers.power(base, exponent);
            }
        };
    }

    private Compiler() {}

    /** @throws ScriptException with Lua's message, when the source has a mistake */
    static Code compile(byte[] source, Chunk chunk, Budget budget) throws ScriptException {
        Input input = new Input(Dialect.translate(source, chunk, budget), budget);
        try {
            return convert(LuaC.instance.compile(input, "@" + PLACEHOLDER_NAME), chunk);
        } catch (org.luaj.vm2.LuaError e) {
            throw new ScriptException(chunk.nameInSyntaxError() + ":" + explain(String.valueOf(e.getMessage()), input));
        } catch (StackOverflowError e) {
            throw new ScriptException(chunk.nameInSyntaxError() + ": chunk has too many syntax levels");
        } catch (IndexOutOfBoundsException | NullPointerException e) {
            // LuaJ does not check all of its own limits. The client gets an error, and keeps its connection.
            throw new ScriptException(
                    chunk.nameInSyntaxError() + ": cannot be compiled near '" + input.lastToken() + "' (" + e + ")");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** LuaJ's message as Lua 5.1 words it, from the line number on. */
    private static String explain(String message, Input input) {
        var parts = ERROR.matcher(message);
        if (!parts.matches()) {
            return " " + message;
        }
        String token = input.lastToken().lines().findFirst().orElse("");
        String reason = parts.group(2)
                .replaceFirst("^no visible label 'break'.*", "no loop to break")
                .replaceFirst("(?s)^unexpected symbol.*", "unexpected symbol")
                .replaceFirst("^syntax error$", token.equals("=") || token.equals(",") ? "$0" : "'=' expected")
                .replace("<eos>", "<eof>");
        return parts.group(1) + ": " + reason + " near '" + token + "'";
    }

    private static Code convert(Prototype function, Chunk chunk) {
        return new Code(
                chunk,
                function.code,
                function.lineinfo,
                Arrays.stream(function.k).map(value -> constant(value, chunk)).toArray(),
                Arrays.stream(function.p).map(inner -> convert(inner, chunk)).toList(),
                Arrays.stream(function.upvalues)
                        .map(upvalue -> new Capture(upvalue.name.tojstring(), upvalue.instack, upvalue.idx))
                        .toList(),
                Arrays.stream(function.locvars)
                        .map(local -> new Local(local.varname.tojstring(), local.startpc, local.endpc))
                        .toList(),
                function.numparams,
                function.is_vararg != 0,
                function.maxstacksize);
    }

    private static Object constant(LuaValue value, Chunk chunk) {
        if (value instanceof LuaString text) {
            Bytes bytes = Dialect.originalName(
                    new Bytes(Arrays.copyOfRange(text.m_bytes, text.m_offset, text.m_offset + text.m_length)));
            // The constants of a cached script are shared with it; those of loadstring count as the run's memory.
            bytes.mark = chunk.mark;
            return bytes;
        }
        return switch (value.type()) {
            case LuaValue.TNUMBER -> value.todouble();
            case LuaValue.TBOOLEAN -> value.toboolean();
            default -> Values.NIL;
        };
    }

    /** The source, through which the time limit reaches into the compiler. */
    private static final class Input extends InputStream {
        private final byte[] source;
        private final Budget budget;
        private int position;

        Input(byte[] source, Budget budget) {
            this.source = source;
            this.budget = budget;
        }

        @Override
        public int read() {
            budget.step();
            int at = position++;
            // One blank more, so that looking ahead from the last token is not taken for reading the end.
            return at < source.length ? source[at] & 0xff : at == source.length ? ' ' : -1;
        }

        String lastToken() {
            return position > source.length + 1 ? "<eof>" : Dialect.tokenAt(source, position - 2, budget);
        }
    }
}
