package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.spi.ClientTransport;
import io.balsa.spi.RecordedFrames;
import io.balsa.spi.Transport;
import io.balsa.spi.TransportException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A process whose drivers share a file system in memory of {@link #MIB} MiB: what fits is opened, what does not is refused, and
 * when it is full, links go on. Ends with 0 when all that holds; a JVM that the operating system ended has another code.
 */
final class SmallMemory {
    static final int MIB = 56;

    private static final long LIVENESS_NS = 1_000_000_000;
    private static final int TERM = 256 * 1024;
    private static final int FRAME = 30_000;
    private static final int FRAMES = 4 * 3 * TERM / FRAME;

    private SmallMemory() {}

    /** @param args the directory, and one elsewhere with more room */
    public static void main(String[] args) throws IOException {
        Path directory = Path.of(args[0]);
        tooMuchIsRefused(directory);
        whatDoesNotFitGoesElsewhere(directory, Path.of(args[1]));
        linksGoOnWhenItIsFull(directory);
        System.exit(0);
    }

    private static void tooMuchIsRefused(Path directory) {
        try (AeronFixture fixture = new AeronFixture(config(directory, 4 * 1024 * 1024))) {
            assertThatThrownBy(() -> fixture.open(1))
                    .isInstanceOf(TransportException.class)
                    .hasMessageMatching(".* need 6\\d MiB, and " + directory + " has 5\\d MiB free: .*directory.*");
        }
        assertThat(directory).isEmptyDirectory();
    }

    private static void whatDoesNotFitGoesElsewhere(Path directory, Path roomy) {
        AeronConfig config = config(directory, 4 * 1024 * 1024);
        DriverSpace space = DriverSpace.ofNode(3, 1, config.links());

        try (DriverDirectory chosen = space.createDirectory(
                List.of(directory, roomy), "test", config.driver().sparse(), new ErrorLog("test"))) {
            assertThat(chosen.driver()).startsWith(roomy + "/balsa-test-");
        }
    }

    private static void linksGoOnWhenItIsFull(Path directory) throws IOException {
        RecordedFrames heard = new RecordedFrames();
        try (AeronFixture fixture = new AeronFixture(config(directory, TERM))) {
            Transport one = fixture.open(1);
            Transport two = fixture.open(2);
            one.connect(fixture.membership());
            Turns.until(() -> Turns.turn(one, heard) && Turns.turn(two, heard) && Turns.send(one, 2));
            ClientTransport client = fixture.openClient();
            fill(directory.resolve("full"));
            canNoteLosses(directory);
            client.connect(fixture.membership().all().getFirst().address());
            UnsafeBuffer frame = new UnsafeBuffer(new byte[FRAME]);
            int[] sent = new int[1];
            Turns.until(() -> {
                sent[0] += one.send(2, frame, 0, FRAME) ? 1 : 0;
                Turns.turn(one, client);
                return Turns.turn(two, heard) && sent[0] == FRAMES;
            });
            assertThat(client.isConnected()).isFalse();
        }
    }

    /** Where the driver does so, it writes through a mapping, and a hole would end this process. */
    private static void canNoteLosses(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path report :
                    files.filter(file -> file.endsWith("loss-report.dat")).toList()) {
                try (FileChannel channel = FileChannel.open(report, StandardOpenOption.WRITE)) {
                    assertThat(channel.write(ByteBuffer.allocate(1))).isOne();
                }
            }
        }
    }

    private static void fill(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            while (true) {
                channel.write(ByteBuffer.allocate(1 << 20));
            }
        } catch (IOException e) {
            assertThat(e).hasMessageContaining("space");
        }
    }

    private static AeronConfig config(Path directory, int termLength) {
        return Configs.with(AeronConfig.DriverMode.EMBEDDED, directory.toString(), termLength, LIVENESS_NS);
    }
}
