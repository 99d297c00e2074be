package io.balsa.benchmarks.groups;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.agrona.concurrent.UnsafeBuffer;

/** What one host's callers sent to each group, and what was acknowledged. It is a mapped file, so it survives SIGKILL. */
final class Ledger {
    private static final int SENT = 0;
    private static final int ACKNOWLEDGED = 8;
    /** The highest result. */
    private static final int HIGHEST = 16;

    private static final int ROW_BYTES = 24;

    private final UnsafeBuffer rows;

    Ledger(Path file, int groups) throws IOException {
        try (FileChannel channel = FileChannel.open(file, CREATE, READ, WRITE)) {
            rows = new UnsafeBuffer(channel.map(FileChannel.MapMode.READ_WRITE, 0, (long) groups * ROW_BYTES));
        }
    }

    /** Before commands are submitted, and with a negative count after they were refused. Any thread. */
    void onSent(int group, int commands) {
        rows.getAndAddLong(group * ROW_BYTES + SENT, commands);
    }

    /** On the loop of the group. */
    void onAcknowledged(int group, long result) {
        int row = group * ROW_BYTES;
        rows.putLong(row + ACKNOWLEDGED, rows.getLong(row + ACKNOWLEDGED) + 1);
        rows.putLong(row + HIGHEST, Math.max(result, rows.getLong(row + HIGHEST)));
    }

    /**
     * @param applied how many of this host's commands the group has applied
     * @return how many of them were acknowledged
     * @throws IllegalStateException if an acknowledged command is missing, or one was applied twice
     */
    long check(int group, long applied) {
        int row = group * ROW_BYTES;
        long acknowledged = rows.getLong(row + ACKNOWLEDGED);
        long least = Math.max(acknowledged, rows.getLong(row + HIGHEST));
        long most = rows.getLong(row + SENT);
        if (applied < least || applied > most) {
            throw new IllegalStateException("group " + group + " has applied " + applied
                    + " commands of this host, but " + least + " were acknowledged and " + most + " sent");
        }
        return acknowledged;
    }
}
