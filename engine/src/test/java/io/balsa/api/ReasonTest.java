package io.balsa.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReasonTest {
    @Test
    void theManualSaysWhichReasonsAreTransient() throws IOException {
        List<String> lines =
                Files.readAllLines(Path.of(System.getProperty("repository.root"), "docs/develop/calls.md"));
        for (Reason reason : Reason.values()) {
            if (reason != Reason.OUT_OF_ORDER) { // callers never see it
                assertThat(lines)
                        .filteredOn(line -> line.matches("\\| (`\\w+`, )*`" + reason + "`.*"))
                        .as("the row of %s", reason)
                        .singleElement()
                        .asString()
                        .contains(reason.isTransient() ? "` | yes | " : "` | no | ");
            }
        }
    }
}
