package io.balsa.transport.aeron;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.config.Address;
import io.balsa.config.SecurityConfig;
import io.balsa.spi.TransportException;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;

/**
 * Finds the addresses at which a node listens: its member address, or the configured bind address.
 *
 * <p>On some machines the host name resolves to a loopback address; Debian writes {@code 127.0.1.1} into {@code /etc/hosts}. Other members
 * resolve the same name to the real address, so such a node listens there too.
 */
final class ListenAddresses {
    private final Member self;
    private final Membership members;
    private final ErrorLog log;
    private final UnaryOperator<InetSocketAddress> localAddressFor;

    ListenAddresses(Member self, Membership members, ErrorLog log) {
        this(self, members, log, ListenAddresses::localAddressFor);
    }

    /** @param localAddressFor the address of this machine that packets to another leave from, with any port */
    ListenAddresses(Member self, Membership members, ErrorLog log, UnaryOperator<InetSocketAddress> localAddressFor) {
        this.self = self;
        this.members = members;
        this.log = log;
        this.localAddressFor = localAddressFor;
    }

    /** Throws what {@link #await} would for the configuration itself, without waiting. It may run on another machine. */
    void check(AeronConfig config) {
        String bindAddress = config.udp().bindAddress();
        if (!checkOwn(configured(bindAddress), config.security()).isUnresolved()) {
            requireProtected(find(bindAddress), config.security());
        }
    }

    private static InetSocketAddress checkOwn(HostAddress own, SecurityConfig security) {
        if (own.isNumeric()) {
            requireWellFormed(own);
        }
        InetSocketAddress address;
        try {
            address = own.resolveNow();
        } catch (TransportException e) {
            // The node's own machine may know the name, but hardly as a loopback address.
            address = InetSocketAddress.createUnresolved(
                    Address.parse(own.toString()).host(), own.port());
        }
        return requireProtected(List.of(address), security).getFirst();
    }

    /**
     * As {@link #find}, but first waits while the host name is unknown, or the machine does not have the address.
     *
     * @throws IllegalArgumentException if an address needs TLS
     */
    List<InetSocketAddress> await(AeronConfig config) {
        return requireProtected(awaitLocal(config), config.security());
    }

    private static List<InetSocketAddress> requireProtected(List<InetSocketAddress> found, SecurityConfig security) {
        found.forEach(address -> security.checkListener("the Raft port", address));
        return found;
    }

    private List<InetSocketAddress> awaitLocal(AeronConfig config) {
        String bindAddress = config.udp().bindAddress();
        AeronConfig.LinkConfig links = config.links();
        HostAddress own = configured(bindAddress);
        if (own.isNumeric()) {
            // No wait changes a number.
            checkOwn(own, config.security());
            if (config.driver().mode() == AeronConfig.DriverMode.EXTERNAL) {
                // That driver may run in another network namespace.
                return find(bindAddress);
            }
        }
        long deadlineNs = System.nanoTime() + links.resolveTimeoutNs();
        boolean hasWarned = false;
        while (true) {
            boolean isLast = System.nanoTime() - deadlineNs >= 0
                    || Thread.currentThread().isInterrupted();
            if (isLast) {
                return find(bindAddress);
            }
            try {
                // Name servers may disagree for a while, so the answer that was checked is the one to use.
                List<InetSocketAddress> found = find(bindAddress);
                requireLocal(own, found.getFirst());
                return found;
            } catch (TransportException e) {
                if (!hasWarned) {
                    hasWarned = true;
                    log.caution(e.getMessage() + ". Retrying for up to "
                            + TimeUnit.NANOSECONDS.toSeconds(links.resolveTimeoutNs())
                            + " s (balsa.transport.links.resolve-timeout)");
                }
                LockSupport.parkNanos(Math.min(links.resolveEveryNs(), deadlineNs - System.nanoTime()));
            }
        }
    }

    private static void requireWellFormed(HostAddress numeric) {
        try {
            Address.requireWellFormed(Address.parse(numeric.toString()).host());
        } catch (IllegalArgumentException e) {
            throw new TransportException(numeric + " is not a valid IP address and port; correct it", e);
        }
    }

    private static void requireLocal(HostAddress name, InetSocketAddress address) {
        try {
            new DatagramSocket(0, address.getAddress()).close();
        } catch (IOException e) {
            throw new TransportException(
                    (name.isNumeric() ? "its address is " : name + " resolves to ")
                            + address.getAddress().getHostAddress() + ", where this machine cannot listen: "
                            + e.getMessage(),
                    e);
        }
    }

    private HostAddress configured(String bindAddress) {
        HostAddress own = new HostAddress(self.address(), log);
        if (bindAddress.isBlank()) {
            return own;
        }
        boolean isBare = bindAddress.indexOf(':') >= 0 && !bindAddress.startsWith("[");
        return new HostAddress((isBare ? "[" + bindAddress + "]" : bindAddress) + ":" + own.port(), log);
    }

    /**
     * The addresses, numeric.
     *
     * @param bindAddress as configured; empty for the member's own address
     * @throws TransportException when a host is unknown
     */
    List<InetSocketAddress> find(String bindAddress) {
        HostAddress own = configured(bindAddress);
        if (!bindAddress.isBlank()) {
            return List.of(own.resolveNow());
        }
        InetSocketAddress here = own.resolveNow();
        List<InetSocketAddress> remoteMembers = isLocalOnly(here) ? remoteMembers() : List.of();
        if (remoteMembers.isEmpty()) {
            return List.of(here);
        }
        String what = "the address of this node, " + self.address() + ", is "
                + here.getAddress().getHostAddress() + " here, where other machines do not reach it";
        String remedy = ". Correct /etc/hosts or the address, or set balsa.transport.udp.bind-address";
        if (own.isNumeric() || self.address().startsWith("localhost")) {
            log.caution(what + remedy);
            return List.of(here);
        }
        InetSocketAddress outside = new InetSocketAddress(
                localAddressFor.apply(remoteMembers.getFirst()).getAddress(), own.port());
        log.caution(what + "; it listens at " + outside.getAddress().getHostAddress() + " too" + remedy);
        return List.of(here, outside);
    }

    /** Other machines cannot reach such an address. */
    private static boolean isLocalOnly(InetSocketAddress address) {
        return address.getAddress().isLoopbackAddress() || address.getAddress().isAnyLocalAddress();
    }

    private List<InetSocketAddress> remoteMembers() {
        List<InetSocketAddress> found = new ArrayList<>();
        for (Member member : members.all()) {
            try {
                InetSocketAddress address = new HostAddress(member.address(), log).resolveNow();
                if (member.id() != self.id() && !isLocalOnly(address)) {
                    found.add(address);
                }
            } catch (TransportException e) {
                // The link to that member looks it up again later.
            }
        }
        return found;
    }

    /** Sends nothing: a datagram socket only notes where it is connected to. */
    static InetSocketAddress localAddressFor(InetSocketAddress other) {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(other);
            return (InetSocketAddress) socket.getLocalSocketAddress();
        } catch (IOException e) {
            throw new TransportException("there is no route to " + other + ": " + e.getMessage(), e);
        }
    }
}
