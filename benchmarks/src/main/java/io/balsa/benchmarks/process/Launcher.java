package io.balsa.benchmarks.process;

import io.balsa.benchmarks.machine.AtExit;
import io.balsa.benchmarks.machine.BenchProgram;
import io.balsa.benchmarks.machine.Undoing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/**
 * Starts every process of the benchmarks: nodes, hosts, and the runs of a comparison. They end with {@link #close}, or when this JVM is
 * told to end. If it is killed, nodes and hosts end with their input.
 */
public final class Launcher implements AutoCloseable {
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final int GRACE_S = 60;

    private final Path directory;
    private final Ground ground;
    private final List<BenchNode> nodes = new CopyOnWriteArrayList<>();
    private final AtExit atExit = AtExit.add("end the nodes", this::close);
    private boolean isClosed;

    /** Tasks and logs go to {@code directory}. The ground is closed with this. */
    public Launcher(Path directory, Ground ground) {
        this.directory = directory;
        this.ground = ground;
    }

    /** The JVM flags for a heap of a fixed size, followed by others. */
    public static List<String> heap(long mebibytes, String... others) {
        return Stream.concat(Stream.of("-Xms" + mebibytes + "m", "-Xmx" + mebibytes + "m"), Stream.of(others))
                .toList();
    }

    /** Adds a process of {@code bench node} or {@code bench host}, without starting it. A remote one reads its task from its input. */
    public BenchNode add(int node, String program, Object task, List<String> flags) throws IOException {
        List<String> command = new ArrayList<>(ground.remoteCommand(node));
        if (isRemote(node)) {
            command.addAll(List.of(program, NodeMain.FROM_INPUT));
        } else {
            Path file = writeTask(node, task);
            command.addAll(ground.prefix(node));
            command.addAll(BenchProgram.command(flags, List.of(program, file.toString())));
        }
        nodes.add(new BenchNode(node, command, directory.resolve(program + "-" + node + ".log")));
        return nodes.getLast();
    }

    /** A process on this machine reads it at every start. */
    Path writeTask(int node, Object task) throws IOException {
        return Files.write(directory.resolve("task-" + node + ".json"), JSON.writeValueAsBytes(task));
    }

    boolean isRemote(int node) {
        return !ground.remoteCommand(node).isEmpty();
    }

    public List<BenchNode> nodes() {
        return Collections.unmodifiableList(nodes);
    }

    public Ground ground() {
        return ground;
    }

    /** Runs a {@link BenchProgram} to its end, and returns its exit code; -1 if it timed out and was ended. */
    public static int run(List<String> command, Path log, int timeoutS) throws IOException, InterruptedException {
        Files.createDirectories(log.toAbsolutePath().getParent());
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        AtExit ending = AtExit.add("end the run of " + log, () -> terminate(process));
        try {
            return process.waitFor(timeoutS, TimeUnit.SECONDS) ? process.exitValue() : -1;
        } finally {
            terminate(process);
            ending.forget();
        }
    }

    /** Gives it time to end its own processes, and to delete its files. */
    private static void terminate(Process process) throws InterruptedException {
        process.destroy();
        if (!process.waitFor(GRACE_S, TimeUnit.SECONDS)) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    @Override
    public synchronized void close() throws IOException {
        if (isClosed) {
            return;
        }
        isClosed = true;
        Undoing undoing = new Undoing();
        nodes.stream().filter(node -> isRemote(node.node())).forEach(node -> undoing.step(node::endInput));
        nodes.forEach(BenchNode::destroy);
        // A process that waits for a frozen disk ends only after it is thawed.
        nodes.forEach(node -> undoing.step(() -> ground.restore(node.node())));
        nodes.forEach(node -> undoing.step(node::awaitEnd));
        undoing.step(ground::close);
        atExit.forget();
        undoing.end();
    }
}
