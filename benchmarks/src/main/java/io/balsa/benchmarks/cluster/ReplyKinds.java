package io.balsa.benchmarks.cluster;

import io.balsa.api.CommandStream;
import io.balsa.api.TypeInspector;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Counts replies by their kind. Decoding them on a node's loop would change what is measured, so they are kept, and decoded after the load.
 * When they outgrow their memory, a random half is dropped, and the counts become estimates. Thread safe.
 */
final class ReplyKinds {
    private static final int MAX_BYTES = 8 << 20;
    private static final int BYTES_PER_REPLY = 64;
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    /** The name of a record, or all of an enum's constant or a boolean. */
    private static final Pattern NAME = Pattern.compile("\\p{Lu}\\w*(?=\\[)|([\\p{Lu}_][\\p{Lu}\\d_]*|true|false)\\z");

    private final @Nullable TypeInspector types;
    private List<Kept> kept = new ArrayList<>();
    private long bytes;

    /** One reply in two to the power of this is kept. */
    private volatile int halvings;

    private record Kept(long number, byte[] result) {
        long bytes() {
            return (long) BYTES_PER_REPLY + result.length;
        }
    }

    /** @param types null for a service of bytes, whose replies differ only in their length */
    ReplyKinds(@Nullable TypeInspector types) {
        this.types = types;
    }

    /** @param number of the call */
    void add(long number, DirectBuffer result, int offset, int length) {
        if (isSampled(number)) {
            byte[] copy = new byte[length];
            result.getBytes(offset, copy);
            keep(new Kept(number, copy));
        }
    }

    /** By a hash, so that the sample does not fall in step with commands that take turns. */
    private boolean isSampled(long number) {
        return Long.numberOfLeadingZeros(number * GOLDEN_RATIO) >= halvings;
    }

    private synchronized void keep(Kept reply) {
        if (isSampled(reply.number())) {
            kept.add(reply);
            bytes += reply.bytes();
        }
        while (bytes > MAX_BYTES && kept.size() > 1) {
            halvings = halvings + 1;
            kept.removeIf(one -> !isSampled(one.number()));
            bytes = kept.stream().mapToLong(Kept::bytes).sum();
        }
    }

    /** The replies since the last call. */
    synchronized ForkResult.Kinds take() {
        Map<String, Long> counts = new HashMap<>();
        kept.forEach(reply -> counts.merge(kindOf(reply.result()), 1L << halvings, Long::sum));
        ForkResult.Kinds kinds = new ForkResult.Kinds(counts, halvings > 0);
        kept = new ArrayList<>();
        bytes = 0;
        halvings = 0;
        return kinds;
    }

    private String kindOf(byte[] result) {
        if (types == null) {
            return String.format(Locale.ROOT, "%,d %s", result.length, result.length == 1 ? "byte" : "bytes");
        }
        if (result.length > 0 && result[0] == CommandStream.REJECTED) {
            return "a rejection";
        }
        String text = types.printResult(result);
        if (text == null) {
            return "not decodable";
        }
        Matcher name = NAME.matcher(text);
        return name.lookingAt() ? name.group() : "a value";
    }
}
