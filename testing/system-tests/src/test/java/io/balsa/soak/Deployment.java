package io.balsa.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.harness.CleanUp;
import io.balsa.harness.Program;
import io.balsa.server.chaos.Chaos;
import io.balsa.server.cli.BalsaCommand;
import io.balsa.server.ethernet.Ethernet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.IoUtil;
import org.jspecify.annotations.Nullable;

/** Three members on their own machines, and the clients and a continuous backup on a fourth. */
final class Deployment {
    /** All processes share the processors, and on a busy machine the collection for a sample stops one for longer than the defaults allow. */
    private static final String LINK_TIMEOUTS =
            "balsa.transport { driver.open-timeout = 1m, links.liveness-timeout = 8s, handshakes.timeout = 20s }\n";

    private static final String RAFT_TIMEOUTS =
            "balsa.raft { election-timeout = 2s, heartbeat-interval = 200ms, journal-stall-limit = 8s, max-apply-lag ="
                    + " 4s }\n";

    /** Small logs and caches, which fill within a minute. With the defaults they would still be growing after an hour. */
    private static final String SETTINGS = Chaos.SETTINGS + LINK_TIMEOUTS + RAFT_TIMEOUTS + """
        balsa.snapshots.min-log-bytes = 512KiB
        balsa.journal { prepare-limit = 1MiB, pool-size = 1MiB }
        balsa.raft { tail-bytes = 1MiB, tail-entries = 1024 }
        balsa.loop.park-max = 10ms # saves processor time
        balsa.sessions { timeout = 3m, max-message-length = 1KiB, message-queue-bytes = 64KiB }
        """;

    private static final Pattern DURABLE = Pattern.compile("^durable to index ([\\d,]+)");

    final Ethernet network = CleanUp.later(new Ethernet());
    final Certificates certificates;
    final Machine clientMachine;
    final Machine backupMachine;
    final List<Member> members = new ArrayList<>();
    final Daemon clients;

    private final Machine operator;
    private final List<String> denied = new ArrayList<>();
    private Daemon backup;
    private int lastId;
    private int release;

    /** A member, through all its restarts. */
    final class Member {
        final int id = ++lastId;
        final Machine machine;
        private @Nullable Daemon process;

        Member(Machine machine) throws IOException {
            this.machine = machine;
            certificates.issue(Certificates.member(id));
        }

        /** Each has another port, so that a replacement has a new address. */
        String address() {
            return "192.0.2." + machine.number + ":" + (9000 + id);
        }

        private Path file() {
            return machine.home.resolve("member-" + id + ".conf");
        }

        private Path data() {
            return machine.disk().resolve("member-" + id);
        }

        void configure(List<Member> listed) throws IOException {
            List<String> entries = listed.stream()
                    .map(each -> "{ id = %d, address = \"%s\" }".formatted(each.id, each.address()))
                    .toList();
            String text = """
                balsa.node { id = %d, address = "%s" }
                balsa.cluster { name = %s, members = %s }
                balsa.journal.directory = "%s"
                balsa.security.denied = %s
                """.formatted(id, address(), Certificates.CLUSTER, entries, data(), denied);
            Path next = Files.writeString(
                    machine.home.resolve("next.conf"),
                    SETTINGS + text + certificates.settings(Certificates.member(id)));
            Files.move(next, file(), StandardCopyOption.ATOMIC_MOVE);
        }

        /** With the newest release. */
        void start() {
            process = machine.start("member-" + id, SoakMember.class, List.of(file(), release));
        }

        Daemon process() {
            return Objects.requireNonNull(process);
        }

        /** A linearizable read, so it also waits until the member has caught up. */
        String summary() {
            return process().ask("summary");
        }

        @Override
        public String toString() {
            return "member " + id;
        }
    }

    /** Starts everything, and waits until every client is served. @param flags for every JVM */
    Deployment(Path work, List<String> flags, Duration certificateValidity) throws IOException {
        network.build();
        network.addSecondNetwork();
        certificates = new Certificates(work.resolve("certs"), certificateValidity);
        clientMachine = new Machine(network, Ethernet.CLIENT, work.resolve("clients"), flags);
        backupMachine = new Machine(network, Ethernet.CLIENT, work.resolve("backup"), flags);
        operator = new Machine(network, Ethernet.CLIENT, work.resolve("operator"), flags);
        for (int number = 1; number <= 3; number++) {
            members.add(new Member(new Machine(network, number, work.resolve("machine-" + number), flags)));
        }
        for (Member member : members) {
            member.configure(members);
            member.start();
        }
        members.forEach(Member::summary);
        backup = startBackup();
        clients = clientMachine.start(
                "clients",
                SoakClients.class,
                List.of(addresses(), LINK_TIMEOUTS + certificates.settings(Certificates.CLIENT)));
        for (int i = 0; i < SoakClients.CLIENTS; i++) {
            clients.ask("add");
        }
        awaitServed();
    }

    private String addresses() {
        return members.stream().map(Member::address).collect(Collectors.joining(","));
    }

    private Path backupDirectory() {
        return backupMachine.disk().resolve("backup");
    }

    private Daemon startBackup() {
        return backupMachine.start(
                "backup",
                SoakBackup.class,
                online(
                        "backup",
                        "--follow",
                        backupDirectory(),
                        "--max-size=4MiB",
                        "--snapshot-interval=10s",
                        "--report-interval=2s"));
    }

    void killAndStartBackup() throws InterruptedException {
        backup.kill();
        backup = startBackup();
    }

    private List<Object> online(Object... command) {
        return Stream.of(
                        List.of(command),
                        List.of("--address", addresses(), "--timeout", Waits.LIMIT.toSeconds()),
                        certificates.operatorOptions())
                .<Object>flatMap(List::stream)
                .toList();
    }

    /** A {@code balsa} command of the operator that calls the cluster. */
    Program command(Object... arguments) {
        return operator.java(BalsaCommand.class, online(arguments));
    }

    /** Members run it from their next start. */
    int nextRelease() {
        return ++release;
    }

    /** The operator's steps after a replacement: deletes the old data, denies the old certificate, and updates the addresses. */
    void onReplaced(Member old, Member successor) throws IOException {
        members.set(members.indexOf(old), successor);
        IoUtil.delete(old.data().toFile(), false);
        denied.add("member-" + old.id);
        for (Member member : members) {
            member.configure(members);
        }
        clients.ask("addresses " + addresses());
    }

    /** Waits until every client has made a successful call. Returns the seconds that it took. */
    int awaitServed() {
        return Integer.parseInt(clients.ask("served"));
    }

    void checkHealth() {
        members.forEach(member -> member.process().checkHealth());
        backup.checkHealth();
        clients.checkHealth();
    }

    /** Pauses the load, and compares every replica and the copy with the clients' record. The backup must reach that point too. */
    void checkState() {
        long index = compare(clients.ask("pause"));
        clients.ask("resume");
        awaitBackup(index);
    }

    private long compare(String expected) {
        checkHealth();
        for (Member member : members) {
            assertThat(member.summary()).as("the state of " + member).isEqualTo(expected);
            assertThat(member.process().ask("divergence"))
                    .as("the divergence of " + member)
                    .isEqualTo("NONE");
        }
        return Long.parseLong(clients.ask("check"));
    }

    private void awaitBackup(long index) {
        Waits.until("the backup to reach index " + index, () -> {
            backup.checkHealth();
            return backup.log().reversed().stream()
                    .flatMap(line -> DURABLE.matcher(line).results())
                    .limit(1)
                    .anyMatch(match -> Long.parseLong(match.group(1).replace(",", "")) >= index);
        });
    }

    /** Stops everything. A cluster that is restored from the backup must then have every acknowledged command. */
    void stopAndCheckBackup() throws IOException, InterruptedException {
        String expected = clients.ask("pause");
        awaitBackup(compare(expected));
        clients.kill();
        backup.kill();
        for (Member member : members) {
            member.process().stop();
        }
        Member restored = new Member(operator);
        restored.configure(List.of(restored));
        operator.java(BalsaCommand.class, List.of("backup", "--verify", backupDirectory()))
                .run(0);
        operator.java(BalsaCommand.class, List.of("restore", backupDirectory(), "--config", restored.file()))
                .run(0);
        restored.start();
        assertThat(restored.summary()).as("the state in the backup").isEqualTo(expected);
        restored.process().stop();
    }
}
