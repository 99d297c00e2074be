package io.balsa.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.command.Operator;
import io.balsa.codec.MessageHeaderEncoder;
import io.balsa.harness.Program;
import io.balsa.server.cluster.LocalCluster;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** One rolling upgrade of three members, with a rollback of them all under a hold, under load from a client of each build. */
final class Rollout {
    private static final List<Integer> IDS = List.of(1, 2, 3);
    /** Not a loopback address, so that the members need what those of a real cluster do. {@code .ci/upgrade} provides it. */
    private static final String ADDRESS = "192.0.2.1:";

    private static final String PLAIN_TEXT = "balsa.security.mode = off";
    private static final int SIGTERM_EXIT = 143;
    private static final Duration UPGRADE_WAIT = Duration.ofSeconds(2);

    private static final int VERSION = MessageHeaderEncoder.SCHEMA_VERSION;
    private static final String RAISED = "cluster version " + VERSION + "\n";
    private static final String NOT_RAISED = "it rises to";
    private static final String HELD = "cluster version %d; " + NOT_RAISED + " %d ";
    private static final String STOPPED = "the cluster's version is %d, and this release of Balsa has wire version %d";
    private static final String REFUSED = "refuses node 2: it has wire version %d, and the cluster's version is %d";
    private static final List<String> ALARMS =
            List.of("has diverged", "differs from another member", "would not restore", "cannot be encoded");

    /** Small segments, so that the log is compacted behind the snapshots. Idle loops sleep, because many share a processor. */
    private static final String SETTINGS = """
        balsa.raft { election-timeout = 2s, journal-stall-limit = 30s, upgrade-wait = %ds }
        balsa.loop { idle-spins = 0, park-min = 2ms, park-max = 10ms }
        balsa.transport.handshakes.timeout = 10s
        balsa.limits { max-command-length = 16KiB, submit-timeout = 120s }
        balsa.journal { segment-size = 256KiB, max-record-length = 64KiB, prepare-ahead = 64KiB, prepare-limit = 256KiB }
        balsa.journal { pool-size = 256KiB, reserve-size = 4MiB }
        balsa.host { retained-bytes = 256KiB, read-bytes = 64KiB }
        """.formatted(UPGRADE_WAIT.toSeconds());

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
        hostGroups = isOfHosts ? List.of("a", "b") : List.of();
        groups = isOfHosts ? hostGroups : List.of(TicketClient.NO_GROUP);
        files = LocalCluster.create("upgrade", IDS.size(), SETTINGS, List.of(), isSecure);
        for (int id : IDS) {
            String settings = Files.readString(file(id)).replace("127.0.0.1:", ADDRESS);
            Files.writeString(file(id), isSecure ? settings : settings + "\n" + PLAIN_TEXT + "\n");
        }
    }

    private Path file(int id) {
        return files.folder().resolve("node" + id + ".conf");
    }

    /** Returns a line for the report, which begins with "ok" or "FAILED". */
    String run() throws IOException, InterruptedException {
        try {
            start();
            checkFiles();
            hold();
            upgradeAll("");
            checkHold();
            rollBackAll();
            upgradeAll(" again");
            release();
            if (raisesVersion()) {
                rollBackTooLate();
            } else {
                replace(2, old, "rolling member 2 back without a hold");
                replace(2, current, "upgrading member 2 again");
            }
            catchUpFromSnapshot(3, current);
            replace(1, current, "restarting member 1 from a snapshot of the upgraded cluster");
            checkFeedReaders();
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
        String addresses = String.join(",", files.peerAddresses()).replace("127.0.0.1:", ADDRESS);
        for (Build build : List.of(old, current)) {
            Object[] arguments = {build.name(), files.name(), addresses, isSecure ? tls : "", hostGroups};
            clients.put(build.name(), build.start(TicketClient.class, arguments));
        }
        awaitProgress();
    }

    private void start(int id, Build build) {
        members.put(id, build.start(TicketMember.class, file(id), hostGroups));
    }

    /** The first step of the manual: the new build accepts each file as it is. */
    private void checkFiles() {
        step = "checking the files with the new build";
        for (int id : IDS) {
            String[] check = {"config", "check", "--config", file(id).toString()};
            StringWriter out = new StringWriter();
            assertThat(Operator.execute(out, check)).as(out::toString).isZero();
        }
    }

    private void hold() {
        step = "holding the upgrade on the old cluster";
        groups.forEach(group -> assertThat(ask(member(1), "hold " + group)).isEqualTo("true"));
    }

    private void upgradeAll(String again) throws IOException {
        for (int id : IDS) {
            replace(id, current, "upgrading member " + id + again);
        }
    }

    /** In the end no member of this build is left that could supply what the old one cannot read. */
    private void rollBackAll() throws IOException {
        for (int id : IDS) {
            replace(id, old, "rolling member " + id + " back");
            if (id == IDS.getFirst()) {
                catchUpFromSnapshot(id, old);
            }
        }
    }

    /** The other build starts from a snapshot and a log of this one, and then leads. */
    private void replace(int id, Build build, String what) throws IOException {
        step = what;
        groups.forEach(group -> ask(member(id), "snapshot " + group));
        stop(id);
        assertThat(hasPages(id)).as("whether a snapshot has pages").isTrue();
        startAndLead(id, build);
    }

    /** The others, which run this build, purge the entries that a member needs while it is down. */
    private void catchUpFromSnapshot(int id, Build build) throws IOException {
        step = "sending a snapshot to member " + id + ", which runs the " + build.name() + " build";
        stop(id);
        for (int other : IDS) {
            if (other != id) {
                groups.forEach(group -> ask(member(other), "purge " + group));
            }
        }
        startAndLead(id, build);
        assertThat(member(id).output().lines().filter(line -> line.contains("has installed the snapshot")))
                .hasSizeGreaterThanOrEqualTo(groups.size());
    }

    /** Only the description of a table has the name of a component directly before its default and its type. */
    private boolean hasPages(int id) throws IOException {
        Path data = files.folder().resolve("node" + id);
        try (Stream<Path> all = Files.walk(data)) {
            for (Path file :
                    all.filter(each -> each.toString().endsWith(".snapshot")).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains("letters@\1dLONG")) {
                    return true;
                }
            }
            return false;
        }
    }

    private void stop(int id) throws IOException {
        Program leaving = member(id);
        awaitProgress();
        checkDivergence(id);
        // Process.destroy would also close its input.
        leaving.process().toHandle().destroy();
        leaving.assertExit(SIGTERM_EXIT);
        keepLog("node" + id, leaving);
    }

    private void startAndLead(int id, Build build) {
        start(id, build);
        awaitProgress();
        awaitCaughtUp(id);
        groups.forEach(group -> ask(member(id), "lead " + group));
        awaitProgress();
    }

    /** Between releases with the same wire version, the rollback never ends. */
    private boolean raisesVersion() {
        return old.wireVersion() < current.wireVersion();
    }

    private void checkHold() {
        step = "checking that the hold keeps the version";
        String expected = raisesVersion() ? HELD.formatted(old.wireVersion(), VERSION) : RAISED;
        String wrong = raisesVersion() ? RAISED : NOT_RAISED;
        await().during(UPGRADE_WAIT.multipliedBy(3))
                .untilAsserted(
                        () -> assertThat(operate("status")).contains(expected).doesNotContain(wrong));
    }

    private void release() {
        Map<String, String> checkpoints = takeOldCheckpoints();
        step = "releasing the hold";
        operate("upgrade", "release");
        await().untilAsserted(
                        () -> assertThat(operate("status")).contains(RAISED).doesNotContain(NOT_RAISED));
        checkpoints.forEach(this::resume);
    }

    /** The old build stops at the entry that raised the version, or is refused. It leaves the data intact. */
    private void rollBackTooLate() throws IOException, InterruptedException {
        step = "starting the old build after the version was raised";
        stop(2);
        start(2, old);
        await().until(() -> member(2).output().contains(STOPPED.formatted(VERSION, old.wireVersion()))
                || member(1).output().contains(REFUSED.formatted(old.wireVersion(), VERSION)));
        member(2).kill();
        keepLog("node2", member(2));
        step = "restarting member 2 of the upgraded cluster";
        startAndLead(2, current);
    }

    private static ConditionFactory await() {
        return Awaitility.await()
                .atMost(TicketMember.TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .dontCatchUncaughtExceptions();
    }

    /** Runs a command of this build's tool, which must succeed, and returns its output. */
    private String operate(String... words) {
        StringWriter out = new StringWriter();
        assertThat(execute(out, words)).as(out::toString).isZero();
        return out.toString();
    }

    private int execute(StringWriter out, String... words) {
        List<String> command = new ArrayList<>(List.of(words));
        command.addAll(List.of("--config", file(1).toString()));
        if (isSecure) {
            Path admin = files.folder().resolve("certs/admin");
            command.addAll(List.of("--cert", admin + ".pem", "--key", admin + ".key"));
        }
        return Operator.execute(out, command.toArray(String[]::new));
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
        assertThat(member(id).output().lines())
                .as("the alarms of member " + id)
                .noneMatch(line -> ALARMS.stream().anyMatch(line::contains));
    }

    /** By group: a checkpoint from before the cluster's version rises, and the index of the next command. */
    private Map<String, String> takeOldCheckpoints() {
        step = "taking checkpoints with the feed of the old client";
        Program client = Objects.requireNonNull(clients.get(old.name()));
        Map<String, String> checkpoints = new TreeMap<>();
        groups.forEach(group -> checkpoints.put(group, ask(client, "checkpoint " + group)));
        return checkpoints;
    }

    private void resume(String group, String checkpointAndNextIndex) {
        String[] words = checkpointAndNextIndex.split(" ", -1);
        clients.forEach((build, client) -> {
            step = "resuming from a checkpoint of the old client in the " + build + " client";
            assertThat(ask(client, "resume " + group + " " + words[0])).isEqualTo(words[1]);
        });
    }

    private void checkFeedReaders() {
        clients.forEach((build, client) -> {
            step = "reading a snapshot with pages through the feed of the " + build + " client";
            groups.forEach(
                    group -> assertThat(ask(client, "restore " + group)).asInt().isEqualTo(Tickets.FIRST_ROWS));
        });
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
