package io.balsa.benchmarks.load;

import io.balsa.benchmarks.peer.ManyClients;

/**
 * When commands are due.
 *
 * @param window     most commands under way; of an open loop a limit that is there only to end a run that is lost
 * @param ratePerSec of an open loop; 0 for a closed one, where a command is due as soon as the window has room
 * @param clients    that share the window; where there are several, each has one command in flight
 */
public record Pace(int window, long ratePerSec, int clients) {
    private static final long SECOND_NS = 1_000_000_000;

    /** A closed loop. */
    public static Pace closed(int window) {
        if (window < 1 || window > Recording.MOST_UNDER_WAY) {
            throw new IllegalArgumentException("a window is 1 to " + Recording.MOST_UNDER_WAY + ", not " + window);
        }
        return new Pace(window, 0, 1);
    }

    /** A closed loop of so many clients, each with one command in flight. */
    static Pace clients(int clients) {
        if (clients < 2 || clients > ManyClients.MAX_CLIENTS) {
            throw new IllegalArgumentException("--clients is 2 to " + ManyClients.MAX_CLIENTS + ", not " + clients);
        }
        return new Pace(clients, 0, clients);
    }

    /** An open loop: every command is due at its time, whatever became of those before. */
    public static Pace open(long ratePerSec) {
        if (ratePerSec < 1) {
            throw new IllegalArgumentException("a rate is 1 per second or more, not " + ratePerSec);
        }
        return new Pace(Recording.MOST_UNDER_WAY, ratePerSec, 1);
    }

    boolean isOpen() {
        return ratePerSec > 0;
    }

    /** When the n-th command of an open loop is due, in nanoseconds after the first. */
    long dueNs(long n) {
        return n / ratePerSec * SECOND_NS + n % ratePerSec * SECOND_NS / ratePerSec;
    }

    /** How many commands of an open loop are due within that time. */
    public long commandsIn(long ns) {
        return ns / SECOND_NS * ratePerSec + ns % SECOND_NS * ratePerSec / SECOND_NS;
    }

    /** As on the command line and in file names. */
    public String word() {
        if (clients > 1) {
            return "clients-" + clients;
        }
        return isOpen() ? "rate-" + ratePerSec : "window-" + window;
    }
}
