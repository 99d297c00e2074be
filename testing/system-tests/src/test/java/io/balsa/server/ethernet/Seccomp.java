package io.balsa.server.ethernet;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/** A seccomp filter for this process, as a container runtime or systemd would install. Linux on x86-64 or AArch64. */
final class Seccomp {
    private static final boolean IS_X86 = System.getProperty("os.arch").equals("amd64");
    private static final long SECCOMP = IS_X86 ? 317 : 277;
    private static final int RECVMMSG = IS_X86 ? 299 : 243;
    private static final int SENDMMSG = IS_X86 ? 307 : 269;
    private static final long SET_MODE_FILTER = 1;
    private static final long ALL_THREADS = 1;

    private static final int LOAD = 0x20;
    private static final int JUMP_IF_EQUAL = 0x15;
    private static final int RETURN = 0x06;
    private static final int ALLOW = 0x7fff_0000;
    private static final int FAIL_WITH_EPERM = 0x0005_0001;

    private Seccomp() {}

    /** Needs root. Returns whether the filter is installed. */
    @SuppressWarnings("restricted")
    static boolean refuseCallsForManyDatagrams() {
        long[] filter = {
            instruction(LOAD, 0, 0),
            instruction(JUMP_IF_EQUAL, 2, RECVMMSG),
            instruction(JUMP_IF_EQUAL, 1, SENDMMSG),
            instruction(RETURN, 0, ALLOW),
            instruction(RETURN, 0, FAIL_WITH_EPERM)
        };
        Linker linker = Linker.nativeLinker();
        MethodHandle syscall = linker.downcallHandle(
                linker.defaultLookup().findOrThrow("syscall"),
                FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, ADDRESS),
                Linker.Option.firstVariadicArg(1));
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment program = arena.allocateFrom(
                    JAVA_LONG,
                    filter.length,
                    arena.allocateFrom(JAVA_LONG, filter).address());
            return (long) syscall.invokeExact(SECCOMP, SET_MODE_FILTER, ALL_THREADS, program) == 0;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    private static long instruction(long code, long skipIfTrue, long operand) {
        return code | (skipIfTrue << 16) | (operand << 32);
    }
}
