package io.balsa.benchmarks.machine;

import io.balsa.cli.process.JavaCommand;
import java.util.List;
import java.util.stream.Stream;

/** The command line of another process of the benchmarks: the same java, flags and class path as this one's. */
public final class BenchProgram {
    /** By name: this package knows none that measures. */
    private static final String MAIN = "io.balsa.benchmarks.Main";

    /** Who reads what is logged says so by this variable. Nobody else waits for a logger that is set up and then silent. */
    private static final List<String> LOGGING = System.getenv("BALSA_LOG_LEVEL") == null
            ? List.of(
                    "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider", "-Dslf4j.internal.verbosity=WARN")
            : List.of("-Dlogback.configurationFile=logback-benchmarks.xml");

    private BenchProgram() {}

    /**
     * Of {@code bench} with some arguments.
     *
     * @param flags of the JVM, beside those of this one; its heap is not taken over
     */
    public static List<String> command(List<String> flags, List<String> arguments) {
        return command(System.getProperty("java.class.path"), flags, arguments);
    }

    /** The same with another build of the benchmarks. */
    public static List<String> command(String classPath, List<String> flags, List<String> arguments) {
        return JavaCommand.of(
                classPath, MAIN, Stream.concat(flags.stream(), LOGGING.stream()).toList(), arguments);
    }
}
