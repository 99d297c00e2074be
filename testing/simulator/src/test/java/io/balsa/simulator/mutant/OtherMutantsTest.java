package io.balsa.simulator.mutant;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The other half of the mutants, as in {@link MutantsTest}. */
@Tag("thorough")
@Tag("mutants")
class OtherMutantsTest {
    static List<Mutant> half() {
        return MutantsTest.half(1);
    }

    @ParameterizedTest
    @MethodSource("half")
    void isCaught(Mutant mutant) {
        MutantsTest.requireCaught(mutant);
    }
}
