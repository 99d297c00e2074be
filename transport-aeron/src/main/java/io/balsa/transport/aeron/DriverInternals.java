package io.balsa.transport.aeron;

import io.aeron.driver.DriverConductorProxy;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.DataTransportPoller;
import io.aeron.driver.media.SendChannelEndpoint;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Queue;

/** Parts of a launched media driver whose types are public, but whose members are not. */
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

    /** As the conductor does after a socket's last publication. Conductor thread only. */
    static void closeSocket(MediaDriver.Context context, SendChannelEndpoint socket) {
        String name = "closeSendChannelEndpoint";
        try {
            Object sender = get(context, "senderProxy");
            Method close = sender.getClass().getDeclaredMethod(name, SendChannelEndpoint.class);
            close.setAccessible(true);
            close.invoke(sender, socket);
        } catch (ReflectiveOperationException failure) {
            throw missing(name, failure);
        }
    }

    static MethodHandle method(Class<?> type, String name, Class<?>... parameters) {
        try {
            return MethodHandles.privateLookupIn(type, MethodHandles.lookup())
                    .unreflect(type.getDeclaredMethod(name, parameters));
        } catch (ReflectiveOperationException failure) {
            throw missing(name, failure);
        }
    }

    /** Also finds an inherited one. */
    static VarHandle field(Class<?> type, String name) {
        try {
            Field field = type.getDeclaredField(name);
            return MethodHandles.privateLookupIn(type, MethodHandles.lookup()).unreflectVarHandle(field);
        } catch (ReflectiveOperationException failure) {
            if (type.getSuperclass() == null) {
                throw missing(name, failure);
            }
            return field(type.getSuperclass(), name);
        }
    }

    private static IllegalStateException missing(String name, ReflectiveOperationException failure) {
        return new IllegalStateException(
                "this release of Aeron has no " + name + "; use the one that Balsa depends on", failure);
    }

    private static Object get(MediaDriver.Context context, String name) {
        try {
            Method getter = MediaDriver.Context.class.getDeclaredMethod(name);
            getter.setAccessible(true);
            return getter.invoke(context);
        } catch (ReflectiveOperationException failure) {
            throw missing(name, failure);
        }
    }
}
