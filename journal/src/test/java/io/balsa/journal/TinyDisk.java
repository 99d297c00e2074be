package io.balsa.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A file system of two megabytes, in memory. Mounting one takes root.
 *
 * @param isMounted whether it could be; otherwise the folder is a usual one
 */
public record TinyDisk(Path path, boolean isMounted) {
    /** Creates the folder and mounts the file system there. */
    public static TinyDisk mount(Path path) throws IOException, InterruptedException {
        return mount(path, 2);
    }

    /** The same with another size. */
    public static TinyDisk mount(Path path, int mib) throws IOException, InterruptedException {
        Files.createDirectory(path);
        return new TinyDisk(
                path, run("mount", "-t", "tmpfs", "-o", "size=" + mib + "m", "balsa-test", path.toString()));
    }

    public void assumeMounted() {
        assumeTrue(isMounted, "a small file system cannot be mounted, which takes root and the tool mount");
    }

    public void makeReadOnly() throws IOException, InterruptedException {
        assertThat(run("mount", "-o", "remount,ro", path.toString())).isTrue();
    }

    public void unmount() throws IOException, InterruptedException {
        if (isMounted) {
            assertThat(run("umount", "-l", path.toString())).isTrue();
        }
    }

    static boolean run(String... command) throws IOException, InterruptedException {
        try {
            Process process = new ProcessBuilder(List.of(command))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return process.waitFor(10, TimeUnit.SECONDS) && process.exitValue() == 0;
        } catch (IOException missing) {
            return false;
        }
    }
}
