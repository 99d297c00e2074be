package io.balsa.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.AccessDeniedException;
import org.junit.jupiter.api.Test;

class FailureReportTest {
    @Test
    void aFileErrorWhoseMessageIsOnlyThePathGetsItsReason() {
        StringWriter err = new StringWriter();
        assertThat(RootCommand.report(new AccessDeniedException("data"), new PrintWriter(err, true)))
                .isOne();
        assertThat(err.toString().strip()).isEqualTo("balsa: data: permission denied");
    }
}
