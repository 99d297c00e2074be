package io.balsa.archives;

import io.balsa.api.Command;
import io.balsa.typed.Protocol;
import io.balsa.typed.Table;
import io.balsa.typed.TablePage;
import io.balsa.typed.TypedStateMachine;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/** The seat reservations in the nodes of 0.6.0. A hold ends with a purchase, by its timer, or with its session. Each change of seats and holds is broadcast. */
final class Seats extends TypedStateMachine<SeatTypes.Request, SeatTypes.Question, SeatTypes.Reply, SeatTypes.State>
        implements SeatTypes {
    static final Protocol<Request, Question, Reply> PROTOCOL =
            Protocol.binary(Request.class, Question.class, Reply.class);
    /** The last two sort one way as Java strings, and the other way in UTF-8. */
    private static final List<String> SECTIONS =
            List.of("stalls", "stalls\0\1", "première", "\uD83C\uDFAD", "\uFB01rst");

    private static final int SEATS_OF_A_SHOW = 500;

    Seats() {
        super(
                PROTOCOL,
                State.class,
                new State(
                        new Table<>(),
                        new Table<>(),
                        new Table<>(),
                        new Table<>(),
                        new Table<>(),
                        new Table<>(),
                        new Table<>(),
                        new Table<>(),
                        new Table<>(),
                        new Table<>()));
    }

    /** The seats of all shows are numbered from 0. */
    private static SeatId seat(int n) {
        return new SeatId(n / SEATS_OF_A_SHOW, SECTIONS.get(n / 100 % 5), (short) (n / 20 % 5 - 2), n % 20);
    }

    /** Ids of both signs, out of order, that compress well. */
    static UUID id(int n) {
        return new UUID((long) (n * 37 & 0xFF) << 56 | 0x4000, (n % 3 == 0 ? Long.MIN_VALUE : 0) | n);
    }

    @Override
    protected void prefetch(Request request) {
        switch (request) {
            case Pay pay -> {
                state.accounts().prefetch(pay.account());
                state.payments().prefetch(pay.payment());
            }
            case Reserve reserve -> reserve.seats().forEach(state.seats()::prefetch);
            case Buy(UUID id)
            when state.holds().get(id) instanceof Hold hold -> {
                state.accounts().prefetch(hold.account());
                hold.seats().forEach(state.seats()::prefetch);
            }
            default -> {}
        }
    }

    @Override
    protected @Nullable String reasonToReject(Request request, Command entry) {
        return switch (request) {
            case OpenShow(int show) when !state.seats().prefixMap(show).isEmpty() -> "the show is open";
            case Reserve reserve when state.holds().containsKey(reserve.id()) -> "the hold exists";
            case Reserve reserve
            when !reserve.seats().stream().allMatch(seat -> state.seats().get(seat) instanceof Free) ->
                "a seat is taken";
            case Buy(UUID id) when !state.holds().containsKey(id) -> "the hold has ended";
            default -> null;
        };
    }

    @Override
    protected Reply apply(Request request, Command entry) {
        switch (request) {
            case OpenShow(int show) -> openShow(show);
            case OpenAccounts(long from, long to) -> {
                for (long account = from; account < to; account++) {
                    state.accounts().putIfAbsent(account, new Account(0, 0));
                }
            }
            case Import(int from, int to) -> {
                for (int n = from; n < to; n++) {
                    importCustomer(n);
                }
            }
            case Forget(int n) -> forget(n);
            case Pay(int payment, long account, long cents) -> {
                state.payments()
                        .merge(payment, 1, Integer::sum); // counts, so that a payment that was applied twice shows
                return book(account, cents, 0);
            }
            case Reserve(UUID id, long account, List<SeatId> seats, Duration time) ->
                reserve(id, account, seats, time, entry);
            case Buy(UUID id) -> {
                Hold hold = Objects.requireNonNull(state.holds().get(id));
                end(id, new Sold(hold.account(), tier(hold.account())));
                return book(
                        hold.account(),
                        -2_500L * hold.seats().size(),
                        hold.seats().size());
            }
            case Subscribe() -> {}
        }
        return new Count(entry.session());
    }

    @Override
    public void onTimer(long timer, long index, long clusterTimeMs) {
        end(Objects.requireNonNull(state.holdByTimer().get(timer)), new Free());
    }

    @Override
    public void onSessionEnded(long session, SessionEnd reason, long index, long clusterTimeMs) {
        List.copyOf(state.holdsBySession().prefixMap(session).keySet()).forEach(owned -> end(owned.hold(), new Free()));
    }

    private void openShow(int show) {
        for (int n = 0; n < SEATS_OF_A_SHOW; n++) {
            state.seats().put(seat(show * SEATS_OF_A_SHOW + n), new Free());
        }
        sendToAllSessions(new Opened(show));
    }

    private void forget(int n) {
        state.customers().remove(mail(n));
        state.receipts().remove(price(n));
        state.vouchers().remove(id(n));
        state.wishes().remove(new Pair<>(tier(n), n));
    }

    private void reserve(UUID id, long account, List<SeatId> seats, Duration time, Command entry) {
        Hold hold = new Hold(account, entry.session(), entry.index(), seats);
        state.holds().put(id, hold);
        state.holdByTimer().put(hold.timer(), id);
        state.holdsBySession().put(new Owned(hold.session(), id), true);
        effects().schedule(hold.timer(), entry.clusterTimeMs() + time.toMillis());
        publish(new Changed(id, Optional.of(hold), seats, new Held(id)));
    }

    private void end(UUID id, Seat seat) {
        Hold hold = Objects.requireNonNull(state.holds().remove(id));
        state.holdByTimer().remove(hold.timer());
        state.holdsBySession().remove(new Owned(hold.session(), id));
        effects().cancel(hold.timer());
        publish(new Changed(id, Optional.empty(), hold.seats(), seat));
    }

    private void publish(Changed change) {
        change.seats().forEach(seat -> state.seats().put(seat, change.seat()));
        sendToAllSessions(change);
    }

    private Count book(long account, long cents, int seats) {
        Account sum = state.accounts()
                .merge(
                        account,
                        new Account(cents, seats),
                        (a, b) -> new Account(a.cents() + b.cents(), a.seats() + b.seats()));
        return new Count(Objects.requireNonNull(sum).cents());
    }

    private static Tier tier(long n) {
        return Tier.values()[Math.floorMod(n, 3)];
    }

    private static String mail(int n) {
        return "guest" + n + (n % 100 == 7 ? "+long".repeat(60) : "") + "@example.org";
    }

    private static Price price(int n) {
        return new Price(
                BigDecimal.valueOf(n / 50 * 25 - 500, 2).setScale(2 + n % 2), LocalDate.ofEpochDay(n % 50 - 25));
    }

    private void importCustomer(int n) {
        int k = n % 10 - 5;
        state.customers()
                .put(
                        mail(n),
                        new Customer(
                                "Zoë " + k,
                                tier(n),
                                n % 2 == 0 ? Optional.empty() : Optional.of(LocalDate.ofEpochDay(k * 999)),
                                n % 5 == 0 ? new byte[0] : new byte[] {(byte) k, 0, 1},
                                n % 50 == 3 ? "aisle ".repeat(50) : n % 5 == 1 ? null : ""));
        state.receipts()
                .put(
                        price(n),
                        new Receipt(
                                k < 0,
                                (byte) k,
                                (short) (k * 999),
                                (char) (0xF000 + k),
                                k / 10f,
                                k == 0 ? Double.NaN : k == 1 ? -0.0 : k / 3.0,
                                BigInteger.valueOf(k).shiftLeft(70),
                                BigDecimal.valueOf(k * 10, k),
                                Instant.ofEpochSecond(k, 5),
                                Duration.ofMillis(k * 750),
                                LocalTime.of(18 + k, 30),
                                LocalDateTime.of(1970 + k, 1, 1, 20, 0),
                                k == 2 ? null : Long.valueOf(k)));
        state.vouchers()
                .put(id(n), new Voucher("gift" + k, List.of(Tier.values()).subList(0, n % 4)));
        state.wishes().put(new Pair<>(tier(n), n), n % 2 == 0 ? List.of() : List.of(k, 1));
    }

    @Override
    public Reply query(Question question) {
        return switch (question) {
            case ReadSeats(var after) -> new SeatPage(TablePage.of(state.seats(), after, 1_000));
            case ReadHolds(var after) -> new HoldPage(TablePage.of(state.holds(), after, 100));
            case ReadPayments(var after) -> new PaymentPage(TablePage.of(state.payments(), after, 5_000));
            case CountFree(int show) ->
                new Count(state.seats().prefixMap(show).values().stream()
                        .filter(Free.class::isInstance)
                        .count());
            case Describe(Part part) ->
                describe(List.<Table<?, ?>>of(
                                state.seats(),
                                state.holds(),
                                state.holdByTimer(),
                                state.holdsBySession(),
                                state.accounts(),
                                state.payments(),
                                state.customers(),
                                state.receipts(),
                                state.vouchers(),
                                state.wishes())
                        .get(part.ordinal()));
            case Sessions() -> {
                List<Long> sessions = new ArrayList<>();
                for (long session = effects().nextSession(0);
                        session != 0;
                        session = effects().nextSession(session)) {
                    sessions.add(session);
                }
                yield new Text(sessions.toString());
            }
        };
    }

    /** Scans the keys, and looks each one up. */
    private static Text describe(Table<?, ?> table) {
        CRC32 sum = new CRC32();
        table.keySet().forEach(key -> sum.update((key + "=" + table.get(key) + "\n").getBytes(StandardCharsets.UTF_8)));
        String ends = table.isEmpty()
                ? ""
                : ", from %s=%s to %s=%s"
                        .formatted(
                                table.firstKey(),
                                Objects.requireNonNull(table.firstEntry()).getValue(),
                                table.lastKey(),
                                Objects.requireNonNull(table.lastEntry()).getValue());
        return new Text(table.size() + " rows with CRC-32 " + Long.toHexString(sum.getValue())
                + ends.replaceAll("\\p{Cntrl}", "?"));
    }
}
