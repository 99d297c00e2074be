package io.balsa.internal.statemachine;

import static io.balsa.api.CommandStream.REJECTED_BECAUSE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RejectionDigestTest {
    @Test
    void replicasAgreeOnARejectionWhateverItsCause() {
        assertThat(digest("+1", REJECTED_BECAUSE + "one cause"))
                .isEqualTo(digest("+1", REJECTED_BECAUSE + "another"))
                .isEqualTo(digest("+1", "-"))
                .isNotEqualTo(digest("+1"))
                .isNotEqualTo(digest("+2", "-"));
    }

    @Test
    void otherErrorsAreComparedWhole() {
        assertThat(digest("-ERR".repeat(20) + "a")).isNotEqualTo(digest("-ERR".repeat(20) + "b"));
    }

    private static long digest(String... results) {
        ResultBuffer block = new ResultBuffer(1024);
        for (String result : results) {
            block.beginPrefixed().putBytes(result.getBytes(UTF_8));
            block.endPrefixed();
        }
        Digest digest = new Digest(true);
        digest.addResults(block);
        return digest.value();
    }
}
