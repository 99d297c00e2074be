package io.balsa.benchmarks.table;

import io.balsa.typed.Table;
import java.util.Iterator;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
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
import org.pcollections.TreePMap;

/** Reads and writes of random accounts in a {@link Table}, a {@link TreeMap} and a {@link TreePMap}. Only the table also maintains a hash. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class TableBenchmark {
    private static final Account DEPOSIT = new Account(5, 1);
    private static final int SCAN_ROWS = 100;

    @Param({"Table", "TreeMap", "TreePMap"})
    private String map = "Table";

    @Param({"1000", "1000000"})
    private int rows;

    /** Whether the keys are spread over all longs, instead of consecutive. */
    @Param({"false", "true"})
    private boolean scattered;

    private final SplittableRandom random = new SplittableRandom(1);
    private NavigableMap<Long, Account> accounts = new Table<>();

    record Account(long balance, long transfers) {
        Account plus(Account other) {
            return new Account(balance + other.balance, transfers + other.transfers);
        }
    }

    @Setup
    public void fill() {
        accounts = switch (map) {
            case "Table" -> new Table<>();
            case "TreeMap" -> new TreeMap<>();
            case "TreePMap" -> TreePMap.<Long, Account>empty();
            default -> throw new IllegalArgumentException("map must be Table, TreeMap or TreePMap, not " + map);
        };
        for (int row = 0; row < rows; row++) {
            put(keyOf(row), new Account(row, 0));
        }
    }

    @Benchmark
    public long get() {
        return Objects.requireNonNull(accounts.get(randomKey())).balance();
    }

    @Benchmark
    public void update() {
        long key = randomKey();
        if (accounts instanceof TreePMap) {
            put(key, Objects.requireNonNull(accounts.get(key)).plus(DEPOSIT));
        } else {
            accounts.merge(key, DEPOSIT, Account::plus);
        }
    }

    @Benchmark
    public void removeAndInsert() {
        long key = randomKey();
        if (accounts instanceof TreePMap<Long, Account> persistent) {
            accounts = persistent.minus(key);
        } else {
            accounts.remove(key);
        }
        put(key, new Account(key, 0));
    }

    @Benchmark
    public long scan() {
        Iterator<Account> following = accounts.tailMap(randomKey()).values().iterator();
        long sum = 0;
        for (int i = 0; i < SCAN_ROWS && following.hasNext(); i++) {
            sum += following.next().balance();
        }
        return sum;
    }

    private void put(long key, Account account) {
        if (accounts instanceof TreePMap<Long, Account> persistent) {
            accounts = persistent.plus(key, account);
        } else {
            accounts.put(key, account);
        }
    }

    private long randomKey() {
        return keyOf(random.nextInt(rows));
    }

    private long keyOf(long row) {
        return scattered ? new SplittableRandom(row).nextLong() : row;
    }
}
