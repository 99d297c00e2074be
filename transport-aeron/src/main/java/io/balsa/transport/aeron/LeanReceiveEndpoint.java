package io.balsa.transport.aeron;

import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.UdpChannel;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import org.agrona.concurrent.status.AtomicCounter;
import org.jspecify.annotations.Nullable;

/** A listening socket of the embedded driver that receives without allocating, where {@link DirectReceive} can. */
final class LeanReceiveEndpoint extends PacedReceiveEndpoint {
    private final Sockets sockets;
    private final LateBinding direct = new LateBinding(
            work -> Thread.ofPlatform().daemon().name("balsa-receive").start(work));

    LeanReceiveEndpoint(
            UdpChannel udpChannel,
            DataPacketDispatcher dispatcher,
            AtomicCounter statusIndicator,
            MediaDriver.Context context,
            CongestionWindows windows,
            Sockets sockets) {
        super(udpChannel, dispatcher, statusIndicator, context, windows);
        this.sockets = sockets;
    }

    @Override
    public void openDatagramChannel(AtomicCounter status) {
        super.openDatagramChannel(status);
        sockets.add(receiveDatagramChannel);
    }

    @Override
    public void close() {
        super.close();
        sockets.dropClosed();
    }

    @Override
    public @Nullable InetSocketAddress receive(ByteBuffer buffer) {
        DirectReceive bound = direct.of(receiveDatagramChannel);
        if (bound != null) {
            return bound.receive(buffer);
        }
        InetSocketAddress sender = super.receive(buffer);
        if (sender != null) {
            direct.count();
        }
        return sender;
    }
}
