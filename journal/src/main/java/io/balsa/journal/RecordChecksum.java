package io.balsa.journal;

import io.balsa.codec.EntriesRecordDecoder;
import io.balsa.codec.EntryDecoder;
import io.balsa.codec.RecordHeaderDecoder;
import io.balsa.codec.RecordType;
import io.balsa.spi.Checksum;
import io.balsa.spi.CommandBatch;
import io.balsa.spi.EntryFrame;
import org.agrona.DirectBuffer;

/**
 * The CRC32C of a record, before the salt is applied. From format version 4 on it covers only the head of a long entry, which holds the
 * entry's own checksums. So a writer never reads such a payload, and a reader reads it once. Not thread safe.
 */
final class RecordChecksum {
    /** Entries up to this frame length are covered whole, because one pass over many costs less than a pass over each. Part of the format. */
    static final int LONGEST_COVERED = 512;

    /** What is covered of a longer entry: its header, and that of a batch. */
    private static final int HEAD_LENGTH = EntryFrame.HEADER_LENGTH + CommandBatch.HEADER_LENGTH;

    private static final int FIRST_ENTRY = RecordView.HEADER_LENGTH + EntriesRecordDecoder.BLOCK_LENGTH;

    private final Checksum checksum = new Checksum();
    private final EntryFrame entry = new EntryFrame();
    private boolean areEntriesIntact;

    /** For a writer, whose entries have right checksums. The record has {@code length} bytes before its trailer. */
    int compute(DirectBuffer buffer, int offset, int length) {
        return walk(buffer, offset, offset + length, false);
    }

    /** For a reader: also verifies what the result does not cover, see {@link #areEntriesIntact}. */
    int verify(DirectBuffer buffer, int offset, int length) {
        return walk(buffer, offset, offset + length, true);
    }

    /** Whether the last {@link #verify} found the long entries intact. */
    boolean areEntriesIntact() {
        return areEntriesIntact;
    }

    private int walk(DirectBuffer buffer, int offset, int end, boolean verifies) {
        areEntriesIntact = true;
        int crc = 0;
        int from = offset + RecordView.CHECKED_FROM;
        int at = skipsPayloads(buffer, offset) ? offset + FIRST_ENTRY : end;
        while (end - at > LONGEST_COVERED) {
            int frameLength = buffer.getInt(at + EntryDecoder.frameLengthEncodingOffset(), EntryDecoder.BYTE_ORDER);
            if (frameLength < EntryFrame.HEADER_LENGTH || frameLength > end - at) {
                areEntriesIntact = false;
                break;
            }
            if (frameLength > LONGEST_COVERED) {
                crc = checksum.of(crc, buffer, from, at + HEAD_LENGTH - from);
                from = at + frameLength;
                areEntriesIntact &= !verifies || entry.wrap(buffer, at).isValid(frameLength, checksum);
            }
            at += frameLength;
        }
        return from == end ? crc : checksum.of(crc, buffer, from, end - from);
    }

    private static boolean skipsPayloads(DirectBuffer buffer, int offset) {
        return buffer.getByte(offset + RecordHeaderDecoder.formatVersionEncodingOffset()) == RecordView.FORMAT_VERSION
                && buffer.getByte(offset + RecordHeaderDecoder.recordTypeEncodingOffset())
                        == RecordType.ENTRIES.value();
    }
}
