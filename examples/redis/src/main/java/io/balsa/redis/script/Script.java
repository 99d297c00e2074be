package io.balsa.redis.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.balsa.redis.script.Code.Chunk;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Set;

/** A script that was compiled. Immutable; any thread. */
public final class Script {
    static final String NAME = "user_script";

    private static final String FLAGS_OPTION = "flags=";
    private static final Set<String> FLAGS =
            Set.of("no-writes", "allow-oom", "allow-stale", "no-cluster", "allow-cross-slot-keys");

    private final String sha;
    private final int length;
    private final boolean readsOnly;
    private final Code code;

    private Script(String sha, int length, boolean readsOnly, Code code) {
        this.sha = sha;
        this.length = length;
        this.readsOnly = readsOnly;
        this.code = code;
    }

    /** @throws ScriptException when it is no Lua; the message says where */
    public static Script compile(byte[] text) throws ScriptException {
        return compile(text, Budget.unlimited());
    }

    /** The same, within the time and memory of a budget. */
    public static Script compile(byte[] text, Budget budget) throws ScriptException {
        byte[] source = text.clone();
        boolean readsOnly = false;
        if (source.length > 2 && source[0] == '#' && source[1] == '!') {
            readsOnly = isReadOnly(source);
            source[0] = '-';
            source[1] = '-';
        }
        Chunk chunk = new Chunk("@" + NAME, text.length);
        chunk.mark = HeapObject.SHARED;
        try {
            if (source.length > 0 && source[0] == 0x1b) {
                throw new ScriptException("it is binary; send its text");
            }
            budget.holdCopies(chunk.size());
            return new Script(sha1(text), text.length, readsOnly, Compiler.compile(source, chunk, budget));
        } catch (ScriptException e) {
            throw new ScriptException("ERR Error compiling script (new function): " + e.getMessage());
        } catch (Stopped e) {
            throw ScriptException.stopped(e);
        }
    }

    /** Reads a first line such as {@code #!lua flags=no-writes}. A misspelled flag is an error, since the script would be allowed to write. */
    private static boolean isReadOnly(byte[] source) throws ScriptException {
        String text = new String(source, ISO_8859_1);
        if (text.indexOf('\n') < 0) {
            throw new ScriptException("ERR Invalid script shebang");
        }
        String[] words = text.substring(0, text.indexOf('\n')).split("\\s+");
        if (!words[0].equals("#!lua")) {
            throw new ScriptException("ERR Unexpected engine in script shebang: " + words[0]);
        }
        boolean readsOnly = false;
        for (int i = 1; i < words.length; i++) {
            if (!words[i].startsWith(FLAGS_OPTION)) {
                throw new ScriptException("ERR Unknown lua shebang option: " + words[i]);
            }
            for (String flag : words[i].substring(FLAGS_OPTION.length()).split(",")) {
                if (!flag.isEmpty() && !FLAGS.contains(flag)) {
                    throw new ScriptException("ERR Unexpected flag in script shebang: " + flag);
                }
                readsOnly |= flag.equals("no-writes");
            }
        }
        return readsOnly;
    }

    /** What EVALSHA calls it: 40 hexadecimal characters. */
    public static String sha1(byte[] text) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(text));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-1", e);
        }
    }

    public String sha() {
        return sha;
    }

    /** Of its text, in bytes. */
    public int length() {
        return length;
    }

    /** Whether its first line says that it changes nothing. */
    public boolean readsOnly() {
        return readsOnly;
    }

    Code code() {
        return code;
    }
}
