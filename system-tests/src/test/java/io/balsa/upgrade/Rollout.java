package io.balsa.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.harness.Program;
import io.balsa.server.cluster.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** One rolling upgrade of three members, under load from a client of each build. */
final class Rollout {
    private static final List<Integer> IDS = List.of(1, 2, 3);
    private static final int SIGTERM_EXIT = 143;
    /** Small segments, so that the log is compacted behind the snapshots. */
    private static final String SETTINGS = """
        balsa.raft { election-timeout = 2s, journal-stall-limit = 30s }
        balsa.transport.handshakes.timeout = 10s
        balsa.limits { max-command-length = 16KiB, submit-timeout = 120s }
        balsa.journal { segment-size = 256KiB, max-record-length = 64KiB, prepare-ahead = 64KiB, prepare-limit = 256KiB }
        balsa.journal { pool-size = 256KiB, reserve-size = 4MiB }
        balsa.host { retained-bytes = 256KiB, read-bytes = 64KiB }
        """;

    private final Build old;
    private final Build current;
    private final List<String> hostGroups;
    private final List<String> groups;
    private final boolean isSecure;
    private final Map<Integer, Program> members = new TreeMap<>();
    private final Map<String, Program> clients = new TreeMap<>();
    private final LocalCluster files;
    private String step = "starting the old cluster";

    Rollout(Build old, Build current, boolean isOfHosts, boolean isSecure) throws IOException {
        this.old = old;
        this.current = current;
        this.isSecure = isSecure;
        hostGroups = isOfHosts ? List.of("a", "b", "c") : List.of();
        groups = isOfHosts ? hostGroups : List.of(TicketClient.NO_GROUP);
        files = LocalCluster.create("upgrade", IDS.size(), SETTINGS, List.of(), isSecure);
    }

    /** Returns a line for the report, which begins with "ok" or "FAILED". */
    String run() throws IOException, InterruptedException {
        try {
            start();
            replace(1, current, "upgrading member 1");
            replace(2, current, "upgrading member 2");
            replace(1, old, "rolling member 1 back");
            replace(1, current, "upgrading member 1 again");
            replace(3, current, "upgrading member 3");
            replace(2, current, "restarting member 2 of the upgraded cluster");
            step = "comparing the replicas";
            return "ok, %d commands applied once on every replica".formatted(checkReplicas());
        } catch (AssertionError | RuntimeException e) {
            e.printStackTrace();
            files.keepFolder();
            return "FAILED while " + step + ", in " + files.folder().getFileName() + ": " + e.getMessage();
        } finally {
            for (Map.Entry<String, Program> client : clients.entrySet()) {
                client.getValue().kill();
                keepLog("client-" + client.getKey(), client.getValue());
            }
            for (Map.Entry<Integer, Program> member : members.entrySet()) {
                member.getValue().kill();
                keepLog("node" + member.getKey(), member.getValue());
            }
            files.close();
        }
    }

    private void keepLog(String name, Program program) throws IOException {
        Path log = files.folder().resolve(name + ".log");
        Files.writeString(log, program.output(), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    private void start() {
        IDS.forEach(id -> start(id, old));
        IDS.forEach(this::awaitCaughtUp);
        String tls = """
            balsa.security { mode = require, certificate = "%1$s/admin.pem", key = "%1$s/admin.key", authorities = "%1$s/ca.pem" }
            """.formatted(files.folder().resolve("certs"));
        String addresses = String.join(",", files.peerAddresses());
        for (Build build : List.of(old, current)) {
            Object[] arguments = {build.name(), files.name(), addresses, isSecure ? tls : "", hostGroups};
            clients.put(build.name(), build.start(TicketClient.class, arguments));
        }
        awaitProgress();
    }

    private void start(int id, Build build) {
        members.put(id, build.start(TicketMember.class, files.folder().resolve("node" + id + ".conf"), hostGroups));
    }

    /** The other build starts from a snapshot and a log of this one, and then leads. */
    private void replace(int id, Build build, String what) throws IOException {
        step = what;
        Program leaving = member(id);
        groups.forEach(group -> ask(leaving, "snapshot " + group));
        awaitProgress();
        checkDivergence(id);
        // Process.destroy would also close its input.
        leaving.process().toHandle().destroy();
        leaving.assertExit(SIGTERM_EXIT);
        keepLog("node" + id, leaving);
        start(id, build);
        awaitProgress();
        awaitCaughtUp(id);
        groups.forEach(group -> ask(member(id), "lead " + group));
        awaitProgress();
    }

    /** A member answers a linearizable read only when it has applied all that was committed. */
    private void awaitCaughtUp(int id) {
        for (String group : groups) {
            assertThat(ask(member(id), "read " + group + " first")).isEqualTo(Tickets.summaryOf(Tickets.FIRST_ROWS));
        }
    }

    private void awaitProgress() {
        clients.values().forEach(client -> groups.forEach(group -> ask(client, "progress " + group)));
    }

    private void checkDivergence(int id) {
        for (String group : groups) {
            assertThat(ask(member(id), "divergence " + group))
                    .as("divergence of member " + id)
                    .isEqualTo("NONE");
        }
    }

    private int checkReplicas() {
        int total = 0;
        for (Map.Entry<String, Program> client : clients.entrySet()) {
            for (String group : groups) {
                int acknowledged = Integer.parseInt(ask(client.getValue(), "stop " + group));
                for (int id : IDS) {
                    assertThat(ask(member(id), "read " + group + " " + client.getKey()))
                            .as("the commands of the %s client on member %d", client.getKey(), id)
                            .isEqualTo(Tickets.summaryOf(acknowledged));
                }
                total += acknowledged;
            }
        }
        IDS.forEach(this::checkDivergence);
        return total;
    }

    private Program member(int id) {
        return Objects.requireNonNull(members.get(id));
    }

    private static String ask(Program program, String command) {
        program.writeLine(command);
        return program.readLine();
    }
}
