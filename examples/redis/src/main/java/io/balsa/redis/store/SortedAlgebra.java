package io.balsa.redis.store;

import io.balsa.redis.store.SortedSetValue.Scored;
import io.balsa.redis.tree.Named;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Union, intersection and difference of sorted sets, and of sets among them, and what is stored of them. */
final class SortedAlgebra {
    private final RequestReader request;
    private final Answer answer;
    private final Combination combination;
    private final Destination destination;
    private final Target<SortedSetValue> target;
    private final ScoreRange range = new ScoreRange();
    private final Name member = new Name();

    SortedAlgebra(KeyTable table, RequestReader request, Answer answer) {
        this.request = request;
        this.answer = answer;
        this.combination = new Combination(table, request, answer);
        this.destination = new Destination(table, request, answer);
        this.target = new Target<>(table, request, answer, new SortedSetValue());
    }

    void read() {
        byte operation = request.readByte();
        int flags = request.readByte();
        SortedSetValue combined = combined(operation, flags, answer.limit());
        if (combined != null) {
            boolean hasScores = (flags & Operation.WITH_SCORES) != 0;
            answer.beginList();
            combined.forEach(
                    new Span(0, combined.size()),
                    false,
                    (found, order) ->
                            answer.addIfFits(found.name()) && (!hasScores || answer.addIfFits(found.score())));
            answer.putWholeList();
        }
    }

    void store() {
        int longest = request.readVarint();
        destination.readKey();
        byte operation = request.readByte();
        SortedSetValue combined = combined(operation, request.readByte(), longest);
        if (combined != null) {
            destination.store(combined, event(operation));
        }
    }

    private static String event(byte operation) {
        return switch (operation) {
            case Operation.SET_UNION -> "zunionstore";
            case Operation.SET_INTERSECTION -> "zinterstore";
            default -> "zdiffstore";
        };
    }

    void storeRange() {
        copyRange();
        target.release();
    }

    private void copyRange() {
        int longest = request.readVarint();
        destination.readKey();
        range.read(request, target);
        if (answer.refusedUnless(request.isComplete()) || target.isRefused()) {
            return;
        }
        SortedSetValue source = target.value();
        Span ranks = range.ranks(source);
        if (!answer.refusedBeyond(longest, source.lengthOf(ranks))) {
            SortedSetValue stored = new SortedSetValue();
            source.forEach(ranks, range.isReversed(), (found, order) -> {
                stored.put(member.wrap(found.name()), found.score());
                return true;
            });
            destination.store(stored, "zrangestore");
        }
    }

    /** Reads the sources that end the request, and combines them; null after an error was answered. */
    private @Nullable SortedSetValue combined(byte operation, int flags, int longest) {
        int count = request.readList(2);
        if (answer.refusedUnless(count > 0 && Combination.isOne(operation))) {
            return null;
        }
        List<Members<?>> sources = new ArrayList<>();
        double[] weights = new double[count];
        for (int i = 0; i < count; i++) {
            weights[i] = request.readDouble();
            if (!combination.addSource(sources, true)) {
                return null;
            }
        }
        SortedSetValue combined = new SortedSetValue();
        long[] length = {0};
        if (operation == Operation.SET_UNION) {
            for (int i = 0; i < count && Answer.lengthOf(length[0], 2 * combined.size()) <= longest; i++) {
                double weight = weights[i];
                sources.get(i).forEach((found, order) -> {
                    length[0] += unite(combined, found, weight, flags);
                    return Answer.lengthOf(length[0], 2 * combined.size()) <= longest;
                });
            }
        } else {
            // Of a difference only the first source has the members.
            List<Members<?>> scoring = operation == Operation.SET_DIFFERENCE ? sources.subList(0, 1) : sources;
            combination.forEach(operation, sources, name -> {
                combined.put(name, score(scoring, weights, name, flags));
                length[0] += name.length + Double.BYTES;
                return Answer.lengthOf(length[0], 2 * combined.size()) <= longest;
            });
        }
        return answer.refusedBeyond(longest, Answer.lengthOf(length[0], 2 * combined.size())) ? null : combined;
    }

    /** Adds one member of a source, without a look at the other sources. @return the bytes by which the union grew */
    private int unite(SortedSetValue union, Object element, double weight, int flags) {
        Scored before = union.get(member.wrap(Named.of(element)));
        double weighted = weighted(element, weight);
        union.put(member, before == null ? weighted : joined(before.score(), weighted, flags));
        return before == null ? member.length + Double.BYTES : 0;
    }

    private static double weighted(Object element, double weight) {
        return orZero((element instanceof Scored scored ? scored.score() : 1) * weight);
    }

    /** In the order of the sources, so that a sum is rounded alike on every replica. */
    private static double score(List<Members<?>> sources, double[] weights, Name name, int flags) {
        double score = Double.NaN;
        boolean isFirst = true;
        for (int i = 0; i < sources.size(); i++) {
            int at = sources.get(i).find(name);
            if (at >= 0) {
                double weighted = weighted(sources.get(i).get(at), weights[i]);
                score = isFirst ? weighted : joined(score, weighted, flags);
                isFirst = false;
            }
        }
        return score;
    }

    private static double joined(double one, double other, int flags) {
        if ((flags & Operation.LEAST) != 0) {
            return Math.min(one, other);
        }
        return (flags & Operation.GREATEST) != 0 ? Math.max(one, other) : orZero(one + other);
    }

    /** Infinity less infinity, and infinity times nothing, count as 0 in Redis too. */
    private static double orZero(double score) {
        return Double.isNaN(score) ? 0 : score;
    }
}
