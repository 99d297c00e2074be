package io.balsa.internal.statemachine;

import static io.balsa.internal.wire.Guards.substitute;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.balsa.api.ResultNotice;
import io.balsa.internal.platform.FailureLog;
import io.balsa.internal.wire.ResultBlock;
import io.balsa.internal.wire.SettledCommand;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Applies {@code balsa.limits.max-result-length} to the results of commands as they leave a replica. The limit may differ between replicas, so
 * the state machine never notices it, the digest covers the whole result, and the session retains the whole result for retries. Loop thread.
 */
final class ResultLimit {
    /** A result above the limit is retained whole up to this length, for a retry at a leader with a higher limit. */
    static final int RETAINED_BYTES = 16 << 20;

    private static final FailureLog LOG = new FailureLog("io.balsa.node");

    private final int maxLength;
    private long exceeded;

    ResultLimit(int maxLength) {
        this.maxLength = maxLength;
    }

    /** Replaces the last result in the buffer, which is too long. */
    void replaceLast(ResultBuffer results, long index) {
        LOG.warn(
                "the command at index " + index + " was applied, but its result of " + results.fullLength()
                        + " bytes is longer than balsa.limits.max-result-length = " + maxLength
                        + ", so this node does not send it",
                ++exceeded);
        int stored = results.storedLength();
        results.replaceLast(substitute(index, results.fullLength(), results.bytes(), results.end() - stored, stored));
    }

    /** Ends retained results before the first that is too long, or replaces that one if it is the first. */
    void applyToRetained(ResultBlock results) {
        if (results.length() <= maxLength) {
            return;
        }
        DirectBuffer bytes = results.buffer();
        int at = results.offset();
        int length = results.length();
        if (results.count() > 1) {
            int within = 0;
            for (; within < results.count() && bytes.getInt(at, LITTLE_ENDIAN) <= maxLength; within++) {
                at += ResultBlock.PREFIX_LENGTH + bytes.getInt(at, LITTLE_ENDIAN);
            }
            if (within > 0) {
                results.prefixed(bytes, results.offset(), at - results.offset(), within);
                return;
            }
            length = bytes.getInt(at, LITTLE_ENDIAN);
            at += ResultBlock.PREFIX_LENGTH;
        }
        if (!isNotice(results.index(), bytes, at, length)) {
            byte[] substitute = substitute(results.index(), length, bytes, at, length);
            results.single(new UnsafeBuffer(substitute), 0, substitute.length);
        } else {
            results.single(bytes, at, length);
        }
    }

    /** For the answer about a command with an unknown outcome, which is all that the buffer holds. */
    static void applyToSettled(ResultBuffer answer) {
        int at = SettledCommand.RESULT_AT;
        int length = answer.end() - at;
        if (length <= answer.maxLength()) {
            return;
        }
        long index = SettledCommand.index(answer.bytes(), 0);
        if (!isNotice(index, answer.bytes(), at, length)) {
            byte[] substitute = substitute(index, length, answer.bytes(), at, length);
            answer.truncate(at).putBytes(substitute);
        }
    }

    /** The answer about an applied command, with the substitute in place of its result. */
    static byte[] withoutResult(byte[] answer) {
        int at = SettledCommand.RESULT_AT;
        UnsafeBuffer whole = new UnsafeBuffer(answer);
        byte[] substitute =
                substitute(SettledCommand.index(whole, 0), answer.length - at, whole, at, answer.length - at);
        byte[] rest = Arrays.copyOf(answer, at + substitute.length);
        System.arraycopy(substitute, 0, rest, at, substitute.length);
        return rest;
    }

    /** A retained notice can be longer than a very low limit. */
    private static boolean isNotice(long index, DirectBuffer result, int offset, int length) {
        return ResultNotice.lengthIn(index, result, offset, length) != ResultNotice.NONE;
    }
}
