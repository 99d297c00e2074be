package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.driver.MediaDriver;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.RecordedFrames;
import io.balsa.spi.Transport;
import io.balsa.transport.aeron.AeronConfig.DriverMode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Queue;
import org.agrona.IoUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.commons.support.ReflectionSupport;

/** Links in every driver mode, and how they come back when something under them is taken away. */
@Timeout(90)
@Tag("thorough")
class MendingTest {
    private static final int IDLE_TURNS = 1000;

    @TempDir
    Path parent;

    @ParameterizedTest
    @EnumSource(DriverMode.class)
    void linksComeBackWhenAeronClosesItsClient(DriverMode mode) {
        MediaDriver external = mode == DriverMode.EXTERNAL ? externalDriver() : null;
        try (external;
                Stage stage = new Stage(Configs.with(mode, parent.toString()))) {
            stage.untilAllHear();
            long link = stage.heardByOne.fromClients.getLast().link();
            ((AeronTransport) stage.one).media().aeron().close();
            stage.untilOneLinkReplaces(link);
            ((AeronClientTransport) stage.client).media().aeron().close();
            stage.untilAllHear();
        }
    }

    /** An external driver keeps the stream that the client has left, so the node may first take that for a new link. */
    @Test
    void linksComeBackWhenTheClientGivesUpBeforeItsNodeReturns() {
        try (MediaDriver _ = externalDriver();
                Stage stage = new Stage(Configs.with(DriverMode.EXTERNAL, parent.toString()))) {
            stage.untilAllHear();
            long link = stage.heardByOne.fromClients.getLast().link();
            ((AeronTransport) stage.one).media().aeron().close();
            Turns.until(() -> Turns.turn(stage.client, new RecordedFrames()) && !stage.client.isConnected());
            stage.untilOneLinkReplaces(link);
        }
    }

    @Test
    void linksComeBackWhenAThreadOfTheDriverDies() throws Exception {
        try (Stage stage = new Stage(Configs.with(DriverMode.DEDICATED, parent.toString()))) {
            stage.untilAllHear();
            Media media = ((AeronTransport) stage.one).media();
            MediaDriver driver = (MediaDriver)
                    ReflectionSupport.tryToReadFieldValue(ThreadedDriver.class.getDeclaredField("own"), media.driver())
                            .get();
            @SuppressWarnings("unchecked")
            Queue<Runnable> ofSender = (Queue<Runnable>) ReflectionSupport.tryToReadFieldValue(
                            MediaDriver.Context.class.getDeclaredField("senderCommandQueue"), driver.context())
                    .get();
            long life = media.life();
            ofSender.add(() -> {
                throw new AssertionError("ends the sender's thread");
            });
            Turns.until(() -> stage.turn() && media.life() > life);
            stage.untilAllHear();
        }
    }

    @Test
    void linksComeBackWhenTheExternalDriverRestarts() {
        MediaDriver first = externalDriver();
        try (Stage stage = new Stage(Configs.with(DriverMode.EXTERNAL, parent.toString()))) {
            stage.untilAllHear();
            first.close();
            Turns.until(() -> stage.turn() && !stage.client.isConnected() && !Turns.send(stage.one, 2));
            try (MediaDriver second = externalDriver()) {
                stage.untilAllHear();
            }
        } finally {
            first.close();
        }
    }

    @Test
    void aCrashedMemberThatRestartsIsHeardBeforeTheLivenessTimeout() {
        try (Stage stage = new Stage(Configs.withoutLivenessTimeout())) {
            stage.untilAllHear();
            ((AeronTransport) stage.two).media().release();
            stage.two = stage.fixture.open(2);
            stage.two.connect(stage.fixture.membership());
            stage.untilAllHear();
            assertThat(stage.heardByOne.fromPeers).isNotEmpty();
            assertThat(stage.heardByTwo.fromPeers).isNotEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource(
            value = DriverMode.class,
            names = {"EMBEDDED", "DEDICATED"})
    void linksLiveInAThreadThatIsInterrupted(DriverMode mode) {
        try (Stage stage = new Stage(Configs.with(mode, parent.toString()))) {
            stage.untilAllHear();
            Thread.currentThread().interrupt();
            for (int turn = 0; turn < IDLE_TURNS; turn++) {
                stage.turn();
            }
            stage.untilAllHear();
            stage.client.connect(stage.fixture.membership().find(1).address());
            stage.untilAllHear();
            ((AeronTransport) stage.one).media().aeron().close();
            stage.untilAllHear();
            stage.one.close();
            stage.two.close();
            stage.client.close();
            assertThat(parent).isEmptyDirectory();
            assertThat(Thread.interrupted()).isTrue();
        } finally {
            Thread.interrupted();
        }
    }

    /** As systemd does with {@code RemoveIPC=yes}. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newLinksAreMadeAfterSomebodyDeletedTheDriversDirectory(boolean sparse) throws IOException {
        AeronConfig config =
                AeronConfig.of("balsa.transport.driver { directory = \"" + parent + "\", sparse = " + sparse + " }");
        try (AeronFixture fixture = new AeronFixture(config)) {
            Transport one = fixture.open(1);
            Path directory = parent.resolve(parent.toFile().list()[0]);
            String address = fixture.membership().find(1).address();
            try (ClientTransport early = AeronClientTransport.open(Configs.fast());
                    ClientTransport late = AeronClientTransport.open(Configs.fast())) {
                early.connect(address);
                Turns.until(() -> Turns.turn(one, early) && early.isConnected());
                IoUtil.delete(directory.toFile(), false);
                late.connect(address);
                Turns.until(
                        () -> Turns.turn(one, early) && Turns.turn(late, new RecordedFrames()) && late.isConnected());
                assertThat(early.isConnected()).isTrue();
                assertThat(directory.resolve("in-use")).exists();
            }
        }
        assertThat(parent).isEmptyDirectory();
    }

    private MediaDriver externalDriver() {
        return MediaDriver.launch(new MediaDriver.Context()
                .aeronDirectoryName(parent.toString())
                .dirDeleteOnStart(true)
                .warnIfDirectoryExists(false)
                .errorHandler(error -> {})
                .socketRcvbufLength(2 * 1024 * 1024)
                .socketSndbufLength(2 * 1024 * 1024)
                .clientLivenessTimeoutNs(2_000_000_000L)
                .publicationUnblockTimeoutNs(3_000_000_000L));
    }

    /** Two members and a client of the first. */
    private static final class Stage implements AutoCloseable {
        final AeronFixture fixture;
        final Transport one;
        Transport two;
        final ClientTransport client;
        RecordedFrames heardByOne = new RecordedFrames();
        RecordedFrames heardByTwo = new RecordedFrames();

        Stage(AeronConfig config) {
            fixture = new AeronFixture(config);
            one = fixture.open(1);
            two = fixture.open(2);
            client = fixture.openClient();
            one.connect(fixture.membership());
            two.connect(fixture.membership());
            client.connect(fixture.membership().find(1).address());
        }

        boolean turn() {
            return Turns.turn(one, heardByOne)
                    && Turns.turn(two, heardByTwo)
                    && Turns.turn(client, new RecordedFrames());
        }

        /** Links are numbered in order. Each one before the client's present link must be reported as gone, and only once. */
        void untilOneLinkReplaces(long lost) {
            Turns.until(() -> {
                untilAllHear();
                long present = heardByOne.fromClients.getLast().link();
                assertThat(present).isGreaterThan(lost);
                assertThat(heardByOne.goneClients).contains(lost).doesNotHaveDuplicates();
                return !heardByOne.goneClients.contains(present) && heardByOne.goneClients.size() == present - 1;
            });
        }

        /** From here on, frames must arrive from everyone. */
        void untilAllHear() {
            heardByOne.fromPeers.clear();
            heardByOne.fromClients.clear();
            heardByTwo.fromPeers.clear();
            Turns.until(() -> {
                Turns.send(one, 2);
                Turns.send(two, 1);
                Turns.send(client);
                turn();
                return !heardByOne.fromPeers.isEmpty()
                        && !heardByOne.fromClients.isEmpty()
                        && !heardByTwo.fromPeers.isEmpty();
            });
        }

        @Override
        public void close() {
            fixture.close();
        }
    }
}
