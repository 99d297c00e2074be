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
}
