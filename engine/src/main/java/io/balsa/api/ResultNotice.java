package io.balsa.api;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.lang.reflect.Proxy;
import org.agrona.DirectBuffer;

/**
 * The text that is sent in place of a result that exceeds its limit, or that a replica has dropped. It travels as an ordinary result, so that every release can retain,
 * forward and print it. It names its own command's index, so a copy that a later command or query returns is not mistaken for one.
 *
 * @hidden Internal, not part of the API.
 */
public final class ResultNotice {
    /** From {@link #lengthIn}, for a real result. */
    public static final long NONE = -1;

    private static final String PREFIX = "!applied, but the result exceeds balsa.limits.max-result-length: index ";
    private static final String SEPARATOR = ", bytes ";
    private static final int MAX_DIGITS = 18;
    private static final int MAX_LENGTH = PREFIX.length() + SEPARATOR.length() + 2 * MAX_DIGITS;

    private ResultNotice() {}

    public static byte[] of(long index, long resultLength) {
        return (PREFIX + index + SEPARATOR + resultLength).getBytes(US_ASCII);
    }

    /** The length of the result that these bytes replace at that index, or {@link #NONE}. */
    public static long lengthIn(long index, DirectBuffer bytes, int offset, int length) {
        if (!mayHaveLength(length)) {
            return NONE;
        }
        for (int i = 0; i < PREFIX.length(); i++) {
            if (bytes.getByte(offset + i) != PREFIX.charAt(i)) {
                return NONE;
            }
        }
        return parse(index, bytes.getStringWithoutLengthAscii(offset, length));
    }

    /** As {@link #lengthIn(long, DirectBuffer, int, int)}. */
    public static long lengthIn(long index, byte[] bytes) {
        if (!mayHaveLength(bytes.length)) {
            return NONE;
        }
        for (int i = 0; i < PREFIX.length(); i++) {
            if (bytes[i] != PREFIX.charAt(i)) {
                return NONE;
            }
        }
        return parse(index, new String(bytes, US_ASCII));
    }

    private static boolean mayHaveLength(int length) {
        return length > PREFIX.length() && length <= MAX_LENGTH;
    }

    private static long parse(long index, String text) {
        String head = PREFIX + index + SEPARATOR;
        String digits = text.startsWith(head) ? text.substring(head.length()) : "";
        boolean isNumber = !digits.isEmpty()
                && digits.length() <= MAX_DIGITS
                && digits.chars().allMatch(digit -> digit >= '0' && digit <= '9');
        return isNumber ? Long.parseLong(digits) : NONE;
    }

    /** Stands for the missing result where a buffer is required. Any bytes, and even an empty buffer, could pass for a result. */
    public static DirectBuffer unreadable(long index, long resultLength) {
        Object identity = new Object();
        return (DirectBuffer) Proxy.newProxyInstance(
                DirectBuffer.class.getClassLoader(), new Class<?>[] {DirectBuffer.class}, (_, method, arguments) -> {
                    if (method.getDeclaringClass() == Object.class) {
                        return method.invoke(identity, arguments);
                    }
                    throw error(index, resultLength);
                });
    }

    /** For a caller that reads the missing result. Not an {@link OutcomeException}, which callers take as a reason to retry. */
    public static IllegalStateException error(long index, long resultLength) {
        return new IllegalStateException("the command was applied at index " + index
                + ", so do not submit it again, but its result of " + resultLength
                + " bytes is longer than balsa.limits.max-result-length, or was dropped at"
                + " balsa.sessions.max-total-result-bytes; return less, or raise that limit on the nodes");
    }
}
