package io.balsa.redis.store;

import io.balsa.redis.tree.Named;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Union, intersection and difference of members by name. A key that is not there has none. */
final class Combination {
    private final KeyTable table;
    private final RequestReader request;
    private final Answer answer;
    private final Name member = new Name();

    Combination(KeyTable table, RequestReader request, Answer answer) {
        this.table = table;
        this.request = request;
        this.answer = answer;
    }

    static boolean isOne(byte operation) {
        return operation >= Operation.SET_UNION && operation <= Operation.SET_DIFFERENCE;
    }

    /**
     * Reads a key, and adds its members to the sources.
     *
     * @param isScored whether a sorted set is one
     * @return false after an error was answered
     */
    boolean addSource(List<Members<?>> sources, boolean isScored) {
        request.readBlob();
        Entry entry = table.find(request.buffer(), request.blobOffset(), request.blobLength());
        Members<?> members = membersOf(entry, isScored);
        if (members == null) {
            answer.put(Result.WRONG_TYPE);
            return false;
        }
        return sources.add(members);
    }

    private static @Nullable Members<?> membersOf(@Nullable Entry entry, boolean isScored) {
        if (entry == null) {
            return new Members<>();
        }
        boolean isMeant = entry.type() == ValueType.SET || isScored && entry.type() == ValueType.SORTED_SET;
        return isMeant && entry.members != null ? entry.members.named() : null;
    }

    /** Shows each name once, until the taker wants no more. What it gets is a flyweight. */
    void forEach(byte operation, List<Members<?>> sources, Predicate<Name> taker) {
        switch (operation) {
            case Operation.SET_UNION -> unite(sources, taker);
            case Operation.SET_INTERSECTION -> intersect(sources, taker);
            default -> subtract(sources, taker);
        }
    }

    private void unite(List<Members<?>> sources, Predicate<Name> taker) {
        SetValue seen = new SetValue();
        for (Members<?> source : sources) {
            source.forEach((found, order) -> !seen.add(member.wrap(Named.of(found))) || taker.test(member));
        }
    }

    /** Goes through the smallest. */
    private void intersect(List<Members<?>> sources, Predicate<Name> taker) {
        Members<?> smallest = sources.getFirst();
        for (Members<?> source : sources) {
            smallest = source.size() < smallest.size() ? source : smallest;
        }
        smallest.forEach((found, order) -> {
            member.wrap(Named.of(found));
            for (Members<?> source : sources) {
                if (source.find(member) < 0) {
                    return true;
                }
            }
            return taker.test(member);
        });
    }

    /** Searches the others for each member of the first, or the first for each member of the others, whichever takes fewer searches. */
    private void subtract(List<Members<?>> sources, Predicate<Name> taker) {
        Members<?> first = sources.getFirst();
        List<Members<?>> others = sources.subList(1, sources.size());
        long ofOthers = others.stream().mapToLong(Members::size).sum();
        if (ofOthers < (long) first.size() * others.size()) {
            BitSet removed = placesIn(first, others);
            int[] at = {0};
            first.forEach((found, order) -> removed.get(at[0]++) || taker.test(member.wrap(Named.of(found))));
            return;
        }
        first.forEach((found, order) -> {
            member.wrap(Named.of(found));
            for (Members<?> source : others) {
                if (source.find(member) >= 0) {
                    return true;
                }
            }
            return taker.test(member);
        });
    }

    private BitSet placesIn(Members<?> first, List<Members<?>> others) {
        BitSet places = new BitSet();
        for (Members<?> source : others) {
            source.forEach((found, order) -> {
                int at = first.find(member.wrap(Named.of(found)));
                if (at >= 0) {
                    places.set(at);
                }
                return true;
            });
        }
        return places;
    }
}
