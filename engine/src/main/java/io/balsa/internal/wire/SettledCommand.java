package io.balsa.internal.wire;

import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.api.ResultWriter;
import io.balsa.codec.SettledCommandDecoder;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/** What became of a command, as the template {@code SettledCommand}. */
public final class SettledCommand {
    private static final byte FORGOTTEN = 0;
    private static final byte NEVER = 1;
    private static final byte APPLIED = 2;

    /** The offset of the result. */
    public static final int RESULT_AT = SettledCommandDecoder.BLOCK_LENGTH;

    private SettledCommand() {}

    public static void forgotten(ResultWriter into) {
        into.putByte(FORGOTTEN);
    }

    public static void never(ResultWriter into) {
        into.putByte(NEVER);
    }

    /** The result follows. */
    public static void applied(ResultWriter into, long index, long term) {
        into.putByte(APPLIED).putLong(index).putLong(term);
    }

    /** Of a command that was applied. */
    public static long index(DirectBuffer answer, int offset) {
        return answer.getLong(offset + SettledCommandDecoder.indexEncodingOffset(), ByteOrder.LITTLE_ENDIAN);
    }

    /** The outcome that the answer tells. */
    public static Outcome read(DirectBuffer answer, int offset, int length) {
        byte what = length > 0 ? answer.getByte(offset) : FORGOTTEN;
        if (what == APPLIED && length >= RESULT_AT) {
            byte[] result = new byte[length - RESULT_AT];
            answer.getBytes(offset + RESULT_AT, result);
            long term = answer.getLong(offset + SettledCommandDecoder.termEncodingOffset(), ByteOrder.LITTLE_ENDIAN);
            return new Outcome.Applied(index(answer, offset), term, result);
        }
        return what == NEVER ? new Outcome.NotAppended(Reason.SUPERSEDED) : new Outcome.Unknown(Reason.FORGOTTEN);
    }
}
