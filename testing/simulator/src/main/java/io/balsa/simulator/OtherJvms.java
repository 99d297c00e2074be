package io.balsa.simulator;

import io.balsa.api.CommandFeed;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.agrona.IoUtil;

/**
 * Repeats a simulation in other JVMs. All nodes of one simulation share a JVM, so they agree on what real nodes do not: the iteration order
 * of {@code Set.of}, {@code Set.copyOf} and {@code Map.of}, the hash codes of enums, and static fields.
 */
public final class OtherJvms {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(5);
    /** Each start has an even chance of the wanted iteration order. */
    private static final int MAX_STARTS = 40;
    /** Exit code of a JVM that does not have it. */
    private static final int OTHER_ORDER = 77;

    private static final String SCENARIO = "scenario";
    private static final String HISTORY = "history";

    private OtherJvms() {}

    /** A test that can be sent to another JVM: a lambda that calls static methods, and captures only values such as a seed. */
    @FunctionalInterface
    public interface Scenario extends Serializable {
        /** Runs a simulation, and returns it, open or closed. */
        Simulation run();
    }

    /** As {@link #check(Scenario, Duration)}, with five minutes for each JVM. */
    public static void check(Scenario scenario) throws InterruptedException {
        check(scenario, DEFAULT_TIMEOUT);
    }

    /**
     * Runs a scenario in this JVM and in two new ones, and compares the events, and the result and the state hash after every command.
     *
     * @param timeout for each new JVM
     * @throws NondeterminismError with the first index at which they differ
     * @throws AssertionError if the scenario fails in another JVM, or does not end in time
     * @throws IllegalArgumentException if the scenario captures something that is not serializable
     */
    public static void check(Scenario scenario, Duration timeout) throws InterruptedException {
        try {
            Path directory = Files.createTempDirectory("balsa-jvms");
            try {
                check(scenario, directory, timeout);
            } finally {
                IoUtil.delete(directory.toFile(), true);
            }
        } catch (NotSerializableException e) {
            throw new IllegalArgumentException(
                    "the scenario cannot be sent to another JVM, because it captures a " + e.getMessage()
                            + "; let it call a static method",
                    e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void check(Scenario scenario, Path directory, Duration timeout)
            throws IOException, InterruptedException {
        try (ObjectOutputStream out = new ObjectOutputStream(Files.newOutputStream(directory.resolve(SCENARIO)))) {
            out.writeObject(scenario);
        }
        List<String> here = historyOf(scenario);
        // Sequential and constant identity hash codes give a HashMap of enums two more orders.
        compare(here, runElsewhere(directory, !iteratesForwards(), "-XX:hashCode=3", timeout));
        compare(here, runElsewhere(directory, iteratesForwards(), "-XX:hashCode=2", timeout));
    }

    /** Each JVM draws a direction and a starting point for its immutable sets and maps. */
    private static boolean iteratesForwards() {
        return Set.of(1, 2).iterator().next() == 1;
    }

    /** Lines of the form {@code subject=hash}. */
    private static List<String> historyOf(Scenario scenario) {
        try (Simulation simulation = scenario.run()) {
            List<String> lines = new ArrayList<>();
            int end = Math.max(
                    simulation.resultHashes().capacity(),
                    simulation.stateHashes().capacity());
            for (int index = 1; index < end; index++) {
                lines.add("the result of the command at index " + index + "="
                        + simulation.resultHashes().at(index));
                lines.add("the state after the command at index " + index + "="
                        + simulation.stateHashes().at(index));
            }
            for (CommandFeed.Event event : simulation.events()) {
                long content = Transcript.hashOf(event.buffer(), event.offset(), event.length());
                lines.add("an event at index " + event.index() + "="
                        + event.topic().hashCode() + " " + content);
            }
            lines.add("the course of the simulation=" + simulation.traceHash());
            return lines;
        }
    }

    private static void compare(List<String> here, List<String> there) {
        for (int i = 0; i < here.size(); i++) {
            String line = here.get(i);
            if (i >= there.size() || !line.equals(there.get(i))) {
                throw new NondeterminismError(line.substring(0, line.indexOf('='))
                        + " differs between JVMs; look for iteration over Set.of, Set.copyOf, Map.of or a hash table"
                        + " with enum keys, and for static fields");
            }
        }
    }

    private static List<String> runElsewhere(Path directory, boolean forwards, String hashCodes, Duration timeout)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(flag -> flag.matches("(--|-D(?!com.sun.management)|-ea|-Xmx|-Xss).*"))
                .forEach(command::add);
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UnlockExperimentalVMOptions", hashCodes));
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.addAll(List.of(Child.class.getName(), directory.toString(), String.valueOf(forwards)));
        Path output = directory.resolve("output");
        ProcessBuilder jvm =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        int exitCode = OTHER_ORDER;
        for (int i = 0; i < MAX_STARTS && exitCode == OTHER_ORDER; i++) {
            exitCode = await(jvm.start(), timeout);
        }
        if (exitCode != 0) {
            throw new AssertionError("the scenario passed in this JVM, but another ended with code " + exitCode + ":\n"
                    + new String(Files.readAllBytes(output), Charset.defaultCharset()));
        }
        return Files.readAllLines(directory.resolve(HISTORY));
    }

    private static int await(Process jvm, Duration timeout) throws InterruptedException {
        try {
            if (!jvm.waitFor(timeout)) {
                throw new AssertionError("the scenario did not end in another JVM within " + timeout);
            }
            return jvm.exitValue();
        } finally {
            jvm.destroyForcibly();
        }
    }

    /** The main class of the other JVMs. */
    static final class Child {
        private Child() {}

        static void main(String[] arguments) throws IOException, ClassNotFoundException {
            if (iteratesForwards() != Boolean.parseBoolean(arguments[1])) {
                System.exit(OTHER_ORDER);
            }
            Path directory = Path.of(arguments[0]);
            try (ObjectInputStream in = new ObjectInputStream(Files.newInputStream(directory.resolve(SCENARIO)))) {
                Files.write(directory.resolve(HISTORY), historyOf((Scenario) in.readObject()));
            }
            System.exit(0);
        }
    }
}
