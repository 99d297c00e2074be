package io.balsa.internal.request;

import io.balsa.api.Reason;
import io.balsa.codec.EntryType;
import io.balsa.codec.SessionChange;
import io.balsa.codec.SessionEntryDecoder;
import io.balsa.codec.SessionEntryEncoder;
import io.balsa.codec.SessionTermsDecoder;
import io.balsa.codec.SessionTermsEncoder;
import io.balsa.core.Raft;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.wire.Features;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of requests about sessions: checks each, and makes the entry that all members can read. Such requests are rare, so
 * they allocate. Loop thread.
 */
final class SessionRequests {
    /** For so many election timeouts a session waits for members that were not heard. */
    private static final int SESSION_ELECTION_TIMEOUTS = 2;

    private static final int TERMS_AT = SessionEntryDecoder.BLOCK_LENGTH;
    private static final int WITH_TERMS = TERMS_AT + SessionTermsDecoder.BLOCK_LENGTH;

    /** No command has a higher number. */
    private static final long MAX_NUMBER = 1L << 51;

    private static final UnsafeBuffer NOTHING = new UnsafeBuffer(new byte[0]);

    private final LoopContext context;
    private final Raft raft;
    private final Service service;
    private final MemberVersions versions;
    private final SessionClock clock;
    private UnsafeBuffer entry = NOTHING;
    private int entryLength;
    private SessionChange requested = SessionChange.NULL_VAL;

    /** In which a member was missed that may know no sessions. */
    private long missedTerm;

    private long missedSinceNs;

    /** Of the last entry from {@link #recordOlderMember}. */
    private long recordedIndex;

    /** In which {@link #switchManagementOn} appended its entry. */
    private long managedTerm;

    SessionRequests(LoopContext context, Service service, MemberVersions versions, SessionClock clock) {
        this.context = context;
        this.raft = context.raft();
        this.service = service;
        this.versions = versions;
        this.clock = clock;
    }

    /** Holds the payload of the entry that {@link #prepare} made, from offset 0. */
    DirectBuffer entry() {
        return entry;
    }

    void releaseBuffers() {
        entry = NOTHING;
    }

    int entryLength() {
        return entryLength;
    }

    /** What the request asked for that {@link #prepare} accepted. The entry may say {@code BEGIN} for {@code OPEN}. */
    SessionChange requested() {
        return requested;
    }

    /**
     * @param isMember whether a member asks, for the calls of its own process
     * @return why the request is refused; null when its entry is ready
     */
    @Nullable
    Reason prepare(boolean isMember, DirectBuffer payload, int offset, int length) {
        if (length < TERMS_AT) {
            return Reason.FAILED;
        }
        entry = new UnsafeBuffer(new byte[WITH_TERMS]);
        entry.putBytes(0, payload, offset, length < WITH_TERMS ? TERMS_AT : WITH_TERMS);
        SessionEntryDecoder request =
                new SessionEntryDecoder().wrap(entry, 0, TERMS_AT, SessionEntryDecoder.SCHEMA_VERSION);
        int raw = request.changeRaw();
        boolean needsStrictOrder = raw == SessionChange.STRICT.value() || raw == SessionChange.HOLD.value();
        boolean isKnown = needsStrictOrder || (raw >= SessionChange.OPEN.value() && raw <= SessionChange.ORDER.value());
        if (!isKnown || request.command() > MAX_NUMBER || (needsStrictOrder && !mayUseStrictOrder())) {
            return Reason.FAILED;
        }
        if (raw == SessionChange.ORDER.value() && !mayUseOrder()) {
            return refusalOfOrder();
        }
        boolean opens = raw == SessionChange.OPEN.value() || raw == SessionChange.BEGIN.value();
        return opens ? prepareOpening(request, isMember) : prepare(request);
    }

    /** The first session switches on what all members support. */
    private @Nullable Reason prepareOpening(SessionEntryDecoder request, boolean isMember) {
        if (service.sessionConfig().maxOpen() == 0) {
            return Reason.FAILED;
        }
        if (!isMember
                && !(service.limits().mayOpen()
                        && context.clientMemory().results.mayOpen(service.sessionConfig()))) {
            return expireSessions() ? Reason.BUSY : Reason.NO_FREE_SESSION;
        }
        if (!mayUseOrder() && isOrderImminent()) {
            return Reason.BUSY;
        }
        if (!service.hasManagedSessions() && mayManage()) {
            encode(request, SessionChange.BEGIN_MANAGED, true);
            raft.members().requireVersion(Features.MANAGED_SESSIONS);
        } else if (!service.hasStrictOrder() && isSupportedByAll(Features.STRICT_ORDER)) {
            encode(request, SessionChange.BEGIN_STRICT, true);
        } else if (!service.hasOrder() && (mayUseOrder() || mayAssume(Features.ORDER))) {
            encode(request, SessionChange.BEGIN_ORDERED, true);
        } else {
            return prepare(request);
        }
        return null;
    }

    /** Sessions expire only at an entry, and refused clients cause none. @return whether a session may end soon */
    private boolean expireSessions() {
        boolean isDue = clock.msUntilSessionEnds() <= 0;
        if (isDue && raft.commitIndex() == raft.lastIndex()) {
            raft.origin(0, 0, context.clock().nowMs());
            raft.append(EntryType.NO_OP, NOTHING, 0, 0);
        }
        return isDue || service.reachedTerm() != raft.term();
    }

    private @Nullable Reason prepare(SessionEntryDecoder request) {
        int raw = request.changeRaw();
        boolean needsEvents = raw >= SessionChange.BEGIN.value();
        boolean hasEvents = mayUseEvents(needsEvents && raw != SessionChange.CLOSE.value());
        if (needsEvents && !hasEvents) {
            boolean mayWait = raw != SessionChange.CLOSE.value() && mayHearSoon(Features.SESSION_EVENTS);
            return mayWait ? Reason.BUSY : Reason.FAILED;
        }
        SessionChange change = hasEvents ? withEvents(request.change()) : request.change();
        Reason refusal = refusal(change, request);
        if (refusal == null) {
            encode(request, change, hasEvents);
        }
        return refusal;
    }

    private static SessionChange withEvents(SessionChange change) {
        return switch (change) {
            case OPEN -> SessionChange.BEGIN;
            case SETTLE -> SessionChange.RESOLVE;
            default -> change;
        };
    }

    private @Nullable Reason refusal(SessionChange change, SessionEntryDecoder request) {
        return switch (change) {
            case HOLD -> service.limits().mayHold(request.session()) ? null : Reason.FAILED;
            case OPEN -> {
                if (mayOpen()) {
                    yield null;
                }
                yield mayHearSoon(Features.SESSIONS) ? Reason.BUSY : refusalOfOrder();
            }
            case SETTLE, RESOLVE ->
                service.limits().maySettle(request.session(), request.command(), change == SessionChange.RESOLVE)
                        ? null
                        : Reason.BUSY;
            default -> null;
        };
    }

    /** The limits go into the entry, because those of other replicas may differ. */
    private void encode(SessionEntryDecoder request, SessionChange change, boolean hasEvents) {
        requested = request.change();
        long timeoutMs = service.limits().sessionTimeoutMs();
        new SessionEntryEncoder().wrap(entry, 0).timeoutMs(timeoutMs).change(change);

        entryLength = hasEvents ? WITH_TERMS : TERMS_AT;
        if (!hasEvents) {
            return;
        }
        long idleMs = new SessionTermsDecoder()
                .wrap(entry, TERMS_AT, SessionTermsDecoder.BLOCK_LENGTH, SessionTermsDecoder.SCHEMA_VERSION)
                .idleMs();
        new SessionTermsEncoder()
                .wrap(entry, TERMS_AT)
                .idleMs(Math.clamp(idleMs, 0, timeoutMs))
                .bound(
                        change == SessionChange.RESOLVE
                                ? service.sessionConfig().maxResultBytes()
                                : service.sessionConfig().maxOpen());
        requireVersion(change.value() >= SessionChange.ORDER.value(), change.value() >= SessionChange.STRICT.value());
    }

    private void requireVersion(boolean hasOrder, boolean hasStrictOrder) {
        int withoutStrictOrder = hasOrder ? Features.ORDER : Features.SESSION_EVENTS;
        raft.members().requireVersion(hasStrictOrder ? Features.STRICT_ORDER : withoutStrictOrder);
    }

    /** Rule 60: a member of an earlier release would apply batches that the others skip, so it stops at the entry that switches the order on. */
    private boolean mayUseOrder() {
        return service.hasOrder() || isSupportedByAll(Features.ORDER);
    }

    /** For a program that needs it, a new cluster does not wait for a member that is away. */
    private boolean mayUseStrictOrder() {
        return service.hasStrictOrder() || isSupportedByAll(Features.STRICT_ORDER) || mayAssume(Features.STRICT_ORDER);
    }

    /** Whether a member is known to run a release without the order. One that is merely away does not count. */
    private boolean hasUnorderedMember() {
        return versions.isAnyBefore(Features.ORDER, raft);
    }

    /** After {@code FAILED} the sender keeps the order itself. Only {@code OUT_OF_ORDER} lets it pipeline without one. */
    private Reason refusalOfOrder() {
        return hasUnorderedMember() ? Reason.OUT_OF_ORDER : Reason.FAILED;
    }

    /** Whether the members that are away are taken to support a version, because no leader of this log has heard an older one. */
    private boolean mayAssume(int version) {
        return service.reachedTerm() == raft.term()
                && service.lowestVersion() >= version
                && !versions.isAnyBefore(version, raft);
    }

    /** Tells later leaders of an older member, in an entry that every release ignores. */
    void recordOlderMember() {
        if (versions.lowest() < service.lowestVersion()
                && recordedIndex <= service.reachedIndex()
                && raft.takesCommands()) {
            raft.origin(0, versions.lowest(), context.clock().nowMs());
            recordedIndex = raft.append(EntryType.NO_OP, NOTHING, 0, 0);
        }
    }

    /** Rule 78: a member of an earlier release stops at the entry. A new cluster does not wait for a member that is away. */
    private boolean mayManage() {
        int version = Features.MANAGED_SESSIONS;
        return isSupportedByAll(version) || (mayAssume(version) && !versions.isAnyHostBefore(version, raft));
    }

    /** After an upgrade, the open sessions may last for ever, so the switch cannot wait for a new one. */
    void switchManagementOn() {
        if (service.hasManagedSessions()
                || service.sessions() == 0
                || !raft.takesCommands()
                || managedTerm == raft.term()
                || service.reachedTerm() != raft.term()
                || !mayManage()) {
            return;
        }
        UnsafeBuffer payload = new UnsafeBuffer(new byte[WITH_TERMS]);
        new SessionEntryEncoder().wrap(payload, 0).change(SessionChange.MANAGE);
        raft.origin(0, 0, context.clock().nowMs());
        if (raft.append(EntryType.SESSION, payload, 0, WITH_TERMS) > 0) {
            managedTerm = raft.term();
            raft.members().requireVersion(Features.MANAGED_SESSIONS);
        }
    }

    /** A session waits until earlier terms are applied, which its own entry could not overtake. In a new log it then waits briefly for the last member. */
    private boolean isOrderImminent() {
        if (service.reachedTerm() != raft.term()) {
            return !hasUnorderedMember();
        }
        return mayAssume(Features.ORDER)
                && mayHearWithin(Features.ORDER, context.raftConfig().heartbeatIntervalNs());
    }

    private boolean isSupportedByAll(int version) {
        return raft.members().configurationIndex() <= raft.commitIndex() && versions.areAllFrom(version, raft);
    }

    /**
     * Rule 44: a member of an earlier release stops at the first entry with terms. So there is none before every member has shown that it
     * knows them. For a program that asks for them, the first leader of a log does not wait for a member that was never heard.
     */
    private boolean mayUseEvents(boolean isAskedFor) {
        if (service.hasSessionEvents()) {
            return true;
        }
        if ((isAskedFor || service.wantsSessionEvents()) && isFirstLeader()) {
            return !versions.isAnyBefore(Features.SESSION_EVENTS, raft);
        }
        return isSupportedByAll(Features.SESSION_EVENTS);
    }

    /** Versions are not stored, so a later leader cannot tell a member that never ran from an older one that is down. */
    private boolean isFirstLeader() {
        return raft.firstIndex() == 1 && raft.termAt(1) == raft.term();
    }

    /**
     * A member of the first release stops at the first entry about a session. So there is none before all members know sessions, unless the
     * log began with a leader that knew them. A snapshot does not record that, so then only a member that answers counts.
     */
    private boolean mayOpen() {
        return service.sessions() > 0
                || service.begunWith() >= Features.SESSIONS
                || versions.areAllFrom(Features.SESSIONS, raft)
                || (service.begunWith() < 0 && !hasUnorderedMember() && !mayHearSoon(Features.SESSIONS));
    }

    /** A new leader has not heard every member yet. One that is away for longer must not keep commands waiting. */
    private boolean mayHearSoon(int version) {
        return mayHearWithin(
                version, SESSION_ELECTION_TIMEOUTS * context.raftConfig().electionTimeoutNs());
    }

    private boolean mayHearWithin(int version, long timeoutNs) {
        long nowNs = context.clock().nowNs();
        if (missedTerm != raft.term()) {
            missedTerm = raft.term();
            missedSinceNs = nowNs;
        }
        return !versions.isAnyBefore(version, raft) && nowNs - missedSinceNs < timeoutNs;
    }

    /** Once a turn. */
    void poll() {
        if (service.hasSessionEvents()) {
            requireVersion(service.hasOrder(), service.hasStrictOrder());
        }
        if (service.hasManagedSessions()) {
            raft.members().requireVersion(Features.MANAGED_SESSIONS);
        }
        if (service.hasKeptLog()) {
            raft.members().requireVersion(Features.KEPT_LOG);
        }
    }
}
