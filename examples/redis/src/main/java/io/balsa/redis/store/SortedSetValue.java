package io.balsa.redis.store;

import io.balsa.redis.tree.CountedTree;
import io.balsa.redis.tree.Named;
import io.balsa.redis.tree.Visitor;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The members of a sorted set, by name and by score. */
final class SortedSetValue extends Collected {
    private static final byte[] NO_NAME = {};
    /** A search for one member costs about as much as passing over so many. */
    private static final int PASSED_FOR_A_SEARCH = 16;

    private final Members<Scored> byName;
    private final CountedTree<Scored> byScore;

    record Scored(byte[] name, double score) implements Named {}

    SortedSetValue() {
        this(new Members<>(), new CountedTree<>(true));
    }

    private SortedSetValue(Members<Scored> byName, CountedTree<Scored> byScore) {
        this.byName = byName;
        this.byScore = byScore;
    }

    @Override
    ValueType type() {
        return ValueType.SORTED_SET;
    }

    @Override
    int size() {
        return byScore.size();
    }

    @Override
    SortedSetValue copy() {
        SortedSetValue copy = new SortedSetValue(byName.copy(), byScore.copy());
        copy.countAs(this);
        return copy;
    }

    @Nullable
    Scored get(Name name) {
        int at = byName.find(name);
        return at < 0 ? null : byName.get(at);
    }

    /** Gives a member that score; adds it when it is not there. */
    void put(Name name, double score) {
        int at = byName.find(name);
        Scored member;
        if (at < 0) {
            member = new Scored(name.toByteArray(), score);
            byName.add(at, name, member);
        } else {
            Scored old = byName.get(at);
            byScore.remove(rank(old));
            count(name, old, -1);
            member = new Scored(old.name, score);
            byName.replace(at, member);
        }
        place(name, member);
    }

    /** @return whether it was there */
    boolean remove(Name name) {
        int at = byName.find(name);
        if (at < 0) {
            return false;
        }
        Scored removed = byName.remove(at);
        byScore.remove(rank(removed));
        count(name, removed, -1);
        return true;
    }

    /** Removes the member of that rank. */
    Scored remove(int rank, Name scratch) {
        Scored removed = byScore.remove(rank);
        byName.remove(byName.find(scratch.wrap(removed.name)));
        count(scratch, removed, -1);
        return removed;
    }

    /** Removes the members of these ranks, of which there is at least one. */
    void remove(Span ranks, Name scratch) {
        boolean areMany = ranks.length() > size() / PASSED_FOR_A_SEARCH;
        if (areMany) {
            Scored first = byScore.get(ranks.from());
            Scored last = byScore.get(ranks.to() - 1);
            byName.removeIf((member, order) -> compare(member, first) >= 0 && compare(member, last) <= 0);
        }
        byScore.removeIf(ranks.from(), ranks.to(), (member, order) -> {
            count(scratch.wrap(member.name), member, -1);
            if (!areMany) {
                byName.remove(byName.find(scratch));
            }
            return true;
        });
    }

    /** As {@link #byScore} sorts them. */
    private static int compare(Scored one, Scored other) {
        int byOrder = Long.compare(ScoreBound.before(one.score), ScoreBound.before(other.score));
        return byOrder != 0 ? byOrder : Arrays.compareUnsigned(one.name, other.name);
    }

    /** How many members come before this one. */
    int rank(Scored member) {
        return byScore.search(ScoreBound.before(member.score), member.name, member.name.length);
    }

    /** How many members come before that {@link ScoreBound}. */
    int countBelow(long bound) {
        return before(bound, NO_NAME, 0);
    }

    /** How many members come before that name, when all have one score. */
    int countBefore(byte[] name) {
        return size() == 0 ? 0 : before(ScoreBound.before(byScore.get(0).score), name, name.length);
    }

    private int before(long order, byte[] name, int length) {
        int at = byScore.search(order, name, length);
        return at < 0 ? -at - 1 : at;
    }

    @Override
    Members<Scored> named() {
        return byName;
    }

    /** Shows the members of these ranks. */
    void forEach(Span ranks, boolean isReversed, Visitor<Scored> visitor) {
        if (isReversed) {
            byScore.forEachBackwards(ranks.from(), ranks.to(), visitor);
        } else {
            byScore.forEach(ranks.from(), ranks.to(), visitor);
        }
    }

    /** Bytes that members of these ranks and their scores take in an answer. */
    long lengthOf(Span ranks) {
        long[] sum = {0};
        forEach(ranks, false, (member, order) -> {
            sum[0] += member.name.length + Double.BYTES;
            return true;
        });
        return Answer.lengthOf(sum[0], 2 * ranks.length());
    }

    private void place(Name name, Scored member) {
        byScore.add(-rank(member) - 1, member, ScoreBound.before(member.score));
        count(name, member, 1);
    }

    private void count(Name name, Scored member, int sign) {
        contentHash += sign * Hash64.pair(name.hash, Double.doubleToRawLongBits(member.score));
        heapBytes += (long) sign * (HeapCost.ofMember(member.name) + HeapCost.SCORE);
        longest = Math.max(longest, name.length);
    }

    @Override
    void writeTo(DataOutputStream out) throws IOException {
        byName.writeTo(out, member -> {
            write(out, member.name);
            write(out, member.score);
        });
    }

    static SortedSetValue readFrom(DataInputStream in) throws IOException {
        SortedSetValue sorted = new SortedSetValue();
        Name name = new Name();
        for (int left = sorted.byName.readFrom(in); left > 0; left--) {
            Scored member = new Scored(readBytes(in), in.readDouble());
            sorted.byName.addNext(name.wrap(member.name), member);
            sorted.place(name, member);
        }
        return sorted;
    }
}
