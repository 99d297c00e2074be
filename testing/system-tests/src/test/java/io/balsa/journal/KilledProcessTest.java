package io.balsa.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.harness.Program;
import io.balsa.spi.Journal;
import io.balsa.spi.Recovered;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A real process, writing so much that it rolls all the time, is killed again and again over one directory. */
@Tag("thorough")
class KilledProcessTest {
    private static final int EFFORT = Integer.getInteger("test.effort", 1);
    private static final int KILLS = 2 + EFFORT;

    private static final int SIGKILLED = 128 + 9;

    @TempDir
    private Path directory;

    private Path data;
    private Path acknowledged;

    @ParameterizedTest
    @EnumSource
    void nothingAcknowledgedIsLostToKillNine(Durability durability) throws IOException, InterruptedException {
        for (int kill = 0; kill < KILLS; kill++) {
            killWhileWriting(durability, kill);
            check(kill + 1);
        }
    }

    @ParameterizedTest
    @EnumSource
    void nothingAcknowledgedIsLostToKillNineAtARoll(Durability durability) throws IOException, InterruptedException {
        SelfKill.Moment[] moments = SelfKill.Moment.values();
        for (int kill = 0; kill < (1 + EFFORT / 5) * moments.length; kill++) {
            // The seed chooses how it writes: what one durability is not tried with, the other is.
            int seed = kill + durability.ordinal();
            start(durability, seed, moments[kill % moments.length].name()).assertExit(SIGKILLED);
            check(kill + 1);
        }
    }

    @BeforeEach
    void begin() throws IOException {
        data = directory.resolve("data");
        acknowledged = Files.write(directory.resolve("acknowledged"), new byte[Long.BYTES]);
    }

    private void killWhileWriting(Durability durability, int seed) throws IOException, InterruptedException {
        Program writer = start(durability, seed);
        long until = acknowledged() + 200 + new Random(seed).nextInt(800);
        writer.await("more writes", () -> acknowledged() >= until);
        assertThat(writer.isRunning()).isTrue();
        writer.kill();
    }

    private Program start(Durability durability, int seed, String... moment) {
        return Program.java(CrashingWriter.class, data, acknowledged, durability.name(), seed, moment)
                .started();
    }

    private long acknowledged() throws IOException {
        return ByteBuffer.wrap(Files.readAllBytes(acknowledged))
                .order(ByteOrder.BIG_ENDIAN)
                .getLong();
    }

    private void check(int lives) throws IOException {
        long least = acknowledged();
        assertThat(PromptRecovery.of(data, directory.resolve("copy")).lastIndex())
                .isGreaterThanOrEqualTo(least);
        Directories.Held held = Directories.inspect(data);
        Recovered recovered = held.recovered();
        assertThat(recovered.lastIndex()).isGreaterThanOrEqualTo(least);
        long first = recovered.firstIndex();
        for (long index = first; index <= recovered.lastIndex(); index++) {
            assertThat(held.payloads().get((int) (index - first))).startsWith(index + "@" + termOf(recovered, index));
        }
        try (Journal journal = ChronicleJournal.open(Directories.IDENTITY, Directories.config(data))) {
            assertThat(journal.recovered().incarnation()).isEqualTo(2L * lives);
            assertThat(journal.recovered().lastIndex()).isEqualTo(recovered.lastIndex());
        }
    }

    private static long termOf(Recovered recovered, long index) {
        long term = 0;
        for (Recovered.TermRun run : recovered.runs()) {
            term = run.firstIndex() <= index ? run.term() : term;
        }
        return term;
    }
}
