package io.balsa.internal.host.server;

import io.balsa.config.RaftConfig;
import io.balsa.internal.request.LoadLimit;

/**
 * Judges the load of a host by how long its groups wait for their turns. A <em>busy</em> host saves heartbeats and idle turns, and an
 * <em>overloaded</em> one also admits no commands or reads, and begins no moves. Shard thread.
 */
final class HostLoad implements LoadLimit.Host {
    /** A command takes about so many turns in a row. If they last a heartbeat interval, heartbeats add to the load. */
    private static final int TURNS_PER_COMMAND = 4;

    /**
     * A caller that is put off costs about as many turns as one that is served, so a refusal saves only the time in the state machine. The wait
     * counts as overload by that share, and by at least this one. By default, four such waits are a call's timeout.
     */
    private static final double LEAST_SHARE = 0.4;

    private final RaftConfig config;
    private final long maxDelayNs;
    private long roundNs;
    /** The longest recent wait. It falls slowly, because work comes in waves. */
    private long delayNs;

    private long busyAtNs;
    private long aboveLimitNs;
    private long appliedAtNs;
    private long waitNs;
    private long uncommittedBytes;

    // Of the groups' recent turns, and of the state machines in them.
    private double turnsNs;
    private double machinesNs;

    HostLoad(RaftConfig config, long maxDelayNs, long nowNs) {
        this.config = config;
        this.maxDelayNs = maxDelayNs;
        this.roundNs = nowNs;
        this.appliedAtNs = nowNs;
        this.busyAtNs = nowNs - 2 * config.journalStallNs();
    }

    /** @param waitNs of the group that is next */
    void onRound(long nowNs, long waitNs) {
        long elapsedNs = nowNs - roundNs;
        roundNs = nowNs;
        this.waitNs = waitNs;
        delayNs = Math.min(Math.max(waitNs, delayNs - elapsedNs / TURNS_PER_COMMAND), config.electionTimeoutNs() / 2);
        busyAtNs = isBusy() ? nowNs : busyAtNs;
        boolean isAboveLimit = waitNs * Math.clamp(machinesNs / Math.max(1, turnsNs), LEAST_SHARE, 1) > maxDelayNs;
        // One pause of the process is no overload, however long it is.
        aboveLimitNs = isAboveLimit ? aboveLimitNs + Math.min(elapsedNs, maxDelayNs / TURNS_PER_COMMAND) : 0;
    }

    /** A group's turn has spent so long in its state machine. */
    void onStateMachine(long ns) {
        machinesNs += ns;
    }

    /** The turns of a round have taken so long together. */
    void onTurns(long ns) {
        turnsNs += ns;
        if (turnsNs > maxDelayNs) {
            turnsNs /= 2;
            machinesNs /= 2;
        }
    }

    @Override
    public boolean isBusy() {
        return TURNS_PER_COMMAND * delayNs >= config.heartbeatIntervalNs();
    }

    /** A group has applied entries. */
    void onApplied() {
        appliedAtNs = roundNs;
    }

    /** A leader's uncommitted bytes count from the end of one of its turns to the start of the next. */
    void addUncommitted(long bytes) {
        uncommittedBytes += bytes;
    }

    @Override
    public long uncommittedBytesOfOthers() {
        return uncommittedBytes;
    }

    /** A round of replication has two of a command's turns. */
    @Override
    public long longestQueueNs() {
        return 2 * maxDelayNs;
    }

    /** Whether load may explain a slow sync. A host soon runs out of work while it waits for one. */
    boolean explainsSlowSync() {
        return roundNs - busyAtNs < 2 * config.journalStallNs();
    }

    @Override
    public boolean isOverloaded() {
        // Callers that were put off cost turns too. Those alone must not keep all calls out for good.
        return aboveLimitNs > maxDelayNs && roundNs - appliedAtNs <= waitNs;
    }

    /** How long the turns of a command or a vote wait together; 0 unless the host is busy. */
    long exchangeNs() {
        return isBusy() ? TURNS_PER_COMMAND * Math.min(Math.max(waitNs, delayNs), longestQueueNs()) : 0;
    }

    /** The shortest time after which a replica without work gets another turn. */
    long shortestTickNs() {
        return isBusy() ? Math.min(2 * delayNs, config.electionTimeoutNs() / 2) : 0;
    }

    /** The longest time for which an awake leader gets no turn. Its heartbeats must resume in time when the load ends. */
    long longestRestNs() {
        return isBusy() ? config.electionTimeoutNs() / 2 : config.heartbeatIntervalNs();
    }

    /** How long a round may last without adding much to the wait. Each round costs a journal record, a sync and datagrams. */
    long roundNs() {
        return delayNs / TURNS_PER_COMMAND;
    }
}
