package io.balsa.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.command.Operator;
import io.balsa.cli.process.FreePorts;
import io.balsa.codec.MessageHeaderEncoder;
import io.balsa.harness.Program;
import io.balsa.internal.wire.Envelope;
import java.io.IOException;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;

/**
 * Upgrades three Redis servers of any release to this build, under load, while this build's continuous backup follows them. Then it restores that
 * backup. The arguments are the old checkout and an empty directory to work in.
 */
final class ServerUpgrade {
    private static final Path ROOT = Path.of(System.getProperty("repository.root"));
    private static final List<Integer> IDS = List.of(1, 2, 3);
    private static final int SIGTERM_EXIT = 143;
    private static final int PROGRESS = 100;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Pattern COMPLETE = Pattern.compile("complete as of (\\S+Z)");

    private final Path old;
    private final Path work;
    private final List<Integer> peerPorts = FreePorts.udp(IDS.size());
    private final List<InetSocketAddress> servers = FreePorts.tcp(IDS.size()).stream()
            .map(port -> new InetSocketAddress("127.0.0.1", port))
            .toList();
    private final KeyWriter writer = new KeyWriter(servers);
    private final Map<Integer, Program> members = new TreeMap<>();
    /** All that were started, by the name of their log. */
    private final Map<String, Program> programs = new LinkedHashMap<>();

    private String step = "starting the old cluster";

    private ServerUpgrade(Path old, Path work) throws IOException {
        this.old = old;
        this.work = work;
    }

    public static void main(String[] args) throws IOException, InterruptedException {
        ServerUpgrade upgrade = new ServerUpgrade(Path.of(args[0]).toAbsolutePath(), Path.of(args[1]));
        boolean hasPassed = false;
        try {
            System.out.println(upgrade.run());
            hasPassed = true;
        } catch (AssertionError | RuntimeException | IOException e) {
            System.out.println("FAILED while " + upgrade.step + ": " + e);
            System.out.println("upgrade: the logs and the data are in " + args[1]);
        } finally {
            upgrade.end();
        }
        System.exit(hasPassed ? 0 : 1);
    }

    private String run() throws IOException {
        for (int id : IDS) {
            writeFile(id, "data");
            start(id, old);
        }
        writer.start();
        awaitProgress();
        boolean isRefused = Build.wireVersionOf(Build.jarOf(old)) < Envelope.OLDEST_VERSION;
        Program backup = isRefused ? upgradeAtOnce() : upgradeOneByOne();
        step = "waiting for the cluster's version";
        await(() -> status().contains("cluster version " + MessageHeaderEncoder.SCHEMA_VERSION + "\n"));
        awaitProgress();
        writer.stop();
        Instant end = Instant.now();
        step = "reading the upgraded cluster";
        checkKeys();
        step = "waiting for the backup";
        await(() -> isCompleteAfter(backup, end));
        backup.close();
        restore();
        return "ok, %d keys on every member, and in the restored backup".formatted(writer.acknowledged());
    }

    /** Returns the continuous backup, which begins on the old cluster. */
    private Program upgradeOneByOne() {
        Program backup = startBackup();
        for (int id : IDS) {
            step = "upgrading member " + id;
            awaitProgress();
            stop(id);
            awaitProgress();
            start(id, ROOT);
            awaitServing(id);
        }
        return backup;
    }

    /** Returns the continuous backup, which cannot connect before the upgrade. */
    private Program upgradeAtOnce() {
        step = "stopping all members, and starting them with this build";
        IDS.forEach(this::stop);
        IDS.forEach(id -> start(id, ROOT));
        IDS.forEach(this::awaitServing);
        return startBackup();
    }

    private Program startBackup() {
        return balsa(ROOT, "backup", "backup", "--follow", work.resolve("backup"), "--config", file(1));
    }

    private static boolean isCompleteAfter(Program backup, Instant time) {
        assertThat(backup.process().isAlive()).as(backup::output).isTrue();
        return COMPLETE.matcher(backup.output())
                .results()
                .anyMatch(line -> Instant.parse(line.group(1)).isAfter(time));
    }

    private void restore() throws IOException {
        step = "restoring the backup";
        IDS.forEach(this::stop);
        for (int id : IDS) {
            writeFile(id, "restored");
            balsa(ROOT, "restore", "restore", work.resolve("backup"), "--config", file(id))
                    .assertExit(0);
        }
        IDS.forEach(id -> start(id, ROOT));
        checkKeys();
    }

    private void checkKeys() throws IOException {
        for (int id : IDS) {
            awaitServing(id);
            writer.check(servers.get(id - 1));
        }
    }

    /** With only the keys that the first release has. */
    private void writeFile(int id, String data) throws IOException {
        String all = IDS.stream()
                .map(member -> "{ id = %d, address = \"127.0.0.1:%d\" }".formatted(member, peerPorts.get(member - 1)))
                .collect(Collectors.joining(", "));
        Files.writeString(file(id), """
            balsa.cluster { name = "upgrade", members = [ %s ] }
            balsa.node.id = %d
            balsa.raft.election-timeout = 2s
            balsa.journal.directory = "%s/node%2$d"
            balsa.transport.driver.directory = "%s/node%2$d"
            balsa.server.port = %d
            """.formatted(
                        all,
                        id,
                        work.resolve(data),
                        work.resolve("driver"),
                        servers.get(id - 1).getPort()));
    }

    private Path file(int id) {
        return work.resolve("node" + id + ".conf");
    }

    private Program balsa(Path checkout, String name, Object... arguments) {
        Program program = Program.of(
                        Path.of(System.getProperty("java.home"), "bin", "java"),
                        "@" + checkout.resolve("jvm.args"),
                        List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"),
                        "-jar",
                        Build.jarOf(checkout),
                        arguments)
                .started();
        programs.put(programs.size() + "-" + name, program);
        return program;
    }

    private void start(int id, Path checkout) {
        members.put(id, balsa(checkout, "node" + id, "node", "--config", file(id)));
    }

    private void stop(int id) {
        Program member = Objects.requireNonNull(members.remove(id));
        member.process().toHandle().destroy();
        assertThat(member.awaitExit()).as(member::output).isIn(0, SIGTERM_EXIT);
        assertThat(member.output()).doesNotContain("has diverged", "differs from another member");
    }

    private void awaitServing(int id) {
        await(() -> KeyWriter.serves(servers.get(id - 1)));
    }

    private void awaitProgress() {
        int goal = writer.acknowledged() + PROGRESS;
        await(() -> writer.acknowledged() >= goal);
    }

    /** Fails at once if a member has ended. */
    private void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(500)).until(() -> {
            members.values()
                    .forEach(member -> assertThat(member.process().isAlive())
                            .as(member::output)
                            .isTrue());
            return condition.call();
        });
    }

    private String status() {
        StringWriter out = new StringWriter();
        return Operator.execute(out, "status", "--config", file(1).toString()) == 0 ? out.toString() : "";
    }

    private void end() throws IOException, InterruptedException {
        for (Map.Entry<String, Program> program : programs.entrySet()) {
            program.getValue().kill();
            Files.writeString(
                    work.resolve(program.getKey() + ".log"), program.getValue().output());
        }
    }
}
