package io.balsa.archives;

import static java.util.Objects.requireNonNull;

import io.balsa.api.Command;
import io.balsa.typed.Table;
import io.balsa.typed.TypedStateMachine;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Authorises card payments, in its second release. */
final class Cards extends TypedStateMachine<CardTypes.Request, CardTypes.Question, CardTypes.Reply, Cards.State>
        implements CardTypes {
    private static final long SWEEP = 1; // the timers of holds have even ids

    record Policy(int perMinute, long retentionMs) {}

    record Card(long account, List<Long> recentMs) {}

    record Hold(String card, long cents, long timer, Optional<String> merchant) {}

    record OfCard(String card, String authorisation) {}

    record Answer(Request request, Decision decision) {}

    record Aged(long timeMs, String id) {}

    record State(
            Policy policy,
            Table<Long, Balance> accounts,
            Table<String, Card> cards,
            Table<String, Hold> holds,
            Table<OfCard, Boolean> holdsByCard,
            Table<Long, String> holdByTimer,
            Table<String, Answer> answers,
            Table<Aged, Boolean> answersByAge) {}

    Cards() {
        super(
                PROTOCOL,
                State.class,
                new State(
                        new Policy(5, Duration.ofDays(1).toMillis()),
                        new Table<>(),
                        new Table<>(),
                        new Table<>(),
                        new Table<>(),
                        new Table<>(),
                        new Table<>(),
                        new Table<>()));
    }

    @Override
    protected Reply apply(Request request, Command entry) {
        if (state.answers().get(request.id()) instanceof Answer(var first, var decision)) {
            return first.equals(request) ? decision : new Declined(Why.ID_REUSED);
        }
        Decision decision = decide(request, entry);
        state.answers().put(request.id(), new Answer(request, decision));
        state.answersByAge().put(new Aged(entry.clusterTimeMs(), request.id()), true);
        if (request instanceof SetPolicy || effects().deadlineMs(SWEEP) == 0) {
            sweep(entry.clusterTimeMs());
        }
        return decision;
    }

    private Decision decide(Request request, Command entry) {
        return switch (request) {
            case SetPolicy(var _, int perMinute, Duration retention) -> {
                state = new State(
                        new Policy(perMinute, retention.toMillis()),
                        state.accounts(),
                        state.cards(),
                        state.holds(),
                        state.holdsByCard(),
                        state.holdByTimer(),
                        state.answers(),
                        state.answersByAge());
                yield new Approved(0);
            }
            case Open open -> open(open);
            case Authorise authorise -> authorise(authorise, entry);
            case Capture capture -> capture(capture);
            case Refund refund -> refund(refund);
            case Reverse(var _, String id) -> state.holds().containsKey(id) ? release(id) : new Declined(Why.NO_HOLD);
        };
    }

    private Decision open(Open open) {
        if (state.accounts().containsKey(open.account())
                || open.cards().stream().anyMatch(state.cards()::containsKey)) {
            return new Declined(Why.EXISTS);
        }
        state.accounts().put(open.account(), new Balance(open.limit(), 0, 0));
        open.cards().forEach(card -> state.cards().put(card, new Card(open.account(), List.of())));
        return new Approved(open.limit());
    }

    private Decision authorise(Authorise request, Command entry) {
        if (!(state.cards().get(request.card()) instanceof Card card)) {
            return new Declined(Why.NO_CARD);
        }
        long now = entry.clusterTimeMs();
        List<Long> recent =
                card.recentMs().stream().filter(time -> time > now - 60_000).toList();
        if (state.holds().containsKey(request.id())) {
            return new Declined(Why.ID_REUSED);
        } else if (recent.size() >= state.policy().perMinute()) {
            return new Declined(Why.VELOCITY);
        } else if (request.cents()
                > requireNonNull(state.accounts().get(card.account())).available()) {
            return new Declined(Why.OVER_LIMIT);
        }
        state.cards()
                .put(
                        request.card(),
                        new Card(
                                card.account(),
                                Stream.concat(recent.stream(), Stream.of(now)).toList()));
        long timer = entry.index() << 1;
        state.holds().put(request.id(), new Hold(request.card(), request.cents(), timer, request.merchant()));
        state.holdsByCard().put(new OfCard(request.card(), request.id()), true);
        state.holdByTimer().put(timer, request.id());
        effects().schedule(timer, now + request.lifetime().toMillis());
        return book(card.account(), request.cents(), 0);
    }

    private Decision capture(Capture capture) {
        if (!(state.holds().get(capture.authorisation()) instanceof Hold hold)) {
            return new Declined(Why.NO_HOLD);
        } else if (capture.cents() > hold.cents()) {
            return new Declined(Why.OVER_HOLD);
        }
        long account = requireNonNull(state.cards().get(hold.card())).account();
        state.holds()
                .put(
                        capture.authorisation(),
                        new Hold(hold.card(), hold.cents() - capture.cents(), hold.timer(), hold.merchant()));
        Decision booked = book(account, -capture.cents(), capture.cents());
        publish(EVENTS, TOPIC, new Captured(capture.id(), account, capture.cents(), hold.merchant()));
        return capture.isFinal() || capture.cents() == hold.cents() ? release(capture.authorisation()) : booked;
    }

    private Decision refund(Refund refund) {
        if (!(state.cards().get(refund.card()) instanceof Card card)) {
            return new Declined(Why.NO_CARD);
        } else if (refund.cents()
                > requireNonNull(state.accounts().get(card.account())).posted()) {
            return new Declined(Why.OVER_POSTED);
        }
        publish(EVENTS, TOPIC, new Refunded(refund.id(), card.account(), refund.cents()));
        return book(card.account(), 0, -refund.cents());
    }

    private Decision release(String authorisation) {
        Hold hold = requireNonNull(state.holds().remove(authorisation));
        state.holdsByCard().remove(new OfCard(hold.card(), authorisation));
        state.holdByTimer().remove(hold.timer());
        effects().cancel(hold.timer());
        return book(requireNonNull(state.cards().get(hold.card())).account(), -hold.cents(), 0);
    }

    private Decision book(long account, long held, long posted) {
        Balance old = requireNonNull(state.accounts().get(account));
        Balance next = new Balance(old.limit(), old.held() + held, old.posted() + posted);
        state.accounts().put(account, next);
        return new Approved(next.available());
    }

    @Override
    public void onTimer(long id, long index, long clusterTimeMs) {
        if (id == SWEEP) {
            sweep(clusterTimeMs);
        } else {
            release(requireNonNull(state.holdByTimer().get(id)));
        }
    }

    /** Forgets old answers, at most 1,000 at a time. */
    private void sweep(long now) {
        var byAge = state.answersByAge();
        for (int n = 0;
                n < 1_000
                        && !byAge.isEmpty()
                        && byAge.firstKey().timeMs() + state.policy().retentionMs() <= now;
                n++) {
            state.answers()
                    .remove(requireNonNull(byAge.pollFirstEntry()).getKey().id());
        }
        if (!byAge.isEmpty()) {
            effects()
                    .schedule(
                            SWEEP,
                            Math.max(
                                    now + 10,
                                    byAge.firstKey().timeMs() + state.policy().retentionMs()));
        }
    }

    @Override
    protected Reply query(Question question) {
        return switch (question) {
            case BalanceOf(long account) -> state.accounts().getOrDefault(account, new Balance(0, 0, 0));
            case HoldsOf(String card) ->
                new Holds(state.holdsByCard().prefixMap(card).keySet().stream()
                        .map(key -> {
                            Hold hold = requireNonNull(state.holds().get(key.authorisation()));
                            return new OpenHold(
                                    key.authorisation(), hold.cents(), effects().deadlineMs(hold.timer()));
                        })
                        .toList());
        };
    }
}
