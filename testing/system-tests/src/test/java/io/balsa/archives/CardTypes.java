package io.balsa.archives;

import io.balsa.api.Command.Returns;
import io.balsa.typed.EventType;
import io.balsa.typed.Protocol;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The types of {@link Cards}, whose second release adds the merchant, the command Refund and the event Refunded. */
interface CardTypes {
    Protocol<Request, Question, Reply> PROTOCOL =
            Protocol.binary(Request.class, Question.class, Reply.class).withEvents(Event.class);
    EventType<Event> EVENTS = PROTOCOL.events(Event.class);
    String TOPIC = "settlement";

    /** The id is the acquirer's. A repeated request gets the first decision. */
    sealed interface Request extends Returns<Decision> {
        String id();
    }

    record SetPolicy(String id, int perMinute, Duration retention) implements Request {
        public SetPolicy {
            check(retention);
        }
    }

    record Open(String id, long account, long limit, List<String> cards) implements Request {
        public Open {
            check(limit);
        }
    }

    record Authorise(String id, String card, long cents, Duration lifetime, Optional<String> merchant)
            implements Request {
        public Authorise {
            check(cents);
            check(lifetime);
        }
    }

    record Capture(String id, String authorisation, long cents, boolean isFinal) implements Request {
        public Capture {
            check(cents);
        }
    }

    record Reverse(String id, String authorisation) implements Request {}

    record Refund(String id, String card, long cents) implements Request {
        public Refund {
            check(cents);
        }
    }

    sealed interface Question {}

    record BalanceOf(long account) implements Question, Returns<Balance> {}

    record HoldsOf(String card) implements Question, Returns<Holds> {}

    sealed interface Reply {}

    sealed interface Decision extends Reply {}

    record Approved(long available) implements Decision {}

    record Declined(Why why) implements Decision {}

    enum Why {
        ID_REUSED,
        EXISTS,
        NO_CARD,
        NO_HOLD,
        OVER_LIMIT,
        OVER_HOLD,
        VELOCITY,
        OVER_POSTED
    }

    record Balance(long limit, long held, long posted) implements Reply {
        long available() {
            return limit - held - posted;
        }
    }

    record Holds(List<OpenHold> holds) implements Reply {}

    record OpenHold(String authorisation, long cents, long deadlineMs) {}

    sealed interface Event {}

    record Captured(String id, long account, long cents, Optional<String> merchant) implements Event {}

    record Refunded(String id, long account, long cents) implements Event {}

    private static void check(long cents) {
        if (cents <= 0 || cents > 1_000_000_000_000L) {
            throw new IllegalArgumentException("no valid amount: " + cents);
        }
    }

    private static void check(Duration time) {
        if (!time.isPositive() || time.toDays() > 50_000) {
            throw new IllegalArgumentException("no valid duration: " + time);
        }
    }
}
