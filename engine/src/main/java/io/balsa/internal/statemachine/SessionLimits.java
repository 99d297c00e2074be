package io.balsa.internal.statemachine;

import io.balsa.spi.CommandNumber;

/** What a leader checks before it appends a request of a session. Nothing replicated depends on it. Loop thread. */
public final class SessionLimits {
    private static final long NS_PER_MS = 1_000_000;
    /** Calls that a client may have open by default. It may be in doubt about all of them, also about those that no leader took. */
    private static final int USUAL_CALLS = 1 << 20;

    private final Service service;

    SessionLimits(Service service) {
        this.service = service;
    }

    /** Whether another session may be opened. */
    public boolean mayOpen() {
        return service.sessions() < service.sessionConfig().maxOpen();
    }

    /** Whether a request with that token is a repetition, which needs no room. */
    public boolean hasOpened(long token) {
        return service.findOpenedBy(token) != null;
    }

    /** After which time without a command a new session ends. */
    public long sessionTimeoutMs() {
        return service.sessionConfig().timeoutNs() / NS_PER_MS;
    }

    /**
     * Whether so many commands of a session may be appended, as far as the limits of sessions say. The batch with the oldest open
     * command may be longer than the limit, or it would never get in.
     */
    public boolean takes(long session, long sequence, int count) {
        long number = CommandNumber.number(sequence);
        long lowest = CommandNumber.lowest(sequence);
        Session known = service.findSession(session);
        return (number == lowest
                        || number + count - 1 - lowest
                                <= service.sessionConfig().maxCommands())
                && (known == null
                        || known.results.resultBytes()
                                <= service.sessionConfig().maxResultBytes()
                        || makesRoom(known.results, number, lowest));
    }

    /** Only a command releases earlier results. So a full session takes its oldest open command, one sent again, and one that releases enough. */
    private boolean makesRoom(RetainedResults full, long number, long lowest) {
        return number == lowest
                || !full.areNew(number, 1)
                || full.fitsAfterRelease(lowest, service.sessionConfig().maxResultBytes());
    }

    /** Whether a session may hold one more reserved number. */
    public boolean mayHold(long session) {
        Session known = service.findSession(session);
        return known == null
                || known.held == null
                || known.held.size() < Math.max(service.sessionConfig().maxCommands(), USUAL_CALLS);
    }

    /**
     * Whether it can be asked what became of that command. Every replica remembers the answer, so there is none for one that nobody can
     * have sent.
     */
    public boolean maySettle(long session, long number) {
        Session known = service.findSession(session);
        // One that is not there has ended, or its first entry is still to be applied. The replicas check the number
        // then.
        return known == null
                || known.results.isAmong(Math.max(service.sessionConfig().maxCommands(), USUAL_CALLS), number);
    }
}
