package io.balsa.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import javax.tools.ToolProvider;
import org.agrona.concurrent.EpochClock;

/**
 * Gives a process a wall clock that jumps every other second, by up to three seconds to either side of the real one. The class that reads the
 * clock is replaced before any other is loaded, so that the program itself needs to know nothing of it.
 */
public final class JumpingClock {
    private static final String CLOCK = """
        package org.agrona.concurrent;

        public class SystemEpochClock implements EpochClock {
            public static final SystemEpochClock INSTANCE = new SystemEpochClock();
            private static final long PROCESS = ProcessHandle.current().pid();

            public long time() {
                long now = System.currentTimeMillis();
                return now + new java.util.SplittableRandom(PROCESS + now / 2000).nextInt(-3000, 3000);
            }
        }
        """;

    private JumpingClock() {}

    /** The flag for a process. @param folder where the clock's classes are put; it must outlive the process */
    public static String flag(Path folder) throws IOException {
        Path source = Files.writeString(folder.resolve("SystemEpochClock.java"), CLOCK);
        int result = ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-d", folder.toString(), source.toString());
        assertThat(result).isZero();
        // Its interface has to be found by the same loader.
        String name = EpochClock.class.getName().replace('.', '/') + ".class";
        try (InputStream bytes = Objects.requireNonNull(EpochClock.class.getResourceAsStream("/" + name))) {
            Files.write(folder.resolve(name), bytes.readAllBytes());
        }
        return "-Xbootclasspath/a:" + folder;
    }
}
