package io.balsa.transport.aeron;

import java.lang.reflect.Method;
import java.nio.channels.DatagramChannel;
import org.jspecify.annotations.Nullable;

/** The file descriptors of sockets, for system calls that the JDK does not offer. */
final class Descriptors {
    static final int NONE = -1;

    private static final @Nullable Method GETTER = getter();

    private Descriptors() {}

    /** Returns {@link #NONE} if the flags of the JVM do not allow it. The result is valid until the channel is closed. */
    static int of(DatagramChannel channel) {
        try {
            return GETTER == null ? NONE : (int) GETTER.invoke(channel);
        } catch (ReflectiveOperationException | IllegalArgumentException e) {
            return NONE;
        }
    }

    private static @Nullable Method getter() {
        try {
            Method method = Class.forName("sun.nio.ch.SelChImpl").getMethod("getFDVal");
            method.setAccessible(true);
            return method;
        } catch (ReflectiveOperationException | RuntimeException e) {
            return null;
        }
    }
}
