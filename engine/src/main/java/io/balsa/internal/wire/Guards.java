package io.balsa.internal.wire;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.balsa.api.CommandStream;
import io.balsa.api.ResultNotice;
import io.balsa.codec.CommandOrder;
import org.agrona.DirectBuffer;

/** Rule 72: a guarded batch, and its chain, end at the first command that the state machine rejects. */
public final class Guards {
    /** The guarded values of {@link CommandOrder} follow the plain ones, in the same order. */
    private static final int DISTANCE = CommandOrder.GUARDED_FIRST.value() - CommandOrder.FIRST.value();

    private Guards() {}

    public static CommandOrder guarded(CommandOrder order) {
        return order == CommandOrder.NONE ? order : CommandOrder.get((short) (order.value() + DISTANCE));
    }

    /** What the caller gets in place of a result that begins with these bytes. A rejection loses only its cause. */
    public static byte[] substitute(long index, long length, DirectBuffer head, int offset, int headLength) {
        return isRejection(head, offset, headLength)
                ? new byte[] {CommandStream.REJECTED}
                : ResultNotice.of(index, length);
    }

    public static boolean isGuarded(int orderCode) {
        return orderCode >= CommandOrder.GUARDED_FIRST.value();
    }

    /** The code of the same order without a guard. */
    public static int unguarded(int orderCode) {
        return isGuarded(orderCode) ? orderCode - DISTANCE : orderCode;
    }

    public static boolean isRejection(DirectBuffer result, int offset, int length) {
        return comparedLength(result, offset, length) == 1 && result.getByte(offset) == CommandStream.REJECTED;
    }

    /** How many bytes of a result all replicas and releases agree on: all but the cause of a rejection. */
    public static int comparedLength(DirectBuffer result, int offset, int length) {
        if (length < CommandStream.REJECTED_BECAUSE.length()) {
            return length;
        }
        for (int i = 0; i < CommandStream.REJECTED_BECAUSE.length(); i++) {
            if (result.getByte(offset + i) != CommandStream.REJECTED_BECAUSE.charAt(i)) {
                return length;
            }
        }
        return 1;
    }

    /** Whether the last of these results is a rejection. */
    public static boolean endsWithRejection(ResultBlock results) {
        DirectBuffer bytes = results.buffer();
        int at = results.offset();
        if (results.count() == 1) {
            return isRejection(bytes, at, results.length());
        }
        for (int i = 1; i < results.count(); i++) {
            at += ResultBlock.PREFIX_LENGTH + bytes.getInt(at, LITTLE_ENDIAN);
        }
        return isRejection(bytes, at + ResultBlock.PREFIX_LENGTH, bytes.getInt(at, LITTLE_ENDIAN));
    }
}
