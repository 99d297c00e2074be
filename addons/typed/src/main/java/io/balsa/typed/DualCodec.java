package io.balsa.typed;

import io.balsa.api.Command.Returns;
import io.balsa.typed.internal.binary.BinaryCodec;
import io.balsa.typed.internal.binary.BinaryPartReader;
import io.balsa.typed.internal.binary.BinaryValidator;
import io.balsa.typed.internal.binary.Purpose;
import io.balsa.typed.internal.model.SortOrder;
import io.balsa.typed.internal.schema.Limits;
import io.balsa.typed.internal.schema.Schema;
import io.balsa.typed.internal.state.IterationOrder;
import io.balsa.typed.internal.state.Part;
import io.balsa.typed.internal.state.PartReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The codecs of one type: the binary one, that of a {@link Codec.Factory}, or both. The first byte of a value selects the one that reads it.
 */
final class DualCodec<T> implements Codec<T> {
    final Class<T> type;
    final boolean writesBinary;

    private final @Nullable BinaryCodec<T> binary;
    private final @Nullable Codec<T> other;
    private final @Nullable String otherFormat;
    /** Of a state; 1 for any other value. */
    private final int revision;
    /** Null unless the values are requests with sorted collections that Jackson writes, which does not see the declared types. */
    private final @Nullable Part sortedRequest;

    /** @param factory null for a binary protocol without Jackson */
    DualCodec(Class<T> type, Use use, @Nullable Factory factory, boolean writesBinary) {
        this(type, use, factory, writesBinary, 1);
    }

    DualCodec(Class<T> type, Use use, @Nullable Factory factory, boolean writesBinary, int revision) {
        this.revision = revision;
        this.type = type;
        this.writesBinary = writesBinary;
        this.other = factory == null ? null : factory.create(type, use);
        this.otherFormat = other instanceof ValidatingCodec<T> codec ? codec.format() : null;
        Purpose purpose = Purpose.valueOf(use.name());
        if (writesBinary) {
            this.binary = new BinaryCodec<>(type, purpose);
        } else {
            this.binary = Schema.JSON.equals(otherFormat) ? binaryIfPossible(type, purpose) : null;
        }
        this.sortedRequest =
                use == Use.REQUEST && otherFormat != null && SortOrder.occursIn(type) ? Part.of(type) : null;
    }

    /** An application that uses JSON must start even if its types do not suit the binary codec. */
    private static <T> @Nullable BinaryCodec<T> binaryIfPossible(Class<T> type, Purpose purpose) {
        try {
            return new BinaryCodec<>(type, purpose);
        } catch (IllegalArgumentException unsupported) {
            return null;
        }
    }

    /** False for an application's own codec, whose types may be any. */
    boolean isBuiltIn() {
        return other == null || other instanceof ValidatingCodec;
    }

    /** Reads what {@link #write} wrote, piece by piece. Only for a built-in codec. */
    PartReader partReader(InputStream stored) throws IOException {
        InputStream in = afterHeader(stored);
        return writesBinary ? new BinaryPartReader(type, in) : ((ValidatingCodec<T>) other()).partReader(in);
    }

    void loadJson() {
        if (other instanceof DeferredJsonCodec<T> deferred) {
            deferred.load();
        }
    }

    boolean hasBinary() {
        return binary != null;
    }

    /** Null without Jackson, and for an application's own codec. */
    @Nullable
    String otherFormat() {
        return otherFormat;
    }

    BinaryCodec<T> binary() {
        if (binary == null) {
            throw new IllegalArgumentException("this protocol does not support the binary format");
        }
        return binary;
    }

    Codec<T> other() {
        if (other == null) {
            throw new IllegalArgumentException(
                    "the bytes are not in the binary format; to read JSON, " + JacksonDependency.ADVICE);
        }
        return other;
    }

    boolean isBinary(DirectBuffer bytes, int offset, int length) {
        return binary != null && BinaryCodec.isBinary(bytes, offset, length);
    }

    @Override
    public void write(T value, OutputStream out) throws IOException {
        write(value, out, false);
    }

    /** @param allowsPages whether the binary codec writes large tables as their pages */
    void write(T value, OutputStream out, boolean allowsPages) throws IOException {
        RevisionHeader.write(revision, out);
        if (writesBinary) {
            binary().write(value, out, allowsPages);
        } else {
            other().write(value, out);
        }
    }

    @Override
    public T read(InputStream in) throws IOException {
        return readValue(afterHeader(in));
    }

    private InputStream afterHeader(InputStream stored) throws IOException {
        return revision == 1 ? stored : RevisionHeader.read(stored).rest();
    }

    /** Reads what follows the {@link RevisionHeader}. */
    T readValue(InputStream in) throws IOException {
        if (binary == null) {
            return other().read(in);
        }
        PushbackInputStream whole = new PushbackInputStream(in);
        int first = whole.read();
        if (first >= 0) {
            whole.unread(first);
        }
        return BinaryCodec.isMarker(first) ? binary.read(whole) : other().read(whole);
    }

    @Override
    public byte[] encode(T value) {
        return revision == 1 ? encode(value, writesBinary) : Codec.super.encode(value);
    }

    byte[] encode(T value, boolean asBinary) {
        byte[] bytes = asBinary ? binary().encode(value) : other().encode(value);
        if (!asBinary && sortedRequest != null) {
            IterationOrder.requireNatural(sortedRequest, value); // after the encoder, which limits the depth
        }
        return bytes;
    }

    @Override
    public T decode(byte[] bytes, int offset, int length) {
        return binary != null && length > 0 && BinaryCodec.isMarker(bytes[offset] & 0xFF)
                ? binary.decode(new UnsafeBuffer(bytes), offset, length, Limits.STORED)
                : other().decode(bytes, offset, length);
    }

    /** Decodes a command or query within the limits of a schema. Throws an unchecked exception to reject it. */
    T decode(Schema schema, Schema.Root root, DirectBuffer bytes, int offset, int length) {
        if (isBinary(bytes, offset, length)) {
            return binary().decode(bytes, offset, length, schema.limits());
        }
        ValidatingCodec<T> codec = (ValidatingCodec<T>) other();
        byte[] copy = copy(bytes, offset, length);
        codec.validate(schema, root, copy);
        return codec.decodeValidated(copy);
    }

    /** Decodes with the factory's codec alone. */
    T decodeWithoutSchema(DirectBuffer bytes, int offset, int length) {
        return other().decode(copy(bytes, offset, length), 0, length);
    }

    /** Whether a command fits a schema, which need not be that of this type. */
    boolean fits(Schema schema, DirectBuffer bytes, int offset, int length) {
        return mismatch(schema, Schema.Root.COMMANDS, bytes, offset, length) == null;
    }

    /** Why a command or query does not fit a schema; null if it does. */
    @Nullable
    String mismatch(Schema schema, Schema.Root root, DirectBuffer bytes, int offset, int length) {
        try {
            if (isBinary(bytes, offset, length)) {
                BinaryValidator.validate(schema, root, bytes, offset, length);
            } else {
                ((ValidatingCodec<T>) other()).validate(schema, root, copy(bytes, offset, length));
            }
            return null;
        } catch (RuntimeException mismatch) {
            return describe(mismatch);
        }
    }

    /** The compiler cannot check that a call which declares its reply belongs to this protocol. */
    void requireType(@Nullable Object call) {
        if (!type.isInstance(call) && call instanceof Returns<?>) {
            throw new IllegalArgumentException(call.getClass().getName() + " is not a " + type.getName()
                    + ": pass a command of this protocol to execute, and a query to ask");
        }
    }

    static String describe(RuntimeException failure) {
        return failure.getMessage() instanceof String message ? message : failure.toString();
    }

    static byte[] copy(DirectBuffer buffer, int offset, int length) {
        byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        return bytes;
    }
}
