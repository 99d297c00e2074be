package io.balsa.internal.security;

import io.balsa.internal.security.TlsFailures.Failure;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** A handshake between two engines in memory, and what each side concluded. */
final class Handshakes {
    private static final int ROUNDS = 20;
    private static final int BUFFER = 1 << 16;

    private Handshakes() {}

    /** One side. It has either the name of its peer or a failure. */
    static final class Side {
        private final Credentials.View view;
        private final SSLEngine engine;
        private final ByteBuffer out = ByteBuffer.allocate(BUFFER);
        private @Nullable Failure failure;

        private Side(Credentials.View view, boolean isClient) {
            this.view = view;
            engine = view.engine(isClient);
        }

        /** The peer's name, or the failure. */
        String outcome() {
            try {
                return String.valueOf(
                        failure != null
                                ? failure
                                : view.verify(engine.getSession().getPeerCertificates()));
            } catch (SSLException | TlsFailures.Refusal e) {
                return TlsFailures.of(e, view).toString();
            }
        }

        private void step(ByteBuffer in) {
            in.flip();
            try {
                engine.wrap(ByteBuffer.allocate(0), out);
                if (failure == null) {
                    engine.unwrap(in, ByteBuffer.allocate(BUFFER));
                }
                for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
                    task.run();
                }
            } catch (SSLException e) {
                failure = failure == null ? TlsFailures.of(e, view) : failure;
            }
            in.compact();
        }
    }

    record Result(String atClient, String atServer) {}

    static Result between(Credentials.View client, Credentials.View server) {
        Side one = new Side(client, true);
        Side other = new Side(server, false);
        for (int i = 0; i < ROUNDS; i++) {
            one.step(other.out);
            other.step(one.out);
        }
        return new Result(one.outcome(), other.outcome());
    }
}
