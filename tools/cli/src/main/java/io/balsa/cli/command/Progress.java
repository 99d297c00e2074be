package io.balsa.cli.command;

import io.balsa.cli.survey.HostsStatus;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Paces a command that waits for hosts: prints how much is left, and gives up when that has not fallen for the timeout. One thread. */
final class Progress {
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LINE_NS = TimeUnit.SECONDS.toNanos(1);

    private final ClusterConnection hosts;
    private final boolean isShown;
    private long least = Long.MAX_VALUE;
    private long movedAtNs = System.nanoTime();
    private long printedAtNs = movedAtNs - LINE_NS;
    private String printed = "";

    Progress(ClusterConnection hosts) {
        this(hosts, true);
    }

    Progress(ClusterConnection hosts, boolean isShown) {
        this.isShown = isShown;
        this.hosts = hosts;
    }

    /** As {@link #pause(long, String, String)}, while there is nothing to count. */
    void pause(String state) throws ClusterConnection.Failure {
        pause(Long.MAX_VALUE, state, state);
    }

    /**
     * Waits before the next look.
     *
     * @param state printed when it has changed, at most once a second
     * @param stuck the message if the time is up
     */
    void pause(long left, String state, String stuck) throws ClusterConnection.Failure {
        long nowNs = System.nanoTime();
        if (left < least) {
            least = left;
            movedAtNs = nowNs;
        }
        if (isShown && !state.equals(printed) && nowNs - printedAtNs >= LINE_NS) {
            hosts.print(state);
            printed = state;
            printedAtNs = nowNs;
        }
        if (Duration.ofNanos(nowNs - movedAtNs).compareTo(hosts.timeout) >= 0) {
            HostsStatus status = hosts.status();
            throw new ClusterConnection.Failure("no progress for " + hosts.timeout.toSeconds() + " s: " + stuck
                    + "\nRun the same command again to continue.\n\n"
                    + (status == null
                            ? hosts.silence()
                            : HostTables.status(status).stripTrailing()));
        }
        LockSupport.parkNanos(PAUSE_NS);
    }
}
