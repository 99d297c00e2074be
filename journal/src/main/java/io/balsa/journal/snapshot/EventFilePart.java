package io.balsa.journal.snapshot;

import io.balsa.codec.FeedEventDecoder;
import io.balsa.codec.StoredEventDecoder;
import io.balsa.spi.EventStore.Place;
import io.balsa.spi.EventStore.Span;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A stretch of a long file of events, which is read as if it were a file of its own.
 *
 * @param offset among the file's events
 * @param checksum CRC32C of its events
 */
record EventFilePart(Span file, Span span, int offset, long checksum) {
    /** A part ends with the event that reaches this length. */
    static final int LENGTH = 960 * 1024;

    private static final int EVENT_HEADER = StoredEventDecoder.BLOCK_LENGTH + FeedEventDecoder.BLOCK_LENGTH;

    /** Reads all events of a file. @throws java.io.EOFException if the last is not whole */
    static List<EventFilePart> divide(Span file, InputStream events) throws IOException {
        List<EventFilePart> parts = new ArrayList<>();
        CRC32C checksum = new CRC32C();
        DataInputStream in = new DataInputStream(new CheckedInputStream(events, checksum));
        byte[] bytes = new byte[EVENT_HEADER];
        UnsafeBuffer header = new UnsafeBuffer(bytes);
        StoredEventDecoder stored = new StoredEventDecoder()
                .wrap(header, 0, StoredEventDecoder.BLOCK_LENGTH, StoredEventDecoder.SCHEMA_VERSION);
        FeedEventDecoder event = new FeedEventDecoder()
                .wrap(
                        header,
                        StoredEventDecoder.BLOCK_LENGTH,
                        FeedEventDecoder.BLOCK_LENGTH,
                        FeedEventDecoder.SCHEMA_VERSION);
        Place from = file.from();
        for (int start = 0, at = 0; at < file.length(); ) {
            in.readFully(bytes);
            in.skipNBytes(event.ownerLength());
            at += EVENT_HEADER + Math.max(0, event.ownerLength());
            if (at - start >= LENGTH || at == file.length()) {
                Place to = at == file.length() ? file.to() : new Place(stored.index(), stored.number());
                parts.add(new EventFilePart(file, new Span(from, to, at - start), start, checksum.getValue()));
                checksum.reset();
                from = to;
                start = at;
            }
        }
        return parts;
    }

    boolean isLast() {
        return span.to().equals(file.to());
    }

    boolean matches(byte[] events) {
        CRC32C actual = new CRC32C();
        actual.update(events);
        return actual.getValue() == checksum;
    }
}
