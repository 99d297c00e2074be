package io.balsa.transport.aeron;

import io.aeron.driver.media.PortManager;
import io.aeron.driver.media.UdpChannel;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Binds the sending sockets of a node to the address on which it listens. A connected socket otherwise keeps the source address of the route that
 * it first had, and during an outage that is the default route, which may lead to another network. Any thread.
 *
 * @param listening empty on a client, which sends from an unconnected socket
 */
record SourceAddresses(List<InetSocketAddress> listening) implements PortManager {
    static final SourceAddresses NONE = new SourceAddresses(List.of());

    /** Null if the kernel chooses: the node listens on all addresses, or on none from which it could reach that peer. */
    @Nullable
    InetAddress toward(InetSocketAddress peer) {
        InetAddress to = peer.getAddress();
        for (InetSocketAddress address : listening) {
            InetAddress own = address.getAddress();
            if (isRoutable(own)
                    && isRoutable(to)
                    && (own instanceof Inet6Address) == (to instanceof Inet6Address)
                    && own.isLoopbackAddress() == to.isLoopbackAddress()) {
                return own;
            }
        }
        return null;
    }

    private static boolean isRoutable(InetAddress address) {
        return !address.isAnyLocalAddress() && !address.isLinkLocalAddress();
    }

    /** An external driver is told the address in each channel's name, where Aeron accepts only interfaces with multicast. */
    SourceAddresses usableBy(AeronConfig.DriverMode mode) {
        return mode == AeronConfig.DriverMode.EXTERNAL
                ? new SourceAddresses(
                        listening.stream().filter(SourceAddresses::hasMulticast).toList())
                : this;
    }

    private static boolean hasMulticast(InetSocketAddress address) {
        try {
            NetworkInterface device = NetworkInterface.getByInetAddress(address.getAddress());
            return device != null && device.supportsMulticast();
        } catch (SocketException unlisted) {
            // The driver could not find it either.
            return false;
        }
    }

    @Override
    public InetSocketAddress getManagedPort(UdpChannel channel, InetSocketAddress wildcard) {
        InetAddress source = toward(channel.remoteData());
        return source == null ? wildcard : new InetSocketAddress(source, 0);
    }

    @Override
    public void freeManagedPort(InetSocketAddress bound) {
        // The kernel has chosen the port.
    }
}
