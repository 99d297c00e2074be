package io.balsa.internal.statemachine;

import io.balsa.api.StateSnapshot;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/** The whole state of a {@link Service} at one moment. Later commands do not change it. */
public final class ServiceSnapshot implements AutoCloseable {
    /** Of timers. More take the loop too long. */
    private static final int SHORT_BYTES = 1 << 16;

    private final StateSnapshot state;
    private final SectionOutput sessions;
    private final Timers.Frozen timers;

    ServiceSnapshot(StateSnapshot state, SectionOutput sessions, Timers.Frozen timers) {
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
        writeState(out, () -> {});
        writeRest(file);
    }

    /** @param resume runs at least once, when a pausing snapshot no longer reads the live state */
    public void writeState(OutputStream out, Runnable resume) throws IOException {
        if (state.pausing() instanceof StateSnapshot.Pausing pausing) {
            pausing.writeTo(out, resume);
            resume.run();
        } else {
            state.writeTo(out);
        }
        out.flush();
    }

    /** Whether {@link #writeRest} needs another thread, even if the loop writes the state. */
    public boolean hasManyTimers() {
        return timers.length() > SHORT_BYTES;
    }

    /** Writes the sessions and the timers, after the state. They are no live state. */
    public void writeRest(SnapshotStore.Writing file) throws IOException {
        if (!sessions.isEmpty()) {
            try (OutputStream section = file.writeSessions()) {
                sessions.writeTo(section);
            }
        }
        if (timers.length() > 0) {
            try (OutputStream section = file.writeTimers()) {
                timers.writeTo(section);
            }
        }
    }

    @Override
    public void close() {
        state.close();
    }
}
