package io.balsa.internal.runtime;

import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.codec.RepliesDecoder;
import io.balsa.codec.RequestsDecoder;
import io.balsa.spi.Transport;
import io.balsa.spi.TransportHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** For {@link TurnedCluster#aroundTransports}: drops frames of requests or replies, and can deliver them late. */
final class LossyRequests implements UnaryOperator<Transport> {
    /** So many of the next frames are dropped. */
    int requestsToDrop;

    int repliesToDrop;
    boolean deliversDropped;

    /** Sends the last frame of replies that was dropped. */
    Callable<?> lateReply = () -> false;

    @Override
    public Transport apply(Transport transport) {
        List<Runnable> dropped = new ArrayList<>();
        return (Transport) Proxy.newProxyInstance(
                Transport.class.getClassLoader(), new Class<?>[] {Transport.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("poll")) {
                        while (deliversDropped && !dropped.isEmpty()) {
                            dropped.removeFirst().run();
                        }
                        arguments[0] = new Receiver((TransportHandler) arguments[0], dropped);
                    } else if (repliesToDrop > 0
                            && List.of("send", "reply").contains(method.getName())
                            && templateOf((DirectBuffer) arguments[1], (Integer) arguments[2])
                                    == RepliesDecoder.TEMPLATE_ID) {
                        repliesToDrop--;
                        DirectBuffer copy = Receiver.copyOf(
                                (DirectBuffer) arguments[1], (Integer) arguments[2], (Integer) arguments[3]);
                        lateReply = () -> method.invoke(transport, arguments[0], copy, 0, copy.capacity());
                        return true;
                    }
                    return method.invoke(transport, arguments);
                });
    }

    private static int templateOf(DirectBuffer frame, int offset) {
        return new MessageHeaderDecoder().wrap(frame, offset).templateId();
    }

    private final class Receiver implements TransportHandler {
        private final TransportHandler node;
        private final List<Runnable> dropped;

        Receiver(TransportHandler node, List<Runnable> dropped) {
            this.node = node;
            this.dropped = dropped;
        }

        @Override
        public void onPeerFrame(DirectBuffer frame, int offset, int length) {
            DirectBuffer copy = copyOf(frame, offset, length);
            receive(copy, () -> node.onPeerFrame(copy, 0, length));
        }

        @Override
        public void onClientFrame(long link, DirectBuffer frame, int offset, int length) {
            DirectBuffer copy = copyOf(frame, offset, length);
            receive(copy, () -> node.onClientFrame(link, copy, 0, length));
        }

        @Override
        public void onClientGone(long link) {
            node.onClientGone(link);
        }

        private void receive(DirectBuffer frame, Runnable delivery) {
            if (requestsToDrop > 0 && templateOf(frame, 0) == RequestsDecoder.TEMPLATE_ID) {
                requestsToDrop--;
                dropped.add(delivery);
            } else {
                delivery.run();
            }
        }

        private static DirectBuffer copyOf(DirectBuffer frame, int offset, int length) {
            byte[] copy = new byte[length];
            frame.getBytes(offset, copy);
            return new UnsafeBuffer(copy);
        }
    }
}
