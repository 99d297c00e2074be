package io.balsa.redis.store;

import io.balsa.redis.tree.CountedTree;
import io.balsa.redis.tree.Visitor;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The elements of a list. Its hash is the sum of the elements' hashes, each times {@link #BASE} to the power of its position, so that both
 * ends change in constant time.
 */
final class ListValue extends Collected {
    private static final long BASE = 0x9e3779b97f4a7c15L;
    /** {@code BASE * INVERSE == 1}, for every odd number has one. */
    private static final long INVERSE = inverse();

    private CountedTree<byte[]> elements;
    /** Of {@link #BASE} for the position behind the last. */
    private long power = 1;

    ListValue() {
        this(new CountedTree<>(false));
    }

    private ListValue(CountedTree<byte[]> elements) {
        this.elements = elements;
    }

    private static long inverse() {
        long inverse = BASE;
        for (int correctBits = 3; correctBits < Long.SIZE; correctBits *= 2) {
            inverse *= 2 - BASE * inverse;
        }
        return inverse;
    }

    @Override
    ValueType type() {
        return ValueType.LIST;
    }

    @Override
    int size() {
        return elements.size();
    }

    @Override
    ListValue copy() {
        ListValue copy = new ListValue(elements.copy());
        copy.countAs(this);
        copy.power = power;
        return copy;
    }

    byte[] get(int index) {
        return elements.get(index);
    }

    /** Inserts an element, whose array must not change. */
    void add(int index, byte[] element) {
        long before = hashBefore(index);
        contentHash = before + hash(element) * power(index) + (contentHash - before) * BASE;
        power *= BASE;
        elements.add(index, element, 0);
        heapBytes += HeapCost.ofMember(element);
        longest = Math.max(longest, element.length);
    }

    void set(int index, byte[] element) {
        byte[] old = elements.get(index);
        contentHash += (hash(element) - hash(old)) * power(index);
        heapBytes += HeapCost.ofMember(element) - HeapCost.ofMember(old);
        longest = Math.max(longest, element.length);
        elements.replace(index, element);
    }

    byte[] remove(int index) {
        long before = hashBefore(index);
        long powerOfIndex = power(index);
        byte[] removed = elements.remove(index);
        contentHash = before + (contentHash - before - hash(removed) * powerOfIndex) * INVERSE;
        power *= INVERSE;
        heapBytes -= HeapCost.ofMember(removed);
        return removed;
    }

    /** Where the first equal element is; -1 for nowhere. */
    int indexOf(byte[] element) {
        int[] at = {0};
        boolean isMissing = elements.forEach(0, size(), (found, order) -> {
            boolean differs = !Arrays.equals(found, element);
            at[0] += differs ? 1 : 0;
            return differs;
        });
        return isMissing ? -1 : at[0];
    }

    /** Removes equal elements: the first ones, the last ones when the count is negative, or all when it is 0. @return how many */
    int remove(byte[] element, long count) {
        int[] at = {count < 0 ? size() - 1 : 0};
        int[] found = {0};
        int[] lowestAndHighest = {size(), -1};
        Visitor<byte[]> search = (candidate, order) -> {
            if (Arrays.equals(candidate, element)) {
                lowestAndHighest[0] = Math.min(lowestAndHighest[0], at[0]);
                lowestAndHighest[1] = Math.max(lowestAndHighest[1], at[0]);
                found[0]++;
            }
            at[0] += count < 0 ? -1 : 1;
            return count == 0 || found[0] < Math.abs(count);
        };
        if (count < 0) {
            elements.forEachBackwards(0, size(), search);
        } else {
            elements.forEach(0, size(), search);
        }
        remove(lowestAndHighest[0], lowestAndHighest[1] + 1, element);
        return found[0];
    }

    /**
     * Removes the elements from {@code from} up to but not {@code to}, in one pass over them and those between them and the nearer end.
     *
     * @param equal only those that equal it; null for all
     */
    private void remove(int from, int to, byte @Nullable [] equal) {
        if (from >= to) {
            return;
        }
        boolean isFront = to <= size() - from;
        Removal removal = new Removal(isFront ? 0 : from, new Span(from, to), equal);
        elements.removeIf(removal.at, isFront ? to : size(), removal);
        long untouched = contentHash - removal.hashBefore;
        contentHash = removal.hashAfter + (isFront ? untouched * removal.shift : untouched);
        power *= removal.shift;
    }

    /** Chooses the elements that go, and sums up what the elements that it passes add to the hash, before and afterwards. */
    private final class Removal implements Visitor<byte[]> {
        private final Span span;
        private final byte @Nullable [] equal;
        private int at;
        /** Of {@link #BASE} for the position that the next element had. */
        private long weight;
        /** {@link #INVERSE} once for each element that went: it turns the weight of an old position into that of the new one. */
        private long shift = 1;

        private long hashBefore;
        private long hashAfter;

        Removal(int at, Span span, byte @Nullable [] equal) {
            this.at = at;
            this.span = span;
            this.equal = equal;
            this.weight = power(at);
        }

        @Override
        public boolean visit(byte[] element, long order) {
            boolean goes = at >= span.from() && at < span.to() && (equal == null || Arrays.equals(element, equal));
            long term = hash(element) * weight;
            hashBefore += term;
            if (goes) {
                shift *= INVERSE;
                heapBytes -= HeapCost.ofMember(element);
            } else {
                hashAfter += term * shift;
            }
            weight *= BASE;
            at++;
            return goes;
        }
    }

    /** Bytes of these elements in an answer. */
    long lengthOf(int from, int to) {
        long[] sum = {0};
        elements.forEach(from, to, (element, order) -> {
            sum[0] += element.length;
            return true;
        });
        return Answer.lengthOf(sum[0], to - from);
    }

    /** Removes all but the elements from {@code from} up to but not {@code to}, in time that grows with the smaller part. */
    void retain(int from, int to) {
        if (to - from > size() / 8) {
            remove(to, size(), null);
            remove(0, from, null);
            return;
        }
        CountedTree<byte[]> all = elements;
        elements = new CountedTree<>(false);
        contentHash = 0;
        power = 1;
        heapBytes = HeapCost.COLLECTION;
        all.forEach(from, to, (element, order) -> {
            add(size(), element);
            return true;
        });
    }

    void forEach(int from, int to, Visitor<byte[]> visitor) {
        elements.forEach(from, to, visitor);
    }

    void forEachBackwards(Visitor<byte[]> visitor) {
        elements.forEachBackwards(0, elements.size(), visitor);
    }

    private static long hash(byte[] element) {
        return Hash64.of(element, element.length);
    }

    /** What the elements before that position add to the hash. Looks at the smaller part. */
    private long hashBefore(int index) {
        if (index == 0 || index == size()) {
            return index == 0 ? 0 : contentHash;
        }
        boolean isNearEnd = index > size() / 2;
        long[] sumAndPower = {0, isNearEnd ? power(index) : 1};
        elements.forEach(isNearEnd ? index : 0, isNearEnd ? size() : index, (element, order) -> {
            sumAndPower[0] += hash(element) * sumAndPower[1];
            sumAndPower[1] *= BASE;
            return true;
        });
        return isNearEnd ? contentHash - sumAndPower[0] : sumAndPower[0];
    }

    private long power(int exponent) {
        if (exponent >= size() - 1) {
            return exponent == size() ? power : power * INVERSE;
        }
        long result = 1;
        long square = BASE;
        for (int rest = exponent; rest > 0; rest >>>= 1) {
            result *= (rest & 1) == 0 ? 1 : square;
            square *= square;
        }
        return result;
    }

    @Override
    void writeTo(DataOutputStream out) throws IOException {
        out.writeInt(size());
        forEach(0, size(), (element, order) -> {
            write(out, element);
            return true;
        });
    }

    static ListValue readFrom(DataInputStream in) throws IOException {
        ListValue list = new ListValue();
        for (int left = in.readInt(); left > 0; left--) {
            list.add(list.size(), readBytes(in));
        }
        return list;
    }
}
