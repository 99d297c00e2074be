package io.balsa.benchmarks.compare;

import java.io.IOException;
import java.nio.file.Path;

/**
 * A build of the benchmarks that runs jobs.
 *
 * @param classPath of its processes
 * @param folder    of its results, within those of the comparison; empty for this build
 */
record Build(String classPath, String folder) {
    static final Build THIS = new Build(System.getProperty("java.class.path"), "");

    /** Its folder is named by its content, so that results of two earlier builds never mix. */
    static Build earlier(Path jar) throws IOException {
        return new Build(jar.toAbsolutePath().toString(), "earlier-" + Basis.checksum(jar));
    }

    /** Where its results lie. */
    Path in(Path directory) {
        return directory.resolve(folder);
    }
}
