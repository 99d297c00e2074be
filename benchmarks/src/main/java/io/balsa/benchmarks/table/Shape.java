package io.balsa.benchmarks.table;

import io.balsa.benchmarks.peer.Accounts;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/** The keys and rows of a benchmark's table, each made from a number. */
record Shape(LongFunction<Object> key, LongFunction<Row> row) {
    private static final long FIRST_CUSTOMER = 100_000_000;
    private static final int ACCOUNTS_PER_CUSTOMER = 4;

    /** Shared by all large rows, so that a million of them fit the heap. */
    private static final String TEXT = "0123456789abcdef".repeat(128);

    private static final List<Long> HISTORY =
            List.copyOf(LongStream.range(0, 32).boxed().toList());

    sealed interface Row {
        long balance();

        Row deposit();
    }

    record Account(long balance, long transfers) implements Row {
        @Override
        public Row deposit() {
            return new Account(balance + 1, transfers + 1);
        }
    }

    record Named(String owner, long balance) implements Row {
        @Override
        public Row deposit() {
            return new Named(owner, balance + 1);
        }
    }

    record Mixed(
            Owned owner,
            Status status,
            BigDecimal limit,
            Instant opened,
            Optional<String> note,
            List<String> tags,
            long balance)
            implements Row {
        @Override
        public Row deposit() {
            return new Mixed(owner, status, limit, opened, note, tags, balance + 1);
        }
    }

    record Large(String text, List<Long> history, long balance) implements Row {
        @Override
        public Row deposit() {
            return new Large(text, history, balance + 1);
        }
    }

    enum Status {
        OPEN,
        CLOSED
    }

    /** Comparable for the maps of the JDK and of PCollections. */
    record Owned(String owner, long id) implements Comparable<Owned> {
        @Override
        public int compareTo(Owned other) {
            int order = owner.compareTo(other.owner);
            return order != 0 ? order : Long.compare(id, other.id);
        }
    }

    static Shape of(String name) {
        return switch (name) {
            case "long" -> new Shape(n -> n, n -> new Account(n, 0));
            case "uuid" -> new Shape(n -> new UUID(Accounts.mix(n), Accounts.mix(~n)), Shape::named);
            case "string" -> new Shape(Shape::customer, Shape::named);
            case "record" -> new Shape(Shape::owned, Shape::named);
            case "mixed-rows" -> new Shape(n -> n, Shape::mixed);
            case "large-rows" -> new Shape(n -> n, n -> new Large(TEXT, HISTORY, n));
            default ->
                throw new IllegalArgumentException(
                        "shape must be long, uuid, string, record, mixed-rows or large-rows, not " + name);
        };
    }

    private static String customer(long n) {
        return "customer-" + (FIRST_CUSTOMER + n);
    }

    private static Owned owned(long n) {
        return new Owned(customer(n / ACCOUNTS_PER_CUSTOMER), n);
    }

    private static Row named(long n) {
        return new Named("owner " + n, n);
    }

    private static Row mixed(long n) {
        return new Mixed(
                owned(n),
                n % 2 == 0 ? Status.OPEN : Status.CLOSED,
                BigDecimal.valueOf(n, 2),
                Instant.ofEpochMilli(n),
                n % 3 == 0 ? Optional.of("reviewed") : Optional.empty(),
                List.of("retail", "online"),
                n);
    }
}
