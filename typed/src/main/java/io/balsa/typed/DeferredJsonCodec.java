package io.balsa.typed;

import io.balsa.spi.CarrierSafeLogger;
import io.balsa.typed.internal.schema.Schema;
import io.balsa.typed.internal.state.PartReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The JSON codec of a binary protocol, created in the background or at its first use. Most such protocols never meet JSON, and loading Jackson would be the longest
 * step of their start. Thread safe.
 */
final class DeferredJsonCodec<T> implements ValidatingCodec<T> {
    private final Class<T> type;
    private final Use use;
    private volatile @Nullable ValidatingCodec<T> created;

    DeferredJsonCodec(Class<T> type, Use use) {
        this.type = type;
        this.use = use;
    }

    /** Otherwise the first JSON request would stall the event loop for about an election timeout. */
    static void loadInBackground(Runnable loader) {
        Thread.ofPlatform()
                .daemon()
                .name("balsa-json-preload")
                .uncaughtExceptionHandler((_, failure) -> new CarrierSafeLogger("io.balsa.typed")
                        .log(
                                System.Logger.Level.ERROR,
                                "this node cannot read JSON; check that the Jackson jars are of one version, or remove"
                                        + " them",
                                failure))
                .start(loader);
    }

    /** Threads that race create equivalent codecs. */
    ValidatingCodec<T> load() {
        ValidatingCodec<T> codec = created;
        if (codec == null) {
            codec = (ValidatingCodec<T>) JacksonCodecs.json().create(type, use);
            created = codec;
        }
        return codec;
    }

    @Override
    public String format() {
        return Schema.JSON;
    }

    /** Needs only a parser, so that a malformed request does not make the event loop load the rest. */
    @Override
    public void validate(Schema schema, Schema.Root root, byte[] bytes) {
        JacksonCodecs.validateJson(schema, root, bytes);
    }

    @Override
    public T decodeValidated(byte[] bytes) {
        return load().decodeValidated(bytes);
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
