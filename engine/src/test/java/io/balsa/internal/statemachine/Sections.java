package io.balsa.internal.statemachine;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Parts of a snapshot as arrays. */
final class Sections {
    private Sections() {}

    static byte[] bytesOf(Consumer<SectionOutput> writer) {
        SectionOutput section = new SectionOutput();
        writer.accept(section);
        return bytesOf(section);
    }

    static byte[] bytesOf(SectionOutput section) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            section.writeTo(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    static @Nullable Sessions sessionsIn(byte[] bytes) {
        try {
            return Sessions.of(new ByteArrayInputStream(bytes), _ -> {});
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
