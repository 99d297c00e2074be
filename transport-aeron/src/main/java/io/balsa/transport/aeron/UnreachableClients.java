package io.balsa.transport.aeron;

import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/** Warns of a host whose clients get no replies. Loop thread only. */
final class UnreachableClients {
    private final ErrorLog log;
    private @Nullable InetAddress unreachedHost;
    private int unreachedLinks;

    UnreachableClients(ErrorLog log) {
        this.log = log;
    }

    /** A single client that was never reached may just have left. One that cannot be reached tries again and again. */
    void onGone(ClientLink link) {
        InetAddress host = Channels.replyAddress(link.image).getAddress();
        if (link.wasConnected) {
            unreachedLinks = host.equals(unreachedHost) ? 0 : unreachedLinks;
            return;
        }
        unreachedLinks = host.equals(unreachedHost) ? unreachedLinks + 1 : 1;
        unreachedHost = host;
        if (unreachedLinks < AeronTransport.UNREACHED_BEFORE_WARNING) {
            return;
        }
        if (link.isPathProven) {
            log.warn("a client at " + host.getHostAddress()
                    + " does not finish connecting in time, although datagrams pass in both directions:"
                    + " check whether it or this node is short of processor time or memory");
        } else {
            log.warn("a client at " + host.getHostAddress()
                    + " reaches this node, but is not reached in return: it may be short of processor time. If either"
                    + " end has an external media driver, nodes must also be able to"
                    + " send UDP to any of its ports, without address translation");
        }
    }
}
