package io.balsa.typed;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * Converts the values of one type to bytes and back. Implement it to replace the binary codec and {@link JacksonCodecs}.
 *
 * <p>A codec must be thread safe and deterministic. Every replica must accept the same bytes and decode them to the same value, and must
 * encode a value to the same bytes, because replicas compare their results. Decoded bytes come from clients: never load or instantiate a
 * class because the bytes name it.
 *
 * @param <T> the type of the values
 */
public interface Codec<T> {
    /** Writes a value. Does not close the stream. */
    void write(T value, OutputStream out) throws IOException;

    /**
     * Reads a value that fills the whole stream. Does not close the stream.
     *
     * @throws IOException if the stream throws it, or the bytes are not a value of this type; an unchecked exception also means the latter
     */
    T read(InputStream in) throws IOException;

    /**
     * As {@link #write}, to an array.
     *
     * @throws IllegalArgumentException if the value cannot be encoded
     */
    default byte[] encode(T value) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            write(value, out);
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        return out.toByteArray();
    }

    /**
     * As {@link #read}, from a part of an array.
     *
     * @throws IllegalArgumentException if the bytes are not a value of this type
     */
    default T decode(byte[] bytes, int offset, int length) {
        try {
            return read(new ByteArrayInputStream(bytes, offset, length));
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** What a codec is for, which decides how strict it should be. */
    enum Use {
        /** Commands and queries. They are untrusted input: reject anything unknown, missing or null. */
        REQUEST,
        /** Results and messages. An older client may read them: skip what is unknown. The codec gets null if the state machine replies with it. */
        REPLY,
        /** Snapshots. The state that is read must behave exactly like the one that was written, including its iteration order. */
        STATE
    }

    /** Creates the codecs of a {@link Protocol}. */
    interface Factory {
        /**
         * Creates the codec of a type.
         *
         * @throws IllegalArgumentException if the type is not supported
         */
        <T> Codec<T> create(Class<T> type, Use use);
    }
}
