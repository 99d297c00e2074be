package io.balsa.internal.snapshot;

import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** What a state is written to. Counts and paces the bytes, and shows the loop whether the writing thread hangs on the disk. */
final class SnapshotOutput extends OutputStream {
    final Pacer pacer;

    /** Even while the writer waits for the disk, as it does until the file is open. */
    private final AtomicLong steps = new AtomicLong();

    private OutputStream out = OutputStream.nullOutputStream();
    private SnapshotStore.@Nullable Writing file;
    private volatile boolean isUrgent;
    private long count;
    private long seenSteps = -1;
    private long seenAtNs;

    SnapshotOutput(int cpuPercent) {
        this.pacer = new Pacer(cpuPercent, this::workClockNs, LockSupport::parkNanos);
    }

    /** Stands still while the writer waits for the disk. That takes no processor, and the store does its own pacing. */
    private long workClockNs() {
        return System.nanoTime() - (file == null ? 0 : file.waitedNs());
    }

    void open(SnapshotStore.Writing opened) {
        file = opened;
        out = opened.state();
        passOnUrgency();
        step();
    }

    /** The store is to write the rest at full speed. Loop thread. */
    void hurry() {
        isUrgent = true;
    }

    boolean isUrgent() {
        return isUrgent;
    }

    private void passOnUrgency() {
        if (isUrgent && file != null) {
            file.hurry();
        }
    }

    long count() {
        return count;
    }

    /** How long the present wait for the disk has lasted. Loop thread, once a turn. */
    long stalledNs(long nowNs) {
        long present = steps.get();
        if (present != seenSteps || present % 2 == 1) {
            seenSteps = present;
            seenAtNs = nowNs;
        }
        return nowNs - seenAtNs;
    }

    private void step() {
        steps.setRelease(steps.getPlain() + 1);
    }

    @Override
    public void write(int b) throws IOException {
        step();
        out.write(b);
        onWritten(1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        step();
        out.write(bytes, offset, length);
        onWritten(length);
    }

    private void onWritten(int length) {
        step();
        count += length;
        passOnUrgency();
        pacer.onBytes(length);
    }

    @Override
    public void flush() throws IOException {
        out.flush();
    }
}
