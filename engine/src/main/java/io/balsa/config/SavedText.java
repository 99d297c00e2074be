package io.balsa.config;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import org.apache.commons.io.input.XmlStreamReader;

/**
 * Decodes the text files that users save: in the encoding of their byte order mark, and otherwise as UTF-8.
 *
 * @hidden Internal, not part of the API.
 */
public final class SavedText {
    private SavedText() {}

    /**
     * The text without its mark. Bytes that are not valid become U+FFFD, so that a comment in a legacy code page is harmless.
     *
     * @throws IllegalArgumentException for zero bytes, with a message that continues the file's name
     */
    @SuppressWarnings("deprecation") // an application may bring a Commons IO that has no builders yet
    public static String decode(byte[] file) {
        try (Reader reader = new XmlStreamReader(new ByteArrayInputStream(file))) {
            String text = reader.readAllAsString();
            if (text.indexOf(0) >= 0) {
                throw new IllegalArgumentException("has zero bytes, as text in UTF-16 does; save it as UTF-8");
            }
            return text;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
