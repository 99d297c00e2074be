package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.spi.ClientTransport;
import io.balsa.spi.RecordedFrames;
import io.balsa.spi.Transport;
import io.balsa.transport.aeron.AeronConfig.DriverMode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Several links of one client. */
class SharedDriverTest {
    /** Beyond five sockets, Aeron polls them through a selector. */
    private static final int LINKS = 7;

    private final List<Transport> nodes = new ArrayList<>();
    private final List<ClientTransport> links = new ArrayList<>();
    private final List<List<Integer>> echoes = new ArrayList<>();

    @ParameterizedTest
    @EnumSource(names = {"EMBEDDED", "DEDICATED"})
    void eachLinkGetsOnlyItsOwnRepliesAndOutlivesTheOthers(DriverMode mode) {
        try (AeronFixture fixture = new AeronFixture(Configs.withoutLivenessTimeout());
                var driver = AeronClientTransport.open(Configs.with(mode, "", 1 << 20, TimeUnit.HOURS.toNanos(1)))) {
            nodes.addAll(List.of(fixture.open(1), fixture.open(2)));
            for (int i = 0; i < LINKS; i++) {
                links.add(driver.openLink());
                echoes.add(new ArrayList<>());
                links.get(i).connect(fixture.membership().voters().get(i % 2).address());
            }
            Turns.until(() -> turn(driver) && links.stream().allMatch(ClientTransport::isConnected));

            for (int i = 0; i < LINKS; i++) {
                List<Integer> own = echoes.get(i);
                assertThat(links.get(i).send(new UnsafeBuffer(new byte[8 + i]), 0, 8 + i))
                        .isTrue();
                Turns.until(() -> turn(driver) && !own.isEmpty());
                assertThat(own).containsExactly(8 + i);
                links.get(i).close();
            }
            assertThat(driver.hasRoomForLinks(1)).isTrue();
            assertThat(driver.hasRoomForLinks(Integer.MAX_VALUE)).isFalse();
        }
    }

    private boolean turn(AeronClientTransport driver) {
        for (Transport node : nodes) {
            RecordedFrames heard = new RecordedFrames();
            Turns.turn(node, heard);
            heard.fromClients.forEach(frame ->
                    Turns.until(() -> node.reply(frame.link(), new UnsafeBuffer(frame.bytes()), 0, frame.bytes().length)
                            || !Turns.turn(node, driver)));
        }
        for (int i = 0; i < links.size(); i++) {
            List<Integer> own = echoes.get(i);
            links.get(i).poll((_, _, length) -> own.add(length), 10);
        }
        return Turns.turn(driver, new RecordedFrames());
    }
}
