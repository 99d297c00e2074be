package io.balsa.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.harness.Program;
import io.balsa.spi.ArrayCost;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the budgets count for an array is what G1 needs for it. */
@Tag("thorough")
class ArrayCostTest {
    @Test
    void arraysOfAnyLengthFitIntoAHeapThatTheirCostFits() {
        assertThat(Program.plainJava("-XX:+UseG1GC", "-Xmx64m", Filler.class.getName())
                        .run(0))
                .contains("all fit");
    }

    public static final class Filler {
        private static final long BUDGET = 48 << 20;

        public static void main(String[] args) {
            for (int length : new int[] {40_000, 1 << 18, 360_000, 500_000, 1 << 19, 530_000, 1 << 20, 1_100_000}) {
                List<byte[]> arrays = new ArrayList<>();
                while ((arrays.size() + 1) * ArrayCost.of(length) <= BUDGET) {
                    arrays.add(new byte[length]);
                }
                IO.println(arrays.size() + " arrays of " + length + " bytes");
            }
            IO.println("all fit");
        }
    }
}
