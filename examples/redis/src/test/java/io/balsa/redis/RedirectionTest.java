package io.balsa.redis;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Reason;
import io.balsa.api.RoleName;
import io.balsa.redis.resp.Arguments;
import io.balsa.redis.store.Roster;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Where clients are sent when a node goes. */
class RedirectionTest {
    @Test
    void aClosingNodeSendsClientsToAMemberThatAnswers() {
        Redirection redirection = redirection(2, StandingNode.ALL);
        assertThat(redirection.isOn()).isFalse();
        redirection.begin();
        assertThat(redirection.isOn()).isTrue();
        assertThat(redirection.address()).isEqualTo("::1:7002");
        assertThat(redirection.notApplied(Reason.CLOSED, true)).isEqualTo("MOVED 0 ::1:7002");
        assertThat(redirection.notApplied(Reason.NO_LEADER, true)).startsWith("TRYAGAIN ");
    }

    @Test
    void aLeaderSendsNobodyAwayBeforeAnotherNodeLeads() {
        Redirection redirection = redirection(1, StandingNode.ALL);
        redirection.begin();
        assertThat(redirection.isOn()).isFalse();
        redirection.end();
        assertThat(redirection.isOn()).as("it has closed as a leader").isTrue();
    }

    @Test
    void whereNobodyElseIsKnownClientsAreToldToTryAgain() {
        Redirection redirection = redirection(2, Roster.EMPTY);
        redirection.begin();
        assertThat(redirection.address()).isNull();
        assertThat(redirection.notApplied(Reason.CLOSED, true))
                .isEqualTo("TRYAGAIN the node is closing; nothing was written");
    }

    @ParameterizedTest
    @ValueSource(strings = {"get foo", "mset foo 1 a 2", "zunion 2 foo a", "zunionstore foo 1 a", "eval x 1 foo a"})
    void aCommandIsSentAwayWhereverItHasItsKeys(String command) {
        assertThat(answer(command)).isEqualTo("MOVED 12182 ::1:7002");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ping", "eval x 0 foo", "zunion 3 foo a"})
    void aCommandWithoutKeysStays(String command) {
        assertThat(answer(command)).isNull();
    }

    private static @Nullable String answer(String command) {
        Redirection redirection = redirection(2, StandingNode.ALL);
        redirection.begin();
        Arguments words = Arguments.of(Stream.of(command.split(" "))
                .map(word -> word.getBytes(US_ASCII))
                .toList());
        return redirection.answer(Objects.requireNonNull(CommandTable.all().find(words)), words);
    }

    /** The values are those of Redis. */
    @ParameterizedTest
    @CsvSource({
        "foo, 12182",
        "somekey, 11058",
        "foo{hash_tag}, 2515",
        "bar{hash_tag}, 2515",
        "123456789, 12739",
        "'', 0"
    })
    void aKeyHasTheSlotThatClientsCompute(String key, int slot) {
        byte[] bytes = (".." + key + "}").getBytes(US_ASCII);
        assertThat(KeySlot.of(bytes, 2, key.length())).isEqualTo(slot);
    }

    private static Redirection redirection(int leader, Roster roster) {
        return StandingNode.of(leader == 1 ? RoleName.LEADER : RoleName.FOLLOWER, leader, roster)
                .redirection();
    }
}
