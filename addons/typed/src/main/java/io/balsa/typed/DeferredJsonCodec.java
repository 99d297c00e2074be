package io.balsa.typed;

import io.balsa.typed.internal.schema.Schema;
import io.balsa.typed.internal.state.PartReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The JSON codec of a binary protocol, created at its first use, because a client of such a protocol rarely needs Jackson. A state machine
 * {@linkplain #load loads} it at once. Thread safe.
 */
final class DeferredJsonCodec<T> implements ValidatingCodec<T> {
    private final Class<T> type;
    private final Use use;
    private volatile @Nullable ValidatingCodec<T> created;

    DeferredJsonCodec(Class<T> type, Use use) {
        this.type = type;
        this.use = use;
    }

    /** Threads that race create equivalent codecs. */
    ValidatingCodec<T> load() {
        ValidatingCodec<T> codec = created;
        if (codec == null) {
            codec = (ValidatingCodec<T>)
                    JacksonDependency.link(() -> JacksonCodecs.json().create(type, use));
            created = codec;
        }
        return codec;
    }

    @Override
    public String format() {
        return Schema.JSON;
    }

    @Override
    public void validate(Schema schema, Schema.Root root, byte[] bytes) {
        load().validate(schema, root, bytes);
    }

    @Override
    public T decodeValidated(byte[] bytes) {
        return load().decodeValidated(bytes);
    }

    @Override
    public T decodeWhole(byte[] bytes) {
        return load().decodeWhole(bytes);
    }

    @Override
    public byte[] encodeUnmarked(T reply) {
        return load().encodeUnmarked(reply);
    }

    @Override
    public PartReader partReader(InputStream in) {
        return load().partReader(in);
    }

    @Override
    public void write(T value, OutputStream out) throws IOException {
        load().write(value, out);
    }

    @Override
    public T read(InputStream in) throws IOException {
        return load().read(in);
    }

    @Override
    public T decode(byte[] bytes, int offset, int length) {
        return load().decode(bytes, offset, length);
    }
}
