package io.balsa.harness;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.cli.process.ChildProcess;
import io.balsa.cli.process.JavaCommand;
import io.balsa.server.cli.BalsaCommand;
import io.balsa.server.cluster.TestNodes;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * A JVM or a tool that a test runs, kills and starts again. All its runs write to one log. Every wait has a timeout, and the process ends with
 * the test. An argument is any object, or an array or collection of them.
 */
public final class Program extends ChildProcess implements AutoCloseable {
    /** The flags that Balsa needs, for {@link #plainJava}. */
    public static final String JVM_ARGS = "@" + Path.of(System.getProperty("repository.root"), "jvm.args");

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final String name;
    private final Path log;
    private Consumer<ProcessBuilder> setUp = _ -> {};

    private Program(String name, List<String> command, Path log) {
        super(name, command, log);
        this.name = name;
        this.log = log;
    }

    /** Any command. Like the other factories, this starts nothing yet. */
    public static Program of(Object... command) {
        List<String> words = words(command);
        String name = String.join(" ", words).replaceFirst(".* -cp \\S+", "java");
        Path log = unchecked(() -> Files.createTempFile("balsa-program-", ".log"));
        CleanUp.later(() -> Files.deleteIfExists(log));
        return CleanUp.later(new Program(name, words, log));
    }

    /** A command of {@code balsa}. */
    public static Program balsa(Object... arguments) {
        return java(BalsaCommand.class, arguments);
    }

    /** A main class, with the class path and flags of this JVM and {@link TestNodes#FLAGS}. */
    public static Program java(Class<?> main, Object... arguments) {
        return java(List.of(), main, arguments);
    }

    /** The same with flags that override those. Another collector also needs {@code -XX:-UseSerialGC}. */
    public static Program java(List<String> flags, Class<?> main, Object... arguments) {
        return of(JavaCommand.of(main.getName(), words(TestNodes.FLAGS, flags), words(arguments)));
    }

    /** A JVM with the class path of this one and none of its flags. */
    public static Program plainJava(Object... arguments) {
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        return of(java, "-cp", System.getProperty("java.class.path"), arguments);
    }

    /** Looks for a tool on the {@code PATH}. */
    public static Optional<Path> find(String tool) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .map(directory -> Path.of(directory, tool).toAbsolutePath())
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** A tool that may be missing, in which case the test is skipped. */
    public static Program optional(String tool, Object... arguments) {
        assumeInstalled(tool);
        return of(tool, arguments);
    }

    public static void assumeInstalled(String tool) {
        assumeTrue(find(tool).isPresent(), tool + " is not installed");
    }

    public Program with(Consumer<ProcessBuilder> change) {
        setUp = setUp.andThen(change);
        return this;
    }

    public Program in(Path directory) {
        return with(builder -> builder.directory(directory.toFile()));
    }

    public Program env(String key, Object value) {
        return with(builder -> builder.environment().put(key, value.toString()));
    }

    /** Keeps standard output for {@link #readLine}, and logs only standard error. */
    public Program piped() {
        return with(builder -> builder.redirectErrorStream(false).redirectOutput(ProcessBuilder.Redirect.PIPE));
    }

    /** Appends the standard error of a {@link #piped} program to a file that outlasts the test, instead of its own log. */
    public Program logTo(Path file) {
        return with(builder -> builder.redirectError(ProcessBuilder.Redirect.appendTo(file.toFile())));
    }

    @Override
    protected Process launch(ProcessBuilder builder, ProcessBuilder.Redirect toLog) throws IOException {
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        setUp.accept(builder.redirectErrorStream(true).redirectOutput(toLog).redirectError(toLog));
        return builder.start();
    }

    public Program started() {
        return unchecked(() -> {
            start();
            return this;
        });
    }

    /** Runs it to its end, whatever the exit code, and returns its output. */
    public String run() {
        started().awaitExit();
        return output();
    }

    /** Runs it to its end, which must have that exit code, and returns its output. */
    public String run(int exitCode) {
        return started().assertExit(exitCode);
    }

    /** Waits for its end, which must have that exit code, and returns its output. */
    public String assertExit(int exitCode) {
        return assertExit(exitCode, TIMEOUT);
    }

    public String assertExit(int exitCode, Duration patience) {
        assertThat(unchecked(() -> awaitExit(patience)))
                .as(() -> "exit code of " + name + ":\n" + output())
                .isEqualTo(exitCode);
        return output();
    }

    public int awaitExit() {
        return unchecked(() -> awaitExit(TIMEOUT));
    }

    /** Waits for a condition, and fails at once if the process ends without it. */
    public void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what)
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(2))
                .until(() -> hasDied() || condition.call());
        assertThat(unchecked(condition))
                .as(() -> name + " ended before " + what + ":\n" + logTail())
                .isTrue();
    }

    public void awaitOutput(String text) {
        await(text, () -> output().contains(text));
    }

    public String output() {
        return new String(unchecked(() -> Files.readAllBytes(log)), UTF_8);
    }

    /** The next line of a {@link #piped} program. */
    public String readLine() {
        return nextLine().orElseThrow(() -> new AssertionError("its output has ended:\n" + logTail()));
    }

    /** Empty at the end of its output. */
    public Optional<String> nextLine() {
        FutureTask<String> line = new FutureTask<>(process().inputReader()::readLine);
        Thread.ofPlatform().daemon().start(line);
        return Optional.ofNullable(unchecked(() -> line.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)));
    }

    public void writeLine(String line) {
        new PrintWriter(process().outputWriter(), true).println(line);
    }

    @Override
    public Process process() {
        return Objects.requireNonNull(super.process(), "not started, or killed");
    }

    /** SIGTERM first, so that a node deletes its shared memory. */
    @Override
    public void close() {
        unchecked(() -> terminate(Duration.ofSeconds(isRunning() ? 10 : 0)));
    }

    @Override
    public String toString() {
        return name;
    }

    private static List<String> words(Object... arguments) {
        List<String> words = new ArrayList<>();
        for (Object argument : arguments) {
            switch (argument) {
                case Object[] array -> words.addAll(words(array));
                case Collection<?> collection -> words.addAll(words(collection.toArray()));
                default -> words.add(argument.toString());
            }
        }
        return words;
    }

    private static <T> T unchecked(Callable<T> action) {
        try {
            return action.call();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }
}
