package io.balsa.transport.aeron;

import io.aeron.exceptions.AeronEvent;
import io.aeron.exceptions.AeronException;
import java.io.IOException;
import java.net.InetSocketAddress;

/** Explains why the kernel did not send a datagram. */
final class SendErrors {
    private SendErrors() {}

    static AeronEvent explain(IOException error, InetSocketAddress destination) {
        String host = destination.getAddress().getHostAddress();
        // The JDK reports only the text of the error number.
        String text = error.getMessage() == null ? error.toString() : error.getMessage();
        String cause = switch (text) {
            case "Invalid argument" -> ", which is how Linux reports a blackhole route. Check: ip route get " + host;
            case "Operation not permitted" -> ". Check the firewall of this machine";
            case "Message too long" -> ". Lower balsa.transport.udp.mtu";
            // ICMP "administratively prohibited" has the same error numbers as a missing route.
            default ->
                ". A firewall there or on the way rejects them, or this machine has no route. Open the UDP ports, and"
                        + " check: ip route get " + host;
        };
        return new AeronEvent("cannot send datagrams to " + host + ": " + text + cause, AeronException.Category.WARN);
    }
}
