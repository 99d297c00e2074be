package io.balsa.cli.client;

import io.balsa.config.SecurityConfig;
import io.balsa.config.SecurityConfig.Mode;
import io.balsa.internal.security.CertificateName;
import io.balsa.internal.security.Credentials;
import io.balsa.internal.security.Tls13;
import io.balsa.internal.security.TlsFailures;
import java.io.IOException;
import java.net.Socket;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;

/**
 * How a tool connects to a node's Redis port. It accepts any member of the cluster as the server, whatever its host name.
 *
 * @param keys the client's credentials and mode
 */
public record ClientTls(Credentials.View keys, String cluster) {
    /** Plain text. */
    public static final ClientTls OFF = new ClientTls(Credentials.load(SecurityConfig.OFF), "");

    /**
     * Completes a handshake on a connected socket, unless the mode is off.
     *
     * @throws SSLException for every failure, with a timeout or a reset as its cause
     */
    Socket start(Socket socket) throws SSLException {
        if (keys.mode() == Mode.OFF) {
            return socket;
        }
        try {
            SSLSocket tls =
                    (SSLSocket) keys.context().getSocketFactory().createSocket(socket, null, socket.getPort(), true);
            Tls13.enable(tls);
            tls.startHandshake();
            CertificateName name = keys.verify(tls.getSession().getPeerCertificates());
            if (!(name instanceof CertificateName.Member) || !name.cluster().equals(cluster)) {
                throw TlsFailures.refusal(TlsFailures.wrongId(name, "a member of cluster " + cluster));
            }
            return tls;
        } catch (SSLException e) {
            throw e;
        } catch (IOException | TlsFailures.Refusal e) {
            throw new SSLException(e.getMessage(), e);
        }
    }
}
