package io.balsa.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.client.RedisClient;
import io.balsa.cli.survey.NodeInfo;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeProcess;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** What an operator of a cluster types, and what is answered. */
public final class Operator {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private Operator() {}

    /** A command of {@code balsa}, in this process. @return what it printed, errors included */
    public static String run(String... arguments) {
        StringWriter out = new StringWriter();
        execute(out, arguments);
        return out.toString();
    }

    /** As {@link #run}. @return the exit code */
    public static int execute(StringWriter out, String... arguments) {
        CommandLine line = RootCommand.commandLine();
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(out, true));
        return line.execute(arguments);
    }

    /** A command that must end with that exit code. @return its standard output, which must be one JSON value and nothing else */
    public static JsonNode json(int exitCode, String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine line = RootCommand.commandLine();
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        assertThat(line.execute(arguments)).as(err::toString).isEqualTo(exitCode);
        assertThat(out.toString()).hasLineCount(1);
        return new JsonMapper().readTree(out.toString());
    }

    /** A command of Redis to one node. */
    public static String call(NodeProcess node, String... words) throws IOException {
        try (RedisClient client = node.connect(PATIENCE)) {
            return String.valueOf(client.call(words));
        }
    }

    /** Whether a node knows the leader and has applied what is committed. */
    public static boolean follows(NodeProcess node) {
        NodeInfo info = node.info();
        return info != null && info.leaderId() > 0 && info.appliedIndex() == info.commitIndex();
    }

    /** The configuration file of a node. */
    public static String file(LocalCluster cluster, int id) {
        return cluster.folder().resolve("node" + id + ".conf").toString();
    }
}
