package io.balsa.transport.aeron;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.FileDescriptor;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.lang.reflect.Field;
import org.jspecify.annotations.Nullable;

/** The system call {@code posix_fallocate}: a file has room for all its bytes, and nobody has written them. */
final class ReservedSpace {
    /** {@code ENOSPC} of Linux. */
    private static final int NO_SPACE = 28;

    private static final @Nullable Field DESCRIPTOR = descriptor();

    private ReservedSpace() {}

    /** Apart, because a JVM that has just started takes some 100 ms to bind it. */
    private static final class Bound {
        /** Null where the flags of the JVM do not let us. */
        static final @Nullable MethodHandle FALLOCATE = fallocate();
    }

    /** Whether the operating system and the flags of the JVM seem to let us. Takes no time. */
    static boolean isOffered() {
        return DESCRIPTOR != null && System.getProperty("os.name").startsWith("Linux");
    }

    /**
     * Reserves room for a part of a file.
     *
     * @return false where that is not possible: the file may still have holes
     * @throws IOException when there is no room
     */
    static boolean reserve(RandomAccessFile file, long offset, long length) throws IOException {
        MethodHandle call = isOffered() ? Bound.FALLOCATE : null;
        if (call == null || DESCRIPTOR == null) {
            return false;
        }
        try {
            int error = (int) call.invokeExact(DESCRIPTOR.getInt(file.getFD()), offset, length);
            if (error == NO_SPACE) {
                throw new IOException("no space left on the device");
            }
            // A signal may interrupt it, and some file systems do not have it.
            return error == 0;
        } catch (IOException e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("posix_fallocate", e);
        }
    }

    @SuppressWarnings("restricted") // native access is granted in jvm.args; without it this is null
    private static @Nullable MethodHandle fallocate() {
        try {
            Linker linker = Linker.nativeLinker();
            return linker.downcallHandle(
                    linker.defaultLookup().findOrThrow("posix_fallocate"),
                    FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG));
        } catch (RuntimeException e) {
            return null;
        }
    }

    private static @Nullable Field descriptor() {
        try {
            Field field = FileDescriptor.class.getDeclaredField("fd");
            field.setAccessible(true);
            return field;
        } catch (ReflectiveOperationException | RuntimeException e) {
            return null;
        }
    }
}
