package io.balsa.internal.snapshot;

import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.atomic.AtomicLong;

/** What a state is written to. Counts and paces the bytes, and shows the loop whether the writing thread hangs on the disk. */
final class SnapshotOutput extends OutputStream {
    final Pacer pacer;

    /** Even while the writer waits for the disk, as it does until the file is open. */
    private final AtomicLong steps = new AtomicLong();

    private OutputStream out = OutputStream.nullOutputStream();
    private long count;
    private long seenSteps = -1;
    private long seenAtNs;

    SnapshotOutput(Pacer pacer) {
        this.pacer = pacer;
    }

    void open(OutputStream file) {
        out = file;
        step();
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
        pacer.onBytes(length);
    }

    @Override
    public void flush() throws IOException {
        out.flush();
    }
}
