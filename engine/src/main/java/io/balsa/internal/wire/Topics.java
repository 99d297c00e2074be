package io.balsa.internal.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** The topics that a reader of the feed has chosen, and their form in a {@code FeedRequest}. Immutable. */
public final class Topics {
    public static final Topics NONE = new Topics(new byte[0][]);

    /** Of the encoded form, which has to fit into a frame. */
    private static final int MAX_LENGTH = 16 * 1024;

    /** In UTF-8, sorted. */
    private final byte[][] sorted;

    private final List<String> names;
    private final byte[] encoded;

    private Topics(byte[][] sorted) {
        this.sorted = sorted;
        names = Arrays.stream(sorted).map(name -> new String(name, UTF_8)).toList();
        int length = Arrays.stream(sorted)
                .mapToInt(name -> Short.BYTES + name.length)
                .sum();
        if (length > MAX_LENGTH) {
            throw new IllegalArgumentException("the topics of a feed may take " + MAX_LENGTH + " bytes, not " + length
                    + "; divide them among several feeds");
        }
        ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
        for (byte[] name : sorted) {
            bytes.putShort((short) name.length).put(name);
        }
        encoded = bytes.array();
    }

    /** @throws IllegalArgumentException if there is none, or they are too long */
    public static Topics of(String... names) {
        if (names.length == 0) {
            throw new IllegalArgumentException("choose at least one topic");
        }
        return sort(Arrays.stream(names).distinct().map(name -> name.getBytes(UTF_8)));
    }

    private static Topics sort(Stream<byte[]> names) {
        return new Topics(names.sorted(Arrays::compare).toArray(byte[][]::new));
    }

    /** @return this object if the bytes are its own, and {@link #NONE} if they are malformed */
    public Topics read(DirectBuffer from, int offset, int length) {
        if (compare(encoded, from, offset, length) == 0) {
            return this;
        }
        if (length > MAX_LENGTH) {
            return NONE;
        }
        Stream.Builder<byte[]> read = Stream.builder();
        for (int at = offset, end = offset + length; at < end; ) {
            int nameLength = end - at < Short.BYTES ? -1 : from.getShort(at, ByteOrder.LITTLE_ENDIAN);
            at += Short.BYTES;
            if (nameLength < 0 || nameLength > end - at) {
                return NONE;
            }
            byte[] name = new byte[nameLength];
            from.getBytes(at, name);
            read.add(name);
            at += nameLength;
        }
        return sort(read.build());
    }

    /** Each topic after its length. Not to be changed. */
    public byte[] encoded() {
        return encoded;
    }

    public List<String> names() {
        return names;
    }

    /** @return the topic that has these bytes; null if it is not among the chosen */
    public @Nullable String find(DirectBuffer topic, int offset, int length) {
        int low = 0;
        int high = sorted.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            int order = compare(sorted[middle], topic, offset, length);
            if (order == 0) {
                return names.get(middle);
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return null;
    }

    private static int compare(byte[] own, DirectBuffer other, int offset, int length) {
        for (int i = 0; i < Math.min(own.length, length); i++) {
            if (own[i] != other.getByte(offset + i)) {
                return own[i] - other.getByte(offset + i);
            }
        }
        return own.length - length;
    }
}
