package io.balsa.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** What commands print. */
class ConsoleTest {
    @Test
    void columnsAreAsWideAsTheirLongestCell() {
        assertThat(new Table("id", "role").row(1, "leader").row(1000, "").toString())
                .isEqualTo("id    role\n1     leader\n1000\n");
    }

    @Test
    void whatTakesLongSaysWhatItDoes() {
        StringWriter err = new StringWriter();
        try (StillBusy busy = new StillBusy(new PrintWriter(err), "copying", Duration.ofMillis(1))) {
            Awaitility.await().until(() -> err.toString().startsWith("copying, for 0 s so far"));
        }
    }
}
