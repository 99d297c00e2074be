package io.balsa.transport.aeron;

import io.balsa.config.Address;
import io.balsa.spi.TransportException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * {@code host:port} and what it means at present. A name is looked up on a thread of its own, because name servers can be slow
 * exactly when members are unreachable, and a native call would hold up the virtual threads of others; a numeric address is known
 * at once and for good. {@link #resolved} and {@link #means} may be called by any thread, the rest by one.
 */
final class HostAddress {
    /** An address at which the node has answered before gets so many attempts, because that node is more likely down than moved. */
    private static final int ATTEMPTS_IF_PROVEN = 8;

    private final String text;
    private final Address address;
    private final ErrorLog log;
    private final Executor threads;
    private final boolean isNumeric;
    private volatile List<InetAddress> found = List.of();
    private volatile @Nullable InetSocketAddress resolved;
    private volatile boolean lookingUp;
    private long lookedUpAtNs;
    private @Nullable InetSocketAddress proven;
    private int silentAttempts;

    /** @throws TransportException when it is not {@code host:port} */
    HostAddress(String text, ErrorLog log) {
        this(
                text,
                log,
                work -> Thread.ofPlatform()
                        .daemon()
                        .name("balsa-lookup-" + text)
                        .start(work));
    }

    /** @param threads one for each lookup */
    HostAddress(String text, ErrorLog log, Executor threads) {
        this.text = text;
        this.log = log;
        this.threads = threads;
        try {
            this.address = Address.parse(text);
        } catch (IllegalArgumentException e) {
            throw new TransportException(String.valueOf(e.getMessage()), e);
        }
        String host = address.host();
        isNumeric = host.indexOf(':') >= 0 || host.chars().allMatch(c -> c == '.' || c >= '0' && c <= '9');
    }

    int port() {
        return address.port();
    }

    /** The numeric address to use, or null while it is not known. */
    @Nullable
    InetSocketAddress resolved() {
        return resolved;
    }

    boolean isNumeric() {
        return isNumeric;
    }

    /** Whether that is one of its numeric addresses, of which a name may have several. */
    boolean means(InetSocketAddress other) {
        return other.getPort() == address.port() && found.contains(other.getAddress());
    }

    /** Looks up and waits for it. @throws TransportException when the host is unknown */
    InetSocketAddress resolveNow() {
        try {
            String host = address.host();
            List<InetAddress> all = isNumeric ? List.of(InetAddress.getByName(host)) : NameService.find(host);
            return onFound(all.stream().distinct().toList());
        } catch (UnknownHostException e) {
            throw new TransportException(unknown(), e);
        }
    }

    private synchronized InetSocketAddress onFound(List<InetAddress> all) {
        found = all;
        InetSocketAddress present = resolved;
        InetSocketAddress chosen =
                present != null && means(present) ? present : new InetSocketAddress(all.getFirst(), address.port());
        resolved = chosen;
        return chosen;
    }

    /** Reports an attempt to connect to {@link #resolved}. After silence, that becomes the name's next address. */
    synchronized void onAttempt(boolean wasAnswered) {
        InetSocketAddress present = resolved;
        if (wasAnswered) {
            proven = present;
            silentAttempts = 0;
        } else if (present != null && (!present.equals(proven) || ++silentAttempts % ATTEMPTS_IF_PROVEN == 0)) {
            int next = (found.indexOf(present.getAddress()) + 1) % found.size();
            resolved = new InetSocketAddress(found.get(next), address.port());
        }
    }

    /** Treats the present address as if the node had answered there. */
    void presumeRight() {
        onAttempt(true);
    }

    /** What a name stands for; empty for a numeric address. */
    String describe() {
        if (isNumeric) {
            return "";
        }
        return found.isEmpty()
                ? "unknown host"
                : found.stream().map(InetAddress::getHostAddress).collect(Collectors.joining(" and "));
    }

    /** Begins to look up, unless that was done less than {@code everyNs} ago. */
    void refresh(long nowNs, long everyNs) {
        boolean isKnown = isNumeric && resolved != null;
        if (isKnown || lookingUp || lookedUpAtNs != 0 && nowNs - lookedUpAtNs < everyNs) {
            return;
        }
        lookedUpAtNs = nowNs;
        lookingUp = true;
        if (isNumeric) {
            lookUp();
        } else {
            lookUpElsewhere();
        }
    }

    private void lookUpElsewhere() {
        try {
            threads.execute(this::lookUp);
        } catch (OutOfMemoryError e) {
            // So the JVM calls it when the operating system gives no thread. The next time is soon enough.
            lookingUp = false;
            log.warn("cannot look up the host \"" + address.host() + "\" for now: " + e.getMessage());
        }
    }

    private void lookUp() {
        try {
            resolveNow();
        } catch (TransportException e) {
            log.warn(String.valueOf(e.getMessage()));
        } finally {
            lookingUp = false;
        }
    }

    private String unknown() {
        return "the host \"" + address.host() + "\" of " + text + " is unknown: correct the address or DNS";
    }

    @Override
    public String toString() {
        return text;
    }
}
