package io.balsa.benchmarks.process;

import com.sun.management.OperatingSystemMXBean;
import io.balsa.benchmarks.peer.LedgerNode;
import io.balsa.benchmarks.peer.Node;
import io.balsa.benchmarks.peer.Spec;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import tools.jackson.databind.json.JsonMapper;

/**
 * A process that runs one node for who started it: questions come on its standard input, one a line, answers go to its
 * standard output. It ends with its input, so that nothing outlives the run that it belongs to.
 */
public final class NodeMain {
    static final String STATUS = "status";
    static final String MEMORY = "memory";
    static final String START_TIMELINE = "start-timeline";
    static final String CLOSE = "close";
    static final String TRANSFER = "transfer";
    static final String COMPILED = "compiled";
    static final String WRITE_BACK = "write-back";
    /** Instead of a file: the task is a {@link RemoteTask} on the standard input. */
    static final String FROM_INPUT = "-";
    /** No question: nobody waits for an answer. */
    static final String SNAPSHOT = "snapshot";

    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final OperatingSystemMXBean system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    private final Node node;
    private final long beganNs;
    private final long openedNs = System.nanoTime();

    private NodeMain(Node node, long beganNs) {
        this.node = node;
        this.beganNs = beganNs;
    }

    /** Runs until told to end, and ends the process. {@code file}: its task. */
    public static void run(Path file) {
        PrintStream answers = System.out;
        // What libraries print is no answer.
        System.setOut(System.err);
        int exit = 1;
        boolean isRemote = file.toString().equals(FROM_INPUT);
        BufferedReader questions = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try {
            NodeTask task = isRemote
                    ? JSON.readValue(questions.readLine(), RemoteTask.class).unpack()
                    : JSON.readValue(Files.readAllBytes(file), NodeTask.class);
            long beganNs = System.nanoTime();
            Node node = task.distributedPeer().startNode(task.spec(), task.members(), task.node());
            if (new NodeMain(node, beganNs).answer(task, questions, answers) || isRemote) {
                node.close();
            }
            exit = 0;
        } catch (Exception e) {
            e.printStackTrace();
        }
        if (isRemote) {
            // The shutdown hooks delete its directories.
            System.exit(exit);
        }
        // Not exit: hooks of libraries may wait for a disk that stands still.
        Runtime.getRuntime().halt(exit);
    }

    /** Returns true when told to close, and false at the end of the input. */
    private boolean answer(NodeTask task, BufferedReader questions, PrintStream answers) throws IOException {
        for (String question = questions.readLine(); question != null; question = questions.readLine()) {
            switch (question) {
                case STATUS -> answers.println(JSON.writeValueAsString(facts()));
                case MEMORY -> answers.println(JSON.writeValueAsString(MemoryFacts.ofThisProcess()));
                case START_TIMELINE -> answers.println(JSON.writeValueAsString(((LedgerNode) node).startTimeline()));
                case SNAPSHOT -> node.takeSnapshot();
                case COMPILED ->
                    answers.println(ManagementFactory.getCompilationMXBean().getTotalCompilationTime());
                case WRITE_BACK -> {
                    node.onWriteBack();
                    answers.println();
                }
                case TRANSFER -> {
                    node.transferLeadership((task.node() + 1) % Spec.NODES);
                    answers.println();
                }
                case CLOSE -> {
                    return true;
                }
                default -> answers.println(LedgerRequest.valueOf(question).answer((LedgerNode) node, task.accounts()));
            }
            answers.flush();
        }
        return false;
    }

    private NodeFacts facts() {
        return new NodeFacts(
                node.isReady(),
                node.hasEnded(),
                node.leaderSinceNs(),
                node.tape().applied(),
                node.tape().hash(),
                system.getProcessCpuTime(),
                beganNs,
                openedNs);
    }
}
