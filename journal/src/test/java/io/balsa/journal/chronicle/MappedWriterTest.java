package io.balsa.journal.chronicle;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.journal.Durability;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MappedWriterTest {
    private static final int SEGMENT = 256 * 1024;
    private static final int LENGTH = SEGMENT + SEGMENT / 4;
    private static final int SECTOR = FormerSectors.SECTOR;

    @TempDir
    private Path directory;

    /** Only a sync that began after the last record of the first slice may be the last to cover that slice. */
    @Test
    void syncsLeaveChroniclesHeaderOutOnlyOnceTheRecordsBesideItAreDurable() throws IOException {
        MappedWriter writer = new MappedWriter(directory, SEGMENT, Durability.FSYNC);
        PreparedFile file = PreparedFile.create(1, directory.resolve("19700101-000001.cq4"), LENGTH, true);
        file.map(SEGMENT);
        List<Long> syncedFrom = new ArrayList<>();
        Runnable[] meanwhile = {() -> {}};
        Syncs syncs = new Syncs(new ForceFile() {
            @Override
            public void force(FileChannel channel) {
                syncedFrom.add(0L);
                meanwhile[0].run();
            }

            @Override
            public void forceRange(FileChannel channel, MemorySegment range) throws IOException {
                syncedFrom.add(channel.size() - range.byteSize());
                ForceFile.DATA.forceRange(channel, range);
            }
        });
        try (writer) {
            writer.roll(file);
            writer.claim(PreparedFile.SLICE);
            meanwhile[0] = () -> writer.commit(PreparedFile.SLICE);
            file.forceRecords(syncs);
            meanwhile[0] = () -> {};
            file.forceRecords(syncs);
            file.forceRecords(syncs);

            assertThat(syncedFrom).containsExactly(0L, 0L, (long) PreparedFile.SLICE);
        } finally {
            file.close(-1);
            file.unmap();
        }
    }

    /** A sync may write the file at any moment. Recovery takes a sector for torn only if it ends in zeros, or is as it was. */
    @Test
    void untilARecordIsCommittedItsSectorsInAReusedFileEndInZeros() throws IOException {
        byte[] old = new byte[LENGTH];
        Arrays.fill(old, (byte) 1);
        Path used = Files.write(directory.resolve("used"), old);
        MappedWriter writer = new MappedWriter(directory, SEGMENT, Durability.FSYNC);
        PreparedFile file = PreparedFile.reuse(used, 1, directory.resolve("19700101-000001.cq4"), LENGTH, true);
        file.map(SEGMENT);
        Random random = new Random(1);
        try (writer) {
            writer.roll(file);
            while (writer.end() < SEGMENT - 8 * SECTOR) {
                int length = 44 + 8 * random.nextInt(random.nextBoolean() ? 20 : 400);
                int claimed = writer.claim(length);
                writer.buffer().setMemory(claimed, length, (byte) 2);
                int end = writer.offset() + length;

                ByteBuffer before = ByteBuffer.wrap(Files.readAllBytes(file.path()));
                assertThat(before.getInt(writer.offset())).as("magic").isZero();
                for (int from = writer.offset(); from < end; from = (from / SECTOR + 1) * SECTOR) {
                    int to = Math.min(end, (from / SECTOR + 1) * SECTOR);
                    assertThat(before.getLong(to - Long.BYTES))
                            .as("before offset %s", to)
                            .isZero();
                }
                assertThat(before.getLong(end)).as("behind the record").isZero();

                writer.commit(length);
                assertThat(Arrays.copyOfRange(Files.readAllBytes(file.path()), writer.offset(), end))
                        .containsOnly(2);
            }
        } finally {
            file.close(-1);
            file.unmap();
        }
    }
}
