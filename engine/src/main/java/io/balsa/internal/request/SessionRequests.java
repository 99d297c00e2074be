package io.balsa.internal.request;

import io.balsa.api.Reason;
import io.balsa.codec.EntryType;
import io.balsa.codec.SessionChange;
import io.balsa.codec.SessionEntryDecoder;
import io.balsa.codec.SessionEntryEncoder;
import io.balsa.codec.SessionOpeningDecoder;
import io.balsa.codec.SessionTermsDecoder;
import io.balsa.codec.SessionTermsEncoder;
import io.balsa.internal.core.Raft;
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
    private static final int WITH_TOKEN = WITH_TERMS + SessionOpeningDecoder.BLOCK_LENGTH;

    /** No command has a higher number. */
    private static final long MAX_NUMBER = 1L << 51;

    private static final UnsafeBuffer NOTHING = new UnsafeBuffer(new byte[0]);

    private final LoopContext context;
    private final Raft raft;
    private final Service service;
    private final ClusterVersion version;
    private final SessionExpiry expiry;
    private UnsafeBuffer entry = NOTHING;
    private int entryLength;
    private SessionChange requested = SessionChange.NULL_VAL;

    /** In which a member was missed that may know no sessions. */
    private long missedTerm;

    private long missedSinceNs;

    SessionRequests(LoopContext context, Service service, ClusterVersion version, SessionExpiry expiry) {
        this.context = context;
        this.raft = context.raft();
        this.service = service;
        this.version = version;
        this.expiry = expiry;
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

    /** The session that the entry names. */
    long session() {
        return new SessionEntryDecoder()
                .wrap(entry, 0, TERMS_AT, SessionEntryDecoder.SCHEMA_VERSION)
                .session();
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
        entry = new UnsafeBuffer(new byte[WITH_TOKEN]);
        entry.putBytes(0, payload, offset, length < WITH_TERMS ? TERMS_AT : WITH_TERMS);
        SessionEntryDecoder request =
                new SessionEntryDecoder().wrap(entry, 0, TERMS_AT, SessionEntryDecoder.SCHEMA_VERSION);
        int raw = request.changeRaw();
        boolean needsStrictOrder = raw == SessionChange.STRICT.value() || raw == SessionChange.HOLD.value();
        boolean isKnown = needsStrictOrder || (raw >= SessionChange.OPEN.value() && raw <= SessionChange.ORDER.value());
        if (!isKnown || request.command() > MAX_NUMBER || (needsStrictOrder && !version.has(Features.STRICT_ORDER))) {
            return Reason.FAILED;
        }
        if (raw == SessionChange.ORDER.value() && !version.has(Features.ORDER)) {
            return refusalOfOrder();
        }
        boolean opens = raw == SessionChange.OPEN.value() || raw == SessionChange.BEGIN.value();
        boolean resumes = raw == SessionChange.RESUME.value() && version.has(Features.LINEAGE);
        if ((opens || resumes) && length >= WITH_TOKEN) {
            entry.putBytes(WITH_TERMS, payload, offset + WITH_TERMS, WITH_TOKEN - WITH_TERMS);
        }
        return opens ? prepareOpening(request, isMember) : prepare(request);
    }

    /** Of a request to open or resume a session; 0 for none. A member of an earlier release would ignore it, and open another session. */
    private long token() {
        return version.has(Features.OPENING_TOKENS) ? entry.getLong(WITH_TERMS, SessionOpeningDecoder.BYTE_ORDER) : 0;
    }

    /** The first session switches on what all members support. */
    private @Nullable Reason prepareOpening(SessionEntryDecoder request, boolean isMember) {
        if (service.sessionConfig().maxOpen() == 0) {
            return Reason.FAILED;
        }
        if (!isMember
                && !service.limits().hasOpened(token())
                && !(service.limits().mayOpen() && service.resultMemory().mayOpen())) {
            return expireSessions() ? Reason.BUSY : Reason.NO_FREE_SESSION;
        }
        boolean knowsVersion = service.clusterVersion() > 0 || service.sessionsHave(Features.ORDER);
        if (!knowsVersion
                && (service.reachedTerm() != raft.term() || version.awaitsCatalogue())
                && !hasUnorderedMember()) {
            // Earlier terms or the catalogue may hold the version, and this entry could not overtake them.
            return Reason.BUSY;
        }
        if (!service.hasLeaderExpiry() && version.has(Features.LEADER_EXPIRY)) {
            encode(request, SessionChange.BEGIN_LEADER_EXPIRY, true);
        } else if (!service.sessionsHave(Features.MANAGED_SESSIONS) && version.has(Features.MANAGED_SESSIONS)) {
            encode(request, SessionChange.BEGIN_MANAGED, true);
        } else if (!service.sessionsHave(Features.STRICT_ORDER) && version.has(Features.STRICT_ORDER)) {
            encode(request, SessionChange.BEGIN_STRICT, true);
        } else if (!service.sessionsHave(Features.ORDER) && version.has(Features.ORDER)) {
            encode(request, SessionChange.BEGIN_ORDERED, true);
        } else {
            return prepare(request);
        }
        return null;
    }

    /** Sessions that follow the cluster time expire only at an entry, and refused clients cause none. @return whether a session may end soon */
    private boolean expireSessions() {
        boolean isDue = expiry.msUntilSessionEnds() <= 0;
        if (isDue && !service.hasLeaderExpiry() && raft.commitIndex() == raft.lastIndex()) {
            raft.origin(0, 0, context.clock().stampMs());
            raft.append(EntryType.NO_OP, NOTHING, 0, 0);
        }
        return isDue || service.reachedTerm() != raft.term();
    }

    private @Nullable Reason prepare(SessionEntryDecoder request) {
        int raw = request.changeRaw();
        boolean needsEvents = raw >= SessionChange.BEGIN.value();
        boolean hasEvents = version.has(Features.SESSION_EVENTS);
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
                if (version.has(Features.SESSIONS)) {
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

        entryLength = !hasEvents ? TERMS_AT : token() == 0 ? WITH_TERMS : WITH_TOKEN;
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
    }

    /** Whether a member is known to run a release without the order. One that is merely away does not count. */
    private boolean hasUnorderedMember() {
        return version.isAnyMemberBefore(Features.ORDER);
    }

    /** After {@code FAILED} the sender keeps the order itself. Only {@code OUT_OF_ORDER} lets it pipeline without one. */
    private Reason refusalOfOrder() {
        return hasUnorderedMember() ? Reason.OUT_OF_ORDER : Reason.FAILED;
    }

    /** A new leader has not heard every member yet. One that is away for longer must not keep commands waiting. */
    private boolean mayHearSoon(int feature) {
        long nowNs = context.clock().nowNs();
        if (missedTerm != raft.term()) {
            missedTerm = raft.term();
            missedSinceNs = nowNs;
        }
        return !version.isAnyMemberBefore(feature)
                && nowNs - missedSinceNs
                        < SESSION_ELECTION_TIMEOUTS * context.raftConfig().electionTimeoutNs();
    }
}
