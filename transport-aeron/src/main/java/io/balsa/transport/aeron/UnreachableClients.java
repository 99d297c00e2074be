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
        if (unreachedLinks >= AeronTransport.UNREACHED_BEFORE_WARNING) {
            log.warn("a client at " + host.getHostAddress()
                    + " reaches this node, but is not reached in return: let nodes send UDP to any port of a"
                    + " client, without a firewall or address translation in between. A client of 0.3.0 or"
                    + " later does not need that, unless either end has an external media driver");
        }
    }
}
