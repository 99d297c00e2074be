package io.balsa.benchmarks.compare;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The engine that runs a job, and its settings. The load generator is always that of this build, so that both sides of a comparison pay the
 * same for it, and so that an earlier engine runs rows that its own benchmarks did not have.
 *
 * @param jar      of an earlier build; null for this one
 * @param settings of Balsa's nodes, in HOCON; may be empty
 * @param folder   of its results, within those of the comparison; empty unless it is the baseline
 */
record Build(@Nullable Path jar, String settings, String folder) {
    static final Build THIS = current("");

    private static final String BENCHMARK_CLASSES = "io/balsa/benchmarks";

    /** This build with those settings. */
    static Build current(String settings) {
        return new Build(null, settings, "");
    }

    /** What this build is compared with. Its folder is named by its content, so that results of two baselines never mix. */
    static Build baseline(@Nullable Path jar, String settings) throws IOException {
        String folder = (jar == null ? "baseline" : "earlier-" + Basis.checksum(jar))
                + (settings.isEmpty() ? "" : "-%08x".formatted(settings.hashCode()));
        return new Build(jar == null ? null : jar.toAbsolutePath(), settings, folder);
    }

    boolean isBaseline() {
        return !folder.isEmpty();
    }

    /** Where its results lie. */
    Path in(Path directory) {
        return directory.resolve(folder);
    }

    /**
     * The class path of its processes. That of an earlier build has the benchmarks of this one, and nothing else of it, before the jar.
     *
     * @param scratch an empty directory that lives as long as the class path is used
     */
    String classPath(Path scratch) throws IOException {
        if (jar == null) {
            return System.getProperty("java.class.path");
        }
        copyBenchmarks(Basis.codeSource(), scratch);
        return scratch + File.pathSeparator + jar;
    }

    /** {@code source}: a jar or a directory of classes. */
    static void copyBenchmarks(Path source, Path target) throws IOException {
        if (Files.isDirectory(source)) {
            copyTree(source, target);
        } else {
            try (FileSystem archive = FileSystems.newFileSystem(source)) {
                copyTree(archive.getPath("/"), target);
            }
        }
    }

    private static void copyTree(Path root, Path target) throws IOException {
        try (Stream<Path> files = Files.walk(root.resolve(BENCHMARK_CLASSES))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = target.resolve(root.relativize(file).toString());
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }
}
