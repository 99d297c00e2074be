package io.balsa.cli.process;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The command line that starts this very program again: the same java, the same flags, the same class path. */
@NullMarked
public final class JavaCommand {
    /** What is about this process alone: its memory, what owns a file or a port, and its AOT cache, which fits only its own flags and jars. */
    private static final List<String> NOT_INHERITED =
            List.of("-Xmx", "-Xms", "-javaagent", "-agentlib", "-agentpath", "-XX:+HeapDump", "-XX:AOT", "-Dsurefire");

    private JavaCommand() {}

    /** The flags of this process that another one gets too. */
    public static List<String> inherited() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(flag -> NOT_INHERITED.stream().noneMatch(flag::startsWith))
                .toList();
    }

    /** @param flags of the JVM, beside the inherited ones */
    public static List<String> of(String mainClass, List<String> flags, List<String> arguments) {
        return of(System.getProperty("java.class.path"), mainClass, flags, arguments);
    }

    /** The same with another class path. */
    public static List<String> of(String classPath, String mainClass, List<String> flags, List<String> arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(inherited());
        command.addAll(flags);
        command.addAll(List.of("-cp", classPath, mainClass));
        command.addAll(arguments);
        return command;
    }
}
