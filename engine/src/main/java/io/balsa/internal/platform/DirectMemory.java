package io.balsa.internal.platform;

import io.balsa.config.BalsaConfig;
import io.balsa.spi.CarrierSafeLogger;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import org.agrona.UnsafeApi;

/** Checks that the JVM has the off-heap memory that a node needs, and allocates it. */
public final class DirectMemory {
    /** For the buffers of journal and transport. */
    private static final long REST_BYTES = 4 << 20;

    private static final int MIB_BITS = 20;
    private static final int MADV_DONTNEED = 4;

    /** Less is not worth binding a system call. */
    private static final int MIN_DISCARDED_BYTES = 1 << 20;

    private DirectMemory() {}

    /** @throws IllegalStateException when there can never be enough; the message says what to do */
    public static void check(BalsaConfig config) {
        check(config, limitBytes());
    }

    static void check(BalsaConfig config, long limitBytes) {
        long neededBytes = config.raft().tailBytes() + REST_BYTES;
        if (neededBytes > limitBytes) {
            throw new IllegalStateException("the node takes " + mib(neededBytes)
                    + " MiB of direct memory, and this JVM has no more than " + mib(limitBytes)
                    + " MiB: start it with -XX:MaxDirectMemorySize=" + mib(neededBytes)
                    + "m or more (the default is the value of -Xmx), or lower balsa.raft.tail-bytes");
        }
    }

    /** What to say when memory was not found while a node started. */
    public static IllegalStateException notFound(OutOfMemoryError e) {
        return new IllegalStateException(
                "there is not enough memory to start the node (" + e.getMessage()
                        + "): give the JVM more with -Xmx or -XX:MaxDirectMemorySize, or lower balsa.raft.tail-bytes",
                e);
    }

    private static long limitBytes() {
        try {
            // Public in a package that every node needs opened; its management bean costs the start some 100 ms.
            return (long) Class.forName("jdk.internal.misc.VM")
                    .getMethod("maxDirectMemory")
                    .invoke(null);
        } catch (ReflectiveOperationException e) {
            return Long.MAX_VALUE;
        }
    }

    private static long mib(long bytes) {
        return bytes + (1 << MIB_BITS) - 1 >> MIB_BITS;
    }

    /**
     * Unlike {@link ByteBuffer#allocateDirect} this writes no zeros, so the system need not find every page at once. For the log's tail that
     * would take longer than most of a node's start.
     *
     * @return a buffer that is freed when nobody can reach it; what it holds is not defined
     * @throws OutOfMemoryError when the system has not so much
     */
    @SuppressWarnings("restricted") // native access is granted in jvm.args
    public static ByteBuffer allocateUntouched(int bytes) {
        if (!DirectMemory.class.getModule().isNativeAccessEnabled()) {
            return ByteBuffer.allocateDirect(bytes);
        }
        long address = UnsafeApi.allocateMemory(bytes);
        return MemorySegment.ofAddress(address)
                .reinterpret(bytes, Arena.ofAuto(), memory -> UnsafeApi.freeMemory(address))
                .asByteBuffer();
    }

    /**
     * On Linux, returns the pages of a direct buffer to the system, without waiting for the garbage collector. Its content is lost. Its addresses stay
     * valid, so an application that has wrongly kept a view of it cannot crash the JVM.
     */
    public static void discard(ByteBuffer buffer) {
        if (buffer.capacity() < MIN_DISCARDED_BYTES
                || !"Linux".equals(System.getProperty("os.name"))
                || !DirectMemory.class.getModule().isNativeAccessEnabled()) {
            return;
        }
        MemorySegment all = MemorySegment.ofBuffer(buffer.duplicate().clear());
        long page = UnsafeApi.pageSize();
        long skipped = -all.address() & (page - 1);
        if (dropPages(all.asSlice(skipped, (all.byteSize() - skipped) & -page)) != 0) {
            new CarrierSafeLogger(DirectMemory.class.getName())
                    .log(
                            System.Logger.Level.INFO,
                            "madvise was refused, so the garbage collector frees the log's tail");
        }
    }

    @SuppressWarnings("restricted") // the caller has checked for native access
    private static int dropPages(MemorySegment pages) {
        Linker linker = Linker.nativeLinker();
        MethodHandle madvise = linker.downcallHandle(
                linker.defaultLookup().findOrThrow("madvise"),
                FunctionDescriptor.of(
                        ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_LONG, ValueLayout.JAVA_INT));
        try {
            return (int) madvise.invokeExact(pages, pages.byteSize(), MADV_DONTNEED);
        } catch (Throwable e) {
            throw new IllegalStateException("madvise could not be called", e);
        }
    }
}
