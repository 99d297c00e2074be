package io.balsa.internal.statemachine;

import io.balsa.api.Identity;
import io.balsa.api.StateMachine.SessionEnd;
import io.balsa.codec.SessionChange;
import io.balsa.codec.SessionEntryDecoder;
import io.balsa.codec.SessionOpeningDecoder;
import io.balsa.codec.SessionTermsDecoder;
import io.balsa.internal.wire.ResultBlock;
import io.balsa.internal.wire.SettledCommand;
import io.balsa.spi.EntryFrame;
import org.jspecify.annotations.Nullable;

/** Applies one entry of the type {@code SESSION} (Rules 44 and 45). Such entries are rare, so each allocates. Loop thread. */
final class SessionChanges {
    private static final int WITH_TERMS = SessionEntryDecoder.BLOCK_LENGTH + SessionTermsDecoder.BLOCK_LENGTH;

    /** No client has a command this far beyond its oldest open one, and a snapshot could not hold it. */
    private static final int MAX_DISTANCE = 1 << 25;

    private final SessionEntryDecoder change = new SessionEntryDecoder();
    private final Service service;
    private final Sessions sessions;
    private final EntryFrame entry;
    private final @Nullable Identity caller;
    private final long nowMs;

    // The terms; an entry of an earlier release has none.
    private boolean hasTerms;
    private int check;
    private long idleMs;
    private long bound = Long.MAX_VALUE;

    /** @param nowMs the time by which sessions go */
    SessionChanges(Service service, Sessions sessions, EntryFrame entry, long nowMs) {
        this.service = service;
        this.sessions = sessions;
        this.entry = entry;
        this.caller = service.callerOf(entry);
        this.nowMs = nowMs;
    }

    /** {@code result} receives the answer for the requester. */
    void apply(ResultBuffer result) {
        if (entry.length() < SessionEntryDecoder.BLOCK_LENGTH) {
            return;
        }
        change.wrap(
                entry.buffer(), entry.offset(), SessionEntryDecoder.BLOCK_LENGTH, SessionEntryDecoder.SCHEMA_VERSION);
        SessionChange kind = change.change();
        if (kind.value() >= SessionChange.BEGIN.value() && entry.length() >= WITH_TERMS) {
            readTerms();
            service.raiseSessionsTo(versionOf(kind));
            if (kind.value() >= SessionChange.BEGIN_LEADER_EXPIRY.value()) {
                service.raiseVersion(RuleVersions.LEADER_EXPIRY);
            }
        }
        sessions.countedMs += entry.sequence();
        switch (kind) {
            case OPEN -> open(0);
            case BEGIN, BEGIN_ORDERED, BEGIN_STRICT, BEGIN_MANAGED, BEGIN_LEADER_EXPIRY -> reply(begin(), result);
            case SETTLE, RESOLVE -> settle(claim(sessions.find(change.session())), result);
            case KEEP_ALIVE -> reply(keepAlive(claim(sessions.find(change.session()))), result);
            case CLOSE -> reply(close(claim(sessions.find(change.session()))), result);
            case RESUME -> reply(resume(claim(sessions.findPublic(change.session()))), result);
            case HOLD -> result.withoutLimit().putBoolean(hold(claim(sessions.find(change.session()))));
            default -> {}
        }
    }

    private static int versionOf(SessionChange kind) {
        return switch (kind) {
            case ORDER, BEGIN_ORDERED -> RuleVersions.ORDER;
            case STRICT, BEGIN_STRICT, HOLD -> RuleVersions.STRICT_ORDER;
            case MANAGE, BEGIN_MANAGED, BEGIN_LEADER_EXPIRY -> RuleVersions.MANAGED_SESSIONS;
            default -> RuleVersions.SESSION_EVENTS;
        };
    }

    private void readTerms() {
        SessionTermsDecoder terms = new SessionTermsDecoder()
                .wrap(
                        entry.buffer(),
                        entry.offset() + SessionEntryDecoder.BLOCK_LENGTH,
                        SessionTermsDecoder.BLOCK_LENGTH,
                        SessionTermsDecoder.SCHEMA_VERSION);
        hasTerms = true;
        check = terms.check();
        idleMs = terms.idleMs();
        bound = terms.bound();
    }

    /** Rule 40: to a caller, the session of another identity does not exist. */
    private @Nullable Session claim(@Nullable Session session) {
        return session != null && matches(session) && session.claim(caller) ? session : null;
    }

    /** A check of 0 is no wildcard: an id from another cluster must not match a session that began before events were on. */
    private boolean matches(Session session) {
        return !hasTerms || check == (change.change() == SessionChange.RESUME ? session.check : session.ownCheck());
    }

    /** A repeated request gets the session of the first. If that has ended, the client asks again with another token. */
    private @Nullable Session begin() {
        long token = token();
        Session earlier = sessions.findOpenedBy(token);
        if (earlier == null) {
            return open(token);
        }
        return earlier.isOpen() ? keepAlive(claim(earlier)) : null;
    }

    private long token() {
        return entry.length() < WITH_TERMS + SessionOpeningDecoder.BLOCK_LENGTH
                ? 0
                : entry.buffer().getLong(entry.offset() + WITH_TERMS, SessionOpeningDecoder.BYTE_ORDER);
    }

    private Session open(long token) {
        Session session = create();
        session.token = token;
        session.owner = caller;
        session.check = check;
        if (change.change() != SessionChange.OPEN) {
            session.results.release(change.command());
        }
        sessions.open(session, nowMs);
        service.reportOpened(session);
        return session;
    }

    private Session create() {
        sessions.makeRoom(bound);
        Session session = sessions.create(entry.index(), change.timeoutMs(), nowMs);
        session.idleMs = idleMs;
        return session;
    }

    private @Nullable Session keepAlive(@Nullable Session session) {
        if (session != null && session.isOpen()) {
            sessions.touch(session, nowMs);
        }
        return session;
    }

    /** @return whether the client may release the number */
    private boolean hold(@Nullable Session session) {
        if (session == null || !session.isOpen()) {
            return true;
        }
        return !isImpossible(session, change.command()) && sessions.hold(session, change.command());
    }

    private @Nullable Session close(@Nullable Session session) {
        if (session != null && session.isOpen()) {
            session.results.release(change.command());
            sessions.end(session, 0, nowMs);
            service.reportEnded(session, SessionEnd.CLOSED);
        }
        return session;
    }

    /**
     * The session goes on under a new id, which fences the commands of its earlier process. A request names the id that it replaces, so a
     * late copy cannot take the session from a later process.
     */
    private @Nullable Session resume(@Nullable Session earlier) {
        if (earlier == null || !earlier.isKeptAlive() || idleMs == 0) {
            return null;
        }
        if (earlier.id != change.command()) {
            return earlier;
        }
        Session session = create();
        session.publicId = earlier.publicId;
        session.owner = earlier.owner;
        session.check = earlier.check;
        session.token = token();
        session.messages(earlier.messages());
        sessions.end(earlier, session.id, nowMs);
        sessions.open(session, nowMs);
        service.onResumed();
        return session;
    }

    /** The template {@code SessionReply}. */
    private void reply(@Nullable Session session, ResultBuffer result) {
        result.withoutLimit()
                .putLong(session == null ? 0 : session.holder)
                .putLong(session == null ? 0 : session.idleMs)
                .putLong(session == null ? 0 : session.messages());
        if (sessions.has(RuleVersions.ORDER)) {
            result.putBoolean(true);
        }
        if (sessions.has(RuleVersions.STRICT_ORDER)) {
            result.putBoolean(true);
        }
        if (session != null && session.ownCheck() != session.check) {
            result.putInt(session.ownCheck());
        }
    }

    private void settle(@Nullable Session session, ResultBuffer answer) {
        ResultBuffer result = answer.withoutLimit();
        long number = change.command();
        byte[] known = session == null || session.kept == null ? null : session.kept.find(number);
        if (known != null) {
            result.putBytes(known);
        } else if (session == null || session.resultsOf(number).isReleased(number) || isImpossible(session, number)) {
            SettledCommand.forgotten(result);
        } else {
            decide(session.resultsOf(number), number, result);
            session.endHold(number, entry.index(), entry.term());
            keep(session, number, result);
        }
        ResultLimit.applyToSettled(result);
    }

    private boolean isImpossible(Session session, long number) {
        return change.change() != SessionChange.SETTLE && !session.results.isAmong(MAX_DISTANCE, number);
    }

    private void decide(RetainedResults results, long number, ResultBuffer result) {
        if (results.areNew(number, 1)) {
            results.refuse(number, entry.index(), entry.term());
        }
        if (results.areKept(number, 1)) {
            ResultBlock kept = new ResultBlock().firstOf(results.recall(number, new ResultBlock()), 1, 0);
            SettledCommand.applied(result, kept.index(), kept.term());
            result.putBytes(kept.buffer(), kept.offset(), kept.length());
        } else {
            SettledCommand.never(result);
        }
    }

    private void keep(Session session, long number, ResultBuffer result) {
        if (!sessions.has(RuleVersions.SESSION_EVENTS)) {
            return;
        }
        byte[] encoded = new byte[result.length()];
        result.bytes().getBytes(0, encoded);
        KeptOutcomes kept = session.kept == null ? new KeptOutcomes() : session.kept;
        long before = session.keptBytes();
        long timeMs = sessions.has(RuleVersions.LEADER_EXPIRY) ? sessions.countedMs : nowMs;
        kept.add(number, encoded, timeMs + session.timeoutMs);
        kept.trim(timeMs, bound);
        session.kept = kept;
        sessions.addKeptBytes(session.keptBytes() - before);
    }
}
