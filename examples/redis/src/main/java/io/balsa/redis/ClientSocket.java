package io.balsa.redis;

import io.balsa.internal.security.CertificateName;
import io.balsa.internal.security.Credentials;
import io.balsa.internal.security.Tls13;
import io.balsa.internal.security.TlsFailures;
import io.balsa.redis.AccessConfig.ClientCertificates;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** A client's socket, which starts in plain text and can switch to TLS. One thread reads and one writes, both with heap buffers. */
final class ClientSocket {
    /** The type of a TLS record with a handshake message. No Redis request starts with this byte. */
    private static final byte HANDSHAKE = 0x16;

    private final SocketChannel channel;
    private volatile @Nullable SSLSocket tls;
    private volatile @Nullable Verified verified;

    /** A client's chain, which holds until the credentials change or one of its certificates expires. */
    private record Verified(List<Certificate> chain, long generation, Instant until) {}

    ClientSocket(SocketChannel channel) {
        this.channel = channel;
    }

    /** Whether a connection that starts with this byte speaks TLS. */
    static boolean isTls(byte first) {
        return first == HANDSHAKE;
    }

    /**
     * Completes a handshake.
     *
     * @param received holds the bytes that were already read, from 0
     * @return the name in the client's certificate; null if it sent none
     * @throws TlsFailures.Refusal if the certificate is not acceptable; the client can be sent an error then
     */
    @Nullable
    CertificateName startTls(Credentials.View keys, ClientCertificates certificates, byte[] received, int length)
            throws IOException, TlsFailures.Refusal {
        SSLSocket socket = (SSLSocket) keys.context()
                .getSocketFactory()
                .createSocket(channel.socket(), new Input(Arrays.copyOf(received, length)), true);
        Tls13.enable(socket);
        if (certificates == ClientCertificates.REQUIRED) {
            socket.setNeedClientAuth(true);
        } else {
            socket.setWantClientAuth(true);
        }
        socket.startHandshake();
        tls = socket;
        Certificate[] chain;
        try {
            chain = socket.getSession().getPeerCertificates();
        } catch (SSLPeerUnverifiedException e) {
            return null;
        }
        // Also catches a resumed session whose certificate has expired since.
        return verify(chain, keys);
    }

    private CertificateName verify(Certificate[] chain, Credentials.View keys) throws TlsFailures.Refusal {
        Instant now = Instant.now();
        CertificateName name = keys.verify(chain);
        Instant until = Stream.concat(
                        Arrays.stream(chain).map(X509Certificate.class::cast), keys.authorities().stream())
                .map(certificate -> certificate.getNotAfter().toInstant())
                .filter(end -> end.isAfter(now))
                .min(Comparator.naturalOrder())
                .orElse(now);
        verified = new Verified(List.of(chain), keys.generation(), until);
        return name;
    }

    /** Verifies the client's certificate again if it may have expired or lost its authority. Cheap otherwise. Any thread. */
    void verifyAgain(Credentials.View keys) throws TlsFailures.Refusal {
        Verified known = verified;
        if (known != null
                && (known.generation != keys.generation() || !Instant.now().isBefore(known.until))) {
            verify(known.chain.toArray(Certificate[]::new), keys);
        }
    }

    /** @return the number of bytes, or -1 at the end */
    int read(ByteBuffer into) throws IOException {
        SSLSocket socket = tls;
        return socket == null
                ? channel.read(into)
                : socket.getInputStream().read(into.array(), into.position(), into.remaining());
    }

    void write(ByteBuffer from) throws IOException {
        SSLSocket socket = tls;
        if (socket == null) {
            channel.write(from);
        } else {
            socket.getOutputStream().write(from.array(), from.position(), from.remaining());
            from.position(from.limit());
        }
    }

    /** Tells a TLS client that the end of the stream is no truncation. Blocks like a write. */
    void finishOutput() throws IOException {
        SSLSocket socket = tls;
        if (socket != null) {
            socket.shutdownOutput();
        }
    }

    /** The reader finds the end of its input. Any thread. */
    void shutdownInput() throws IOException {
        channel.shutdownInput();
    }

    /** Bypasses TLS, whose own close would wait for a blocked write. Any thread. */
    void close() throws IOException {
        channel.close();
    }

    /**
     * The bytes that were already read, and then the channel. It never returns -1: the JDK would go on to the socket's own stream, and close
     * the socket at the end of that, while replies are still in flight. The JDK treats the exception as a normal end of input.
     */
    private final class Input extends InputStream {
        private final ByteArrayInputStream first;

        Input(byte[] first) {
            this.first = new ByteArrayInputStream(first);
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            read(one, 0, 1);
            return one[0] & 0xff;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            int count = first.available() > 0
                    ? first.read(into, offset, length)
                    : channel.read(ByteBuffer.wrap(into, offset, length));
            if (count < 0) {
                throw new EOFException();
            }
            return count;
        }
    }
}
