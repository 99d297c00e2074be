package io.balsa.redis.store;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.HexFormat;

/**
 * The hash by which clients compare values that they do not want to send: XXH3 of 64 bits with its default secret, as Redis has it. Its steps
 * are those of https://github.com/Cyan4973/xxHash/blob/dev/doc/xxhash_spec.md.
 */
final class Digest {
    /** Characters of a digest. */
    static final int LENGTH = 16;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    private static final byte[] SECRET = HexFormat.of()
            .parseHex("b8fe6c3923a44bbe7c01812cf721ad1cded46de9839097db7240a4a4b7b3671f"
                    + "cb79e64eccc0e578825ad07dccff7221b8084674f743248ee03590e6813a264c"
                    + "3c2852bb91c300cb88d0658b1b532ea371644897a20df94e3819ef46a9deacd8"
                    + "a8fa763fe39c343ff9dcbbc7c70b4f1d8a51e04bcdb45931c89f7ec9d9787364"
                    + "eac5ac8334d3ebc3c581a0fffa1363eb170ddd51b7f0da49d316552629d4689e"
                    + "2b16be587d47a1fc8ff8b8d17ad031ce45cb3a8f95160428afd7fbcabb4b407e");

    private static final long PRIME32_1 = 0x9E3779B1L;
    private static final long PRIME32_2 = 0x85EBCA77L;
    private static final long PRIME32_3 = 0xC2B2AE3DL;
    private static final long PRIME64_1 = 0x9E3779B185EBCA87L;
    private static final long PRIME64_2 = 0xC2B2AE3D27D4EB4FL;
    private static final long PRIME64_3 = 0x165667B19E3779F9L;
    private static final long PRIME64_4 = 0x85EBCA77C2B2AE63L;
    private static final long PRIME64_5 = 0x27D4EB2F165667C5L;
    private static final long MIX_1 = 0x165667919E3779F9L;
    private static final long MIX_2 = 0x9FB21C651E98DF25L;

    private static final int CHUNK = 16;
    private static final int STRIPE = 64;
    private static final int BLOCK = 1024;

    private Digest() {}

    /** The digest of a value as 16 hexadecimal characters. */
    static byte[] text(byte[] value, int length) {
        return HexFormat.of().toHexDigits(of(value, length)).getBytes(US_ASCII);
    }

    static long of(byte[] value, int length) {
        if (length <= CHUNK) {
            return ofShort(value, length);
        }
        if (length > 240) {
            return ofLong(value, length);
        }
        long sum = length * PRIME64_1;
        if (length <= 128) {
            for (int i = (length - 1) / 32; i >= 0; i--) {
                sum += mix(value, i * CHUNK, i * 32) + mix(value, length - (i + 1) * CHUNK, i * 32 + CHUNK);
            }
            return avalanche(sum);
        }
        for (int i = 0; i < 8; i++) {
            sum += mix(value, i * CHUNK, i * CHUNK);
        }
        sum = avalanche(sum);
        for (int i = 8; i < length / CHUNK; i++) {
            sum += mix(value, i * CHUNK, (i - 8) * CHUNK + 3);
        }
        return avalanche(sum + mix(value, length - CHUNK, 119));
    }

    private static long ofShort(byte[] value, int length) {
        if (length > 8) {
            long low = secret(24) ^ secret(32) ^ longAt(value, 0);
            long high = secret(40) ^ secret(48) ^ longAt(value, length - Long.BYTES);
            return avalanche(length + Long.reverseBytes(low) + high + folded(low, high));
        }
        if (length >= 4) {
            long both = intAt(value, length - Integer.BYTES) | intAt(value, 0) << 32;
            long hash = secret(8) ^ secret(16) ^ both;
            hash = (hash ^ Long.rotateLeft(hash, 49) ^ Long.rotateLeft(hash, 24)) * MIX_2;
            hash = (hash ^ (hash >>> 35) + length) * MIX_2;
            return hash ^ hash >>> 28;
        }
        if (length == 0) {
            return avalanche64(secret(56) ^ secret(64));
        }
        long all =
                value[length - 1] & 0xff | length << 8 | (value[0] & 0xff) << 16 | (value[length >> 1] & 0xffL) << 24;
        return avalanche64(intAt(SECRET, 0) ^ intAt(SECRET, 4) ^ all);
    }

    private static long ofLong(byte[] value, int length) {
        long[] lanes = {PRIME32_3, PRIME64_1, PRIME64_2, PRIME64_3, PRIME64_4, PRIME32_2, PRIME64_5, PRIME32_1};
        int lastBlock = (length - 1) / BLOCK * BLOCK;
        for (int at = 0; at < length - STRIPE; at += STRIPE) {
            accumulate(lanes, value, at, at % BLOCK / Long.BYTES);
            if (at < lastBlock && at % BLOCK == BLOCK - STRIPE) {
                scramble(lanes);
            }
        }
        accumulate(lanes, value, length - STRIPE, SECRET.length - 71);
        long sum = length * PRIME64_1;
        for (int i = 0; i < lanes.length; i += 2) {
            sum += folded(lanes[i] ^ secret(11 + i * Long.BYTES), lanes[i + 1] ^ secret(19 + i * Long.BYTES));
        }
        return avalanche(sum);
    }

    private static void accumulate(long[] lanes, byte[] value, int at, int secretAt) {
        for (int i = 0; i < lanes.length; i++) {
            long word = longAt(value, at + i * Long.BYTES);
            long keyed = word ^ secret(secretAt + i * Long.BYTES);
            lanes[i ^ 1] += word;
            lanes[i] += (keyed & 0xffffffffL) * (keyed >>> 32);
        }
    }

    private static void scramble(long[] lanes) {
        for (int i = 0; i < lanes.length; i++) {
            long lane = lanes[i] ^ lanes[i] >>> 47 ^ secret(SECRET.length - STRIPE + i * Long.BYTES);
            lanes[i] = lane * PRIME32_1;
        }
    }

    private static long mix(byte[] value, int at, int secretAt) {
        return folded(
                longAt(value, at) ^ secret(secretAt), longAt(value, at + Long.BYTES) ^ secret(secretAt + Long.BYTES));
    }

    /** Both halves of a product of 128 bits. */
    private static long folded(long a, long b) {
        return a * b ^ Math.unsignedMultiplyHigh(a, b);
    }

    private static long avalanche(long value) {
        long hash = (value ^ value >>> 37) * MIX_1;
        return hash ^ hash >>> 32;
    }

    private static long avalanche64(long value) {
        long hash = (value ^ value >>> 33) * PRIME64_2;
        hash = (hash ^ hash >>> 29) * PRIME64_3;
        return hash ^ hash >>> 32;
    }

    private static long secret(int at) {
        return longAt(SECRET, at);
    }

    private static long longAt(byte[] bytes, int at) {
        return (long) LONGS.get(bytes, at);
    }

    private static long intAt(byte[] bytes, int at) {
        return (int) INTS.get(bytes, at) & 0xffffffffL;
    }
}
