package io.balsa.transport.aeron;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.balsa.api.Membership;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.RecordedFrames;
import io.balsa.spi.RecordedFrames.ClientFrame;
import java.util.ArrayList;
import java.util.List;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How a node divides a poll among clients whose frames are waiting. */
@Timeout(60)
class FairLinksTest {
    private static final int CLIENTS = 3;
    private static final int BACKLOG = 40;

    private final Membership members = new AeronFixture(Configs.fast()).membership();
    private final AeronConfig config = AeronConfig.of(TlsNetwork.PATIENT);
    private final AeronTransport node =
            AeronTransport.open(new NodeIdentity(TlsNetwork.CLUSTER, 0, 1), members, CLIENTS, config);
    private final List<ClientTransport> clients = new ArrayList<>();
    private final RecordedFrames heard = new RecordedFrames();

    @AfterEach
    void close() {
        CloseHelper.closeAll(clients);
        node.close();
    }

    @Test
    void linksShareAPollEquallyAndLeaveNoPartOfItUnused() {
        while (clients.size() < CLIENTS) {
            connect();
        }
        fill(1, BACKLOG);
        fill(2, BACKLOG);
        fill(3, 3);

        assertThat(linksOfPoll(2)).doesNotHaveDuplicates().hasSize(2);
        assertThat(linksOfPoll(1)).hasSize(1);
        assertThat(heard.fromClients).extracting(ClientFrame::link).containsExactlyInAnyOrder(1L, 2L, 3L);

        List<Long> links = linksOfPoll(30);
        assertThat(links).hasSize(30);
        assertThat(links).filteredOn(link -> link == 1).hasSize(14);
        assertThat(links).filteredOn(link -> link == 2).hasSize(14);
    }

    private void connect() {
        ClientTransport client = AeronClientTransport.open(config);
        clients.add(client);
        client.connect(members.all().getFirst().address());
        Turns.until(() -> Turns.turn(node, client) && client.isConnected() && client.hasRoom());
    }

    /** Returns when the frames have arrived, and none has been delivered. */
    private void fill(int link, int frames) {
        ClientTransport client = clients.get(link - 1);
        ClientLink atNode = requireNonNull(node.clients.find(link));
        for (int i = 0; i < frames; i++) {
            assertThat(Turns.send(client)).isTrue();
        }
        Turns.until(() -> {
            Turns.turn(client, heard);
            node.poll(heard, 0);
            node.flush();
            return waiting(atNode) == frames;
        });
    }

    private static int waiting(ClientLink link) {
        int[] frames = {0};
        link.image.controlledPeek(
                link.image.position(),
                (_, _, _, _) -> {
                    frames[0]++;
                    return Action.CONTINUE;
                },
                Long.MAX_VALUE);
        return frames[0];
    }

    private List<Long> linksOfPoll(int limit) {
        int before = heard.fromClients.size();
        node.poll(heard, limit);
        return heard.fromClients.stream().skip(before).map(ClientFrame::link).toList();
    }
}
