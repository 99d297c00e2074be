package io.balsa.redis;

/** The slot that clients of a Redis cluster compute for a key: CRC16 (XMODEM) of it, or of what is in its first braces. */
final class KeySlot {
    static final int COUNT = 16384;

    private static final int POLYNOMIAL = 0x1021;

    private KeySlot() {}

    static int of(byte[] bytes, int offset, int length) {
        int end = offset + length;
        int open = indexOf((byte) '{', bytes, offset, end);
        int close = indexOf((byte) '}', bytes, open + 1, end);
        boolean isTagged = open < end && close < end && close > open + 1;
        return (isTagged ? crc16(bytes, open + 1, close) : crc16(bytes, offset, end)) % COUNT;
    }

    private static int indexOf(byte wanted, byte[] bytes, int from, int end) {
        int at = from;
        while (at < end && bytes[at] != wanted) {
            at++;
        }
        return at;
    }

    private static int crc16(byte[] bytes, int from, int end) {
        int crc = 0;
        for (int i = from; i < end; i++) {
            crc ^= (bytes[i] & 0xff) << 8;
            for (int bit = 0; bit < 8; bit++) {
                crc = (crc & 0x8000) == 0 ? crc << 1 : crc << 1 ^ POLYNOMIAL;
            }
        }
        return crc & 0xffff;
    }
}
