package io.balsa.server.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.RaftClient;
import io.balsa.api.Outcome;
import io.balsa.server.host.KvRequests;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** Keeps each key in one of some groups of the type {@code kv}. */
record GroupKeyClient(List<RaftClient> groups, Duration timeout) implements KeyClient {
    private static final int WRITES_PER_PAUSE = 30;
    /** Twice the default of {@code balsa.host.sleep-after}. */
    private static final int LONGEST_PAUSE_MS = 200;

    static byte @Nullable [] bytesOf(long number) {
        return number == 0 ? null : Long.toString(number).getBytes(UTF_8);
    }

    @Override
    public void set(String key, String value) throws NotApplied, OutcomeUnknown {
        write(key, KvRequests.put(key, value.getBytes(UTF_8)));
    }

    /** By a read and a compare-and-set, which fails if the read was stale or the command is applied twice. */
    @Override
    public long increment(String key) throws NotApplied, OutcomeUnknown {
        String before = getBeforeWrite(key);
        long sum = before == null ? 1 : Long.parseLong(before) + 1;
        return write(key, KvRequests.compareAndSet(key, bytesOf(sum - 1), bytesOf(sum))) ? sum : -1;
    }

    @Override
    public @Nullable String get(String key) throws NotApplied, OutcomeUnknown {
        byte[] value = KvRequests.value(applied(groupOf(key).queryAndWait(KvRequests.get(key), timeout)));
        return value == null ? null : new String(value, UTF_8);
    }

    /** By a read and a compare-and-set, so it is refused if another writer comes in between. */
    @Override
    public void append(String key, int element) throws NotApplied, OutcomeUnknown {
        String before = getBeforeWrite(key);
        byte[] after = ((before == null ? "" : before + " ") + element).getBytes(UTF_8);
        if (!write(key, KvRequests.compareAndSet(key, before == null ? null : before.getBytes(UTF_8), after))) {
            throw new NotApplied("another writer changed " + key);
        }
    }

    @Override
    public List<Integer> list(String key) throws NotApplied, OutcomeUnknown {
        String value = get(key);
        return value == null
                ? List.of()
                : Arrays.stream(value.split(" ")).map(Integer::valueOf).toList();
    }

    private @Nullable String getBeforeWrite(String key) throws NotApplied {
        try {
            return get(key);
        } catch (OutcomeUnknown e) {
            throw new NotApplied(e.getMessage());
        }
    }

    /** Now and then it pauses afterwards, so that the next call meets a group that sleeps or is about to. */
    private boolean write(String key, byte[] command) throws NotApplied, OutcomeUnknown {
        boolean wasSet = KvRequests.wasSet(applied(groupOf(key).submitAndWait(command, timeout)));
        if (ThreadLocalRandom.current().nextInt(WRITES_PER_PAUSE) == 0) {
            Chaos.pause(ThreadLocalRandom.current().nextInt(LONGEST_PAUSE_MS));
        }
        return wasSet;
    }

    private RaftClient groupOf(String key) {
        return groups.get(Math.floorMod(key.hashCode(), groups.size()));
    }

    private static Outcome applied(Outcome outcome) throws NotApplied, OutcomeUnknown {
        return switch (outcome) {
            case Outcome.Applied applied -> applied;
            case Outcome.NotAppended refused -> throw new NotApplied(refused.toString());
            case Outcome.Unknown unknown -> throw new OutcomeUnknown(unknown.toString());
        };
    }

    /** The groups' clients are shared. */
    @Override
    public void close() {}
}
