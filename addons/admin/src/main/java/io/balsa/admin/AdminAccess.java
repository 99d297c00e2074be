package io.balsa.admin;

import io.balsa.api.Identity;
import io.balsa.config.SecurityConfig.Mode;
import io.balsa.internal.security.CertificateName;
import io.balsa.internal.security.Credentials;
import io.balsa.internal.security.Tls13;
import io.balsa.internal.security.TlsFailures;
import io.balsa.internal.security.TlsFailures.Cause;
import io.balsa.internal.security.TlsFailures.Failure;
import io.balsa.spi.CarrierSafeLogger;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.security.cert.Certificate;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** TLS and roles on the admin port, by the node's credentials. Any thread. */
final class AdminAccess implements AutoCloseable {
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.admin");
    private static final long WARNING_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    private final Credentials credentials;
    private final IntPredicate isMember;
    /** Guarded by this. */
    private final Map<Cause, Long> warnedAtNs = new EnumMap<>(Cause.class);

    /**
     * Who sent a request.
     *
     * @param chain empty if the caller presented no certificate
     */
    record Caller(String address, boolean isTls, List<Certificate> chain) {
        static Caller of(Socket socket) {
            String address = String.valueOf(socket.getRemoteSocketAddress());
            if (!(socket instanceof SSLSocket tls)) {
                return new Caller(address, false, List.of());
            }
            try {
                return new Caller(address, true, List.of(tls.getSession().getPeerCertificates()));
            } catch (SSLPeerUnverifiedException e) {
                return new Caller(address, true, List.of());
            }
        }
    }

    /** @param credentials closed by {@link #close} */
    AdminAccess(Credentials credentials, IntPredicate isMember) {
        this.credentials = credentials;
        this.isMember = isMember;
    }

    String scheme() {
        return credentials.current().mode() == Mode.OFF ? "http" : "https";
    }

    /**
     * Completes the handshake with a client that has begun one. A certificate is optional, because health probes have none.
     *
     * @param in all of the socket's input
     * @return null if TLS is off
     */
    @Nullable
    SSLSocket startTls(Socket socket, InputStream in) throws IOException {
        Credentials.View keys = credentials.current();
        String address = String.valueOf(socket.getRemoteSocketAddress());
        if (keys.mode() == Mode.OFF) {
            warn(address, new Failure(Cause.OTHER, "it speaks TLS, and balsa.security.mode is off; use http://"));
            return null;
        }
        SSLSocket tls = (SSLSocket) keys.context().getSocketFactory().createSocket(socket, in, false);
        Tls13.enable(tls);
        tls.setWantClientAuth(true);
        try {
            tls.startHandshake();
            return tls;
        } catch (SSLException e) {
            warn(address, TlsFailures.of(e, keys));
            throw e;
        }
    }

    /** Why the caller may not do what needs this role, or null. Only {@code require} keeps out callers without a certificate. */
    @Nullable
    String objection(Caller caller, Identity.Role needed) {
        Credentials.View keys = credentials.current();
        Failure failure = null;
        if (keys.mode() != Mode.OFF && !caller.chain().isEmpty()) {
            failure = check(caller.chain(), keys, needed);
        } else if (keys.mode() == Mode.REQUIRE) {
            failure = new Failure(
                    caller.isTls() ? Cause.NO_CERTIFICATE : Cause.PLAIN_TEXT_REFUSED,
                    "use https:// and a client certificate with the role " + needed);
        }
        if (failure == null) {
            return null;
        }
        warn(caller.address(), failure);
        return failure.toString();
    }

    /** Verifies again, because a resumed session skips the check of the handshake. */
    private @Nullable Failure check(List<Certificate> chain, Credentials.View keys, Identity.Role needed) {
        try {
            CertificateName name = keys.verify(chain.toArray(Certificate[]::new));
            CertificateName own = keys.name();
            if (own == null || !own.cluster().equals(name.cluster())) {
                return TlsFailures.wrongId(name, "a client of this cluster");
            }
            if (name instanceof CertificateName.Member member && !isMember.test(member.id())) {
                return TlsFailures.wrongId(name, "a current member");
            }
            return name.identity().role().includes(needed)
                    ? null
                    : new Failure(Cause.OTHER, name + " lacks the role " + needed);
        } catch (TlsFailures.Refusal e) {
            return e.failure();
        }
    }

    private void warn(String address, Failure failure) {
        if (isDue(failure.cause())) {
            LOG.log(System.Logger.Level.WARNING, "the admin port refused " + address + ": " + failure);
        }
    }

    private synchronized boolean isDue(Cause cause) {
        Long lastNs = warnedAtNs.get(cause);
        boolean isDue = lastNs == null || System.nanoTime() - lastNs >= WARNING_INTERVAL_NS;
        if (isDue) {
            warnedAtNs.put(cause, System.nanoTime());
        }
        return isDue;
    }

    @Override
    public void close() {
        credentials.close();
    }
}
