package io.balsa.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.TestExecutionResult;

class TestLogTest {
    private final ByteArrayOutputStream console = new ByteArrayOutputStream();
    private final Path file;
    private final TestLog.Capture capture;

    TestLogTest(@TempDir Path directory) {
        file = directory.resolve("jvm.log");
        capture = new TestLog.Capture(file, new PrintStream(console, true, UTF_8));
    }

    @Test
    void onlyAFailingTestShowsItsLog() {
        run("passing", "first line", TestExecutionResult.successful());
        run("skipped", "second line", TestExecutionResult.aborted(new IllegalStateException()));
        assertThat(console.size()).isZero();

        run("failing", "third line", TestExecutionResult.failed(new AssertionError("the reason")));
        assertThat(console.toString(UTF_8))
                .containsSubsequence("FAILED failing", "third line", "AssertionError: the reason")
                .doesNotContain("first line", "second line");
    }

    @Test
    void aLongLogIsPrintedFromItsEnd() {
        run("failing", "beginning of the log" + "x".repeat(1 << 20), TestExecutionResult.failed(new Error("the end")));
        assertThat(console.toString(UTF_8)).contains(file.toString(), "the end").doesNotContain("beginning of the log");
        assertThat(file).content().contains("beginning of the log");
    }

    private void run(String test, String output, TestExecutionResult result) {
        capture.begin(test);
        capture.stream.println(output);
        capture.end(test, result);
    }
}
