package io.balsa.journal.snapshot;

import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import io.balsa.spi.SnapshotStoreContract;
import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Random;

/** A process that writes or receives snapshots until it is killed, and notes in a mapped file what was acknowledged to it. */
final class CrashingSnapshots {
    /** As long as what fits into a datagram. */
    private static final int CHUNK = 1400;

    private final SnapshotFiles store;
    private final MappedByteBuffer acknowledged;

    private CrashingSnapshots(SnapshotFiles store, MappedByteBuffer acknowledged) {
        this.store = store;
        this.acknowledged = acknowledged;
    }

    /** Arguments: data directory, file for what is acknowledged, and, to receive, the data directory of the sender. */
    public static void main(String[] arguments) throws IOException {
        try (FileChannel channel =
                FileChannel.open(Path.of(arguments[1]), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            MappedByteBuffer word = channel.map(FileChannel.MapMode.READ_WRITE, 0, Long.BYTES);
            CrashingSnapshots life = new CrashingSnapshots(SnapshotFiles.open(Path.of(arguments[0])), word);
            if (arguments.length > 2) {
                life.receive(SnapshotFiles.open(Path.of(arguments[2])));
            } else {
                life.writeForever();
            }
        }
    }

    static int stateLength(long index) {
        return new Random(index).nextInt(2_000_000);
    }

    private void writeForever() throws IOException {
        long index = store.list().isEmpty() ? 0 : store.list().getFirst().index();
        while (true) {
            index++;
            try (SnapshotStore.Writing writing = store.write(SnapshotStoreContract.head(index))) {
                writing.state().write(SnapshotStoreContract.state(index, stateLength(index)));
                writing.finish();
            }
            acknowledged.putLong(0, index);
        }
    }

    private void receive(SnapshotFiles source) throws IOException {
        SnapshotHead head = source.list().getFirst();
        byte[] chunk = new byte[CHUNK];
        try (SnapshotStore.Sending sending = source.send(head);
                SnapshotStore.Receiving receiving = store.receive(head, sending.length())) {
            while (receiving.position() < sending.length()) {
                receiving.write(chunk, 0, sending.read(receiving.position(), chunk, 0, CHUNK));
                acknowledged.putLong(0, receiving.position());
            }
            receiving.finish();
        }
    }
}
