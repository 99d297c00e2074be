package io.balsa.internal.statemachine;

import io.balsa.api.StateSnapshot;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/** The whole state of a {@link Service} at one moment. Later commands do not change it. */
public final class ServiceSnapshot implements AutoCloseable {
    private final StateSnapshot state;
    private final SectionOutput sessions;
    private final byte[] timers;

    ServiceSnapshot(StateSnapshot state, SectionOutput sessions, byte[] timers) {
        this.state = state;
        this.sessions = sessions;
        this.timers = timers;
    }

    /** As {@link StateSnapshot#isWrittenByLoop()}. */
    public boolean isWrittenByLoop() {
        return state.isWrittenByLoop();
    }

    /** Whether another thread can write it while the service is paused. */
    public boolean isPausing() {
        return state.pausing() != null;
    }

    public StateSnapshot.@Nullable Verifier verifier() {
        return state.verifier();
    }

    /** Writes the state to {@code out}, which leads to that file, and the rest beside it. A thread that may wait. */
    public void writeTo(OutputStream out, SnapshotStore.Writing file) throws IOException {
        writeTo(out, file, () -> {});
    }

    /** @param resume runs at least once, when a pausing snapshot no longer reads the live state */
    public void writeTo(OutputStream out, SnapshotStore.Writing file, Runnable resume) throws IOException {
        if (state.pausing() instanceof StateSnapshot.Pausing pausing) {
            pausing.writeTo(out, resume);
            resume.run();
        } else {
            state.writeTo(out);
        }
        out.flush();
        if (!sessions.isEmpty()) {
            try (OutputStream section = file.writeSessions()) {
                sessions.writeTo(section);
            }
        }
        if (timers.length > 0) {
            file.keepTimers(timers);
        }
    }

    @Override
    public void close() {
        state.close();
    }
}
