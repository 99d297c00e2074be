package io.balsa.server.ethernet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.cli.cert.CertificateFiles;
import io.balsa.cli.process.JavaCommand;
import io.balsa.harness.Program;
import io.balsa.internal.security.CertificateName;
import io.balsa.server.cluster.TestNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntFunction;

/** Three nodes or hosts, each a {@link MemberProgram} on its own machine of an {@link Ethernet}. */
final class EthernetCluster {
    static final String NAME = "machines";
    static final Duration EVENTUALLY = Duration.ofMinutes(3);

    private final Map<Integer, Program> members = new TreeMap<>();
    private final Map<Integer, List<String>> commands = new TreeMap<>();
    private final Ethernet network;

    EthernetCluster(Ethernet network) {
        this.network = network;
    }

    /**
     * Waits until every member has committed a command.
     *
     * @param settings of each member, inside {@code balsa}
     * @return the leader
     */
    int start(Path directory, String kind, String tls, IntFunction<String> settings) throws IOException {
        CertificateFiles certificates = new CertificateFiles(directory, directory);
        for (int id = 1; id <= 3; id++) {
            CertificateName name = new CertificateName.Member(NAME, id);
            certificates.issue(
                    List.of(new CertificateFiles.Request(name, List.of())), Duration.ofDays(365), Duration.ofDays(730));
            Path driver = Files.createDirectory(directory.resolve("driver" + id));
            String text = """
                balsa {
                  node.id = %d
                  cluster.name = %s
                  cluster.members = [
                    { id = 1, address = "192.0.2.1:9001" }
                    { id = 2, address = "192.0.2.2:9001" }
                    { id = 3, address = "192.0.2.3:9001" }
                  ]
                  limits.submit-timeout = 3m
                  transport.driver.directory = "%s"
                  %s
                }
                """.formatted(id, NAME, driver, settings.apply(id));
            Path file = Files.writeString(directory.resolve(id + ".conf"), text + certificates.settings(name, tls));
            List<String> java = JavaCommand.of(
                    MemberProgram.class.getName(), TestNodes.flags("-Xmx512m"), List.of(kind, file.toString()));
            commands.put(id, java);
            restart(id);
        }
        assertThat(ids()).allMatch(id -> ask(id, "submit").equals("true"));
        return awaitLeader(EVENTUALLY);
    }

    /** Starts a member that has been killed. */
    void restart(int id) {
        members.put(
                id,
                network.program(id, Objects.requireNonNull(commands.get(id)))
                        .piped()
                        .started());
    }

    /** Of the running members. */
    List<Integer> ids() {
        return List.copyOf(members.keySet());
    }

    Program member(int id) {
        return Objects.requireNonNull(members.get(id));
    }

    /** Waits until all running members follow the same one of them. */
    int awaitLeader(Duration limit) {
        return await().atMost(limit)
                .until(
                        () -> ids().stream()
                                .map(id -> Integer.valueOf(ask(id, "leader")))
                                .distinct()
                                .toList(),
                        leaders -> leaders.size() == 1 && members.containsKey(leaders.getFirst()))
                .getFirst();
    }

    /** Repeats a request for commands until they are applied. A change of leader may fail some. */
    void commit(int id, String request) {
        await().atMost(EVENTUALLY).until(() -> ask(id, request).equals("true"));
    }

    String ask(int id, String question) {
        member(id).writeLine(question);
        return member(id).readLine();
    }

    void kill(int id) throws InterruptedException {
        Objects.requireNonNull(members.remove(id)).kill();
    }

    void killAll() throws InterruptedException {
        for (int id : ids()) {
            kill(id);
        }
    }
}
