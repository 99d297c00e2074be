package io.balsa.simulator.machine;

import io.balsa.internal.platform.BufferPool;
import io.balsa.journal.Durability;

/** The disk and the clock of a node or a host. They outlive its processes. */
public final class Hardware {
    private static final int DISK = 1;
    private static final int PACE = 2;
    private static final int FAULTS = 3;
    private static final int CLOCK = 4;
    private static final int SNAPSHOTS = 5;

    public final DiskFaults faults;
    public final SimStore store;
    public final SimSnapshots snapshots;
    public final DiskPace pace;
    public final VirtualClock clock;

    private final EventQueue time;
    /** Whether a process has acknowledged unsynced data. A start with fsync syncs all of it. */
    private boolean restsOnPages;

    private boolean hasLostPages;

    public Hardware(EventQueue time, Chance chance, int segmentBytes) {
        this.time = time;
        faults = new DiskFaults(chance.branch(FAULTS));
        store = new SimStore(chance.branch(DISK), faults, segmentBytes);
        snapshots = new SimSnapshots(
                chance.branch(SNAPSHOTS),
                faults,
                () -> faults.isFull() ? 0 : store.reserve().spareBytes());
        pace = new DiskPace(chance.branch(PACE));
        clock = new VirtualClock(time, chance.branch(CLOCK).nextLong() >>> 14);
    }

    public Process.Machine connectedTo(SimNetwork network, BufferPool pool) {
        return new Process.Machine(time, network, store, snapshots, pace, clock, pool);
    }

    public void beforeStart(Durability durability) {
        restsOnPages |= durability == Durability.PAGE_CACHE;
        faults.keepsPages(restsOnPages);
    }

    public void afterStart(Durability durability) {
        restsOnPages = durability == Durability.PAGE_CACHE;
        hasLostPages = false;
        faults.keepsPages(restsOnPages);
    }

    /** Whether the power has failed since a process last ran with durability page-cache. */
    public boolean hasLostPages() {
        return hasLostPages;
    }

    public void loseProcess() {
        store.loseProcess();
        snapshots.loseProcess();
    }

    public void losePower(PageCache fate) {
        hasLostPages |= restsOnPages;
        store.losePower(fate);
        snapshots.losePower(fate);
    }

    public void wipe() {
        store.wipe();
        snapshots.wipe();
    }
}
