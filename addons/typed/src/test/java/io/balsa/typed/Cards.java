package io.balsa.typed;

import io.balsa.api.Command;
import io.balsa.api.Identity;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A card service that lacks a null check: reversing a hold that does not exist throws, after every kind of effect. */
class Cards extends TypedStateMachine<Cards.Request, String, String, Cards.State> {
    static final Protocol<Request, String, String> PROTOCOL =
            Protocol.binary(Request.class, String.class, String.class).withEvents(String.class);
    static final EventType<String> EVENTS = PROTOCOL.events(String.class);
    static final long HOLD_MS = 1_000;

    /** The name of a caller for whose session {@code onSessionOpened} throws. */
    static final String FAILS_TO_OPEN = "fails-to-open";

    sealed interface Request {}

    record Hold(long id, long cents) implements Request {}

    record Reverse(long id) implements Request {}

    /** Its timer finds no hold. */
    record Remind(long id) implements Request {}

    /** Makes the method with that name throw. */
    record Break(String method) implements Request {}

    record State(Table<Long, Long> holds, Table<String, Long> journal, long changes) {}

    Cards() {
        super(PROTOCOL, State.class, new State(new Table<>(), new Table<>(), 0));
    }

    @Override
    protected @Nullable String reasonToReject(Request request, Command entry) {
        if (request.equals(new Break("reasonToReject"))) {
            throw new NullPointerException();
        }
        return null;
    }

    @Override
    protected boolean accepts(Request request) {
        if (request.equals(new Break("accepts"))) {
            throw new NullPointerException();
        }
        return true;
    }

    @Override
    protected String apply(Request request, Command entry) {
        switch (request) {
            case Hold(long id, long cents) -> {
                state.holds.put(id, cents);
                effects().schedule(id, entry.clusterTimeMs() + HOLD_MS);
                note("held " + id);
            }
            case Reverse(long id) -> {
                effects().cancel(id + 1);
                release(id, "reversed ");
                effects().cancel(id);
            }
            case Remind(long id) -> effects().schedule(id, entry.clusterTimeMs() + HOLD_MS / 2);
            case Break(String method) -> throw new AssertionError(method);
        }
        return "ok";
    }

    private void note(String change) {
        state.journal.merge(change, 1L, Long::sum);
        state = new State(state.holds, state.journal, state.changes + 1);
        publish(EVENTS, "cards", change);
        sendToAllSessions(change);
    }

    private void release(long id, String how) {
        note(how + id);
        Objects.requireNonNull(state.holds.remove(id), "hold " + id);
    }

    @Override
    public void onTimer(long timer, long index, long clusterTimeMs) {
        release(timer, "expired ");
    }

    @Override
    public void onSessionOpened(long session, @Nullable Identity owner, long index, long clusterTimeMs) {
        if (owner != null && owner.name().equals(FAILS_TO_OPEN)) {
            effects().endSession(session);
            state.journal.put("session " + session, 0L);
            release(-1, "opened ");
        }
    }

    @Override
    public void onSessionEnded(long session, SessionEnd reason, long index, long clusterTimeMs) {
        if (reason == SessionEnd.EXPIRED && state.holds.containsKey(0L)) {
            state.holds.clear();
            release(-1, "ended ");
        }
    }

    @Override
    protected String query(String query) {
        return state.holds + " " + state.journal + " " + state.changes;
    }

    /** The next release, which declines such a reversal once its version is in force. */
    static final class Fixed extends Cards {
        @Override
        public int highestVersion() {
            return 1;
        }

        @Override
        protected String apply(Request request, Command entry) {
            boolean isFixed = effects().versionInForce() >= 1;
            return isFixed && request instanceof Reverse(long id) && !state.holds.containsKey(id)
                    ? "no such hold"
                    : super.apply(request, entry);
        }
    }

    /** Declines it at every index, and so applies commands whose callers saw a rejection. */
    static final class FixedWithoutVersion extends Cards {
        @Override
        protected String apply(Request request, Command entry) {
            if (request instanceof Reverse(long id)) {
                state.holds.putIfAbsent(id, 0L);
            }
            return super.apply(request, entry);
        }
    }
}
