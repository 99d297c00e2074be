package io.balsa.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.function.Function;

/** How a check controls a member or a client: each line of standard input gets one line of answer. */
public final class Console {
    private Console() {}

    /** Ends the process with its input, so that none outlives a check that was killed, or at the first failure. */
    public static void serve(Function<String[], Object> commands) {
        Thread.setDefaultUncaughtExceptionHandler((_, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        new BufferedReader(new InputStreamReader(System.in, UTF_8))
                .lines()
                .forEach(line -> System.out.println(commands.apply(line.split(" "))));
        System.exit(0);
    }
}
