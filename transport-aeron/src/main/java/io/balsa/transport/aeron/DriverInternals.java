package io.balsa.transport.aeron;

import io.aeron.driver.DriverConductorProxy;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.DataTransportPoller;
import java.lang.reflect.Method;
import java.util.Queue;

/** Parts of a launched media driver whose types are public, but whose getters are package-private. */
final class DriverInternals {
    private DriverInternals() {}

    static DriverConductorProxy conductorProxy(MediaDriver.Context context) {
        return (DriverConductorProxy) get(context, "driverConductorProxy");
    }

    /** Reads one datagram from each listening socket, and passes it to its stream. */
    static DataTransportPoller socketPoller(MediaDriver.Context context) {
        return (DataTransportPoller) get(context, "dataTransportPoller");
    }

    /** From the conductor to the receiver. */
    static Queue<?> receiverCommands(MediaDriver.Context context) {
        return (Queue<?>) get(context, "receiverCommandQueue");
    }

    private static Object get(MediaDriver.Context context, String name) {
        try {
            Method getter = MediaDriver.Context.class.getDeclaredMethod(name);
            getter.setAccessible(true);
            return getter.invoke(context);
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException(
                    "this release of Aeron has no " + name + "; use the one that Balsa depends on", failure);
        }
    }
}
