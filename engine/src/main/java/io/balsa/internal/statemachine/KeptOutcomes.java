package io.balsa.internal.statemachine;

import io.balsa.internal.wire.SettledCommand;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The answers that one session gave about commands with an unknown outcome, oldest first. They outlast the client's release of its
 * results, so that another process gets the same answer later (Rule 45). A part of the replicated state. Loop thread.
 */
final class KeptOutcomes {
    /** Counted for each answer beside its bytes: about what it takes in memory, and more than in a snapshot. */
    private static final int OVERHEAD = 128;

    /** No notice is longer. */
    private static final int SHORT_ANSWER = SettledCommand.RESULT_AT + 2 * RetainedBlock.SHORT_RESULT;

    private final LinkedHashMap<Long, Answer> byNumber = new LinkedHashMap<>();
    private long bytes;

    /** The encoding is that of {@link io.balsa.internal.wire.SettledCommand}. */
    @SuppressWarnings("ArrayRecordComponent")
    private record Answer(long untilMs, byte[] encoded) {}

    byte @Nullable [] find(long number) {
        Answer answer = byNumber.get(number);
        return answer == null ? null : answer.encoded();
    }

    /** Keeps the answer about a command that has none yet. */
    void add(long number, byte[] encoded, long untilMs) {
        byNumber.put(number, new Answer(untilMs, encoded));
        bytes += OVERHEAD + encoded.length;
    }

    /** Drops the answers whose time is over, and the oldest of too many. The newest stays. */
    void trim(long nowMs, long maxBytes) {
        while (byNumber.size() > 1 && (bytes > maxBytes || oldest().untilMs() <= nowMs)) {
            bytes -= OVERHEAD + oldest().encoded().length;
            byNumber.pollFirstEntry();
        }
    }

    long droppableBytes() {
        return byNumber.values().stream()
                .mapToLong(answer -> answer.encoded().length)
                .filter(length -> length > SHORT_ANSWER)
                .sum();
    }

    /** As {@link RetainedResults#dropResults}. */
    void dropResults(long untilRetained, BlockPool pool) {
        for (Map.Entry<Long, Answer> entry : byNumber.entrySet()) {
            byte[] whole = entry.getValue().encoded();
            if (whole.length > SHORT_ANSWER && pool.retainedBytes() > untilRetained) {
                byte[] rest = ResultLimit.withoutResult(whole);
                entry.setValue(new Answer(entry.getValue().untilMs(), rest));
                bytes += rest.length - whole.length;
                pool.addRetained(rest.length - whole.length);
                pool.onDropped(1);
            }
        }
    }

    private Answer oldest() {
        return Objects.requireNonNull(byNumber.firstEntry()).getValue();
    }

    /** The heap that they take. */
    long maxLength() {
        return bytes;
    }

    static void write(@Nullable KeptOutcomes kept, SectionOutput into) {
        into.putInt(kept == null ? 0 : kept.byNumber.size());
        if (kept != null) {
            kept.byNumber.forEach((number, answer) -> into.putLong(number)
                    .putLong(answer.untilMs())
                    .putInt(answer.encoded().length)
                    .put(answer.encoded()));
        }
    }

    /** Adds what {@link #write} wrote. */
    void read(SectionInput from, BlockPool pool) {
        for (int left = from.getInt(); left > 0; left--) {
            long number = from.getLong();
            long untilMs = from.getLong();
            int length = from.getInt();
            if (length < 0 || length > from.remaining()) {
                throw new IllegalArgumentException("command " + number + " with an answer of " + length + " bytes");
            }
            byte[] encoded = new byte[length];
            from.get(encoded);
            add(number, encoded, untilMs);
            pool.addRetained(OVERHEAD + length);
            from.onResult.run();
        }
    }
}
