package io.balsa.benchmarks.machine;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The command line of another process of the benchmarks: the same java, flags and class path as this one's. */
public final class JavaCommand {
    /** What is about this process alone. */
    private static final List<String> NOT_INHERITED = List.of("-Xmx", "-Xms", "-javaagent", "-agentlib", "-agentpath");

    /** By name: this package knows none that measures. */
    private static final String MAIN = "io.balsa.benchmarks.Main";

    /** Who reads what is logged says so by this variable. Nobody else waits for a logger that is set up and then silent. */
    private static final List<String> LOGGING = System.getenv("BALSA_LOG_LEVEL") == null
            ? List.of(
                    "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider", "-Dslf4j.internal.verbosity=WARN")
            : List.of("-Dlogback.configurationFile=logback-benchmarks.xml");

    private JavaCommand() {}

    /** Flags of this process that others get too. */
    public static List<String> inherited() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(flag -> NOT_INHERITED.stream().noneMatch(flag::startsWith))
                .toList();
    }

    /**
     * Of {@code bench} with some arguments.
     *
     * @param flags of the JVM, beside those of this one; its heap is not taken over
     */
    public static List<String> of(List<String> flags, List<String> arguments) {
        return of(System.getProperty("java.class.path"), flags, arguments);
    }

    /** The same with another build of the benchmarks. */
    public static List<String> of(String classPath, List<String> flags, List<String> arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(inherited());
        command.addAll(flags);
        command.addAll(LOGGING);
        command.addAll(List.of("-cp", classPath, MAIN));
        command.addAll(arguments);
        return command;
    }
}
