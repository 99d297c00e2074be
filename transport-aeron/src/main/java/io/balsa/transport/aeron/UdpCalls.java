package io.balsa.transport.aeron;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.channels.DatagramChannel;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Linux's system calls for many datagrams at once, and the layout of their arguments on 64-bit processors. Loading this class binds them, which
 * takes a new JVM some 100 ms. All sockets are non-blocking.
 */
final class UdpCalls {
    static final String REFUSED =
            "the operating system refuses sendmmsg or recvmmsg; allow both in the seccomp filter of this process";

    static final int SOL_UDP = 17;
    static final int UDP_SEGMENT = 103;
    static final int UDP_GRO = 104;

    // struct mmsghdr
    static final int NAME_AT = 0;
    static final int NAME_LENGTH_AT = 8;
    static final int VECTOR_AT = 16;
    static final int VECTOR_COUNT_AT = 24;
    static final int CONTROL_AT = 32;
    static final int CONTROL_LENGTH_AT = 40;
    static final int FLAGS_AT = 48;
    static final int LENGTH_AT = 56;
    static final int MESSAGE_BYTES = 64;

    // struct iovec
    static final int VECTOR_LENGTH_AT = 8;
    static final int VECTOR_BYTES = 16;

    // struct cmsghdr, with room for one number
    static final int CONTROL_LEVEL_AT = 8;
    static final int CONTROL_TYPE_AT = 12;
    static final int CONTROL_DATA_AT = 16;
    static final int CONTROL_BYTES = 24;

    private static final int REFUSALS_IN_A_ROW = 3;

    private static final long ERRNO_AT =
            Linker.Option.captureStateLayout().byteOffset(MemoryLayout.PathElement.groupElement("errno"));

    // These are null where the operating system or the flags of the JVM do not allow them.
    private static final @Nullable MethodHandle SEND =
            bind("sendmmsg", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_INT, JAVA_INT));
    private static final @Nullable MethodHandle SEND_WITH_ERRNO = bind(
            "sendmmsg",
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_INT, JAVA_INT),
            Linker.Option.captureCallState("errno"));
    private static final @Nullable MethodHandle RECEIVE =
            bind("recvmmsg", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_INT, JAVA_INT, JAVA_LONG));
    private static final @Nullable MethodHandle SET_OPTION =
            bind("setsockopt", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT));

    private UdpCalls() {}

    /** Why this process cannot send runs, or null if it can. */
    static @Nullable String obstacle() {
        if (!isKnownSystem()) {
            return "it needs Linux on x86-64 or AArch64";
        }
        try (DatagramChannel channel = DatagramChannel.open()) {
            int socket = Descriptors.of(channel);
            if (SEND == null || RECEIVE == null || SET_OPTION == null || socket == Descriptors.NONE) {
                return "the JVM lacks the flags of jvm.args";
            }
            // An older kernel would ignore the control message, and send a whole run as one datagram.
            return setOption(socket, UDP_SEGMENT, 0)
                    ? refusal(socket)
                    : "the kernel refuses UDP_SEGMENT, which came with Linux 4.18";
        } catch (IOException e) {
            return "no UDP socket can be opened: " + e.getMessage();
        }
    }

    /**
     * Tries both calls without any message, which needs no error number and so allocates nothing. Such a call fails only if it is not allowed, or
     * once for an ICMP message that the socket holds.
     *
     * @return null if both work
     */
    static @Nullable String refusal(int socket) {
        try {
            for (int i = 0; i < REFUSALS_IN_A_ROW; i++) {
                if ((int) requireNonNull(SEND).invokeExact(socket, 0L, 0, 0) == 0 && receive(socket, 0L, 0) == 0) {
                    return null;
                }
            }
            return REFUSED;
        } catch (Throwable e) {
            throw new IllegalStateException("sendmmsg", e);
        }
    }

    private static boolean isKnownSystem() {
        return System.getProperty("os.name").equals("Linux")
                && Set.of("amd64", "aarch64").contains(System.getProperty("os.arch"));
    }

    /** Lets the kernel join the datagrams of a sender. Only {@link RunReceiver} may read the socket afterwards. @return false before Linux 5.0 */
    static boolean acceptRuns(int socket) {
        return setOption(socket, UDP_GRO, 1);
    }

    /** Undoes {@link #acceptRuns} for datagrams that arrive from now on. */
    static void rejectRuns(int socket) {
        if (!setOption(socket, UDP_GRO, 0)) {
            throw new IllegalStateException(
                    "the operating system refuses setsockopt; restart with balsa.transport.udp.offload = false");
        }
    }

    /** Memory for the error number of {@link #send}. */
    static MemorySegment newCallState() {
        return Arena.ofAuto().allocate(Linker.Option.captureStateLayout());
    }

    /** @return how many messages were sent, or the negated error number of the first */
    static int send(MemorySegment callState, int socket, long messages, int count) {
        try {
            int sent = (int) requireNonNull(SEND).invokeExact(socket, messages, count, 0);
            if (sent < 0) {
                // Capturing the error number allocates, so only a call that has failed is repeated with it.
                sent = (int) requireNonNull(SEND_WITH_ERRNO).invokeExact(callState, socket, messages, count, 0);
            }
            return sent >= 0 ? sent : -callState.get(JAVA_INT, ERRNO_AT);
        } catch (Throwable e) {
            throw new IllegalStateException("sendmmsg", e);
        }
    }

    /** @return how many messages were received, or -1 for any error. The usual one is an empty socket, and {@link #refusal} detects a lasting one */
    static int receive(int socket, long messages, int count) {
        try {
            return (int) requireNonNull(RECEIVE).invokeExact(socket, messages, count, 0, 0L);
        } catch (Throwable e) {
            throw new IllegalStateException("recvmmsg", e);
        }
    }

    private static boolean setOption(int socket, int option, int value) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment number = arena.allocateFrom(JAVA_INT, value);
            return (int) requireNonNull(SET_OPTION).invokeExact(socket, SOL_UDP, option, number, Integer.BYTES) == 0;
        } catch (Throwable e) {
            throw new IllegalStateException("setsockopt", e);
        }
    }

    @SuppressWarnings("restricted") // native access is granted in jvm.args; without it this is null
    private static @Nullable MethodHandle bind(String name, FunctionDescriptor signature, Linker.Option... options) {
        if (!isKnownSystem()) {
            return null;
        }
        try {
            Linker linker = Linker.nativeLinker();
            return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature, options);
        } catch (RuntimeException e) {
            return null;
        }
    }
}
