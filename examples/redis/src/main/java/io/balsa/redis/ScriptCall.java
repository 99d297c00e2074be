package io.balsa.redis;

import io.balsa.redis.resp.Arguments;
import io.balsa.redis.resp.ReplyWriter;
import io.balsa.redis.script.Budget;
import io.balsa.redis.script.Run;
import io.balsa.redis.script.Script;
import io.balsa.redis.script.ScriptException;
import java.util.ArrayList;
import java.util.List;

/**
 * A script with what it is to work on.
 *
 * @param readsOnly whether commands that write are refused
 */
record ScriptCall(Script script, List<byte[]> keys, List<byte[]> arguments, boolean readsOnly) {
    /** Words before the keys: the command, the script, the number of keys. */
    private static final int BEFORE_KEYS = 3;

    static ScriptCall of(Script script, Arguments words, int keyCount, boolean readsOnly) {
        int firstArgument = BEFORE_KEYS + keyCount;
        return new ScriptCall(
                script,
                copy(words, BEFORE_KEYS, firstArgument),
                copy(words, firstArgument, words.count()),
                readsOnly || script.readsOnly());
    }

    private static List<byte[]> copy(Arguments words, int from, int to) {
        List<byte[]> copies = new ArrayList<>(to - from);
        for (int i = from; i < to; i++) {
            copies.add(words.copy(i));
        }
        return copies;
    }

    /** Runs it on the copies of a trial, and writes what it returns. */
    void run(Trial trial, Budget budget, ReplyWriter reply) throws ScriptException {
        trial.readsOnly(readsOnly);
        try {
            new Run(budget, trial).execute(script, keys, arguments, reply);
        } finally {
            trial.readsOnly(false);
        }
    }
}
