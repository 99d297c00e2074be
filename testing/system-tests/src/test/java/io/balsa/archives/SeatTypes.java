package io.balsa.archives;

import io.balsa.typed.Table;
import io.balsa.typed.TablePage;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The types of {@link Seats}, as its archive's seats.schema has them. */
@SuppressWarnings("ArrayRecordComponent")
interface SeatTypes {
    enum Tier {
        STANDARD,
        PREMIUM,
        BOX
    }

    enum Part {
        SEATS,
        HOLDS,
        HOLD_BY_TIMER,
        HOLDS_BY_SESSION,
        ACCOUNTS,
        PAYMENTS,
        CUSTOMERS,
        RECEIPTS,
        VOUCHERS,
        WISHES
    }

    sealed interface Request {}

    record OpenShow(int show) implements Request {}

    record OpenAccounts(long from, long to) implements Request {}

    /** Makes up the customers with these numbers, and a receipt, a voucher and a wish for each. */
    record Import(int from, int to) implements Request {}

    record Forget(int customer) implements Request {}

    record Pay(int payment, long account, long cents) implements Request {}

    record Reserve(UUID id, long account, List<SeatId> seats, Duration time) implements Request {}

    record Buy(UUID id) implements Request {}

    record Subscribe() implements Request {}

    sealed interface Question {}

    record ReadSeats(Optional<SeatId> after) implements Question {}

    record ReadHolds(Optional<UUID> after) implements Question {}

    record ReadPayments(Optional<Integer> after) implements Question {}

    record CountFree(int show) implements Question {}

    record Describe(Part part) implements Question {}

    record Sessions() implements Question {}

    sealed interface Reply {}

    record Count(long value) implements Reply {}

    record Text(String text) implements Reply {}

    record SeatPage(TablePage<SeatId, Seat> page) implements Reply {}

    record HoldPage(TablePage<UUID, Hold> page) implements Reply {}

    record PaymentPage(TablePage<Integer, Integer> page) implements Reply {}

    record Opened(int show) implements Reply {}

    /** Without a hold, that hold has ended. */
    record Changed(UUID id, Optional<Hold> hold, List<SeatId> seats, Seat seat) implements Reply {}

    record SeatId(int show, String section, short row, int number) {}

    sealed interface Seat {}

    record Free() implements Seat {}

    record Held(UUID hold) implements Seat {}

    record Sold(long account, Tier tier) implements Seat {}

    record Hold(long account, long session, long timer, List<SeatId> seats) {
        public Hold {
            seats = List.copyOf(seats);
        }
    }

    record Owned(long session, UUID hold) {}

    record Account(long cents, int seats) {}

    record Customer(
            String name,
            Tier tier,
            Optional<LocalDate> born,
            byte[] card,
            @Nullable String note) {
        @Override
        public String toString() {
            return name + " " + tier + " " + born + " " + HexFormat.of().formatHex(card) + " " + note;
        }
    }

    record Price(BigDecimal amount, LocalDate day) {}

    record Receipt(
            boolean isPaid,
            byte gate,
            short row,
            char door,
            float tax,
            double rate,
            BigInteger serial,
            BigDecimal fee,
            Instant at,
            Duration length,
            LocalTime doors,
            LocalDateTime curtain,
            @Nullable Long agent) {}

    record Voucher(String code, List<Tier> tiers) {
        public Voucher {
            code = code.toUpperCase(Locale.ROOT);
            tiers = List.copyOf(tiers);
        }
    }

    record Pair<A, B>(A first, B second) {}

    record State(
            Table<SeatId, Seat> seats,
            Table<UUID, Hold> holds,
            Table<Long, UUID> holdByTimer,
            Table<Owned, Boolean> holdsBySession,
            Table<Long, Account> accounts,
            Table<Integer, Integer> payments,
            Table<String, Customer> customers,
            Table<Price, Receipt> receipts,
            Table<UUID, Voucher> vouchers,
            Table<Pair<Tier, Integer>, List<Integer>> wishes) {}
}
