package io.balsa.internal.platform;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import org.agrona.UnsafeApi;

/**
 * Memory outside of the heap that nobody has written to. {@link ByteBuffer#allocateDirect} writes zeros first, so that the system has to find
 * every page at once: for the newest part of the log that takes longer than most else at the start of a node.
 */
public final class UntouchedMemory {
    private UntouchedMemory() {}

    /**
     * @return a buffer that is freed when nobody can reach it; what it holds is not defined
     * @throws OutOfMemoryError when the system has not so much
     */
    @SuppressWarnings("restricted") // native access is granted in jvm.args
    public static ByteBuffer allocate(int bytes) {
        if (!UntouchedMemory.class.getModule().isNativeAccessEnabled()) {
            return ByteBuffer.allocateDirect(bytes);
        }
        long address = UnsafeApi.allocateMemory(bytes);
        return MemorySegment.ofAddress(address)
                .reinterpret(bytes, Arena.ofAuto(), memory -> UnsafeApi.freeMemory(address))
                .asByteBuffer();
    }
}
