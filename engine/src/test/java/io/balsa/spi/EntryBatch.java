package io.balsa.spi;

import io.balsa.codec.EntryType;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Builds runs of entry frames for tests. */
public final class EntryBatch {
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final EntryFrame.Writer writer = new EntryFrame.Writer();
    private final long firstIndex;
    private long nextIndex;
    private int length;

    private EntryBatch(long firstIndex) {
        this.firstIndex = firstIndex;
        this.nextIndex = firstIndex;
    }

    /** The cluster time of the entry of that index. */
    public static long timeMsOf(long index) {
        return 1_000 + index;
    }

    /** Begins a run. */
    public static EntryBatch from(long firstIndex) {
        return new EntryBatch(firstIndex);
    }

    /** Commands of that term, one for each payload. */
    public EntryBatch commands(long term, String... payloads) {
        for (String payload : payloads) {
            add(EntryType.COMMAND, term, payload.getBytes(StandardCharsets.UTF_8));
        }
        return this;
    }

    /** One batch entry of that term, with a command for each payload. */
    public EntryBatch batch(long term, String... payloads) {
        add(EntryType.COMMAND_BATCH, term, payloadOf(payloads));
        nextIndex += payloads.length - 1;
        return this;
    }

    /** The payload of a batch entry. */
    public static byte[] payloadOf(String... commands) {
        ExpandableArrayBuffer batch = new ExpandableArrayBuffer();
        int end = CommandBatch.HEADER_LENGTH;
        for (String command : commands) {
            end += batch.putStringUtf8(end, command, ByteOrder.LITTLE_ENDIAN);
        }
        CommandBatch.seal(batch, 0, end, commands.length, new Checksum());
        return Arrays.copyOf(batch.byteArray(), end);
    }

    /** The commands of an entry of any type, as text. */
    public static List<String> commandsOf(EntryFrame entry) {
        List<String> texts = new ArrayList<>();
        for (CommandBatch commands = new CommandBatch().wrap(entry); commands.next(); ) {
            texts.add(commands.buffer().getStringWithoutLengthUtf8(commands.offset(), commands.length()));
        }
        return texts;
    }

    public EntryBatch add(EntryType type, long term, byte[] payload) {
        writer.origin(7, nextIndex, timeMsOf(nextIndex));
        buffer.checkLimit(length + EntryFrame.frameLength(payload.length));
        length += writer.write(buffer, length, type, nextIndex++, term, new UnsafeBuffer(payload));
        return this;
    }

    /** Appends the run and returns the position after it. */
    public long appendTo(Journal journal) {
        return journal.append(buffer, 0, length, firstIndex, lastIndex());
    }

    public long firstIndex() {
        return firstIndex;
    }

    public long lastIndex() {
        return nextIndex - 1;
    }

    public byte[] bytes() {
        byte[] bytes = new byte[length];
        buffer.getBytes(0, bytes);
        return bytes;
    }
}
