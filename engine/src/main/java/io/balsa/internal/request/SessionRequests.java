package io.balsa.internal.request;

import io.balsa.api.Reason;
import io.balsa.codec.SessionChange;
import io.balsa.codec.SessionEntryDecoder;
import io.balsa.codec.SessionEntryEncoder;
import io.balsa.codec.SessionOpeningDecoder;
import io.balsa.codec.SessionTermsDecoder;
import io.balsa.codec.SessionTermsEncoder;
import io.balsa.internal.core.Raft;
import io.balsa.internal.statemachine.Service;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of requests about sessions: checks each, and makes its entry. Such requests are rare, so
 * they allocate. Loop thread.
 */
final class SessionRequests {
    private static final int TERMS_AT = SessionEntryDecoder.BLOCK_LENGTH;
    private static final int WITH_TERMS = TERMS_AT + SessionTermsDecoder.BLOCK_LENGTH;
    private static final int WITH_TOKEN = WITH_TERMS + SessionOpeningDecoder.BLOCK_LENGTH;

    /** No command has a higher number. */
    private static final long MAX_NUMBER = 1L << 51;

    private static final UnsafeBuffer NOTHING = new UnsafeBuffer(new byte[0]);

    private final LoopContext context;
    private final Raft raft;
    private final Service service;
    private final SessionExpiry expiry;
    private UnsafeBuffer entry = NOTHING;
    private int entryLength;
    private SessionChange requested = SessionChange.NULL_VAL;

    SessionRequests(LoopContext context, Service service, SessionExpiry expiry) {
        this.context = context;
        this.raft = context.raft();
        this.service = service;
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
        boolean isKnown = raw == SessionChange.HOLD.value()
                || (raw >= SessionChange.OPEN.value() && raw <= SessionChange.RESUME.value());
        if (!isKnown || request.command() > MAX_NUMBER) {
            return Reason.FAILED;
        }
        boolean opens = raw == SessionChange.OPEN.value() || raw == SessionChange.BEGIN.value();
        boolean resumes = raw == SessionChange.RESUME.value();
        if ((opens || resumes) && length >= WITH_TOKEN) {
            entry.putBytes(WITH_TERMS, payload, offset + WITH_TERMS, WITH_TOKEN - WITH_TERMS);
        }
        return opens ? prepareOpening(request, isMember) : prepare(request);
    }

    /** Of a request to open or resume a session; 0 for none. */
    private long token() {
        return entry.getLong(WITH_TERMS, SessionOpeningDecoder.BYTE_ORDER);
    }

    /** The first session of a log switches on the present rules of sessions, which the log's first entry does not. */
    private @Nullable Reason prepareOpening(SessionEntryDecoder request, boolean isMember) {
        if (service.sessionConfig().maxOpen() == 0) {
            return Reason.FAILED;
        }
        if (!isMember
                && !service.limits().hasOpened(token())
                && !(service.limits().mayOpen() && service.resultMemory().mayOpen())) {
            boolean mayEndSoon = expiry.msUntilSessionEnds() <= 0 || service.reachedTerm() != raft.term();
            return mayEndSoon ? Reason.BUSY : Reason.NO_FREE_SESSION;
        }
        encode(request, service.hasLeaderExpiry() ? SessionChange.BEGIN : SessionChange.BEGIN_LEADER_EXPIRY);
        return null;
    }

    private @Nullable Reason prepare(SessionEntryDecoder request) {
        SessionChange change = request.change() == SessionChange.SETTLE ? SessionChange.RESOLVE : request.change();
        if (change == SessionChange.HOLD && !service.limits().mayHold(request.session())) {
            return Reason.FAILED;
        }
        if (change == SessionChange.RESOLVE && !service.limits().maySettle(request.session(), request.command())) {
            return Reason.BUSY;
        }
        encode(request, change);
        return null;
    }

    /** The limits go into the entry, because those of other replicas may differ. */
    private void encode(SessionEntryDecoder request, SessionChange change) {
        requested = request.change();
        long timeoutMs = service.limits().sessionTimeoutMs();
        new SessionEntryEncoder().wrap(entry, 0).timeoutMs(timeoutMs).change(change);

        entryLength = token() == 0 ? WITH_TERMS : WITH_TOKEN;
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
}
