package io.balsa.internal.statemachine;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.Identity;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateInspector;
import io.balsa.api.StateMachine;
import io.balsa.api.StateMachine.SessionEnd;
import io.balsa.api.StateSnapshot;
import io.balsa.api.TimeReset;
import io.balsa.api.UndoableState;
import io.balsa.codec.EntryType;
import io.balsa.config.SessionConfig;
import io.balsa.internal.membership.Survivor.Entry;
import io.balsa.internal.platform.FastThrow;
import io.balsa.internal.stored.FeedSection;
import io.balsa.internal.stored.SnapshotSections;
import io.balsa.internal.wire.CallerCodec;
import io.balsa.internal.wire.UnknownEntryException;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.SnapshotStore;
import io.balsa.spi.TimeStamps;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The embedder's state machine with its timers and the sessions of its clients: one state, one snapshot. Loop thread, where nothing else is
 * said.
 */
public final class Service {
    /** More retained results than this are freed before a snapshot is restored, which may bring as many again. */
    private static final int MAX_RESULTS_BESIDE = 4 << 20;

    /** The same for timers. */
    private static final int MAX_TIMERS_BESIDE = 50_000;

    private final StateMachine stateMachine;
    private final SessionConfig config;
    private final ServiceEffects effects;
    private final SessionLimits limits;
    private final ResultMemory resultMemory;
    private final Consumer<Session> onExpired = this::onExpired;
    private final boolean wantsSessionEvents;
    private final StoredSchemas schemas = new StoredSchemas();
    private final Rollbacks rollbacks = new Rollbacks();
    private Timers timers = new Timers();
    private Sessions sessions = new Sessions();
    private FeedState feed = new FeedState();
    private AppliedForks forks = new AppliedForks();
    private long[] terms = AppliedTerms.NONE;

    /** First index of the last entry that has begun. */
    private long reachedIndex;

    private long reachedTerm;

    /** Highest time stamp of the entries that have begun. */
    private long reachedStamp;

    private int remaining;
    private int firedTimers;

    /** How many more timers whose deadline is {@link #nowMs} may fire before the next entry begins. */
    private long timerQuota;

    private boolean holdsReads;
    private long nowMs;
    private long era;
    private boolean isDiscarded;

    /** Whether the state machine has room for the snapshot that is being installed, and so is not asked to discard its state. */
    private boolean keepsOwnState;

    private boolean isFenced;
    private boolean isPaused;
    private boolean isUnverified;
    private int clusterVersion;
    private long codeVersion;

    /** Null unless the state can be rolled back. */
    private @Nullable UndoableState undoable;

    /** Null unless a test decides which exceptions are rolled back, in place of the cluster's version. */
    private @Nullable Predicate<Exception> isExpected;

    /** Null while replicas are not compared. */
    @Nullable
    Digest digest;

    private Service(StateMachine stateMachine, SessionConfig config) {
        this.stateMachine = stateMachine;
        this.config = config;
        this.effects = new ServiceEffects(this, config);
        this.limits = new SessionLimits(this);
        this.resultMemory = new ResultMemory(sessions, config.maxTotalResultBytes());
        this.wantsSessionEvents = Arrays.stream(stateMachine.getClass().getMethods())
                .anyMatch(method -> method.getDeclaringClass() != StateMachine.class
                        && (method.getName().equals("onSessionOpened")
                                || method.getName().equals("onSessionEnded")));
    }

    /** As {@link #of(StateMachine, SessionConfig)}, with the defaults. */
    public static Service of(StateMachine stateMachine) {
        return of(stateMachine, SessionConfig.DEFAULT);
    }

    /** Attaches a state machine to what it may do. Once for each state machine. */
    public static Service of(StateMachine stateMachine, SessionConfig config) {
        FastThrow.turnOff();
        Service service = new Service(stateMachine, config);
        stateMachine.attach(service.effects);
        service.schemas.onAttached();
        service.version().declare(stateMachine.highestVersion());
        service.codeVersion = stateMachine.codeVersion();
        if (stateMachine.undoableState() instanceof UndoableState state) {
            service.rollbacks.obstacle = state.obstacle();
            service.undoable = service.rollbacks.obstacle == null ? state : null;
        }
        return service;
    }

    /** Where messages to sessions go; nowhere unless told. Before the first entry. */
    public void sendTo(Outbox where) {
        effects.outbox = where;
        sessions.broadcasts.outbox = where;
    }

    /** The state is that of a snapshot, whose head has this {@linkplain TimeStamps time stamp}. */
    public void onRestored(long stamp) {
        reachedStamp = stamp;
        timerQuota = 0;
        nowMs = TimeStamps.millis(stamp);
        era = TimeStamps.era(stamp);
    }

    /** The cluster's time is that of the next entry: timers that are due fire. */
    public void reach(long index, long clusterTimeMs) {
        nowMs = Math.max(nowMs, clusterTimeMs);
        timerQuota = Long.MAX_VALUE;
        while (isFiring()) {
            fire(timers.takeFirst(), index);
        }
    }

    /**
     * Whether timers fire before that entry, which is next (Rule 30). Those that a {@code TIMERS} entry has left wait for another, or for a later
     * time. No new timer has the present time as its deadline, so a snapshot needs no mark for them.
     */
    public boolean hasTimersFor(EntryFrame entry) {
        long timeMs = TimeStamps.millis(entry.clusterTimeMs());
        return timers.nextAtMs() <= timeMs && (isFiring() || timeMs > nowMs || dividesTimers(entry));
    }

    private static boolean dividesTimers(EntryFrame entry) {
        return entry.typeRaw() == EntryType.TIMERS.value();
    }

    /** Fires the first of the timers that {@link #hasTimersFor} has found. @return whether others are still to fire */
    boolean reachOne(EntryFrame entry) {
        if (timerQuota == 0) {
            nowMs = Math.max(nowMs, TimeStamps.millis(entry.clusterTimeMs()));
            timerQuota = dividesTimers(entry) ? Math.max(1, entry.sequence()) : Long.MAX_VALUE;
        }
        timerQuota -= timers.nextAtMs() == nowMs ? 1 : 0;
        fire(timers.takeFirst(), entry.index());
        return isFiring();
    }

    /**
     * Whether only some timers of the next entry have fired. No replica need ever be in the same state, so nobody may see it: no read, and no
     * snapshot.
     */
    public boolean isFiring() {
        return timers.nextAtMs() < nowMs || (timers.nextAtMs() == nowMs && timerQuota > 0);
    }

    /** Whether a {@code TIMERS} entry has left timers whose deadline is the present time. */
    public boolean hasTimersLeft() {
        return timers.nextAtMs() == nowMs && timerQuota == 0;
    }

    /** Whether reads wait while {@link #hasTimersLeft}. Each member decides that for itself. */
    public void setHoldsReads(boolean holds) {
        holdsReads = holds;
    }

    /** Whether the state machine has no state, from {@link #discardState} until a snapshot is in place. No entry may be applied meanwhile. */
    public boolean isDiscarded() {
        return isDiscarded;
    }

    /** Whether the state differs from the majority's (Rule 49). No further entry may begin, and no read may see it. */
    public boolean isFenced() {
        return isFenced;
    }

    /** Whether the replica is fenced, or too old for the log (Rule 73). It then applies nothing, and serves no reads. */
    public boolean isHalted() {
        return isFenced || isOutdated();
    }

    public boolean isOutdated() {
        return version().outdatedReason() != null;
    }

    public void setFenced(boolean fenced) {
        isFenced = fenced;
    }

    /** Whether another thread reads the live state for a snapshot (Rule 74). Nothing else may touch it: even a query can change a cache. */
    public boolean isPaused() {
        return isPaused;
    }

    public void setPaused(boolean paused) {
        isPaused = paused;
    }

    /**
     * Whether the state comes from a replay that may still turn out to differ from the previous run. No read, snapshot, message, event or check may
     * show it, except a check that equals another member's.
     */
    public boolean isUnverified() {
        return isUnverified;
    }

    public void setUnverified(boolean unverified) {
        isUnverified = unverified;
    }

    /** Whether a read may be answered now. A halted replica refuses it, and its replay may never end. */
    public boolean isReadable() {
        return isBetweenCommands() && (isHalted() || !(isUnverified || (holdsReads && hasTimersLeft())));
    }

    private boolean isBetweenCommands() {
        return !isDiscarded && !isPaused && !isFiring();
    }

    /** Whether the state is that after a whole entry, so that a snapshot may see it (Rule 38). */
    public boolean isBetweenEntries() {
        return isBetweenCommands() && remaining == 0;
    }

    /** Commands of the entry that has begun which are still to be applied. */
    public int remaining() {
        return remaining;
    }

    void remaining(int commands) {
        remaining = commands;
    }

    /** Whether an entry that enables batches was ever applied to this state. */
    public boolean hasBatches() {
        return sessions.hasBatches();
    }

    private void fire(long timer, long index) {
        firedTimers++;
        if (digest != null) {
            digest.addTimer(timer, index);
        }
        feed.events().onTimer(timer, index, nowMs);
        effects.begin(index);
        Object before = beginTransaction();
        try {
            stateMachine.onTimer(timer, index, nowMs);
            effects.commit();
        } catch (Exception e) {
            if (!rollBack(before, e, "timer " + timer, null)) {
                throw e;
            }
        } finally {
            end(before);
        }
    }

    /** Rule 18. @return null if an exception stops the replica */
    private @Nullable Object beginTransaction() {
        if (undoable == null || (clusterVersion < RuleVersions.ROLLBACKS && isExpected == null)) {
            return null;
        }
        effects.beginTransaction();
        return undoable.begin();
    }

    /** @param result null unless the input is a command. @return false if the exception stops the replica */
    private boolean rollBack(@Nullable Object before, Exception cause, String input, @Nullable ResultWriter result) {
        if (before == null || undoable == null || !effects.isInTransaction() || Rollbacks.hidesError(cause)) {
            return false;
        }
        effects.rollBack();
        if (!undoable.rollBack(before, cause) || (isExpected != null && !isExpected.test(cause))) {
            return false;
        }
        if (result != null) {
            result.discardWritten();
            result.putBytes(Rollbacks.rejection(cause));
        } else if (digest != null) {
            digest.addRollback(effects.applyingIndex());
        }
        rollbacks.add(input, effects.applyingIndex(), cause);
        return true;
    }

    private void end(@Nullable Object before) {
        effects.end();
        if (before != null && undoable != null) {
            undoable.end();
        }
    }

    private void releaseUndoable() {
        if (undoable != null) {
            undoable.release();
        }
    }

    /** Undoes the effects of the open transaction so far, for a state machine that runs its input again. */
    public void undoEffects() {
        effects.rollBack();
    }

    public Rollbacks rollbacks() {
        return rollbacks;
    }

    /** For a test: only those exceptions are rolled back. */
    void expectRollbacks(Predicate<Exception> expected) {
        isExpected = expected;
    }

    /** An entry begins, after {@link #reach} where a timer was due: its time is the cluster's, and sessions end that are over by then. */
    void enter(EntryFrame entry) {
        long stamp = entry.clusterTimeMs();
        long sessionTimeBeforeMs = TimeStamps.millis(reachedStamp) + timers.setBackMs();
        if (TimeStamps.era(stamp) != era) {
            enterEra(entry.index(), stamp);
        }
        nowMs = Math.max(nowMs, TimeStamps.millis(stamp));
        timerQuota = 0;
        reachedIndex = entry.index();
        reachedTerm = entry.term();
        sessions.onEntry(entry);
        boolean isStep = entry.typeRaw() == EntryType.CLOCK_STEP.value();
        if (isStep) {
            timers.onClockStep(sessionTimeBeforeMs + entry.sequence() - nowMs);
        }
        if (stamp > reachedStamp || isStep) {
            // Not at the entry that opens a term, which still has the time of the term before.
            reachedStamp = Math.max(reachedStamp, stamp);
            sessions.onTerm(sessionTimeMs());
        }
        if (sessions.hasEvicted()) {
            sessions.takeEvicted().forEach(session -> reportEnded(session, SessionEnd.EVICTED));
        }
        endEvicted();
        sessions.reach(sessionTimeMs(), onExpired);
        if (entry.enablesBatches()) {
            sessions.onBatch();
        }
    }

    private void onExpired(Session session) {
        reportEnded(session, SessionEnd.EXPIRED);
        // Before the next one expires, because the state machine may just have evicted that.
        endEvicted();
    }

    /** Rule 78: not inside the call that evicts, so that callbacks do not nest and batches stay whole. */
    private void endEvicted() {
        while (sessions.hasEvictions()) {
            reportEnded(sessions.endFirstEvicted(sessionTimeMs()), SessionEnd.EVICTED);
        }
    }

    /** Whether the state machine has evicted a session, which needs another entry to end. */
    public boolean hasEvictions() {
        return sessions.hasEvictions();
    }

    /** Whether an entry has switched that {@linkplain RuleVersions rule} of sessions on. */
    public boolean sessionsHave(int feature) {
        return sessions.has(feature);
    }

    Sessions sessionTable() {
        return sessions;
    }

    /** First index of the last entry that has begun in this process; 0 for none. */
    public long reachedIndex() {
        return reachedIndex;
    }

    /** Term of that entry; 0 for none. */
    public long reachedTerm() {
        return reachedTerm;
    }

    /** The index of the command, timer or event that the state machine is called for; 0 for none. Any thread, while the loop is stalled. */
    public long applyingIndex() {
        return effects.applyingIndex();
    }

    /** What the state machine was attached to. */
    public Effects effects() {
        return effects;
    }

    public long codeVersion() {
        return codeVersion;
    }

    public VersionInForce version() {
        return schemas.version;
    }

    /** A mistake of the state machine that a node would log throws an {@link AssertionError} instead. */
    void enableTestChecks() {
        effects.isUnderTest = true;
    }

    /** Sets the source of {@link Effects#upgradeObstacle}. */
    public void explainUpgradesWith(Supplier<String> obstacle) {
        effects.upgradeObstacle = obstacle;
    }

    public StoredSchemas schemas() {
        return schemas;
    }

    /** The cursors, and the record of what was applied. A restore replaces it. */
    public FeedState feed() {
        return feed;
    }

    void reportOpened(Session session) {
        report(
                session,
                () -> feed.events().onSessionOpened(session.publicId, session.owner, reachedIndex, nowMs),
                () -> stateMachine.onSessionOpened(session.publicId, session.owner, reachedIndex, nowMs));
    }

    void reportEnded(Session session, SessionEnd reason) {
        effects.outbox.onSessionsChanged();
        report(
                session,
                () -> feed.events().onSessionEnded(session.publicId, reason, reachedIndex, nowMs),
                () -> stateMachine.onSessionEnded(session.publicId, reason, reachedIndex, nowMs));
    }

    /** One that neither the state machine nor a reader wants is only counted, so that every release numbers the others alike. */
    private boolean recordsSessionEvent() {
        boolean isWanted = wantsSessionEvents || feed.events().isRequested();
        if (!isWanted) {
            feed.events().count(reachedIndex);
        }
        return isWanted;
    }

    private void report(Session session, Runnable toFeed, Runnable toStateMachine) {
        if (!sessions.has(RuleVersions.SESSION_EVENTS)) {
            return;
        }
        if (recordsSessionEvent()) {
            toFeed.run();
        }
        effects.begin(reachedIndex);
        Object before = beginTransaction();
        try {
            toStateMachine.run();
            effects.commit();
        } catch (Exception e) {
            if (!rollBack(before, e, "an event of session " + session.publicId, null)) {
                throw e;
            }
        } finally {
            end(before);
        }
    }

    void onResumed() {
        effects.outbox.onSessionsChanged();
    }

    /** The log decides where events begin, so that a replica which replays older entries agrees with one that applied them earlier. */
    void raiseSessionsTo(int version) {
        if (!sessions.has(RuleVersions.SESSION_EVENTS)) {
            sessions.raiseTo(RuleVersions.SESSION_EVENTS, sessionTimeMs());
            sessions.allOpen().forEach(this::reportOpened);
        }
        sessions.raiseTo(version, sessionTimeMs());
    }

    /** Whether an entry has left the end of sessions to the leader (Rule 77). Until then they follow the cluster time. */
    public boolean hasLeaderExpiry() {
        return sessions.has(RuleVersions.LEADER_EXPIRY);
    }

    /** For a leader that has applied the earlier terms: its deadlines at that time. Null unless {@link #hasLeaderExpiry}. */
    public @Nullable SessionDeadlines deadlines(long nowNs, long minCheckpointNs) {
        if (sessions.deadlines != null && sessions.deadlines.term == reachedTerm) {
            sessions.deadlines.nowNs = nowNs;
        } else if (hasLeaderExpiry()) {
            sessions.deadlines = new SessionDeadlines(sessions, reachedTerm, nowNs, minCheckpointNs);
        }
        return sessions.deadlines;
    }

    public void dropDeadlines() {
        sessions.deadlines = null;
    }

    /** Who sent the commands of an entry; null if nobody was authenticated. */
    @Nullable
    Identity callerOf(EntryFrame entry) {
        return sessions.callers.of(entry);
    }

    /** Whether a session is free of another owner than that caller. True also for one that does not exist. */
    public boolean isOpenTo(long session, Identity caller) {
        Session known = sessions.find(session);
        return known == null || known.isOpenTo(caller);
    }

    /** The client of a session sent something. @return null when the session has ended, or is not that caller's (Rule 40) */
    @Nullable
    Session touch(long id, @Nullable Identity caller) {
        Session session = sessions.find(id);
        if (session == null || !session.isOpen() || !session.claim(caller)) {
            return null;
        }
        sessions.touch(session, sessionTimeMs());
        return session;
    }

    /** Applies an entry that holds no command. {@code result} receives what its requester is told. */
    void applyOther(EntryFrame entry, ResultBuffer result) {
        if (entry.typeRaw() == EntryType.SESSION.value()) {
            new SessionChanges(this, sessions, entry, sessionTimeMs()).apply(result);
        } else if (entry.typeRaw() == EntryType.CALLER.value()) {
            sessions.callers.define(entry);
            feed.define(entry.index(), entry.callerId(), CallerCodec.decode(entry));
        } else if (entry.typeRaw() == EntryType.CURSOR.value()) {
            feed.changeCursor(entry, clusterVersion >= RuleVersions.CURSOR_RIGHTS ? callerOf(entry) : null, result);
        } else if (entry.typeRaw() == EntryType.SCHEMA.value()) {
            schemas.apply(entry);
        } else if (entry.typeRaw() == EntryType.UPGRADE.value()) {
            applyUpgrade(entry);
        } else if (entry.typeRaw() == EntryType.RESTORED.value()) {
            sessions.evictAll().forEach(session -> reportEnded(session, SessionEnd.EVICTED));
        } else if (entry.typeRaw() == EntryType.EXPIRY.value()) {
            SessionDeadlines.apply(entry, sessions, session -> sessions.expire(session, sessionTimeMs(), onExpired));
        } else if (entry.typeRaw() == EntryType.CLUSTER_VERSION.value()) {
            raiseVersion(UnknownEntryException.checkVersion(entry.sequence()));
        } else if (entry.index() == 1) {
            onFounded(UnknownEntryException.checkVersion(entry.sequence()));
        }
        terms = clusterVersion >= RuleVersions.APPLIED_TERMS ? AppliedTerms.after(terms, entry) : terms;
        long messageStep = clusterVersion >= RuleVersions.LINEAGE ? forks.onEntry(entry) : 0;
        if (messageStep > 0) {
            skipMessages(messageStep);
        }
    }

    /** Rule 82: a client may have heard messages that the recovery has lost, so their numbers are not used again. */
    private void skipMessages(long step) {
        sessions.allOpen().forEach(session -> session.messages(session.messages() + step));
        effects.outbox.onRecovered();
    }

    /** A restore replaces them. */
    public AppliedForks forks() {
        return forks;
    }

    /** As {@link AppliedTerms#lastAtMost}. */
    public @Nullable Entry lastAppliedAtMost(Entry limit) {
        return AppliedTerms.lastAtMost(terms, limit);
    }

    /** Switches on no rule of sessions: in stored logs, members of earlier releases have passed this entry and applied the next ones by their rules. */
    private void onFounded(int version) {
        clusterVersion = version >= RuleVersions.CLUSTER_VERSION ? version : 0;
    }

    /** At an entry at which every earlier release stops. */
    void raiseVersion(int version) {
        clusterVersion = Math.max(clusterVersion, version);
        raiseSessionsTo(RuleVersions.LEADER_EXPIRY);
    }

    private void applyUpgrade(EntryFrame entry) {
        int from = version().inForce();
        version().apply(entry);
        schemas.onUpgrade(entry);
        if (version().inForce() > from) {
            effects.begin(entry.index());
            effects.isRaisingVersion = true;
            try {
                stateMachine.onVersionRaised(from, version().inForce(), entry.index(), nowMs);
            } finally {
                effects.isRaisingVersion = false;
                effects.end();
            }
        }
    }

    /** Rule 33: the first entry of a later era resets the time. Its time is not earlier where the wrong one was never committed. */
    private void enterEra(long index, long stamp) {
        era = TimeStamps.era(stamp);
        timers.onEra();
        if (TimeStamps.millis(stamp) >= nowMs) {
            return;
        }
        TimeReset reset = new TimeReset(index, nowMs, TimeStamps.millis(stamp), TimeStamps.keepsDeadlines(stamp));
        nowMs = reset.toMs();
        timers.onReset(reset);
        feed.events().onTimeReset(reset);
        effects.begin(index);
        try {
            stateMachine.onTimeReset(reset);
        } finally {
            effects.end();
        }
    }

    /** What sessions go by until the leader expires them: the cluster time, without its resets and the steps that 0.5.0 has logged. */
    private long sessionTimeMs() {
        return nowMs + timers.setBackMs();
    }

    /** Gives one command to the state machine. */
    public void apply(Command command, ResultWriter result) {
        nowMs = Math.max(nowMs, command.clusterTimeMs());
        effects.begin(command.index(), command.session());
        Object before = beginTransaction();
        try {
            stateMachine.apply(command, result);
            effects.commit();
        } catch (Exception e) {
            if (!rollBack(before, e, "the command", result)) {
                throw e;
            }
        } finally {
            end(before);
        }
    }

    /** The cluster's version, as the log and snapshots store it (Rule 80); 0 in data of the releases before 0.6.0. */
    public int clusterVersion() {
        return clusterVersion;
    }

    /** Gives up the blocks that are kept for future results. */
    void releaseBuffers() {
        sessions.releaseBuffers();
        effects.releaseBuffers();
        resultMemory.update();
    }

    public int pendingTimers() {
        return timers.size();
    }

    /** The heap that the results of all sessions take on this replica. */
    public long retainedBytes() {
        return sessions.retainedBytes();
    }

    public ResultMemory resultMemory() {
        return resultMemory;
    }

    /** How many sessions are open. */
    public int sessions() {
        return sessions.size();
    }

    /** How many messages were sent to a session; {@link Outbox#ENDED} when it is not open. */
    public long messagesTo(long session) {
        Session known = sessions.find(session);
        return known == null || !known.isOpen() ? Outbox.ENDED : known.messages();
    }

    /** As {@link #messagesTo}, but also for a session that has ended and is remembered; else 0. */
    public long messagesEverTo(long session) {
        Session known = sessions.find(session);
        return known == null ? 0 : known.messages();
    }

    /** How many of the newest messages to a session are the newest broadcasts, without a call of {@link Outbox#onRunClosed} for them. */
    public long openRunOf(long session) {
        Session known = sessions.find(session);
        return known == null ? 0 : known.openRun();
    }

    /** As {@link #publicIdOf}, but also for a session that has ended and is remembered, whose client is still owed its last messages. */
    public long receiverIdOf(long session) {
        Session known = sessions.find(session);
        return known == null ? 0 : known.publicId;
    }

    /** Whether the state machine has ended that session. An ended session is remembered for its timeout. */
    public boolean wasEvicted(long session) {
        Session known = sessions.find(session);
        return known != null && known.wasEvicted;
    }

    /** The id by which the state machine knows an open session; 0 when it is not open. */
    public long publicIdOf(long session) {
        Session known = sessions.find(session);
        return known == null || !known.isOpen() ? 0 : known.publicId;
    }

    /** Whether an open session's client has said that it is done with this command and all before it. None of them is applied from now on. */
    public boolean hasReleased(long session, long number) {
        Session known = sessions.find(session);
        return known != null && known.held == null && known.results.isReleased(number);
    }

    /** The limits that a leader writes into the entries about sessions. */
    public SessionConfig sessionConfig() {
        return config;
    }

    public SessionLimits limits() {
        return limits;
    }

    @Nullable
    Session findOpenedBy(long token) {
        return sessions.findOpenedBy(token);
    }

    @Nullable
    Session findSession(long id) {
        return sessions.find(id);
    }

    @Nullable
    Session findPublicSession(long publicId) {
        return sessions.findPublic(publicId);
    }

    /** Answers a read. */
    public void query(@Nullable Identity caller, DirectBuffer query, int offset, int length, ResultWriter result) {
        stateMachine.query(caller, query, offset, length, result);
    }

    /** As {@link StateMachine#freesSpace}. */
    public boolean freesSpace(DirectBuffer command, int offset, int length) {
        return !isDiscarded && stateMachine.freesSpace(command, offset, length);
    }

    /** When the next timer is due, in the cluster's time; {@link Long#MAX_VALUE} for never. */
    public long nextTimerMs() {
        return timers.nextAtMs();
    }

    /** When the timer is due that has so many before it; {@link Long#MAX_VALUE} if there is none. */
    public long timerMsAfter(int others) {
        return timers.atMsAfter(others);
    }

    public int timersDueBy(long timeMs) {
        return timers.countUntil(timeMs);
    }

    /** In this process. It may overflow. */
    public int firedTimers() {
        return firedTimers;
    }

    /** Highest {@linkplain TimeStamps time stamp} that the state reflects. */
    public long reachedStamp() {
        return reachedStamp;
    }

    /** Whether the state machine needs an entry when a session ends. */
    public boolean needsTimeForSessions() {
        return wantsSessionEvents && sessions.has(RuleVersions.SESSION_EVENTS) && sessions.size() > 0;
    }

    public StateMachine stateMachine() {
        return stateMachine;
    }

    Timers timers() {
        return timers;
    }

    long nowMs() {
        return nowMs;
    }

    /** All of it as it is now; null when the state machine has no snapshots. */
    public @Nullable ServiceSnapshot snapshot() {
        StateSnapshot state = snapshotOfState();
        if (state == null) {
            return null;
        }
        SectionOutput kept = new SectionOutput().put(schemas.toSection()).put(feed.toSection());
        kept.put(
                SnapshotSections.withVersion(clusterVersion, forks.toBytes(), AppliedTerms.before(terms, new byte[0])));
        if (clusterVersion >= RuleVersions.STORED_EVENTS) {
            kept.put(feed.toOutputs());
        }
        sessions.write(kept);
        return new ServiceSnapshot(state, kept, timers.freeze());
    }

    /** Goes by the version that the snapshot itself stores, so that pages exclude no release that could otherwise restore it. */
    private @Nullable StateSnapshot snapshotOfState() {
        if (!(stateMachine.stateInspector() instanceof StateInspector inspector)) {
            return stateMachine.snapshot();
        }
        inspector.enablePauses();
        inspector.allowPages(clusterVersion >= RuleVersions.STORED_PAGES);
        try {
            return stateMachine.snapshot();
        } finally {
            inspector.allowPages(false);
        }
    }

    /** As {@link StateMachine#canRestoreBeside}, and the sessions' results and the timers need room too. */
    public boolean canRestoreBeside(long snapshotBytes) {
        keepsOwnState = stateMachine.canRestoreBeside(snapshotBytes);
        return keepsOwnState && sessions.retainedBytes() <= MAX_RESULTS_BESIDE && timers.size() <= MAX_TIMERS_BESIDE;
    }

    /** The state that precedes the log is lost. Nothing is applied or read until a snapshot is in place. */
    public void awaitState() {
        isDiscarded = true;
    }

    /** Makes room for {@link #restore}, which must follow. */
    public void discardState() {
        isDiscarded = true;
        sessions.clearResults();
        timers.clear();
        releaseUndoable();
        if (!keepsOwnState) {
            stateMachine.discardState();
        }
    }

    /**
     * Reads a snapshot beside the present state. A thread that may wait.
     *
     * @return puts it in place; for the loop
     */
    public Runnable restore(SnapshotStore.Content content) throws IOException {
        Runnable state = schemas.restoreState(stateMachine, content);
        InputStream kept = SnapshotSections.open(content);
        Runnable restoredSchemas = schemas.restore(SnapshotSections.readSchemas(kept));
        FeedSection ofFeed = FeedSection.read(kept);
        byte[] versioned = SnapshotSections.readVersion(kept);
        int restoredVersion = UnknownEntryException.checkVersion(SnapshotSections.versionIn(versioned));
        long[] restoredTerms = AppliedTerms.in(SnapshotSections.readTerms(kept));
        byte[] outputs = SnapshotSections.readOutputs(kept);
        Sessions restoredSessions = Sessions.of(kept, resultMemory.new RestoreLimit());
        FeedState restoredFeed =
                restoredSessions == null ? null : FeedState.of(ofFeed, outputs, restoredSessions.callers);
        AppliedForks restoredForks = AppliedForks.in(versioned);
        Timers restoredTimers = Timers.read(content.readTimers());
        if (restoredSessions == null || restoredFeed == null || restoredTimers == null) {
            throw new IOException("the snapshot has sessions or timers that this release cannot read");
        }
        return () -> {
            state.run();
            releaseUndoable();
            restoredSchemas.run();
            isDiscarded = false;
            remaining = 0;
            clusterVersion = restoredVersion;
            // Listeners may still be owed what the replaced state has sent.
            sessions.forEach(Session::closeRun);
            sessions = restoredSessions;
            sendTo(effects.outbox);
            resultMemory.sessions = restoredSessions;
            feed = restoredFeed;
            forks = restoredForks;
            terms = restoredTerms;
            timers = restoredTimers;
            effects.outbox.onSessionsChanged();
        };
    }
}
