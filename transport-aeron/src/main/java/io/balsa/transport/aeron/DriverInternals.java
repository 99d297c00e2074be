package io.balsa.transport.aeron;

import io.aeron.driver.DriverConductor;
import io.aeron.driver.DriverConductorProxy;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.PublicationImage;
import io.aeron.driver.Receiver;
import io.aeron.driver.Sender;
import io.aeron.driver.buffer.LogFactory;
import io.aeron.driver.media.DataTransportPoller;
import io.aeron.driver.media.SendChannelEndpoint;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Queue;
import org.agrona.concurrent.status.Position;

/**
 * Every private member of Aeron that Balsa uses. No other class reflects on Aeron, and {@code architecture/internals/transport.md} lists the members, so
 * that an upgrade of Aeron has one place to check.
 */
final class DriverInternals {
    private DriverInternals() {}

    /** Constants, so that the JIT compiler inlines them. They are resolved at the first use of a stream's member. */
    private static final class Handles {
        static final VarHandle SENT = field(Sender.class, "networkPublications");
        static final VarHandle RECEIVED = field(Receiver.class, "publicationImages");
        static final VarHandle PUBLICATIONS = field(DriverConductor.class, "networkPublications");
        static final VarHandle IMAGES = field(DriverConductor.class, "publicationImages");
        static final VarHandle POSITION = field(NetworkPublication.class, "senderPosition");
        static final VarHandle LIMIT = field(NetworkPublication.class, "senderLimit");
        static final VarHandle MTU = field(NetworkPublication.class, "mtuLength");
        static final VarHandle FIRST_TERM = field(NetworkPublication.class, "initialTermId");
        static final VarHandle TERM_SHIFT = field(NetworkPublication.class, "positionBitsToShift");
        static final VarHandle HIGHEST = field(PublicationImage.class, "hwmPosition");
        static final VarHandle LAST_PACKET = field(PublicationImage.class, "timeOfLastPacketNs");
        static final MethodHandle SEND = method(NetworkPublication.class, "send", long.class);
        static final MethodHandle UPDATE_LIMIT = method(NetworkPublication.class, "updatePublisherPositionAndLimit");
        static final MethodHandle REBUILD = method(PublicationImage.class, "trackRebuild", long.class);
        static final MethodHandle SEND_STATUS = method(PublicationImage.class, "sendPendingStatusMessage", long.class);
        static final MethodHandle SEND_NAK = method(PublicationImage.class, "processPendingLoss");
        static final MethodHandle SEND_PROBE = method(PublicationImage.class, "initiateAnyRttMeasurements", long.class);

        private Handles() {}
    }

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

    static void setLogFactory(MediaDriver.Context context, LogFactory factory) {
        call(context, "logFactory", new Class<?>[] {LogFactory.class}, factory);
    }

    /** As the conductor does after a socket's last publication. Conductor thread only. */
    static void closeSocket(MediaDriver.Context context, SendChannelEndpoint socket) {
        Object sender = get(context, "senderProxy");
        call(sender, "closeSendChannelEndpoint", new Class<?>[] {SendChannelEndpoint.class}, socket);
    }

    static NetworkPublication[] publications(Sender sender) {
        return (NetworkPublication[]) Handles.SENT.get(sender);
    }

    @SuppressWarnings("unchecked") // the field's declared type
    static List<NetworkPublication> publications(DriverConductor conductor) {
        return (List<NetworkPublication>) Handles.PUBLICATIONS.get(conductor);
    }

    static void setPublications(Sender sender, NetworkPublication[] publications) {
        Handles.SENT.set(sender, publications);
    }

    static PublicationImage[] images(Receiver receiver) {
        return (PublicationImage[]) Handles.RECEIVED.get(receiver);
    }

    @SuppressWarnings("unchecked") // the field's declared type
    static List<PublicationImage> images(DriverConductor conductor) {
        return (List<PublicationImage>) Handles.IMAGES.get(conductor);
    }

    static void setImages(Receiver receiver, PublicationImage[] images) {
        Handles.RECEIVED.set(receiver, images);
    }

    static Position senderPosition(NetworkPublication out) {
        return (Position) Handles.POSITION.get(out);
    }

    static Position senderLimit(NetworkPublication out) {
        return (Position) Handles.LIMIT.get(out);
    }

    static int mtu(NetworkPublication out) {
        return (int) Handles.MTU.get(out);
    }

    static int firstTermId(NetworkPublication out) {
        return (int) Handles.FIRST_TERM.get(out);
    }

    static int termShift(NetworkPublication out) {
        return (int) Handles.TERM_SHIFT.get(out);
    }

    static Position highestPosition(PublicationImage in) {
        return (Position) Handles.HIGHEST.get(in);
    }

    static long lastPacketNs(PublicationImage in) {
        return (long) Handles.LAST_PACKET.get(in);
    }

    /** Sends one datagram of data, or a heartbeat if one is due. @return its length */
    static int send(NetworkPublication out, long nowNs) {
        try {
            return (int) Handles.SEND.invokeExact(out, nowNs);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /** Gives the publisher the space of what was sent, a term at most. @return false if there was none */
    static boolean updateLimit(NetworkPublication out) {
        try {
            return (int) Handles.UPDATE_LIMIT.invokeExact(out) > 0;
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /** Looks for gaps, and sends the status message, NAK and round-trip probe that are due. @return 0 if none was */
    static int sendFeedback(PublicationImage in, long nowNs) {
        try {
            return (int) Handles.REBUILD.invokeExact(in, nowNs)
                    + (int) Handles.SEND_STATUS.invokeExact(in, nowNs)
                    + (int) Handles.SEND_NAK.invokeExact(in)
                    + (int) Handles.SEND_PROBE.invokeExact(in, nowNs);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /** For rare calls. A method handle would generate classes, which delays a start. */
    private static Object call(Object target, String name, Class<?>[] parameters, Object... arguments) {
        try {
            Method method = target.getClass().getDeclaredMethod(name, parameters);
            method.setAccessible(true);
            return method.invoke(target, arguments);
        } catch (ReflectiveOperationException failure) {
            throw missing(name, failure);
        }
    }

    private static Object get(MediaDriver.Context context, String name) {
        return call(context, name, new Class<?>[0]);
    }

    private static MethodHandle method(Class<?> type, String name, Class<?>... parameters) {
        try {
            return MethodHandles.privateLookupIn(type, MethodHandles.lookup())
                    .unreflect(type.getDeclaredMethod(name, parameters));
        } catch (ReflectiveOperationException failure) {
            throw missing(name, failure);
        }
    }

    /** Also finds an inherited one. */
    private static VarHandle field(Class<?> type, String name) {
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

    private static RuntimeException unchecked(Throwable failure) {
        if (failure instanceof Error error) {
            throw error;
        }
        return failure instanceof RuntimeException same ? same : new IllegalStateException(failure);
    }
}
