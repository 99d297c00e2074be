package io.balsa.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.RaftClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CommandIdTest {
    @Test
    void theTextFormsAreFixed() {
        CommandId id = new CommandId(1042, 17, 0x9f3a12c4);

        assertThat(id).hasToString("1042-17-9f3a12c4").isEqualTo(CommandId.parse("1042-17-9f3a12c4\n"));
        assertThat(new RaftClient.Session(7, 1))
                .hasToString("7-00000001")
                .isEqualTo(RaftClient.Session.parse("7-00000001"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "17", "0-1-00000000", "1-1-xyz", "1-1-00000000-1", "99999999999999999999-1-00000000"})
    void otherTextsAreRefused(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> CommandId.parse(text))
                .withMessageContaining("such as");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RaftClient.Session.parse(text))
                .withMessageContaining("such as");
    }

    @Test
    void anOutcomeWithAnIdEqualsOneWithout() {
        CommandId id = new CommandId(1, 2, 3);
        Outcome.Unknown unknown = id.unknown(Reason.DEADLINE);

        assertThat(unknown).isEqualTo(new Outcome.Unknown(Reason.DEADLINE));
        assertThat(unknown.id()).isEqualTo(id);
        assertThat(new Outcome.Unknown(Reason.DEADLINE).id()).isNull();
    }
}
