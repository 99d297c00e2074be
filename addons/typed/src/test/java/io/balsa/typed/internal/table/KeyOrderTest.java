package io.balsa.typed.internal.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.typed.internal.model.KeyComparator;
import io.balsa.typed.internal.table.Shapes.Keys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Encoded keys sort as the keys do. */
class KeyOrderTest {
    private static final int KEYS = 3000;
    private static final Set<Keys> WITHOUT_BYTES = EnumSet.of(Keys.GENERIC, Keys.FLOATING, Keys.OWN);

    @ParameterizedTest
    @EnumSource
    void neighboursAndRandomPairsCompareAlike(Keys shape) {
        List<Object> keys =
                new ArrayList<>(IntStream.range(0, KEYS).mapToObj(shape::of).toList());
        keys.sort(KeyComparator.INSTANCE);
        Layout layout = Layout.of(keys.getFirst(), null);
        SplittableRandom random = new SplittableRandom(1);

        for (int i = 1; i < KEYS; i++) {
            assertSameOrder(layout, keys.get(i - 1), keys.get(i));
            assertSameOrder(layout, keys.get(i), keys.get(random.nextInt(KEYS)));
        }
        assertThat(keys.stream().anyMatch(key -> !layout.encode(key).isStopped))
                .as("the bytes alone decide")
                .isEqualTo(!WITHOUT_BYTES.contains(shape));
    }

    private static void assertSameOrder(Layout layout, Object first, Object second) {
        Key left = layout.encode(first);
        Key right = layout.encode(second);
        int expected = Integer.signum(KeyComparator.INSTANCE.compare(first, second));
        int ofBytes = left.isNumber
                ? Long.compare(left.number, right.number)
                : Integer.signum(Arrays.compareUnsigned(left.bytes, 0, left.length, right.bytes, 0, right.length));
        boolean isUndecided = ofBytes == 0 && left.isStopped && right.isStopped;
        if ((ofBytes != expected && !isUndecided) || Integer.signum(left.compareTo(right)) != expected) {
            throw new AssertionError(first + " against " + second + ": " + ofBytes + " instead of " + expected);
        }
    }
}
