package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.balsa.api.Command;
import io.balsa.api.Outcome;
import io.balsa.api.ResultNotice;
import io.balsa.config.LimitsConfig;
import io.balsa.config.SessionConfig;
import io.balsa.simulator.TestDriver;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A reply or message that has outgrown a limit fails alone. */
class LongRepliesTest {
    private static final int LIMIT = 1 << 17;

    record Grow(int length, int depth, boolean isSent) {}

    record Tree(String text, List<Tree> children) {}

    record Count(int commands) {}

    private static final class Growing extends TypedStateMachine<Grow, String, Tree, Count> {
        Growing(Protocol<Grow, String, Tree> protocol) {
            super(protocol, Count.class, new Count(0));
        }

        @Override
        protected Tree apply(Grow command, Command entry) {
            state = new Count(state.commands() + 1);
            Tree tree = new Tree("x".repeat(command.length()), List.of());
            for (int i = 0; i < command.depth(); i++) {
                tree = new Tree("", List.of(tree));
            }
            if (command.isSent()) {
                send(entry.session(), tree);
                effects().schedule(entry.session(), entry.clusterTimeMs() + 1000);
                return query("");
            }
            return tree;
        }

        @Override
        public void onTimer(long session, long index, long clusterTimeMs) {
            send(session, new Tree("x".repeat(LIMIT), List.of()));
        }

        @Override
        protected Tree query(String query) {
            return new Tree(Integer.toString(state.commands()), List.of());
        }
    }

    private static Protocol<Grow, String, Tree> protocol(boolean isBinary) {
        return isBinary
                ? Protocol.binary(Grow.class, String.class, Tree.class)
                : Protocol.of(Grow.class, String.class, Tree.class);
    }

    private static TestDriver<Grow, String, Tree> driver(boolean isBinary) {
        Protocol<Grow, String, Tree> protocol = protocol(isBinary);
        LimitsConfig limits = LimitsConfig.builder().maxResultLength(LIMIT).build();
        return TestDriver.of(protocol, () -> new Growing(protocol), limits, SessionConfig.DEFAULT);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLongReplyFailsOnlyItsCaller(boolean isBinary) {
        var driver = driver(isBinary);

        assertThatIllegalStateException()
                .isThrownBy(() -> driver.submit(new Grow(LIMIT, 0, false)))
                .withMessageContainingAll("was applied", "max-result-length");
        driver.restart();

        assertThat(driver.submit(new Grow(1, 0, false)).text()).isEqualTo("x");
        assertThat(driver.query("").text()).isEqualTo("2");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReplyThatIsNestedTooDeeplyFailsOnlyItsCaller(boolean isBinary) {
        var driver = driver(isBinary);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> driver.submit(new Grow(1, 600, false)))
                .withMessageContainingAll("was applied", "could not encode");

        assertThat(driver.submit(new Grow(1, 100, false)).children()).hasSize(1);
        assertThat(driver.query("").text()).isEqualTo("2");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void longMessagesOfCommandsAndTimersAreGaps(boolean isBinary) {
        var driver = driver(isBinary);
        var session = driver.openSession();

        session.submit(new Grow(LIMIT, 0, true));
        session.submit(new Grow(1, 0, true));
        driver.advance(Duration.ofSeconds(2));

        assertThat(session.messages()).map(Tree::text).containsExactly("x");
        assertThat(session.missedMessages()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMessageThatIsNestedTooDeeplyIsUndecodable(boolean isBinary) {
        var session = driver(isBinary).openSession();

        assertThat(session.submit(new Grow(1, 600, true)).text()).isEqualTo("1");

        assertThatIllegalArgumentException().isThrownBy(session::messages);
    }

    @Test
    void theOutcomeIsApplied() {
        TypedOutcome<Tree> outcome = protocol(true).decode(new Outcome.Applied(7, 1, ResultNotice.of(7, 5000)));

        assertThat(outcome).isInstanceOfSatisfying(TypedOutcome.Applied.class, applied -> {
            assertThat(applied.isResultTooLong()).isTrue();
            assertThat(applied.index()).isEqualTo(7);
        });
        assertThatIllegalStateException().isThrownBy(outcome::result).withMessageContaining("5000 bytes");
    }
}
