package io.balsa.cli.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A process that can be started again and again, signalled and awaited. Local clusters and the benchmarks run their nodes in it. */
@NullMarked
public abstract class ChildProcess {
    private static final int LOG_LINES = 30;

    private final String name;
    private final List<String> command;
    private final Path log;
    private volatile @Nullable Process process;
    private volatile boolean stopped;

    /** @param name for error messages */
    protected ChildProcess(String name, List<String> command, Path log) {
        this.name = name;
        this.command = command;
        this.log = log;
    }

    /** Starts the process, with whatever redirections and environment the subclass needs. */
    protected abstract Process launch(ProcessBuilder builder, ProcessBuilder.Redirect toLog) throws IOException;

    /** Starts a process and does not wait for it. */
    public synchronized void start() throws IOException {
        process = launch(new ProcessBuilder(command), ProcessBuilder.Redirect.appendTo(log.toFile()));
        stopped = false;
    }

    /** The process that was started last; null before the first start and after {@link #kill}. */
    protected @Nullable Process process() {
        return process;
    }

    /** SIGKILL without waiting: a process that waits for a frozen disk ends only when the disk goes on. */
    public void destroy() {
        Process running = process;
        if (running != null) {
            running.destroyForcibly();
        }
    }

    /** SIGKILL, and waits for the end. */
    public synchronized void kill() throws InterruptedException {
        Process running = process;
        if (running != null) {
            running.destroyForcibly().waitFor();
            process = null;
            stopped = false;
        }
    }

    /** SIGTERM, and SIGKILL when that does not help in time. @return whether it ended by itself */
    public synchronized boolean terminate(Duration patience) throws InterruptedException {
        Process running = process;
        if (running == null) {
            return true;
        }
        running.destroy();
        boolean ended = running.waitFor(patience.toMillis(), TimeUnit.MILLISECONDS);
        kill();
        return ended;
    }

    /** SIGSTOP: it stands still and keeps everything. */
    public synchronized void stop() throws IOException, InterruptedException {
        stopped = true;
        signal("STOP");
    }

    /** SIGCONT: it goes on as if nothing had been. */
    public synchronized void resume() throws IOException, InterruptedException {
        signal("CONT");
        stopped = false;
    }

    /** Whether there is a process that is not standing still. */
    public boolean isRunning() {
        Process running = process;
        return running != null && running.isAlive() && !stopped;
    }

    /** Whether a process was started and ended by itself. */
    public boolean hasDied() {
        Process running = process;
        return running != null && !running.isAlive();
    }

    /**
     * Waits for the process to end by itself.
     *
     * @return its exit code
     * @throws IOException when it does not end in time, or none was started
     */
    public int awaitExit(Duration patience) throws IOException, InterruptedException {
        Process running = process;
        if (running == null || !running.waitFor(patience.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new IOException(name + " did not end by itself:\n" + logTail());
        }
        return running.exitValue();
    }

    /** The end of what the process wrote. */
    public String logTail() {
        try {
            // A process that was killed may have written half a character.
            List<String> lines = new String(Files.readAllBytes(log), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
            return String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()));
        } catch (IOException e) {
            return "(no log: " + e.getMessage() + ")";
        }
    }

    private void signal(String name) throws IOException, InterruptedException {
        Process running = process;
        if (running == null) {
            return;
        }
        int exit = new ProcessBuilder("kill", "-" + name, Long.toString(running.pid()))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
        if (exit != 0 && running.isAlive()) {
            throw new IOException("kill -" + name + " of " + name + " failed with exit code " + exit);
        }
    }
}
