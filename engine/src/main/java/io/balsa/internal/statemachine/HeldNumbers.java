package io.balsa.internal.statemachine;

import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The reserved numbers of one session that stay usable while its client releases later results (Rule 71). Each has results of its own, for
 * one command, until it is settled. A part of the replicated state. Loop thread.
 */
final class HeldNumbers {
    private final TreeMap<Long, RetainedResults> byNumber = new TreeMap<>();

    void add(long number, BlockPool pool) {
        RetainedResults results = new RetainedResults(pool);
        results.release(number);
        byNumber.putIfAbsent(number, results);
    }

    @Nullable
    RetainedResults find(long number) {
        return byNumber.get(number);
    }

    void remove(long number) {
        RetainedResults results = byNumber.remove(number);
        if (results != null) {
            results.discard();
        }
    }

    void discard() {
        byNumber.values().forEach(RetainedResults::discard);
    }

    /** As {@link RetainedResults#clear}. */
    void clearResults() {
        byNumber.values().forEach(RetainedResults::clear);
    }

    long sum(ToLongFunction<RetainedResults> bytes) {
        return byNumber.values().stream().mapToLong(bytes).sum();
    }

    /** As {@link RetainedResults#dropResults}. */
    void dropResults(long untilRetained) {
        byNumber.values().forEach(results -> results.dropResults(untilRetained));
    }

    int size() {
        return byNumber.size();
    }

    static void write(@Nullable HeldNumbers held, SectionOutput into) {
        into.putInt(held == null ? 0 : held.size());
        if (held != null) {
            held.byNumber.forEach((number, results) -> results.write(into.putLong(number)));
        }
    }

    /** Adds what {@link #write} wrote. */
    void read(SectionInput from, BlockPool pool) {
        for (int left = from.getInt(); left > 0; left--) {
            RetainedResults results = new RetainedResults(pool);
            byNumber.put(from.getLong(), results);
            results.read(from);
        }
    }
}
