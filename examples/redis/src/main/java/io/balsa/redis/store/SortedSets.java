package io.balsa.redis.store;

import io.balsa.redis.store.SortedSetValue.Scored;
import org.jspecify.annotations.Nullable;

/** The operations on sorted sets. */
final class SortedSets {
    private final RequestReader request;
    private final Answer answer;
    private final Target<SortedSetValue> target;
    private final ScoreRange range = new ScoreRange();
    private final Name member = new Name();

    SortedSets(KeyTable table, RequestReader request, Answer answer) {
        this.request = request;
        this.answer = answer;
        this.target = new Target<>(table, request, answer, new SortedSetValue());
    }

    void write(byte operation) {
        switch (operation) {
            case Operation.SORTED_ADD -> add();
            case Operation.SORTED_REMOVE -> target.removeListed(member, SortedSetValue::remove, "zrem");
            case Operation.SORTED_POP -> pop();
            case Operation.SORTED_REMOVE_RANGE -> removeRange();
            default -> answer.put(Result.MALFORMED);
        }
        target.release();
    }

    void read(byte operation) {
        switch (operation) {
            case Operation.SORTED_SCORES -> scores();
            case Operation.SORTED_RANK -> rank();
            case Operation.SORTED_COUNT -> count();
            case Operation.SORTED_RANGE -> range();
            case Operation.SORTED_PLACE -> place();
            default -> answer.put(Result.MALFORMED);
        }
        target.release();
    }

    private void add() {
        int flags = request.readByte();
        target.readKey();
        int count = request.readList(2);
        if (answer.refusedUnless(count > 0) || target.isRefused()) {
            return;
        }
        int before = target.value().size();
        int changed = 0;
        boolean isAllowed = false;
        double score = 0;
        for (int i = 0; i < count; i++) {
            score = request.readDouble();
            member.read(request);
            Scored old = target.value().get(member);
            if (old != null && (flags & Operation.INCREMENT) != 0) {
                score += old.score();
            }
            isAllowed = isAllowed(flags, old, score);
            changed += isAllowed && put(old, score) ? 1 : 0;
        }
        if (changed > 0) {
            target.changed((flags & Operation.INCREMENT) == 0 ? "zadd" : "zincr");
        }
        if (Double.isNaN(score)) {
            answer.put(Result.NOT_A_NUMBER);
        } else if ((flags & Operation.INCREMENT) == 0) {
            answer.putInteger(
                    (flags & Operation.COUNT_CHANGED) != 0
                            ? changed
                            : target.value().size() - before);
        } else if (isAllowed) {
            answer.putScore(score);
        } else {
            answer.put(Result.NIL);
        }
    }

    private static boolean isAllowed(int flags, @Nullable Scored old, double score) {
        if (old == null) {
            return (flags & Operation.IF_PRESENT) == 0 && !Double.isNaN(score);
        }
        return !Double.isNaN(score)
                && (flags & Operation.IF_ABSENT) == 0
                && ((flags & Operation.IF_GREATER) == 0 || score > old.score())
                && ((flags & Operation.IF_LESS) == 0 || score < old.score());
    }

    /** @return whether the score is another */
    private boolean put(@Nullable Scored old, double score) {
        boolean isOther = old == null || old.score() != score;
        if (isOther) {
            target.toChange().put(member, score);
        }
        return isOther;
    }

    private void pop() {
        boolean isReversed = (request.readByte() & Operation.REVERSED) != 0;
        int asked = request.readVarint();
        int longest = request.readVarint();
        target.readKey();
        if (answer.refusedUnless(request.isComplete()) || target.isRefused()) {
            return;
        }
        int size = target.value().size();
        Span popped = new Span(0, size).limited(0, asked, isReversed);
        if (answer.refusedBeyond(longest, target.value().lengthOf(popped))) {
            return;
        }
        answer.beginList();
        for (int i = 0; i < popped.length(); i++) {
            Scored removed = target.toChange().remove(isReversed ? size - 1 - i : 0, member);
            answer.addIfFits(removed.name());
            answer.addIfFits(removed.score());
        }
        if (popped.length() > 0) {
            target.changed(isReversed ? "zpopmax" : "zpopmin");
        }
        answer.putWholeList();
    }

    private void removeRange() {
        range.read(request, target);
        if (answer.refusedUnless(request.isComplete()) || target.isRefused()) {
            return;
        }
        Span ranks = range.ranks(target.value());
        if (ranks.length() == target.value().size()) {
            target.removeAll(range.removal());
        } else if (ranks.length() > 0) {
            target.toChange().remove(ranks, member);
            target.changed(range.removal());
        }
        answer.putInteger(ranks.length());
    }

    private void scores() {
        target.readKey();
        int count = request.readList(1);
        if (answer.refusedUnless(count > 0) || target.isRefused()) {
            return;
        }
        answer.beginList();
        boolean fits = true;
        for (int i = 0; i < count && fits; i++) {
            Scored found = target.value().get(member.read(request));
            fits = found == null ? answer.addIfFits(null) : answer.addIfFits(found.score());
        }
        answer.putWholeList();
    }

    private void rank() {
        boolean isReversed = (request.readByte() & Operation.REVERSED) != 0;
        target.readKey();
        member.read(request);
        if (answer.refusedUnless(request.isComplete()) || target.isRefused()) {
            return;
        }
        Scored found = target.value().get(member);
        if (found == null) {
            answer.put(Result.NIL);
        } else {
            answer.putInteger(rank(found, isReversed));
        }
    }

    private long rank(Scored found, boolean isReversed) {
        SortedSetValue set = target.value();
        return isReversed ? set.size() - 1 - set.rank(found) : set.rank(found);
    }

    private void place() {
        boolean isReversed = (request.readByte() & Operation.REVERSED) != 0;
        target.readKey();
        member.read(request);
        if (answer.refusedUnless(request.isComplete()) || target.isRefused()) {
            return;
        }
        Scored found = target.value().get(member);
        if (found == null) {
            answer.put(Result.NIL);
        } else {
            answer.beginList();
            answer.addIfFits(rank(found, isReversed));
            answer.addIfFits(found.score());
            answer.putWholeList();
        }
    }

    private void count() {
        range.read(request, target);
        if (!answer.refusedUnless(request.isComplete()) && !target.isRefused()) {
            answer.putInteger(range.ranks(target.value()).length());
        }
    }

    private void range() {
        range.read(request, target);
        if (answer.refusedUnless(request.isComplete()) || target.isRefused()) {
            return;
        }
        SortedSetValue set = target.value();
        answer.beginList();
        set.forEach(
                range.ranks(set),
                range.isReversed(),
                (found, order) ->
                        answer.addIfFits(found.name()) && (!range.hasScores() || answer.addIfFits(found.score())));
        answer.putWholeList();
    }
}
