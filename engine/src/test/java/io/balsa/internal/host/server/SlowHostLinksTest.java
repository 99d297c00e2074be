package io.balsa.internal.host.server;

import static io.balsa.internal.host.server.TurnedHosts.ADD;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.codec.ClientHelloEncoder;
import io.balsa.codec.HostHeartbeatDecoder;
import io.balsa.internal.runtime.SlowTransport;
import io.balsa.internal.wire.Envelope;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.NodeIdentity;
import io.balsa.testing.MemoryNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 31 on hosts, where the heartbeats of all groups wait behind the long frame of one. */
class SlowHostLinksTest {
    private static final int BYTES_PER_MS = 400;

    private final TurnedHosts hosts = new TurnedHosts(3, "balsa.limits.submit-timeout = 15s");

    @BeforeEach
    void createGroupsOverSlowLinks() {
        hosts.aroundTransports = SlowTransport::new;
        for (int id = 1; id <= 3; id++) {
            hosts.kill(id);
            hosts.start(id);
        }
        hosts.create(6);
        hosts.up.values().forEach(host -> ((SlowTransport) host.transport).bytesPerTurn = BYTES_PER_MS);
    }

    @ParameterizedTest(name = "submitted on host {0}")
    @ValueSource(ints = {1, 2, 3})
    void aLongCommandCostsNoGroupItsLeader(int caller) {
        List<Long> terms = terms();
        byte[] command = new byte[900_000];
        command[0] = ADD;
        CompletableFuture<Outcome> outcome = hosts.host(caller).submit(1, command);
        hosts.pass(100);
        // These wake their groups. Groups 5 and 6 stay asleep.
        List<CompletableFuture<Outcome>> others = IntStream.rangeClosed(2, 4)
                .mapToObj(group -> hosts.host(caller).submit(group, ADD))
                .toList();
        assertThat(hosts.await(outcome).isApplied()).isTrue();
        assertThat(others).allMatch(other -> hosts.await(other).isApplied());
        assertThat(terms()).isEqualTo(terms);
    }

    @Test
    void aHostThatDiesWithinALongFrameIsReplaced() {
        CompletableFuture<Outcome> unused = hosts.host(1).submit(1, new byte[900_000]);
        hosts.pass(500);
        hosts.kill(1);
        hosts.until("host 1 is down", () -> hosts.host(2).summary().hostsDown().equals(List.of(1)));
        assertThat(hosts.await(hosts.host(2).submit(1, ADD)).isApplied()).isTrue();
    }

    @Test
    void aClientHearsItsHostWhileItsLongFrameArrives() {
        ClientTransport client = hosts.network.client();
        client.connect(MemoryNetwork.address(1));
        client.poll((_, _, _) -> {}, 1);
        UnsafeBuffer frame = new UnsafeBuffer(new byte[900_000]);
        new Envelope(new NodeIdentity("hosts", 1, 0), 0)
                .write(frame, 0, ClientHelloEncoder.TEMPLATE_ID, ClientHelloEncoder.BLOCK_LENGTH);
        client.send(frame, 0, Envelope.LENGTH + ClientHelloEncoder.BLOCK_LENGTH);
        client.send(frame, 0, frame.capacity());
        client.flush();
        hosts.pass(1_000);

        List<Integer> templates = new ArrayList<>();
        client.poll((reply, offset, _) -> templates.add(GroupTransport.templateOf(reply, offset)), 1_000);
        assertThat(templates)
                .filteredOn(template -> template == HostHeartbeatDecoder.TEMPLATE_ID)
                .hasSizeBetween(5, 50);
    }

    private List<Long> terms() {
        return IntStream.rangeClosed(1, 6).mapToObj(hosts.host(2)::termOf).toList();
    }
}
