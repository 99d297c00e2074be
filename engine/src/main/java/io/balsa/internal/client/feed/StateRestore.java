package io.balsa.internal.client.feed;

import io.balsa.api.CommandFeed.SnapshotReader;
import io.balsa.api.StateMachineSchema.CheckedReader;
import io.balsa.api.StateMachineSchema.DecodedState;
import io.balsa.codec.FeedMode;
import io.balsa.internal.wire.SchemaLines;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.util.Objects;

/** Gives a reader the state in a snapshot. For a typed reader it fetches the whole snapshot, which has the writer's schema. */
final class StateRestore {
    private StateRestore() {}

    interface Transfer {
        /** @return the index of the snapshot */
        long run(FeedMode mode, SnapshotReader stream) throws IOException;
    }

    /** @param plain the mode that transfers only the state */
    static long run(SnapshotReader reader, FeedMode plain, Transfer transfer) throws IOException {
        if (!(reader instanceof CheckedReader checked)) {
            return transfer.run(plain, Objects.requireNonNull(reader, "reader"));
        }
        return transfer.run(FeedMode.LOG, new WholeSnapshot((_, content) -> read(checked, content))::decode);
    }

    private static void read(CheckedReader reader, SnapshotStore.Content content) throws IOException {
        DecodedState state = reader.decode(content.state());
        if (SchemaLines.writerOf(content) instanceof String writer) {
            try {
                state.checkWriter().accept(writer);
            } catch (IllegalStateException misread) {
                throw new IOException(misread.getMessage(), misread);
            }
        }
        state.install().run();
    }
}
