package io.balsa.journal.errors;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.Charset;
import org.jspecify.annotations.Nullable;

/**
 * The error numbers by which the journal decides. Java passes on only the C library's description of a number, in the language of the process.
 * So on Linux that library is asked for its description too.
 */
public enum SystemError {
    EIO(5, "Input/output error"),
    EMFILE(24, "Too many open files"),
    ENOSPC(28, "No space left"),
    /** The C libraries differ in how its description begins. */
    EDQUOT(122, "uota exceeded");

    private static final int MAX_DESCRIPTION_BYTES = 1024;

    private final int number;
    private final String english;

    SystemError(int number, String english) {
        this.number = number;
        this.english = english;
    }

    /** Whether the operating system has reported this error. */
    public boolean isCauseOf(IOException failure) {
        String message = String.valueOf(failure.getMessage());
        if (message.contains(english)) {
            return true;
        }
        String translated = translate();
        return translated != null && message.contains(translated);
    }

    @SuppressWarnings("restricted") // only where native access is granted
    private @Nullable String translate() {
        if (!SystemError.class.getModule().isNativeAccessEnabled()
                || !System.getProperty("os.name").startsWith("Linux")) {
            return null;
        }
        try {
            MemorySegment text = (MemorySegment) Strerror.CALL.invokeExact(number);
            return Strerror.decode(text.reinterpret(MAX_DESCRIPTION_BYTES));
        } catch (Throwable unknown) {
            // The caller is handling another failure, which it then reports as it is.
            return null;
        }
    }

    /** A class of its own, so that the call is linked on first use. */
    private static final class Strerror {
        private static final Charset CHARSET = Charset.forName(System.getProperty("native.encoding"));

        @SuppressWarnings("restricted")
        static final MethodHandle CALL = Linker.nativeLinker()
                .downcallHandle(
                        Linker.nativeLinker().defaultLookup().findOrThrow("strerror"),
                        FunctionDescriptor.of(ADDRESS, JAVA_INT));

        /** {@link MemorySegment#getString} takes only the standard character sets. */
        static String decode(MemorySegment text) {
            int length = 0;
            while (text.get(JAVA_BYTE, length) != 0) {
                length++;
            }
            return new String(text.asSlice(0, length).toArray(JAVA_BYTE), CHARSET);
        }
    }
}
