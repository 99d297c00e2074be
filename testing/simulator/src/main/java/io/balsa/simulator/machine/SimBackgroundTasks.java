package io.balsa.simulator.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * What one life of a process does with its snapshots beside its loop, as events: each piece of work ends when its time has come, in any
 * order. When the process ends, what is under way gets as far as chance wants.
 */
final class SimBackgroundTasks implements Executor {
    /** More than the longest scheduled takes. */
    private static final int STEPS = 6;

    private final EventQueue time;
    private final SimSnapshots snapshots;
    private final DiskPace pace;
    private final Runnable wake;
    private final List<Scheduled> underWay = new ArrayList<>();
    private boolean isOver;

    /** {@code wake}: called when something is done that the loop will want to know. */
    SimBackgroundTasks(EventQueue time, SimSnapshots snapshots, DiskPace pace, Runnable wake) {
        this.time = time;
        this.snapshots = snapshots;
        this.pace = pace;
        this.wake = wake;
    }

    @Override
    public void execute(Runnable task) {
        if (!isOver) {
            Scheduled scheduled = new Scheduled(task);
            underWay.add(scheduled);
            time.scheduleIn(scheduled, pace.snapshotNs());
        }
    }

    /** The process is gone. */
    void kill() {
        isOver = true;
        for (Scheduled scheduled : List.copyOf(underWay)) {
            time.cancel(scheduled);
            snapshots.endAfter(pace.steps(STEPS));
            scheduled.task.run();
        }
        underWay.clear();
    }

    private final class Scheduled extends Event {
        private final Runnable task;

        Scheduled(Runnable task) {
            this.task = task;
        }

        @Override
        public void happen() {
            long stalledNs = pace.stalledNs(time.nowNs());
            if (stalledNs > 0) {
                time.scheduleIn(this, stalledNs);
                return;
            }
            underWay.remove(this);
            task.run();
            wake.run();
        }

        @Override
        public String name() {
            return "snapshot";
        }
    }
}
