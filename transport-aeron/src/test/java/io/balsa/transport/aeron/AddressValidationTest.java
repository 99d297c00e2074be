package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.protocol.SetupFlyweight;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.Provider;
import java.security.SecureRandom;
import java.security.SecureRandomSpi;
import java.security.Security;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AddressValidationTest {
    /** The JVM's default generators share one lock, which TLS handshakes and the application take too. */
    @Test
    void theLoopChallengesWithoutTheRandomGeneratorOfTheJvm(@TempDir Path directory) {
        CountedRandom provider = new CountedRandom();
        Security.insertProviderAt(provider, 1);
        try (TlsNetwork network = new TlsNetwork(directory, TlsNetwork.PATIENT)) {
            network.node(1, "off");
            TlsNetwork.Client client = network.client("off");
            assertThat(provider.draws.getAndSet(0)).as("draws while opening").isPositive();

            network.untilFlowing(client.echoes);

            assertThat(provider.draws).hasValue(0);
        } finally {
            Security.removeProvider(provider.getName());
        }
    }

    @Test
    void noChallengeIsRepeatedOnThisNodeOrAnother() {
        SetupFlyweight setup = new SetupFlyweight(ByteBuffer.allocate(SetupFlyweight.HEADER_LENGTH));
        InetSocketAddress source = new InetSocketAddress(InetAddress.getLoopbackAddress(), 9001);

        LongStream challenges = LongStream.range(0, 2).flatMap(_ -> {
            AddressValidation node = new AddressValidation(new AddressValidation.Nonces(), 8);
            return LongStream.generate(() -> node.challenge(setup, source)).limit(100);
        });

        assertThat(challenges).doesNotHaveDuplicates();
    }

    /** Counts the draws of the thread that has created it. */
    private static final class CountedRandom extends Provider {
        private static final long serialVersionUID = 1;

        private final AtomicInteger draws = new AtomicInteger();
        private final long threadId = Thread.currentThread().threadId();
        private final SecureRandom real = new SecureRandom();

        CountedRandom() {
            super("counted", "1", "");
            putService(new Service(this, "SecureRandom", "counted", Generator.class.getName(), null, null) {
                @Override
                public Object newInstance(Object parameter) {
                    return new Generator();
                }
            });
        }

        private final class Generator extends SecureRandomSpi {
            private static final long serialVersionUID = 1;

            @Override
            protected void engineSetSeed(byte[] seed) {}

            @Override
            protected void engineNextBytes(byte[] bytes) {
                draws.addAndGet(Thread.currentThread().threadId() == threadId ? 1 : 0);
                real.nextBytes(bytes);
            }

            @Override
            protected byte[] engineGenerateSeed(int length) {
                return real.generateSeed(length);
            }
        }
    }
}
