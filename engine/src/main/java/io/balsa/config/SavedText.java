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
    /** Continues the name of a file's value that {@link #isUndecoded}. */
    public static final String WRONG_ENCODING = "was not saved as UTF-8; save the file as UTF-8";

    /** The same for an argument, a system property or an environment variable, which the JVM decodes by its locale. */
    public static final String WRONG_LOCALE =
            "is not valid in the encoding of this process's locale; write it in UTF-8, and set LC_ALL=C.UTF-8";

    private SavedText() {}

    /** Whether a decoder has replaced some of its bytes, so that it is not the text that was meant. */
    public static boolean isUndecoded(String text) {
        return text.indexOf('\uFFFD') >= 0;
    }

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
