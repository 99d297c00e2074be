package io.balsa.journal.snapshot;

import io.balsa.spi.EventStore;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** Passes on to another store all that does not concern a host's groups. */
abstract class ForwardingSnapshots implements SnapshotStore {
    final SnapshotStore files;

    ForwardingSnapshots(SnapshotStore files) {
        this.files = files;
    }

    @Override
    public List<SnapshotHead> list() {
        return files.list();
    }

    @Override
    public long freeBytes() throws IOException {
        return files.freeBytes();
    }

    @Override
    public String shortage() {
        return files.shortage();
    }

    @Override
    public Writing write(SnapshotHead head) throws IOException {
        return files.write(head);
    }

    @Override
    public InputStream read(SnapshotHead head) throws IOException {
        return open(head).state();
    }

    @Override
    public Content open(SnapshotHead head) throws IOException {
        return files.open(head);
    }

    @Override
    public void reject(SnapshotHead head) throws IOException {
        files.reject(head);
    }

    @Override
    public void keepAsEvidence(SnapshotHead head) throws IOException {
        files.keepAsEvidence(head);
    }

    @Override
    public void delete(SnapshotHead head) throws IOException {
        files.delete(head);
    }

    @Override
    public Sending send(SnapshotHead head) throws IOException {
        return files.send(head);
    }

    @Override
    public Receiving receive(SnapshotHead head, long length) throws IOException {
        return files.receive(head, length);
    }

    @Override
    public List<Long> rejectedIndexes() {
        return files.rejectedIndexes();
    }

    @Override
    public void scrub(IntConsumer pace) {
        files.scrub(pace);
    }

    @Override
    public void onDamage(BiConsumer<SnapshotHead, IOException> listener) {
        files.onDamage(listener);
    }

    @Override
    public @Nullable EventStore events() {
        return files.events();
    }

    @Override
    public void close() throws IOException {
        files.close();
    }
}
