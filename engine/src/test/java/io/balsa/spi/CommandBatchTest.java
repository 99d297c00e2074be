package io.balsa.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.balsa.codec.EntryType;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class CommandBatchTest {
    private final Checksum checksum = new Checksum();

    private boolean isBatch(byte[] bytes) {
        return CommandBatch.isValid(new UnsafeBuffer(bytes), 0, bytes.length, checksum);
    }

    private boolean isEntry(byte[] bytes) {
        return new EntryFrame().wrap(new UnsafeBuffer(bytes), 0).isValid(bytes.length, checksum);
    }

    private static EntryFrame entry(EntryType type, long sequence, byte[] payload) {
        UnsafeBuffer frame = new UnsafeBuffer(new byte[EntryFrame.frameLength(payload.length)]);
        new EntryFrame.Writer().origin(7, sequence, 1234).write(frame, 0, type, 40, 3, new UnsafeBuffer(payload));
        return new EntryFrame().wrap(frame, 0);
    }

    private static List<String> describe(EntryFrame entry) {
        List<String> lines = new ArrayList<>();
        for (CommandBatch each = new CommandBatch().wrap(entry); each.next(); ) {
            assertThat(List.of(each.term(), each.session(), each.clusterTimeMs()))
                    .containsExactly(3L, 7L, 1234L);
            lines.add(each.index() + " " + each.sequence() + " "
                    + each.buffer().getStringWithoutLengthUtf8(each.offset(), each.length()));
        }
        return lines;
    }

    @Test
    void commandsHaveConsecutiveIndexesAndSequences() {
        byte[] payload = EntryBatch.payloadOf("a", "", "ccc");
        EntryFrame plain = entry(EntryType.COMMAND_BATCH, 900, payload);
        EntryFrame once = entry(EntryType.ONCE_BATCH, CommandNumber.pack(900, 17), payload);

        assertThat(plain.lastIndex()).isEqualTo(42);
        assertThat(describe(plain))
                .containsExactly("40 900 a", "41 901 ", "42 902 ccc")
                .isEqualTo(describe(once));
    }

    @Test
    void aSingleCommandReadsAsABatchOfOne() {
        EntryFrame single = entry(EntryType.ONCE, CommandNumber.pack(900, 17), new byte[] {'a'});

        assertThat(single.isBatch()).isFalse();
        assertThat(single.lastIndex()).isEqualTo(40);
        assertThat(describe(single)).containsExactly("40 900 a");
    }

    /** With every length of padding, which no checksum covers. */
    @Test
    void everyChangedOrMissingByteOfABatchEntryIsDetected() {
        for (int length = 0; length < EntryFrame.ALIGNMENT; length++) {
            byte[] frame = EntryBatch.from(5).batch(2, "", "x".repeat(length)).bytes();
            assertThat(isEntry(frame)).isTrue();
            for (int at = 0; at < frame.length; at++) {
                for (int mask = 1; mask < 256; mask++) {
                    frame[at] ^= (byte) mask;
                    assertFalse(isEntry(frame));
                    frame[at] ^= (byte) mask;
                }
                assertFalse(isEntry(Arrays.copyOf(frame, at)));
            }
        }
    }

    @Test
    void everyChangedOrMissingByteOfAPayloadIsDetected() {
        byte[] batch = EntryBatch.payloadOf("one", "", "three");
        assertThat(isBatch(batch)).isTrue();
        for (int at = 0; at < batch.length; at++) {
            for (int mask = 1; mask < 256; mask++) {
                batch[at] ^= (byte) mask;
                assertFalse(isBatch(batch));
                batch[at] ^= (byte) mask;
            }
            assertFalse(isBatch(Arrays.copyOf(batch, at)));
        }
    }

    @Test
    void aRightChecksumDoesNotExcuseAWrongCountOrLength() {
        for (int count : new int[] {Integer.MIN_VALUE, -1, 0, 1, 3, Integer.MAX_VALUE}) {
            assertThat(isBatch(sealed(count, 3))).as("count %s", count).isFalse();
        }
        for (int length : new int[] {Integer.MIN_VALUE, -4, 0, 2, 4, 10, Integer.MAX_VALUE}) {
            assertThat(isBatch(sealed(2, length))).as("length %s", length).isFalse();
        }
        assertThat(isBatch(sealed(2, 3))).isTrue();
        assertThat(isBatch(EntryBatch.payloadOf())).isFalse();
    }

    @Test
    void anEntryWhoseCountCannotBeIsNotFramed() {
        for (int count : new int[] {Integer.MIN_VALUE, -1, 0, 4, Integer.MAX_VALUE}) {
            EntryFrame entry = entry(EntryType.COMMAND_BATCH, 1, sealed(count, 3));
            assertThat(entry.isFramed(entry.frameLength()))
                    .as("count %s", count)
                    .isFalse();
        }
    }

    /** Two commands of three bytes, with these claims. */
    private byte[] sealed(int count, int firstLength) {
        byte[] bytes = EntryBatch.payloadOf("one", "two");
        UnsafeBuffer batch = new UnsafeBuffer(bytes);
        batch.putInt(CommandBatch.HEADER_LENGTH, firstLength, ByteOrder.LITTLE_ENDIAN);
        CommandBatch.seal(batch, 0, bytes.length, count, checksum);
        return bytes;
    }
}
