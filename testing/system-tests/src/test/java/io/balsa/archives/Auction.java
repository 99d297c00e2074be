package io.balsa.archives;

import io.balsa.api.Command;
import io.balsa.typed.Protocol;
import io.balsa.typed.TypedStateMachine;
import io.balsa.typed.annotation.Alias;
import io.balsa.typed.annotation.Default;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The auction house in the nodes and hosts of 0.3.0. */
final class Auction extends TypedStateMachine<Auction.Request, Auction.Question, Auction.Reply, Auction.State> {
    static final Protocol<Request, Question, Reply> PROTOCOL =
            Protocol.binary(Request.class, Question.class, Reply.class);

    sealed interface Request {}

    record Open(
            long lot,
            String title,
            long reserve,
            Instant ends,
            @Default long buyNow) implements Request {}

    @Alias("Bid")
    record Offer(long lot, String bidder, @Alias("amount") long cents) implements Request {}

    record Hammer(long lot, int inMs) implements Request {}

    record Watch() implements Request {}

    record Purge() implements Request {}

    record Withdraw(long lot) implements Request {}

    sealed interface Question {}

    record Show(long lot) implements Question {}

    record Count() implements Question {}

    sealed interface Reply {}

    record View(long lot, String title, Phase phase, int bids, Optional<Mark> best) implements Reply {}

    record Totals(int lots, long bids, long turnover) implements Reply {}

    record Refused(String why) implements Reply {}

    enum Phase {
        OPEN,
        SOLD,
        UNSOLD,
        WITHDRAWN
    }

    record Mark(String bidder, long cents) {}

    record Lot(
            String title,
            long reserve,
            Phase phase,
            List<Mark> marks,
            @Default long buyNow) {
        long price() {
            return marks.isEmpty() ? 0 : marks.getLast().cents();
        }
    }

    record State(TreeMap<Long, Lot> lots, TreeSet<Long> watchers, long bids, long turnover) {}

    Auction() {
        super(PROTOCOL, State.class, new State(new TreeMap<>(), new TreeSet<>(), 0, 0));
    }

    @Override
    protected Reply apply(Request request, Command entry) {
        return switch (request) {
            case Open open -> {
                effects().schedule(open.lot(), open.ends().toEpochMilli());
                yield change(open.lot(), new Lot(open.title(), open.reserve(), Phase.OPEN, List.of(), open.buyNow()));
            }
            case Offer offer -> offer(offer);
            case Hammer(long lot, int inMs) -> {
                effects().schedule(lot, entry.clusterTimeMs() + inMs);
                yield query(new Show(lot));
            }
            case Withdraw(long lot) -> close(lot, Phase.WITHDRAWN);
            case Watch() -> {
                state.watchers().add(entry.session());
                yield query(new Count());
            }
            case Purge() -> {
                state.lots().values().removeIf(lot -> lot.phase() != Phase.OPEN);
                yield query(new Count());
            }
        };
    }

    private Reply offer(Offer offer) {
        Lot lot = lot(offer.lot());
        if (lot.phase() != Phase.OPEN || offer.cents() <= lot.price()) {
            return new Refused("too late or too low");
        }
        List<Mark> marks = Stream.concat(lot.marks().stream(), Stream.of(new Mark(offer.bidder(), offer.cents())))
                .toList();
        state = new State(state.lots(), state.watchers(), state.bids() + 1, state.turnover());
        Reply view = change(offer.lot(), new Lot(lot.title(), lot.reserve(), Phase.OPEN, marks, lot.buyNow()));
        return lot.buyNow() > 0 && offer.cents() >= lot.buyNow() ? close(offer.lot(), Phase.SOLD) : view;
    }

    private Reply close(long number, Phase phase) {
        Lot lot = lot(number);
        effects().cancel(number);
        long price = phase == Phase.SOLD ? lot.price() : 0;
        state = new State(state.lots(), state.watchers(), state.bids(), state.turnover() + price);
        return change(number, new Lot(lot.title(), lot.reserve(), phase, lot.marks(), lot.buyNow()));
    }

    private Reply change(long number, Lot lot) {
        state.lots().put(number, lot);
        Reply view = query(new Show(number));
        state.watchers().forEach(watcher -> send(watcher, view));
        return view;
    }

    private Lot lot(long number) {
        return Objects.requireNonNull(state.lots().get(number));
    }

    @Override
    public void onTimer(long timer, long index, long clusterTimeMs) {
        Lot lot = lot(timer);
        close(timer, !lot.marks().isEmpty() && lot.price() >= lot.reserve() ? Phase.SOLD : Phase.UNSOLD);
    }

    @Override
    public void onSessionEnded(long session, SessionEnd reason, long index, long clusterTimeMs) {
        state.watchers().remove(session);
    }

    @Override
    protected Reply query(Question question) {
        if (!(question instanceof Show(long number))) {
            return new Totals(state.lots().size(), state.bids(), state.turnover());
        }
        Lot lot = state.lots().get(number);
        if (lot == null) {
            return new Refused("no such lot");
        }
        Optional<Mark> best = lot.marks().reversed().stream().findFirst();
        return new View(number, lot.title(), lot.phase(), lot.marks().size(), best);
    }
}
