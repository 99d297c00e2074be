package io.balsa.internal.client;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.spi.Checksum;
import io.balsa.spi.CommandBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Commands or results with a length before each, as {@code submitAll}, batches and blocks of results lay them out. */
public final class LengthPrefixed {
    private LengthPrefixed() {}

    public static UnsafeBuffer ofBytes(List<byte[]> items) {
        int length =
                items.stream().mapToInt(item -> Integer.BYTES + item.length).sum();
        ByteBuffer bytes = ByteBuffer.allocate(length).order(LITTLE_ENDIAN);
        items.forEach(item -> bytes.putInt(item.length).put(item));
        return new UnsafeBuffer(bytes.array());
    }

    public static UnsafeBuffer of(List<String> items) {
        return ofBytes(items.stream().map(item -> item.getBytes(UTF_8)).toList());
    }

    /** The payload of a batch entry or request: a header with count and checksum, then the commands. */
    public static UnsafeBuffer batch(DirectBuffer commands, int count) {
        UnsafeBuffer batch = new UnsafeBuffer(new byte[CommandBatch.HEADER_LENGTH + commands.capacity()]);
        batch.putBytes(CommandBatch.HEADER_LENGTH, commands, 0, commands.capacity());
        CommandBatch.seal(batch, 0, batch.capacity(), count, new Checksum());
        return batch;
    }

    public static List<String> read(DirectBuffer buffer, int offset, int length) {
        List<String> items = new ArrayList<>();
        for (int at = offset; at < offset + length; ) {
            int itemLength = buffer.getInt(at, LITTLE_ENDIAN);
            items.add(buffer.getStringWithoutLengthUtf8(at + Integer.BYTES, itemLength));
            at += Integer.BYTES + itemLength;
        }
        return items;
    }
}
