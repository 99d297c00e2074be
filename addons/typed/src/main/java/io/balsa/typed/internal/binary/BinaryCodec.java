package io.balsa.typed.internal.binary;

import io.balsa.api.ResultWriter;
import io.balsa.typed.internal.model.DeclaredType;
import io.balsa.typed.internal.model.DeclaredTypes;
import io.balsa.typed.internal.schema.Limits;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Converts the values of one type to the binary format and back. Thread safe.
 *
 * @param <T> the type of the values
 */
public final class BinaryCodec<T> {
    private final Coder root;
    private final Purpose purpose;
    private final Class<T> type;
    private volatile @Nullable Set<Class<?>> plainTypes;

    /** @throws IllegalArgumentException if the type is not supported */
    public BinaryCodec(Class<T> type, Purpose purpose) {
        this(type, purpose, new Coders(true, purpose == Purpose.REPLY));
    }

    /** Writes sorted collections in their natural order whatever their comparator, as release 0.3.0 did. */
    public static <T> BinaryCodec<T> ofResortedReplies(Class<T> type) {
        return new BinaryCodec<>(type, Purpose.REPLY, new Coders(false, false));
    }

    /** Writes sorted collections in their own order but without marks, as release 0.4.0 did. */
    public static <T> BinaryCodec<T> ofUnmarkedReplies(Class<T> type) {
        return new BinaryCodec<>(type, Purpose.REPLY, new Coders());
    }

    private BinaryCodec(Class<T> type, Purpose purpose, Coders coders) {
        DeclaredTypes.of(type, purpose == Purpose.STATE);
        this.root = coders.of(DeclaredType.of(type));
        this.purpose = purpose;
        this.type = type;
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

    /** The classes that {@link #tryEncode} takes without running the application's code. The first call reads class files. */
    public Set<Class<?>> plainTypes() {
        Set<Class<?>> types = plainTypes;
        if (types == null) {
            types = PlainData.within(type);
            plainTypes = types;
        }
        return types;
    }

    /**
     * Writes a value in place. May overwrite further bytes before the limit. If the value is not {@linkplain PlainData plain}, its class
     * leaves {@link #plainTypes}, because the next one is probably built in the same way.
     *
     * @return its length, or -1 if room is short, the value is not plain, or {@link #encode} would throw
     */
    public int tryEncode(T value, byte[] target, int offset, int limit) {
        Output.Buffered out = new Output.Buffered(purpose, target, offset, limit);
        try {
            write(value, out);
            return out.position() - offset;
        } catch (PlainData.NotPlainException e) {
            // A race only costs another attempt.
            Set<Class<?>> others = new HashSet<>(plainTypes());
            others.remove(value.getClass());
            plainTypes = Set.copyOf(others);
            return -1;
        } catch (RuntimeException e) {
            return -1;
        }
    }

    /** As {@link #write(Object, ResultWriter)}, without allocation. */
    public void write(T value, ResultWriter result, Flyweights reused) {
        write(value, reused.output(result));
    }

    /** Writes a reply in place. */
    public void write(T value, ResultWriter result) {
        write(value, new Output.ToResult(result));
    }

    public void write(T value, OutputStream stream) throws IOException {
        write(value, stream, false);
    }

    /** @param allowsPages whether the large tables of a state are written as their pages, so that equal states may have different bytes */
    public void write(T value, OutputStream stream, boolean allowsPages) throws IOException {
        try {
            Output.Buffered out = new Output.Buffered(purpose, stream);
            out.allowsPages = allowsPages;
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
        return decode(new Input(bytes, offset, length, purpose, limits));
    }

    /** As {@link #decode(DirectBuffer, int, int, Limits)}, and allocates only the value. */
    public T decode(DirectBuffer bytes, int offset, int length, Limits limits, Flyweights reused) {
        return decode(reused.input(bytes, offset, length, purpose, limits));
    }

    /** Reads a reply or event, and refuses the components that its type neither has nor has removed. */
    public T decodeWhole(DirectBuffer bytes, int offset, int length) {
        Input in = new Input(bytes, offset, length, purpose, Limits.STORED);
        in.mustBeWhole = true;
        return decode(in);
    }

    private T decode(Input in) {
        try {
            return read(in);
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

    @SuppressWarnings({"unchecked", "NullAway"}) // a reply is null if the state machine returned that
    private T read(Input in) {
        in.expect(Tags.MARKER);
        Object value = purpose == Purpose.REPLY ? root.readNullable(in) : root.read(in);
        in.expectEnd();
        return (T) value;
    }

    private static IOException checked(RuntimeException e) {
        return e instanceof UncheckedIOException io && io.getCause() != null
                ? io.getCause()
                : new IOException(e.getMessage(), e);
    }
}
