package io.balsa.tidy;

import java.util.List;
import java.util.function.Predicate;

/**
 * A name that may not be used in some sources.
 *
 * @param where the sources it is banned from
 * @param name a type ({@code Random}), a member ({@code System.nanoTime}) or the keyword {@code synchronized}
 * @param instead what to use
 */
record Ban(Predicate<SourceFile> where, String name, String instead) {
    private static final String CLOCK = "the core owns no clock: use the time that onTick brought";
    private static final String CHANCE = "the core owns no random source: use the one it was given";
    private static final String ONE_THREAD =
            "one thread turns the core: no threads, no locks; helpers belong to io.balsa.internal.runtime";
    private static final String SALTED = "iteration order differs between runs: use an array by member, an ordered "
            + "collection, or one of Agrona's maps without iterating over it";
    private static final String SILENT = "the core does not log: report through its listener port";
    private static final String CONSOLE = "standard output belongs to the command line: use System.Logger";

    static final List<Ban> ALL = List.of(
            new Ban(Ban::isCore, "System.currentTimeMillis", CLOCK),
            new Ban(Ban::isCore, "System.nanoTime", CLOCK),
            new Ban(Ban::isCore, "Instant.now", CLOCK),
            new Ban(Ban::isCore, "Clock", CLOCK),
            new Ban(Ban::isCore, "Random", CHANCE),
            new Ban(Ban::isCore, "SplittableRandom", CHANCE),
            new Ban(Ban::isCore, "ThreadLocalRandom", CHANCE),
            new Ban(Ban::isCore, "Math.random", CHANCE),
            new Ban(Ban::isCore, "UUID.randomUUID", CHANCE),
            new Ban(Ban::isCore, "Thread", ONE_THREAD),
            new Ban(Ban::isCore, "LockSupport", ONE_THREAD),
            new Ban(Ban::isCore, "synchronized", ONE_THREAD),
            new Ban(Ban::isCore, "HashMap", SALTED),
            new Ban(Ban::isCore, "HashSet", SALTED),
            new Ban(Ban::isCore, "IdentityHashMap", SALTED),
            new Ban(Ban::isCore, "Set.of", SALTED),
            new Ban(Ban::isCore, "Set.copyOf", SALTED),
            new Ban(Ban::isCore, "Map.of", SALTED),
            new Ban(Ban::isCore, "Map.ofEntries", SALTED),
            new Ban(Ban::isCore, "Map.copyOf", SALTED),
            new Ban(Ban::isCore, "System.identityHashCode", "it differs between runs: give the object a number"),
            new Ban(Ban::isCore, "System.getLogger", SILENT),
            new Ban(Ban::isCore, "Logger", SILENT),
            new Ban(
                    Ban::servesCallers,
                    "System.getLogger",
                    "it does not escape a caller's text: use Loggers.getLogger"),
            new Ban(Ban::isLibrary, "System.out", CONSOLE),
            new Ban(Ban::isLibrary, "System.err", CONSOLE),
            new Ban(Ban::needsHarness, "ProcessBuilder", "use io.balsa.harness.Program, in system-tests"),
            new Ban(
                    SourceFile::isTest,
                    "Thread.sleep",
                    "wait for the condition, not for the time: Awaitility or a latch"));

    private static boolean isCore(SourceFile source) {
        return !source.isTest() && source.packageName().startsWith("io.balsa.internal.core");
    }

    /** The package of the configuration is below that of {@code Loggers}, and quotes only the operator's files. */
    private static boolean servesCallers(SourceFile source) {
        return !source.isTest()
                && !List.of("simulator", "benchmarks", "services").contains(source.module())
                && !source.packageName().equals("io.balsa.config")
                && !source.path().endsWith("Loggers.java");
    }

    /** The checks with TLC and with a browser stay in the modules that have those libraries. */
    private static boolean needsHarness(SourceFile source) {
        return source.isTest()
                && !List.of("io.balsa.harness", "io.balsa.simulator.spec", "io.balsa.visualizer.web")
                        .contains(source.packageName());
    }

    private static boolean isLibrary(SourceFile source) {
        boolean isCommandLine =
                source.packageName().endsWith(".cli") || source.packageName().equals("io.balsa.visualizer");
        boolean redirectsTests = source.isTest() && source.path().endsWith("TestLog.java");
        return !isCommandLine
                && !redirectsTests
                && !source.module().equals("services")
                && !source.packageName().startsWith("io.balsa.server")
                && !List.of("cli", "system-tests").contains(source.module())
                && !source.module().equals("benchmarks");
    }
}
