package io.balsa.benchmarks.process;

import io.balsa.benchmarks.peer.NodeWork;
import io.balsa.cli.process.ChildProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/** One node of a benchmark in a process of its own, which answers requests on its standard input. One thread, and another that stops and resumes. */
public final class BenchNode extends ChildProcess {
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final int PATIENCE_S = 120;
    private static final int REMOTE_END_S = 20;

    private final int node;
    private BlockingQueue<String> answers = new LinkedBlockingQueue<>();

    BenchNode(int node, List<String> command, Path log) {
        super("node " + node, command, log);
        this.node = node;
    }

    /** Its number, from 0. */
    public int node() {
        return node;
    }

    @Override
    protected Process launch(ProcessBuilder builder, ProcessBuilder.Redirect toLog) throws IOException {
        Process started = builder.redirectError(toLog).start();
        BlockingQueue<String> lines = new LinkedBlockingQueue<>();
        // A virtual thread keeps its carrier while it reads a pipe, and a few of those can starve a client's futures.
        Thread.ofPlatform().daemon().name("benchmark-node-" + node).start(() -> read(started, lines));
        answers = lines;
        return started;
    }

    private static void read(Process from, BlockingQueue<String> lines) {
        try (BufferedReader reader = from.inputReader()) {
            reader.lines().forEach(lines::add);
        } catch (IOException | java.io.UncheckedIOException e) {
            // It ended.
        }
    }

    /** What the node says of itself. Waits until it has started. */
    public NodeFacts facts() throws IOException, InterruptedException {
        return JSON.readValue(ask(NodeMain.STATUS), NodeFacts.class);
    }

    /** Only for a node of the ledger. */
    public Map<String, Double> startTimeline() throws IOException, InterruptedException {
        return JSON.readValue(ask(NodeMain.START_TIMELINE), new TypeReference<>() {});
    }

    /** What its process holds. */
    public MemoryFacts memory() throws IOException, InterruptedException {
        return JSON.readValue(ask(NodeMain.MEMORY), MemoryFacts.class);
    }

    /** A process that is stopped cannot be asked, so only the kernel's count of its time is known. One that does not run has done nothing. */
    NodeWork work() throws IOException, InterruptedException {
        if (process() == null || !running().isAlive()) {
            return new NodeWork(0, 0, 0);
        }
        if (!isRunning()) {
            return new NodeWork(
                    running().info().totalCpuDuration().orElseThrow().toNanos(), 0, 0);
        }
        NodeFacts facts = facts();
        return new NodeWork(facts.cpuNs(), facts.applied(), facts.leaderSinceNs());
    }

    /** Sends a line to its process, and returns the line that answers it. */
    public String ask(String question) throws IOException, InterruptedException {
        tell(question);
        return awaitAnswer(PATIENCE_S);
    }

    String awaitAnswer(long timeoutS) throws IOException, InterruptedException {
        for (int waited = 0; waited < timeoutS; waited++) {
            String answer = answers.poll(1, TimeUnit.SECONDS);
            if (answer != null) {
                return answer;
            }
            if (!running().isAlive()) {
                throw new IOException("node " + node + " has ended:\n" + logTail());
            }
        }
        throw new IOException("node " + node + " does not answer:\n" + logTail());
    }

    void tell(String line) throws IOException {
        try {
            Writer questions = running().outputWriter();
            questions.write(line + "\n");
            questions.flush();
        } catch (IOException e) {
            throw new IOException("node " + node + " has ended:\n" + logTail(), e);
        }
    }

    private Process running() {
        Process running = process();
        if (running == null) {
            throw new IllegalStateException("node " + node + " does not run");
        }
        return running;
    }

    /** Has the node try to hand the lead to the next one, and waits for the end of that attempt. */
    public void transferLeadership() throws IOException, InterruptedException {
        ask(NodeMain.TRANSFER);
    }

    public long term() throws IOException, InterruptedException {
        return Long.parseLong(ask(LedgerRequest.TERM.name()));
    }

    /** Tells the node to close in its own way, and does not wait. */
    public void close() throws IOException {
        tell(NodeMain.CLOSE);
    }

    /** Ends its input and waits. A signal would reach only the local end of a remote shell, or leave the node's files behind. */
    void endInput() throws InterruptedException {
        Process running = process();
        if (running != null) {
            CloseHelper.quietClose(running.getOutputStream());
            running.waitFor(REMOTE_END_S, TimeUnit.SECONDS);
        }
    }

    /** Tells the node to write a snapshot, and does not wait. Any thread. */
    public void takeSnapshot() throws IOException {
        tell(NodeMain.SNAPSHOT);
    }

    /** @throws IOException when it does not end in time */
    public void awaitEnd() throws IOException, InterruptedException {
        if (process() != null) {
            awaitExit(Duration.ofSeconds(PATIENCE_S));
        }
    }
}
