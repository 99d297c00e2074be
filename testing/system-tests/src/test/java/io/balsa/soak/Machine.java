package io.balsa.soak;

import io.balsa.cli.process.JavaCommand;
import io.balsa.harness.Program;
import io.balsa.harness.TestDisk;
import io.balsa.server.ethernet.Ethernet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A place for processes: a network namespace, a directory, and a {@code /dev/shm} that nothing else uses. */
final class Machine {
    private static final int SHARED_MIB = 4096;

    /** Without the JIT's second tier, a growing heap and malloc's caches, growth of the process means a leak. */
    private static final List<String> FLAGS = List.of(
            "-Xms192m",
            "-Xmx192m",
            "-XX:+AlwaysPreTouch",
            "-XX:+UseSerialGC",
            "-XX:MarkSweepAlwaysCompactCount=1",
            "-XX:TieredStopAtLevel=1",
            "-XX:TrimNativeHeapInterval=3000",
            "-XX:MaxDirectMemorySize=4g",
            "-XX:+ExitOnOutOfMemoryError",
            "-XX:+DisplayVMOutputToStderr");

    /** Its number in the {@link Ethernet}. */
    final int number;

    final Path home;

    private final Ethernet network;
    private final List<String> flags = new ArrayList<>(FLAGS);
    private int skippedSamples;

    Machine(Ethernet network, int number, Path home, List<String> furtherFlags) throws IOException {
        this.network = network;
        this.number = number;
        this.home = home;
        flags.addAll(furtherFlags);
        flags.add("-Djava.io.tmpdir=" + Files.createDirectories(disk().resolve("tmp")));
        Files.createFile(home.resolve(Sampler.FILE));
        TestDisk.inMemory(home.resolve("shm"), SHARED_MIB);
    }

    Path disk() {
        return home.resolve(Sampler.DISK);
    }

    /** The mount is private to the process, because {@code ip netns exec} gives it a mount namespace. */
    Program java(Class<?> main, List<?> arguments) {
        List<String> command = new ArrayList<>(List.of("sh", "-ec", "mount --bind shm /dev/shm; exec \"$@\"", "sh"));
        command.addAll(JavaCommand.of(
                main.getName(), flags, arguments.stream().map(Object::toString).toList()));
        return network.program(number, command).env("MALLOC_ARENA_MAX", 2).in(home);
    }

    /** All processes of one name share a log. */
    Daemon start(String name, Class<?> main, List<?> arguments) {
        return new Daemon(name, java(main, arguments), home.resolve(name + ".log"));
    }

    /** From now on, {@link #samples} leaves out those so far. */
    void skipSamples() {
        skippedSamples += samples(Resource.HEAP).length;
    }

    long[] samples(Resource resource) {
        return Daemon.lines(home.resolve(Sampler.FILE)).stream()
                .skip(skippedSamples)
                .mapToLong(line -> Long.parseLong(line.split(" ", -1)[1 + resource.ordinal()]))
                .toArray();
    }

    @Override
    public String toString() {
        return String.valueOf(home.getFileName());
    }
}
