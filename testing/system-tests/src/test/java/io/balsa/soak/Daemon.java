package io.balsa.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.harness.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A running process that answers questions on its console. Its log is kept after a failure. */
final class Daemon {
    private static final int EXIT_SIGTERM = 143;
    private static final int TAIL_LINES = 15;

    private final String name;
    private final Program program;
    private final Path log;

    Daemon(String name, Program program, Path log) {
        this.name = name;
        this.log = log;
        this.program = program.env("BALSA_LOG_LEVEL", "INFO").piped().logTo(log).started();
    }

    String ask(String question) {
        program.writeLine(question);
        Optional<String> answer;
        try {
            answer = program.nextLine();
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(name + " did not answer \"" + question + "\":\n" + tail(), e);
        }
        return answer.orElseThrow(
                () -> new AssertionError(name + " ended before it answered \"" + question + "\":\n" + tail()));
    }

    /** Fails if it has ended by itself, or has logged an error. */
    void checkHealth() {
        if (program.hasDied()) {
            throw new AssertionError(name + " ended with exit code " + program.awaitExit() + ":\n" + tail());
        }
        checkLog();
    }

    private void checkLog() {
        assertThat(log().stream().filter(line -> line.contains(" ERROR ") || line.startsWith("Exception in thread")))
                .as("the errors of " + name)
                .isEmpty();
    }

    void kill() throws InterruptedException {
        checkHealth();
        program.kill();
    }

    /** SIGTERM alone: {@link Process#destroy} would also close its console. */
    void stop() throws InterruptedException {
        checkHealth();
        program.process().toHandle().destroy();
        assertThat(program.awaitExit()).as("the exit code of " + name).isEqualTo(EXIT_SIGTERM);
        program.kill();
        checkLog();
    }

    /** Waits until it ends by itself, for the reason that its log must name. */
    void awaitEnd(String reason) {
        Waits.until("the end of " + name, program::hasDied);
        assertThat(log().stream().anyMatch(line -> line.contains(reason)))
                .as(() -> name + " ended with " + reason + ":\n" + tail())
                .isTrue();
    }

    List<String> log() {
        return lines(log);
    }

    private String tail() {
        return String.join(
                "\n",
                log().reversed().stream()
                        .filter(line -> !line.startsWith("\tat "))
                        .limit(TAIL_LINES)
                        .toList()
                        .reversed());
    }

    /** The complete lines of a file that is being written. */
    static List<String> lines(Path file) {
        try {
            String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
            return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
