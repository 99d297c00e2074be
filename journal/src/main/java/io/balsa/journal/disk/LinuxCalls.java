package io.balsa.journal.disk;

import java.io.FileDescriptor;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.lang.reflect.Field;
import org.jspecify.annotations.Nullable;

/** Links the system calls that make the journal faster on Linux. It works without them. */
public final class LinuxCalls {
    private LinuxCalls() {}

    /** As {@link #link}, but null unless native access is granted, as in jvm.args, so that the JVM does not warn. */
    public static @Nullable MethodHandle linkIfGranted(
            String name, FunctionDescriptor signature, Linker.Option... options) {
        return LinuxCalls.class.getModule().isNativeAccessEnabled() ? link(name, signature, options) : null;
    }

    /** Null on other systems, or if the C library lacks the function. Can take tens of milliseconds. */
    @SuppressWarnings("restricted")
    public static @Nullable MethodHandle link(String name, FunctionDescriptor signature, Linker.Option... options) {
        if (!System.getProperty("os.name").startsWith("Linux")) {
            return null;
        }
        try {
            Linker linker = Linker.nativeLinker();
            return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature, options);
        } catch (RuntimeException unsupported) {
            return null;
        }
    }

    public static int descriptorOf(RandomAccessFile file) throws IOException, ReflectiveOperationException {
        Field field = FileDescriptor.class.getDeclaredField("fd");
        field.setAccessible(true);
        return field.getInt(file.getFD());
    }
}
