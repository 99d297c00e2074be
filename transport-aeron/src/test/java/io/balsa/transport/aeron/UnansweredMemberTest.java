package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Membership;
import io.balsa.spi.RecordedFrames;
import io.balsa.spi.Transport;
import io.balsa.transport.aeron.AeronConfig.DriverMode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.agrona.IoUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members that do not answer at first, and would never answer the same publication. */
@Timeout(60)
@Tag("thorough")
class UnansweredMemberTest {
    /** A sender that nobody answers presents itself every 100 ms. */
    private static final long SOME_SETUPS_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long STEP_NS = 5_000_000;

    @TempDir
    Path parent;

    private final RecordedFrames heard = new RecordedFrames();
    private long nowNs;

    @Test
    void aMemberThatHadNoRoomForALinkIsTriedAgain() throws IOException {
        try (AeronFixture fixture = new AeronFixture(Configs.with(DriverMode.EMBEDDED, parent.toString()))) {
            Transport two = fixture.open(2);
            Path images = driver().resolve("images");
            IoUtil.delete(images.toFile(), true);
            Files.createFile(images);
            Transport one = fixture.open(1);
            one.connect(fixture.membership());
            long beganNs = System.nanoTime();
            Turns.until(() ->
                    Turns.turn(one, heard) && Turns.turn(two, heard) && System.nanoTime() - beganNs > SOME_SETUPS_NS);
            Files.delete(images);
            Files.createDirectory(images);
            Turns.until(() -> {
                Turns.send(one, 2);
                return Turns.turn(one, heard) && Turns.turn(two, heard) && !heard.fromPeers.isEmpty();
            });
        }
    }

    /** A socket keeps the address that its machine had when it was connected. */
    @Test
    void aMemberThatDoesNotAnswerIsTriedFromAnotherSocket() throws IOException {
        try (AeronFixture fixture = new AeronFixture(Configs.fast());
                DatagramChannel silent = DatagramChannel.open()) {
            String address =
                    Objects.requireNonNull(fixture.membership().find(2)).address();
            silent.bind(new InetSocketAddress("127.0.0.1", Channels.port(address)))
                    .configureBlocking(false);
            Transport one = fixture.open(1);
            one.connect(fixture.membership());
            Set<SocketAddress> callers = new HashSet<>();
            ByteBuffer datagram = ByteBuffer.allocate(2048);
            Turns.until(() -> {
                SocketAddress caller = receive(silent, datagram.clear());
                return Turns.turn(one, heard) && caller != null && callers.add(caller) && callers.size() == 2;
            });
        }
    }

    @Test
    void thePauseBetweenNewSocketsStaysShort() throws IOException {
        try (AeronFixture fixture = new AeronFixture(Configs.fast());
                DatagramChannel silent = DatagramChannel.open()) {
            String address =
                    Objects.requireNonNull(fixture.membership().find(2)).address();
            silent.bind(new InetSocketAddress("127.0.0.1", Channels.port(address)))
                    .configureBlocking(false);
            AeronTransport one = openWithSimulatedTime(fixture);
            one.connect(fixture.membership());
            Set<SocketAddress> callers = new HashSet<>();
            ByteBuffer datagram = ByteBuffer.allocate(2048);

            for (int second = 0; second < 200; second++) {
                pass(one, 1);
                while (receive(silent, datagram.clear()) instanceof SocketAddress caller) {
                    callers.add(caller);
                }
            }

            assertThat(callers).hasSizeGreaterThan(20);
        }
    }

    /** Each socket has counters too. */
    @Test
    void linksWithoutRoomForTheirBuffersKeepNoCounters() throws IOException {
        try (AeronFixture fixture = new AeronFixture(Configs.with(DriverMode.EMBEDDED, parent.toString()))) {
            AeronTransport one = openWithSimulatedTime(fixture);
            pass(one, 2);
            List<String> before = counters(one);
            Path publications = driver().resolve("publications");
            IoUtil.delete(publications.toFile(), true);
            Files.createFile(publications);

            one.connect(fixture.membership());
            pass(one, 10);
            one.connect(Membership.of(
                    List.of(Objects.requireNonNull(fixture.membership().find(1)))));
            pass(one, 2);

            assertThat(counters(one)).hasSameSizeAs(before);
            Files.delete(publications);
            Files.createDirectory(publications);
            Transport two = fixture.open(2);
            one.connect(fixture.membership());
            Turns.until(() -> {
                nowNs += STEP_NS / 100;
                Turns.send(one, 2);
                return Turns.turn(one, heard) && Turns.turn(two, heard) && !heard.fromPeers.isEmpty();
            });
        }
    }

    private AeronTransport openWithSimulatedTime(AeronFixture fixture) {
        AeronTransport one = (AeronTransport) fixture.open(1);
        ((TurnedDriver) Objects.requireNonNull(one.media().driver())).clock.follow(() -> nowNs);
        return one;
    }

    private void pass(Transport node, int seconds) {
        for (long endNs = nowNs + TimeUnit.SECONDS.toNanos(seconds); nowNs < endNs; nowNs += STEP_NS) {
            Turns.turn(node, heard);
        }
    }

    private static List<String> counters(AeronTransport node) {
        List<String> labels = new ArrayList<>();
        Objects.requireNonNull(node.media().aeron()).countersReader().forEach((_, label) -> labels.add(label));
        return labels;
    }

    private Path driver() {
        return parent.resolve(parent.toFile().list()[0]).resolve("driver");
    }

    private static SocketAddress receive(DatagramChannel channel, ByteBuffer into) {
        try {
            return channel.receive(into);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
