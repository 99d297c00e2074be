package io.balsa.benchmarks.table;

import io.balsa.benchmarks.table.Shape.Row;
import io.balsa.typed.Table;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;
import org.openjdk.jmh.infra.Blackhole;
import org.pcollections.TreePMap;

/** Reads and writes of random rows in a {@link Table}, a {@link TreeMap} and a {@link TreePMap}. Only the table also maintains a hash. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class TableBenchmark {
    private static final int RANGE_ROWS = 100;

    /** Enough that the processor cannot learn the branches of a small table's searches. */
    private static final int MIN_PROBES = 1 << 14;

    private static final int INSERTED_ROWS = 1024;

    @Param({"Table", "TreeMap", "TreePMap"})
    private String map = "Table";

    /** The names of {@link Shape#of}. */
    @Param({"long", "uuid", "string", "record", "mixed-rows", "large-rows"})
    private String shape = "long";

    @Param({"10", "1000", "1000000"})
    private int rows;

    /** Whether the keys are made from numbers that are spread over all longs, instead of consecutive. UUIDs are always random. */
    @Param("false")
    private boolean scattered;

    private NavigableMap<Object, Row> table = new Table<>();

    /** Every key, in random order, and repeated for a small table. They are made in advance, and are not the objects in the map. */
    private Object[] probes = {};

    private Row[] inserted = {};
    private int next;

    @Setup
    public void fill() {
        Shape chosen = Shape.of(shape);
        table = empty();
        for (int row = 0; row < rows; row++) {
            put(chosen.key().apply(numberOf(row)), chosen.row().apply(row));
        }
        List<Long> order = new ArrayList<>(LongStream.range(0, rows).boxed().toList());
        SplittableRandom random = new SplittableRandom(1);
        List<Object> keys = new ArrayList<>();
        while (keys.size() < MIN_PROBES) {
            Collections.shuffle(order, random);
            order.forEach(row -> keys.add(chosen.key().apply(numberOf(row))));
        }
        probes = keys.toArray();
        inserted = LongStream.range(0, INSERTED_ROWS).mapToObj(chosen.row()).toArray(Row[]::new);
    }

    @Benchmark
    public long get() {
        return Objects.requireNonNull(table.get(nextKey())).balance();
    }

    @Benchmark
    public void update() {
        Object key = nextKey();
        if (table instanceof TreePMap) {
            put(key, Objects.requireNonNull(table.get(key)).deposit());
        } else {
            table.merge(key, inserted[0], (row, _) -> row.deposit());
        }
    }

    /** Into a map that grows from empty to its full size, again and again. */
    @Benchmark
    public void insert() {
        if (table.size() == rows) {
            table = empty();
        }
        put(nextKey(), nextRow());
    }

    @Benchmark
    public void removeAndInsert() {
        Object key = nextKey();
        remove(key);
        put(key, nextRow());
    }

    /** Up to 100 adjacent rows, so that pages merge and split. */
    @Benchmark
    public void removeAndInsertRange() {
        List<Object> keys = new ArrayList<>(RANGE_ROWS);
        Iterator<Object> following = table.tailMap(nextKey()).keySet().iterator();
        while (keys.size() < RANGE_ROWS && following.hasNext()) {
            keys.add(following.next());
        }
        keys.forEach(this::remove);
        keys.forEach(key -> put(key, nextRow()));
    }

    /** Up to 100 rows, without their keys. */
    @Benchmark
    public long scan() {
        Iterator<Row> following = table.tailMap(nextKey()).values().iterator();
        long sum = 0;
        for (int i = 0; i < RANGE_ROWS && following.hasNext(); i++) {
            sum += following.next().balance();
        }
        return sum;
    }

    /** Up to 100 rows, with their keys. */
    @Benchmark
    public void scanEntries(Blackhole sink) {
        Iterator<Map.Entry<Object, Row>> following =
                table.tailMap(nextKey()).entrySet().iterator();
        for (int i = 0; i < RANGE_ROWS && following.hasNext(); i++) {
            Map.Entry<Object, Row> entry = following.next();
            sink.consume(entry.getKey());
            sink.consume(entry.getValue());
        }
    }

    private NavigableMap<Object, Row> empty() {
        return switch (map) {
            case "Table" -> new Table<>();
            case "TreeMap" -> new TreeMap<>();
            case "TreePMap" -> TreePMap.empty(TableBenchmark::compare);
            default -> throw new IllegalArgumentException("map must be Table, TreeMap or TreePMap, not " + map);
        };
    }

    @SuppressWarnings("unchecked")
    private static int compare(Object one, Object other) {
        return ((Comparable<Object>) one).compareTo(other);
    }

    private void put(Object key, Row row) {
        if (table instanceof TreePMap<Object, Row> persistent) {
            table = persistent.plus(key, row);
        } else {
            table.put(key, row);
        }
    }

    private void remove(Object key) {
        if (table instanceof TreePMap<Object, Row> persistent) {
            table = persistent.minus(key);
        } else {
            table.remove(key);
        }
    }

    private Object nextKey() {
        Object key = probes[next];
        next = next + 1 == probes.length ? 0 : next + 1;
        return key;
    }

    private Row nextRow() {
        return inserted[next % INSERTED_ROWS];
    }

    private long numberOf(long row) {
        return scattered ? new SplittableRandom(row).nextLong() : row;
    }

    /** The ends of one side of a random symbol's book. A table finds it with {@code prefixMap}, and a {@code TreeMap} with {@code subMap}. */
    @State(Scope.Thread)
    @BenchmarkMode(Mode.AverageTime)
    @OutputTimeUnit(TimeUnit.NANOSECONDS)
    @Warmup(iterations = 3, time = 1)
    @Measurement(iterations = 5, time = 1)
    @Fork(1)
    public static class OrderBook {
        private static final int TOP_ORDERS = 5;

        @Param({"Table", "TreeMap"})
        private String map = "Table";

        /** The orders of one side are half the square root of this, and at least three. */
        @Param({"6", "1000", "1000000"})
        private int rows;

        private NavigableMap<Place, Order> book = new Table<>();
        /** Random sides. As in a decoded command, their strings are not those in the map. */
        private Place[] probes = {};

        private int next;
        private long lastId;

        enum Side {
            BUY,
            SELL
        }

        record Place(String symbol, Side side, long price, long id) implements Comparable<Place> {
            @Override
            public int compareTo(Place other) {
                int order = symbol.compareTo(other.symbol);
                order = order != 0 ? order : side.compareTo(other.side);
                order = order != 0 ? order : Long.compare(price, other.price);
                return order != 0 ? order : Long.compare(id, other.id);
            }
        }

        record Order(long trader, long quantity) {}

        @Setup
        public void fill() {
            book = switch (map) {
                case "Table" -> new Table<>();
                case "TreeMap" -> new TreeMap<>();
                default -> throw new IllegalArgumentException("map must be Table or TreeMap, not " + map);
            };
            int sides = Math.max(1, rows / Math.max(3, (int) Math.sqrt(rows) / 2));
            SplittableRandom random = new SplittableRandom(1);
            for (int row = 0; row < rows; row++) {
                book.put(place(row % sides, 10_000 + random.nextInt(100)), new Order(row, 100));
            }
            probes = random.ints(MIN_PROBES, 0, sides)
                    .mapToObj(side -> place(side, 0))
                    .toArray(Place[]::new);
        }

        @Benchmark
        public long first() {
            return worth(nextSide().firstEntry());
        }

        @Benchmark
        public long last() {
            return worth(nextSide().lastEntry());
        }

        /** Up to five orders, with their keys. */
        @Benchmark
        public long scan() {
            Iterator<Map.Entry<Place, Order>> orders = nextSide().entrySet().iterator();
            long sum = 0;
            for (int i = 0; i < TOP_ORDERS && orders.hasNext(); i++) {
                sum += worth(orders.next());
            }
            return sum;
        }

        /** The first order is filled, and a new one joins the end of its price level. */
        @Benchmark
        public void removeFirstAndInsert() {
            Map.Entry<Place, Order> filled = nextSide().pollFirstEntry();
            Place place = filled.getKey();
            book.put(new Place(place.symbol, place.side, place.price, ++lastId), filled.getValue());
        }

        private NavigableMap<Place, Order> nextSide() {
            Place probe = probes[next++ & (MIN_PROBES - 1)];
            return book instanceof Table<Place, Order> table
                    ? table.prefixMap(probe.symbol, probe.side)
                    : book.subMap(
                            new Place(probe.symbol, probe.side, Long.MIN_VALUE, Long.MIN_VALUE),
                            true,
                            new Place(probe.symbol, probe.side, Long.MAX_VALUE, Long.MAX_VALUE),
                            true);
        }

        private Place place(int side, long price) {
            return new Place("S" + (1000 + side / 2), side % 2 == 0 ? Side.BUY : Side.SELL, price, ++lastId);
        }

        private static long worth(Map.Entry<Place, Order> order) {
            return order.getKey().price * order.getValue().quantity;
        }
    }
}
