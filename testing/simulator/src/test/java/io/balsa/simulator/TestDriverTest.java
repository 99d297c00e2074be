package io.balsa.simulator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.Identity;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.config.LimitsConfig;
import io.balsa.config.SessionConfig;
import io.balsa.node.StateMachineException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TestDriverTest {
    private final TestDriver<byte[], byte[], byte[]> driver = TestDriver.of(Recorder::new);

    @Test
    void eachTimerFiresAtItsDeadlineAlsoAfterARestart() {
        long startMs = driver.now().toEpochMilli();
        driver.submit(bytes("tick"));
        driver.advance(Duration.ofNanos(999_500_000));
        driver.restart();
        assertThat(driver.messages()).map(TestDriverTest::text).containsExactly("welcome");

        driver.advance(Duration.ofNanos(1_000_500_000));

        assertThat(driver.messages())
                .map(TestDriverTest::text)
                .containsExactly("welcome", "at " + (startMs + 1000), "at " + (startMs + 2000));
    }

    @Test
    void sessionsEndOnlyWhenTheTestEndsThem() {
        var closed = driver.openSession();
        var expired = driver.openSession();
        driver.advance(Duration.ofDays(36_500));
        driver.restart();
        assertThat(closed.submit(bytes("a"))).asString(UTF_8).isEqualTo("nobody");

        expired.expire();
        closed.close();
        driver.restart();

        assertThat(events()).isEqualTo("nobody;nobody;a;%d EXPIRED;%d CLOSED;", expired.id(), closed.id());
        assertThatThrownBy(() -> closed.submit(bytes("b"))).hasMessageContaining("has ended");
        assertThatThrownBy(expired::close).hasMessageContaining("has ended");
    }

    @Test
    void eachSessionHasItsCaller() {
        var ann = driver.openSession(new Identity("ann", Identity.Role.WRITE));
        var bob = driver.openSession(new Identity("bob", Identity.Role.WRITE));
        driver.restart();

        assertThat(bob.submit(bytes("b"))).asString(UTF_8).isEqualTo("bob");
        assertThat(ann.submit(bytes("a"))).asString(UTF_8).isEqualTo("ann");
        assertThat(bob.query(bytes(""))).asString(UTF_8).isEqualTo("bob");
        assertThat(events()).isEqualTo("ann;bob;b;a;");
        assertThat(ann.messages()).hasSize(1);
    }

    @Test
    void aCommandThatThrowsStopsTheDriverAndAQueryDoesNot() {
        assertThatThrownBy(() -> driver.query(bytes("throw"))).isInstanceOf(ArithmeticException.class);
        assertThatThrownBy(() -> driver.submit(bytes("throw")))
                .isInstanceOf(StateMachineException.class)
                .hasCauseInstanceOf(ArithmeticException.class);
        assertThatThrownBy(this::events).hasMessageContaining("stops a replica");
    }

    @Test
    void theLimitsOfANodeApply() {
        LimitsConfig limits = LimitsConfig.builder()
                .maxCommandLength(1024)
                .maxResultLength(1024)
                .build();
        var limited = TestDriver.of(Recorder::new, limits, SessionConfig.DEFAULT);

        assertThatThrownBy(() -> limited.submit(new byte[1025])).hasMessageContaining("max-command-length");
        limited.submit(new byte[1024]);
        assertThatThrownBy(() -> limited.query(bytes(""))).hasMessageContaining("max-result-length");
    }

    @Test
    void misuseIsExplained() {
        Recorder only = new Recorder();
        assertThatThrownBy(TestDriver.of(() -> only)::restart).hasMessageContaining("a new state machine each time");
        assertThatThrownBy(() -> driver.advance(Duration.ofMillis(-1))).hasMessageContaining("only moves forward");
        assertThatThrownBy(() -> driver.advance(Duration.ofSeconds(Long.MAX_VALUE)))
                .hasMessageContaining("up to");
    }

    @Test
    void aSnapshotThatIsIncompleteOrMissingFails() {
        var forgetful = TestDriver.of(() -> new Recorder() {
            @Override
            public @Nullable StateSnapshot snapshot() {
                return events.isEmpty() ? null : _ -> {};
            }
        });
        assertThatThrownBy(forgetful::restart).hasMessageContaining("takes no snapshots");
        forgetful.submit(bytes("a"));
        assertThatThrownBy(forgetful::restart).hasMessageContaining("leaves out a part of the state");
    }

    @Test
    void aVersionIsRaisedOnceAndOnlyAHeldOneCanBeRolledBack() {
        driver.holdUpgrade();
        driver.upgrade(Second::new);
        driver.submit(bytes("a"));
        driver.upgrade(Recorder::new);
        driver.upgrade(Second::new);
        driver.releaseUpgrade();
        driver.restart();

        assertThatThrownBy(() -> driver.upgrade(Recorder::new)).hasMessageContaining("version 2 is in force");
        assertThat(events()).isEqualTo("nobody;a;0 to 2;");
        assertThat(driver.messages()).hasSize(1);
    }

    @Test
    void aRuleThatChangesWithoutAVersionFailsTheUpgrade() {
        driver.submit(bytes("a"));
        assertThatThrownBy(() -> driver.upgrade(() -> new Recorder() {
                    @Override
                    public void apply(Command command, ResultWriter result) {}
                }))
                .hasMessageContaining("replicas would diverge");
    }

    private String events() {
        return text(driver.query(bytes("")));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, UTF_8);
    }

    private static final class Second extends Recorder {
        @Override
        public int highestVersion() {
            return 2;
        }

        @Override
        public void onVersionRaised(int from, int to, long index, long clusterTimeMs) {
            events += from + " to " + to + ";";
        }
    }

    /** Its state lists its inputs. */
    private static class Recorder implements StateMachine {
        String events = "";
        private @Nullable Effects effects;

        @Override
        public void attach(Effects attached) {
            effects = attached;
        }

        @Override
        public void apply(Command command, ResultWriter result) {
            String text = command.buffer().getStringWithoutLengthUtf8(command.offset(), command.length());
            switch (text) {
                case "throw" -> throw new ArithmeticException();
                case "tick" ->
                    Objects.requireNonNull(effects).schedule(command.session(), command.clusterTimeMs() + 1000);
                default -> events += text + ";";
            }
            result.putBytes(bytes(nameOf(command.caller())));
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            query(null, query, offset, length, result);
        }

        @Override
        public void query(@Nullable Identity caller, DirectBuffer query, int offset, int length, ResultWriter result) {
            if (length > 0) {
                throw new ArithmeticException();
            }
            result.putBytes(bytes(caller == null ? events : caller.name()));
        }

        @Override
        public void onTimer(long session, long index, long clusterTimeMs) {
            send(session, "at " + clusterTimeMs);
            Objects.requireNonNull(effects).schedule(session, clusterTimeMs + 1000);
        }

        @Override
        public void onSessionOpened(long session, @Nullable Identity owner, long index, long clusterTimeMs) {
            events += nameOf(owner) + ";";
            send(session, "welcome");
        }

        @Override
        public void onSessionEnded(long session, SessionEnd reason, long index, long clusterTimeMs) {
            events += session + " " + reason + ";";
        }

        @Override
        public long stateHash() {
            return events.hashCode();
        }

        @Override
        public @Nullable StateSnapshot snapshot() {
            byte[] state = bytes(events);
            return out -> out.write(state);
        }

        @Override
        public Runnable restore(InputStream state) throws IOException {
            String restored = text(state.readAllBytes());
            return () -> events = restored;
        }

        private void send(long session, String message) {
            Objects.requireNonNull(effects).send(session, new UnsafeBuffer(bytes(message)), 0, message.length());
        }

        private static String nameOf(@Nullable Identity caller) {
            return caller == null ? "nobody" : caller.name();
        }
    }
}
