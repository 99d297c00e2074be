package io.balsa.internal.feed;

import io.balsa.api.StateInspector;
import io.balsa.spi.SnapshotStore;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.agrona.CloseHelper;

/** A snapshot for a reader that cannot decode the pages of tables. Closing it or its state closes the stored one. A thread that may wait. */
record ConvertedContent(SnapshotStore.Content stored, InputStream state) implements SnapshotStore.Content {
    static ConvertedContent of(SnapshotStore.Content stored, StateInspector converter) throws IOException {
        try {
            return new ConvertedContent(stored, new FilterInputStream(converter.withoutPages(stored.state())) {
                @Override
                public void close() throws IOException {
                    stored.close();
                }
            });
        } catch (IOException | RuntimeException e) {
            CloseHelper.quietClose(stored);
            throw e;
        }
    }

    @Override
    public byte[] sessions() throws IOException {
        return stored.sessions();
    }

    @Override
    public InputStream readSessions() throws IOException {
        return stored.readSessions();
    }

    @Override
    public byte[] timers() throws IOException {
        return stored.timers();
    }

    @Override
    public InputStream readTimers() throws IOException {
        return stored.readTimers();
    }

    @Override
    public void close() throws IOException {
        stored.close();
    }
}
