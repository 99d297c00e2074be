package io.balsa.simulator.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.simulator.Operation;
import io.balsa.simulator.SimulationOptions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Right and wrong releases of a state machine on the byte API. */
@ParameterizedClass(name = "on hosts: {0}")
@ValueSource(booleans = {false, true})
class RollingUpgradeTest {
    private final RollingUpgrade fromSum;

    private static class Sum implements StateMachine {
        long sum;

        @SuppressWarnings("NullAway.Init") // set by attach
        Effects effects;

        @Override
        public void attach(Effects given) {
            effects = given;
        }

        @Override
        public void apply(Command command, ResultWriter result) {
            sum += command.buffer().getByte(command.offset());
            result.putLong(sum);
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            result.putLong(sum);
        }

        @Override
        public long stateHash() {
            return sum;
        }

        @Override
        public StateSnapshot snapshot() {
            String text = Long.toString(sum);
            return out -> out.write(text.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public Runnable restore(InputStream in) throws IOException {
            long read = Long.parseLong(new String(in.readAllBytes(), StandardCharsets.UTF_8));
            return () -> sum = read;
        }
    }

    /** Also has another hash function. */
    private static final class WithBonus extends Sum {
        @Override
        public int highestVersion() {
            return 1;
        }

        @Override
        public void onVersionRaised(int from, int to, long index, long clusterTimeMs) {
            sum += 1_000_000;
        }

        @Override
        public long codeVersion() {
            return 2;
        }

        @Override
        public long stateHash() {
            return ~sum;
        }
    }

    RollingUpgradeTest(boolean isOnHosts) {
        RollingUpgrade onNodes = RollingUpgrade.from(Sum::new, n -> new byte[] {(byte) (n % 10)});
        fromSum = isOnHosts ? onNodes.onHosts() : onNodes;
    }

    @Test
    @Tag("thorough")
    void aChangeAtItsVersionPasses() {
        List<Operation> commands = fromSum.to(WithBonus::new).withRollback().run(1);
        assertThat(commands.getLast().requireOutcome().asLong()).isBetween(1_000_000L, 1_100_000L);
    }

    @Test
    @Tag("thorough")
    void aSeedRepeatsItsRunOnFiveMembers() {
        RollingUpgrade upgrade = fromSum.to(WithBonus::new).options(SimulationOptions.of(5));
        assertThat(upgrade.run(2).stream().map(Operation::endedNs))
                .isEqualTo(upgrade.run(2).stream().map(Operation::endedNs).toList());
    }

    @Test
    void anUnchangedReleasePasses() {
        var echoes = Workload.of((_, earlier) -> new byte[] {earlier.all().getLast()[0], 0})
                .withQueries((_, _) -> new byte[0]);

        UpgradeReport report = fromSum.to(Sum::new, echoes).report(1);

        assertThat(report.operations())
                .filteredOn(Operation::isApplied)
                .hasSizeGreaterThan(200)
                .anyMatch(call -> call.kind() == Operation.Kind.QUERY)
                .anyMatch(call -> call.payload().length == 2 && call.payload()[0] > 10);
        assertThat(report).hasToString("release 2: no new version came into force, it is still 0");
    }

    @Test
    void aNewTimerThatDoesNotWaitForItsVersionFails() {
        RollingUpgrade upgrade = fromSum.to(() -> new Sum() {
            @Override
            public void apply(Command command, ResultWriter result) {
                super.apply(command, result);
                effects.schedule(7, command.clusterTimeMs() + 86_400_000);
            }

            @Override
            public void onTimer(long timer, long index, long clusterTimeMs) {}
        });
        assertThatThrownBy(() -> upgrade.run(1)).hasMessageContainingAll("the releases differ", "schedules timer 7");
    }

    @Test
    void aNewCommandThatTheOldReleaseReadsDifferentlyFails() {
        RollingUpgrade upgrade = fromSum.to(
                () -> new Sum() {
                    @Override
                    public void apply(Command command, ResultWriter result) {
                        sum += command.length() - 1;
                        super.apply(command, result);
                    }
                },
                _ -> new byte[2]);
        assertThatThrownBy(() -> upgrade.run(1)).hasMessageContainingAll("upgrading to release 2", "versionInForce()");
    }

    @Test
    void aSnapshotThatTheOldReleaseCannotReadFails() {
        RollingUpgrade upgrade = fromSum.to(() -> new Sum() {
            @Override
            public StateSnapshot snapshot() {
                String text = " " + sum;
                return out -> out.write(text.getBytes(StandardCharsets.UTF_8));
            }

            @Override
            public Runnable restore(InputStream in) throws IOException {
                long read = Long.parseLong(new String(in.readAllBytes(), StandardCharsets.UTF_8).strip());
                return () -> sum = read;
            }
        });
        assertThatThrownBy(() -> upgrade.run(1)).hasMessageContaining("the old release cannot restore");
    }

    @Test
    void mistakesInTheCallAreRefused() {
        assertThatThrownBy(() -> fromSum.run(1)).hasMessageContaining(".to(...)");
        assertThatThrownBy(() -> fromSum.options(SimulationOptions.of(1))).hasMessageContaining("three voters");
    }
}
