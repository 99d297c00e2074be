package io.balsa.journal;

import org.jspecify.annotations.Nullable;

/** Syncs when the test says so; reads and deletes at once. */
final class ManualThreads implements JournalThreads {
    private Sync sync;
    private boolean isNextHeld;
    private @Nullable Runnable held;

    @Override
    public void start(Sync work) {
        sync = work;
    }

    @Override
    public void wake() {}

    @Override
    public void execute(Runnable task) {
        if (isNextHeld) {
            isNextHeld = false;
            held = task;
        } else {
            task.run();
        }
    }

    /** The next read or deletion takes until {@link #runHeld}. */
    void holdNext() {
        isNextHeld = true;
    }

    void runHeld() {
        Runnable task = held;
        held = null;
        if (task != null) {
            task.run();
        }
    }

    /** Runs one step if there is anything to do. */
    void syncIfAsked() {
        if (sync.hasWork()) {
            sync.syncOnce();
        }
    }

    /** Runs one step, during which the loop does something else. */
    void syncAround(Runnable meanwhile) {
        sync.begin();
        meanwhile.run();
        sync.complete();
    }

    @Override
    public boolean stop(long timeoutNs) {
        syncIfAsked();
        return true;
    }
}
