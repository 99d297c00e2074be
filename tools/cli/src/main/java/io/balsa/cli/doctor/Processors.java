package io.balsa.cli.doctor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * What a node has of the machine's processors.
 *
 * @param count  that the JVM sees
 * @param limits files that may hold the quota of a container, in microseconds: {@code cpu.max} of cgroup v2, or {@code cpu.cfs_quota_us} of v1
 */
record Processors(int count, List<Path> limits) {
    private static final String WHAT = "processors";
    private static final Path ROOT = Path.of("/sys/fs/cgroup");
    private static final Path OWN = Path.of("/proc/self/cgroup");

    static Processors ofThisMachine() {
        return new Processors(Runtime.getRuntime().availableProcessors(), limitsOf(ROOT, lines(OWN)));
    }

    /**
     * A quota on any group above this process limits it too, such as that of a pod or of a systemd slice.
     *
     * @param groups lines of {@code /proc/self/cgroup}
     */
    static List<Path> limitsOf(Path root, List<String> groups) {
        List<Path> limits = new ArrayList<>();
        for (String line : groups) {
            String[] parts = line.split(":", 3);
            if (parts.length < 3
                    || !parts[1].isEmpty() && !List.of(parts[1].split(",")).contains("cpu")) {
                continue;
            }
            Path top = root.resolve(parts[1]);
            String name = parts[1].isEmpty() ? "cpu.max" : "cpu.cfs_quota_us";
            for (Path group = Path.of(top + parts[2]);
                    group != null && group.startsWith(top);
                    group = group.getParent()) {
                limits.add(group.resolve(name));
            }
        }
        return limits;
    }

    Finding look() {
        for (Path file : limits) {
            for (String line : lines(file)) {
                String period = String.join("", lines(file.resolveSibling("cpu.cfs_period_us")));
                String[] words = (line + " " + period).strip().split(" ");
                if (words.length == 2 && !words[0].equals("max") && !words[0].equals("-1")) {
                    return Finding.warn(
                            WHAT,
                            "a quota of " + words[0] + " us in every " + words[1]
                                    + " us stops this node for the rest of a period; leaders are lost when that is"
                                    + " long",
                            "give whole processors instead (cpuset, or a CPU request without a limit), or set"
                                    + " balsa.raft.election-timeout to 2s");
                }
            }
        }
        return count < 2
                ? Finding.warn(
                        WHAT,
                        "there is one: the node shares it with the garbage collector and everything else",
                        "give the node two")
                : Finding.ok(WHAT, "there are " + count + ", without a quota");
    }

    /** None where the system has no such file. */
    private static List<String> lines(Path file) {
        try {
            return Files.isReadable(file) ? Files.readAllLines(file) : List.of();
        } catch (IOException e) {
            return List.of();
        }
    }
}
