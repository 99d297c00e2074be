package io.balsa.internal.platform;

import io.balsa.spi.CarrierSafeLogger;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.VarHandle;

/** Pins a platform thread to one processor, on Linux: {@code sched_setaffinity(2)}. */
public final class CpuPin {
    private static final int MASK_BYTES = 512;
    private static final int THIS_THREAD = 0;
    private static final int NO_SUCH_THREAD = 3;
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.platform.CpuPin");

    private CpuPin() {}

    /**
     * Pins the present thread. Threads that it starts are not.
     *
     * @throws IllegalStateException when the system does not let it; the message says why
     */
    public static void pinCurrentThread(int cpu) {
        if (!System.getProperty("os.name").equals("Linux")) {
            throw new IllegalStateException("balsa.loop.cpu = " + cpu + " works on Linux only, and this is "
                    + System.getProperty("os.name") + ": set it to -1");
        }
        InheritedPins.expect(cpu);
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment mask = newMask(arena);
            mask.set(ValueLayout.JAVA_BYTE, cpu / 8, (byte) (1 << cpu % 8));
            int error = call("sched_setaffinity", THIS_THREAD, mask);
            if (error != 0) {
                throw new IllegalStateException(
                        "balsa.loop.cpu = " + cpu + ": sched_setaffinity failed with errno " + error
                                + ". Name a processor that this process may use (see: taskset -p PID), or set it to"
                                + " -1");
            }
        }
    }

    static MemorySegment newMask(Arena arena) {
        return arena.allocate(MASK_BYTES);
    }

    /** Fills a mask with the processors that the present thread may use. */
    static void read(MemorySegment mask) {
        callOrWarn("sched_getaffinity", THIS_THREAD, mask);
    }

    /** Lets a thread use the processors of a mask. One that has ended meanwhile needs none. */
    static void give(int thread, MemorySegment mask) {
        callOrWarn("sched_setaffinity", thread, mask);
    }

    private static void callOrWarn(String function, int thread, MemorySegment mask) {
        int error = call(function, thread, mask);
        if (error != 0 && error != NO_SUCH_THREAD) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    function + " failed with errno " + error
                            + ", so other threads may share the processor of balsa.loop.cpu");
        }
    }

    /** @return 0, or the error's number */
    @SuppressWarnings("restricted") // native access is among the flags of jvm.args
    private static int call(String function, int thread, MemorySegment mask) {
        Linker linker = Linker.nativeLinker();
        MethodHandle call = linker.downcallHandle(
                linker.defaultLookup().findOrThrow(function),
                FunctionDescriptor.of(
                        ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_LONG, ValueLayout.ADDRESS),
                Linker.Option.captureCallState("errno"));
        VarHandle errno = Linker.Option.captureStateLayout().varHandle(MemoryLayout.PathElement.groupElement("errno"));
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(Linker.Option.captureStateLayout());
            int result = (int) call.invokeExact(state, thread, (long) MASK_BYTES, mask);
            return result >= 0 ? 0 : (int) errno.get(state, 0L);
        } catch (Throwable e) {
            throw new IllegalStateException("could not call " + function, e);
        }
    }
}
