package io.balsa.typed;

import io.balsa.api.StateSnapshot;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/** Takes the snapshots and hashes of a {@link TypedStateMachine}. */
final class StateKeeper<S> {
    private final Codec<S> codec;

    StateKeeper(Codec<S> codec, S initialState) {
        this.codec = codec;
        codec.encode(initialState); // fails now instead of at the first snapshot
    }

    /** A checksum of the encoded state; never 0. */
    long checksum(S state) {
        CRC32C checksum = new CRC32C();
        try {
            codec.write(state, new CheckedOutputStream(OutputStream.nullOutputStream(), checksum));
        } catch (IOException e) {
            throw new UncheckedIOException("the state cannot be encoded", e);
        }
        return checksum.getValue() + 1;
    }

    /** @param format writes this snapshot and reads it back, on any thread */
    StateSnapshot snapshot(S state, @Nullable S copy, Codec<S> format) {
        if (copy != null) {
            return out -> format.write(copy, out);
        }
        // Only the encoding happens on the event loop; another thread waits for the disk.
        try {
            byte[] bytes = format.encode(state);
            return out -> out.write(bytes);
        } catch (RuntimeException e) {
            return _ -> {
                throw new IOException("the state cannot be encoded: " + e.getMessage(), e);
            };
        }
    }
}
