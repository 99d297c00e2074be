package io.balsa.redis;

import io.balsa.internal.security.CertificateName;
import io.balsa.internal.security.Credentials;
import io.balsa.internal.security.TlsFailures;
import io.balsa.internal.security.TlsFailures.Cause;
import io.balsa.internal.security.TlsFailures.Failure;
import io.balsa.redis.Access.Encryption;
import java.io.IOException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Sets a new connection up as plain text or TLS, as the security mode allows. Used by its reader. */
final class Handshake {
    private static final String TLS_IS_OFF =
            "the client speaks TLS, and balsa.security.mode is off; turn TLS on here, or off in the client";

    private final AccessControl control;
    private final Access access;
    private final String address;

    /** A cause for the log. */
    private enum Mismatch {
        TLS_IS_OFF
    }

    Handshake(AccessControl control, Access access, String address) {
        this.control = control;
        this.access = access;
        this.address = address;
    }

    /** @return the error with which the connection ends; null if it is accepted */
    @Nullable
    String acceptPlainText() {
        access.connected(Encryption.PLAIN_TEXT, null);
        if (!control.requiresTls()) {
            return null;
        }
        report(TlsFailures.plainTextRefused());
        return Denial.PLAIN_TEXT.reply();
    }

    /**
     * @param received holds the first bytes of the client's hello, from 0
     * @return the error with which the connection ends; null if it is accepted
     * @throws IOException if the handshake failed, so that no error can be sent
     */
    @Nullable
    String acceptTls(ClientSocket socket, byte[] received, int length) throws IOException {
        Credentials.View keys = control.tls();
        if (keys == null) {
            control.failures().report(AccessFailures.Kind.TLS, Mismatch.TLS_IS_OFF, address, TLS_IS_OFF);
            return "ERR " + TLS_IS_OFF;
        }
        Failure failure;
        try {
            CertificateName name = socket.startTls(keys, control.config().clientCertificates(), received, length);
            failure = name == null ? null : check(name, keys);
            if (failure == null) {
                access.connected(Encryption.TLS, name);
                return null;
            }
        } catch (TlsFailures.Refusal e) {
            failure = e.failure();
        } catch (SSLException e) {
            report(TlsFailures.of(e, keys));
            throw e;
        }
        report(failure);
        return "ERR certificate refused: " + failure;
    }

    private @Nullable Failure check(CertificateName name, Credentials.View keys) {
        CertificateName own = keys.name();
        if (own == null || !own.cluster().equals(name.cluster())) {
            String expected = own == null ? "a client of this cluster" : "a client of cluster " + own.cluster();
            return TlsFailures.wrongId(name, expected);
        }
        if (name instanceof CertificateName.Member member && !control.acceptsMember(member.id())) {
            return new Failure(
                    Cause.WRONG_ID,
                    "the certificate names " + name + ", which is not a member now; use that of a member or a client");
        }
        return null;
    }

    private void report(Failure failure) {
        control.failures().report(AccessFailures.Kind.TLS, failure.cause(), address, failure.toString());
    }
}
