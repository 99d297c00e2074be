package io.balsa.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Reason;
import io.balsa.typed.TypedOutcome;

/** How the calls during one overload have ended. The limits tell service from collapse, and hold on a busy machine too. */
final class OverloadCounts {
    /** At most one in so many calls of the ordinary clients may fail. */
    private static final int ORDINARY_CALLS_PER_FAILURE = 4;

    final Outcomes commands = new Outcomes();
    final Outcomes reads = new Outcomes();
    final Outcomes ordinary = new Outcomes();

    static final class Outcomes {
        private long answered;
        private long busy;
        private long unknown;
        private long other;

        void add(TypedOutcome<?> outcome) {
            switch (outcome) {
                case TypedOutcome.Applied<?> _ -> answered++;
                case TypedOutcome.Unknown<?> _ -> unknown++;
                case TypedOutcome.NotAppended<?> _ when isBusy(outcome) -> busy++;
                default -> other++;
            }
        }

        @Override
        public String toString() {
            return "%d answered, %d busy, %d unknown, %d other".formatted(answered, busy, unknown, other);
        }
    }

    static boolean isBusy(TypedOutcome<?> outcome) {
        return outcome instanceof TypedOutcome.NotAppended<?> refused && refused.reason() == Reason.BUSY;
    }

    void check() {
        for (Outcomes kind : new Outcomes[] {commands, reads}) {
            assertThat(kind.busy).as("refusals that show an overload: " + this).isGreaterThan(kind.answered);
            assertThat(kind.answered).as("answers under overload: " + this).isGreaterThan(kind.unknown);
        }
        long failed = ordinary.busy + ordinary.unknown + ordinary.other;
        assertThat(failed * ORDINARY_CALLS_PER_FAILURE)
                .as("failures of ordinary clients: " + this)
                .isLessThanOrEqualTo(failed + ordinary.answered);
    }

    @Override
    public String toString() {
        return "commands: " + commands + "; reads: " + reads + "; ordinary calls: " + ordinary;
    }
}
