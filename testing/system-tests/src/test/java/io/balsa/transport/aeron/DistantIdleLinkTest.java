package io.balsa.transport.aeron;

import static io.aeron.driver.status.SystemCounterDescriptor.HEARTBEATS_SENT;
import static io.aeron.driver.status.SystemCounterDescriptor.STATUS_MESSAGES_SENT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.spi.RecordedFrames;
import java.io.IOException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.status.CountersReader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the keep-alives of an idle client behind a {@link SlowLink}. Time is that of the node's driver, which excludes pauses. */
@Tag("thorough")
@Timeout(60)
class DistantIdleLinkTest {
    private static final long SECOND_NS = 1_000_000_000;

    private final RecordedFrames heard = new RecordedFrames();

    @ParameterizedTest
    @ValueSource(ints = {120, 300})
    void anAnswerToAKeepAliveIsNotAnsweredInTurn(int roundTripMs) throws IOException {
        SlowLink.Path path = new SlowLink.Path(Long.MAX_VALUE, roundTripMs * 500_000L, Integer.MAX_VALUE);
        try (AeronFixture fixture = new AeronFixture(AeronConfig.defaults());
                SlowLink relay = new SlowLink(
                        Channels.port(fixture.membership().voters().getFirst().address()), path)) {
            AeronTransport node = (AeronTransport) fixture.open(1);
            AeronClientTransport client = (AeronClientTransport) fixture.openClient();
            BooleanSupplier turn = () -> {
                LockSupport.parkNanos(1_000_000);
                relay.turn();
                return Turns.turn(client, heard) && Turns.turn(node, heard);
            };
            client.connect(relay.address());
            Turns.until(() -> turn.getAsBoolean() && Turns.send(client));
            pass(node, turn, 3);
            long before = keepAlives(node.media()) + keepAlives(client.media());

            pass(node, turn, 5);

            assertThat(keepAlives(node.media()) + keepAlives(client.media()) - before)
                    .as("four about once a second")
                    .isBetween(8L, 45L);
            assertThat(Turns.send(client)).isTrue();
            Turns.until(() -> turn.getAsBoolean() && heard.fromClients.size() == 2);
            assertThat(heard.fromClients.getLast().link())
                    .isEqualTo(heard.fromClients.getFirst().link());
        }
    }

    private static void pass(AeronTransport node, BooleanSupplier turn, int seconds) {
        long endNs = node.media().nowNs() + seconds * SECOND_NS;
        Turns.until(() -> turn.getAsBoolean() && node.media().nowNs() - endNs >= 0);
    }

    private static long keepAlives(Media media) {
        CountersReader counters = requireNonNull(media.aeron()).countersReader();
        return counters.getCounterValue(HEARTBEATS_SENT.id()) + counters.getCounterValue(STATUS_MESSAGES_SENT.id());
    }
}
