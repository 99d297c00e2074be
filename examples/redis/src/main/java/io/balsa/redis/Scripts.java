package io.balsa.redis;

import io.balsa.redis.script.Budget;
import io.balsa.redis.script.Script;
import io.balsa.redis.script.ScriptCapacity;
import io.balsa.redis.script.ScriptException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The scripts that this node has compiled, and those that run on it. Other nodes do not know them: a client that gets {@code NOSCRIPT} sends
 * the text, as it has to when a Redis server fails over. Any thread.
 */
final class Scripts {
    /** Bytes that a compiled script takes for each byte of its text, and for itself. */
    private static final long PER_BYTE = 16;

    private static final long OVERHEAD = 1024;
    private static final int TURNS = 256;

    private final ScriptConfig config;
    private final ScriptCapacity capacity;
    private final LinkedHashMap<String, Script> bySha = new LinkedHashMap<>(16, 0.75f, true);
    private final Set<AtomicBoolean> running = ConcurrentHashMap.newKeySet();
    private final ReentrantLock[] turns = new ReentrantLock[TURNS];
    private long bytes;

    Scripts(ScriptConfig config) {
        Runtime runtime = Runtime.getRuntime();
        this.config = config;
        this.capacity = new ScriptCapacity(
                config.totalMemoryBytes() == 0 ? runtime.maxMemory() / 10 : config.totalMemoryBytes(),
                config.processors() == 0 ? Math.max(1, runtime.availableProcessors() / 2) : config.processors());
        Arrays.setAll(turns, i -> new ReentrantLock(true));
    }

    /** For one run, from now on. The caller closes it. */
    Budget budget(BooleanSupplier isKilled) {
        return new Budget(config.timeoutNs(), config.memoryBytes(), capacity, isKilled);
    }

    /** Who takes it is alone with a key among those on this node that take it too. */
    ReentrantLock turnOf(ByteBuffer key) {
        return turns[Math.floorMod(key.hashCode(), TURNS)];
    }

    /** @param sha in whatever case */
    synchronized @Nullable Script find(String sha) {
        return bySha.get(sha.toLowerCase(Locale.ROOT));
    }

    /** The script of that text, which is known from now on. */
    Script compile(byte[] text) throws ScriptException {
        Script known = find(Script.sha1(text));
        if (known != null) {
            return known;
        }
        AtomicBoolean isKilled = began();
        try (Budget budget = budget(isKilled::get)) {
            Script script = Script.compile(text, budget);
            add(script);
            return script;
        } finally {
            ended(isKilled);
        }
    }

    private synchronized void add(Script script) {
        if (bySha.put(script.sha(), script) == null) {
            bytes += cost(script);
        }
        Iterator<Script> oldest = bySha.values().iterator();
        while (bytes > config.cacheBytes() && bySha.size() > 1) {
            bytes -= cost(oldest.next());
            oldest.remove();
        }
    }

    private static long cost(Script script) {
        return PER_BYTE * script.length() + OVERHEAD;
    }

    synchronized void clear() {
        bySha.clear();
        bytes = 0;
    }

    /** A script begins to run. @return becomes true when somebody wants it to end; to be given to {@link #ended} */
    AtomicBoolean began() {
        AtomicBoolean isKilled = new AtomicBoolean();
        running.add(isKilled);
        return isKilled;
    }

    void ended(AtomicBoolean isKilled) {
        running.remove(isKilled);
    }

    /** Ends all that run. @return whether there was one */
    boolean kill() {
        boolean isAny = !running.isEmpty();
        running.forEach(isKilled -> isKilled.set(true));
        return isAny;
    }
}
