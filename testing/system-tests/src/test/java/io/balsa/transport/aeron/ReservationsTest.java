package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.harness.Program;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReservationsTest {
    private static final int LENGTH = 3 * 1024 * 1024 + 4096;

    private final List<Runnable> later = new ArrayList<>();
    private Path folder;

    @BeforeEach
    void open(@TempDir Path temporary) {
        assumeTrue(ReservedSpace.isOffered(), "this operating system has no posix_fallocate that we know");
        folder = temporary;
    }

    private Reservations withFree(long bytes) {
        return new Reservations(later::add, file -> bytes, new ErrorLog("a test"));
    }

    private Path holes(String name) throws IOException {
        Path path = folder.resolve(name);
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.setLength(LENGTH);
        }
        return path;
    }

    @Tag("thorough")
    @Test
    void whereRoomIsScarceTheCallerWaitsForAllBlocks() throws Exception {
        Path path = holes("a");
        assertThat(withFree(Reservations.PLENTY_BYTES - 1).reserve(path)).isTrue();
        assertThat(later).isEmpty();
        assertThat(Files.size(path)).isEqualTo(LENGTH);
        assertThat(kibibytesOnDisk(path)).isGreaterThanOrEqualTo(LENGTH / 1024);
    }

    @Tag("thorough")
    @Test
    void whereThereIsPlentyAnotherThreadReservesAndWhatWasWrittenStays() throws Exception {
        Path path = holes("a");
        assertThat(withFree(Reservations.PLENTY_BYTES).reserve(path)).isTrue();
        assertThat(kibibytesOnDisk(path)).isLessThan(LENGTH / 1024);
        Files.write(path, new byte[] {7}, StandardOpenOption.WRITE);
        later.getFirst().run();
        assertThat(kibibytesOnDisk(path)).isGreaterThanOrEqualTo(LENGTH / 1024);
        assertThat(Files.readAllBytes(path)).hasSize(LENGTH).startsWith((byte) 7);
    }

    @Test
    void whatIsNotReservedYetDoesNotCountAsFree() throws Exception {
        Reservations reservations = withFree(Reservations.PLENTY_BYTES);
        reservations.reserve(holes("a"));
        reservations.reserve(holes("b"));
        assertThat(later).hasSize(1);
        later.removeFirst().run();
        reservations.reserve(holes("c"));
        assertThat(later).hasSize(1);
        later.getFirst().run();
    }

    @Test
    void aFileThatIsDeletedMeanwhileDoesNotComeBack() throws Exception {
        Path path = holes("a");
        withFree(Reservations.PLENTY_BYTES).reserve(path);
        Files.delete(path);
        later.getFirst().run();
        assertThat(path).doesNotExist();
    }

    /** A link goes on when somebody deletes the directory of its driver. */
    @Tag("thorough")
    @Test
    void aFileThatLosesItsNameMeanwhileGetsAllItsBlocks() throws Exception {
        Path path = holes("a");
        Path same = Files.createLink(folder.resolve("same"), path);
        withFree(Reservations.PLENTY_BYTES).reserve(path);
        Files.delete(path);
        later.getFirst().run();
        assertThat(kibibytesOnDisk(same)).isGreaterThanOrEqualTo(LENGTH / 1024);
    }

    private static long kibibytesOnDisk(Path path) {
        String answer = Program.of("du", "-k", path).run(0);
        return Long.parseLong(answer.split("\\s")[0]);
    }
}
