package io.balsa.typed.internal.binary;

import io.balsa.api.ResultWriter;
import io.balsa.typed.internal.model.DeclaredType;
import io.balsa.typed.internal.model.DeclaredTypes;
import io.balsa.typed.internal.schema.Limits;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Converts the values of one type to the binary format and back. Thread safe.
 *
 * @param <T> the type of the values
 */
public final class BinaryCodec<T> {
    private final Coder root;
    private final Purpose purpose;

    /** @throws IllegalArgumentException if the type is not supported */
    public BinaryCodec(Class<T> type, Purpose purpose) {
        this(type, purpose, new Coders());
    }

    /** Writes sorted collections in their natural order whatever their comparator, as release 0.3.0 did. */
    public static <T> BinaryCodec<T> ofResortedReplies(Class<T> type) {
        return new BinaryCodec<>(type, Purpose.REPLY, new Coders(false));
    }

    private BinaryCodec(Class<T> type, Purpose purpose, Coders coders) {
        DeclaredTypes.of(type, purpose == Purpose.STATE);
        this.root = coders.of(DeclaredType.of(type));
        this.purpose = purpose;
    }

    /** Whether a value that starts with this unsigned byte is in the binary format. */
    public static boolean isMarker(int firstByte) {
        return firstByte == Tags.MARKER;
    }

    public static boolean isBinary(DirectBuffer bytes, int offset, int length) {
        return length > 0 && isMarker(bytes.getByte(offset) & 0xFF);
    }

    public byte[] encode(T value) {
        Output.Buffered out = new Output.Buffered(purpose, null);
        write(value, out);
        return out.toArray();
    }

    /** Writes a reply in place. */
    public void write(T value, ResultWriter result) {
        write(value, new Output.ToResult(result));
    }

    public void write(T value, OutputStream stream) throws IOException {
        try {
            Output.Buffered out = new Output.Buffered(purpose, stream);
            write(value, out);
            out.drain();
        } catch (RuntimeException e) {
            throw checked(e);
        }
    }

    public Encoder newEncoder() {
        return new Encoder();
    }

    /** Encodes one value after another into the same memory. One thread at a time. */
    public final class Encoder {
        private final Output.Buffered out = new Output.Buffered(purpose, null);
        private final DirectBuffer view = new UnsafeBuffer();

        /** The value fills the returned buffer, which is valid until the next call. */
        public DirectBuffer encode(T value) {
            out.clear();
            write(value, out);
            out.exposeTo(view);
            return view;
        }
    }

    private void write(T value, Output out) {
        out.putByte(Tags.MARKER);
        root.writeNullable(value, out);
    }

    /**
     * Reads a value in place.
     *
     * @throws IllegalArgumentException if the bytes are not a value of this type
     */
    public T decode(DirectBuffer bytes, int offset, int length, Limits limits) {
        try {
            return read(new Input(bytes, offset, length, purpose, limits));
        } catch (IllegalArgumentException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(e); // from a constructor
        }
    }

    /** Reads a state that fills the whole stream. */
    public T read(InputStream stream) throws IOException {
        try {
            return read(new Input(stream));
        } catch (RuntimeException e) {
            throw checked(e);
        }
    }

    @SuppressWarnings("unchecked")
    private T read(Input in) {
        in.expect(Tags.MARKER);
        Object value = root.read(in);
        in.expectEnd();
        return (T) value;
    }

    private static IOException checked(RuntimeException e) {
        return e instanceof UncheckedIOException io && io.getCause() != null
                ? io.getCause()
                : new IOException(e.getMessage(), e);
    }
}
