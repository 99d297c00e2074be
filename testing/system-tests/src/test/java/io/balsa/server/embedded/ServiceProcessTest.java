package io.balsa.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftNode;
import io.balsa.admin.ServiceProcess;
import io.balsa.api.RemovedException;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.Address;
import io.balsa.config.BalsaConfig;
import io.balsa.harness.Program;
import io.balsa.journal.ChronicleJournal;
import io.balsa.journal.chronicle.NewDirectory;
import io.balsa.server.host.KvHost;
import io.balsa.server.host.KvStateMachine;
import io.balsa.transport.aeron.AeronTransport;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What an application adds to a process. {@code NodeCommandTest} has the failures of Balsa's own start. */
class ServiceProcessTest {
    private final StringWriter err = new StringWriter();

    @TempDir
    private Path folder;

    @Test
    void aRemovedNodeEndsWithTwoOnlyIfItsUnitAsksForThat() throws IOException {
        Exception removed = new RemovedException("removed");
        assertThat(failWith(removed)).isEqualTo(1);
        System.setProperty("BALSA_STAY_DOWN_IF_REMOVED", "true");
        try {
            assertThat(failWith(removed)).isEqualTo(2);
            assertThat(failWith(new IOException("disk"))).isEqualTo(1);
        } finally {
            System.clearProperty("BALSA_STAY_DOWN_IF_REMOVED");
        }
    }

    /** A service manager repeats such a start without limit. */
    @Tag("thorough")
    @ParameterizedTest
    @CsvSource({"node", "host"})
    void aPortInUseAddsNothingToTheJournal(String kind) throws IOException {
        ServiceProcess.Setup setup = process -> start(kind, process).close();
        Path file;
        try (ServerSocket admin = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            file = file("balsa.admin.port = " + admin.getLocalPort());
            assertThat(execute(file, setup)).isOne();
            assertThat(err.toString()).contains("balsa.admin.port");
        }
        Files.writeString(file, "balsa.admin.port = 0", StandardOpenOption.APPEND);
        assertThat(execute(file, setup)).isZero();
        Address own = Address.parse(BalsaConfig.load(file)
                .cluster()
                .initialMembers()
                .all()
                .getFirst()
                .address());
        try (DatagramSocket _ = new DatagramSocket(new InetSocketAddress(own.host(), own.port()))) {
            assertThat(execute(file, setup)).isOne();
        }
        try (Stream<Path> files = Files.walk(folder)) {
            assertThat(files.filter(path -> path.getFileName().toString().startsWith("life-")))
                    .hasSize(1);
        }
    }

    @Tag("thorough")
    @ParameterizedTest
    @CsvSource({"node", "host"})
    void aSecondStartIsToldOfTheDirectoryAndNotOfTheAdminPort(String kind) throws IOException {
        Path file = file("balsa.journal.lock-wait = 0s\nbalsa.admin.port = "
                + FreePorts.tcp(1).getFirst());
        int exitCode = execute(file, first -> {
            try (AutoCloseable _ = start(kind, first)) {
                assertThat(execute(file, second -> start(kind, second))).isOne();
            }
        });
        assertThat(exitCode).as(err::toString).isZero();
        assertThat(err.toString()).contains("is in use").doesNotContain("balsa.admin.port");
    }

    @Test
    void aStartDuringARestoreIsRepeatedButNotAfterAnInterruptedOne() throws IOException {
        Path data = folder.resolve("restored");
        Path file = file("balsa.journal { lock-wait = 0s, directory = \"" + data + "\" }");
        try (NewDirectory _ = NewDirectory.begin(data)) {
            assertThat(execute(file, ServiceProcessTest::startNode)).isOne();
            assertThat(err.toString()).contains("is in use").doesNotContain("interrupted");
        }
        Files.createDirectories(folder.resolve("restored.unfinished"));

        assertThat(execute(file, ServiceProcessTest::startNode)).isEqualTo(2);
    }

    @Test
    void aResourceThatComesAfterTheShutdownIsClosedAtOnce() throws IOException {
        List<ServiceProcess> ended = new ArrayList<>();
        execute(ended::add);
        ended.getFirst().closeOnStop(() -> err.write("closed"));
        assertThat(err.toString()).endsWith("closed");
    }

    @Test
    void aFailureOfTheApplicationIsRestartedAndHasAStackTrace() throws IOException {
        assertThat(failWith(new IllegalStateException("no database"))).isEqualTo(1);
        assertThat(err.toString()).contains("no database", "\tat ");
    }

    @Test
    void aWrongOverrideIsAnErrorOfTheConfiguration() throws IOException {
        assertThat(execute(process -> process.config().with("balsa.node.di = 1")))
                .isEqualTo(2);
        assertThat(err.toString()).contains("balsa.node.di").doesNotContain("\tat ");
    }

    @Test
    void aSetupWithoutANodeIsRefusedAndItsResourcesAreClosed() throws IOException {
        assertThat(execute(process -> process.closeOnStop(() -> err.write("closed"))))
                .isEqualTo(2);
        assertThat(err.toString()).contains("closed", "pass its builder to process.start");
    }

    @Tag("thorough")
    @Test
    void aSecondMemberIsRefusedAndClosingTheFirstEndsWithZero() throws IOException {
        assertThat(execute(process -> {
                    startNode(process);
                    process.start(KvHost.builder(process.config()));
                }))
                .isEqualTo(2);
        assertThat(err.toString()).contains("call process.start once");
        assertThat(execute(process -> startNode(process).close())).isZero();
    }

    @Tag("thorough")
    @ParameterizedTest
    @CsvSource({"node", "host"})
    void sigtermClosesEverythingOnceInReverseOrderDespiteAFailure(String kind) throws IOException {
        assertThat(terminated(kind, "").assertExit(143))
                .containsSubsequence("cannot close", "server closed, stopped: false", "pool closed, stopped: true")
                .containsOnlyOnce("server closed");
    }

    @Tag("thorough")
    @Test
    void aResourceThatHangsDoesNotPreventTheExit() throws IOException {
        assertThat(terminated("hang", "balsa.limits.close-timeout = 100ms").assertExit(1))
                .contains("closing took longer");
    }

    @Tag("thorough")
    @Test
    void aMissingArgumentEndsWithTwoAndAFullHeapWithThree() throws IOException {
        assertThat(Program.java(Service.class).run(2)).contains("the path of the configuration file");
        assertThat(Program.java(List.of("-Dkind=full"), Service.class, file("")).run(3))
                .contains("out of memory");
    }

    @Tag("thorough")
    @ParameterizedTest
    @CsvSource({"node", "host"})
    void aTrainingBesideTheServiceEndsInStartAndUsesNoneOfItsPortsOrData(String kind) throws IOException {
        Path file = file("""
            balsa.admin.port = %d
            balsa.journal { directory = data, lock-wait = 0s }
            balsa.warm-up.directory = missing
            """.formatted(FreePorts.tcp(1).getFirst()));
        try (Program service =
                Program.java(List.of("-Dkind=" + kind), Service.class, file).started()) {
            service.awaitOutput("the setup is done");

            assertThat(training(file, "-Dkind=" + kind, "-verbose:class").run(0))
                    .contains(
                            "pool closed",
                            kind.equals("host") ? "admin.HostHealth" : "admin.NodeHealth",
                            "HttpPort$Answer")
                    .doesNotContain("the setup is done", "server closed");
            assertThat(service.process().isAlive()).isTrue();
        }
    }

    @Tag("thorough")
    @Test
    void aFailedTrainingEndsWithOneAndStartsNoNode() throws IOException {
        Path file = file("balsa.journal.directory = data");

        assertThat(training(file, "-Dkind=node", "-Djava.io.tmpdir=" + file).run(1))
                .contains("the training failed: cannot write to")
                .doesNotContain("the setup is done");
        assertThat(folder.resolve("data")).doesNotExist();
    }

    private static Program training(Path file, String... flags) {
        return Program.java(List.of(flags), Service.class, file).env("BALSA_TRAIN", true);
    }

    private Program terminated(String kind, String settings) throws IOException {
        Program service = Program.java(List.of("-Dkind=" + kind), Service.class, file(settings))
                .started();
        service.awaitOutput("the setup is done");
        service.process().destroy();
        return service;
    }

    private int failWith(Exception failure) throws IOException {
        return execute(_ -> {
            throw failure;
        });
    }

    private int execute(ServiceProcess.Setup setup) throws IOException {
        return execute(file(""), setup);
    }

    private int execute(Path file, ServiceProcess.Setup setup) {
        return ServiceProcess.execute(file, new PrintWriter(err, true), setup);
    }

    private static AutoCloseable start(String kind, ServiceProcess process) {
        return kind.equals("host") ? process.start(KvHost.builder(process.config())) : startNode(process);
    }

    private Path file(String settings) throws IOException {
        return Files.writeString(
                folder.resolve("node.conf"), """
                    balsa.cluster { name = test, members = [{ id = 1, address = "127.0.0.1:%d" }] }
                    balsa.node.id = 1
                    %s
                    """.formatted(FreePorts.udp(1).getFirst(), settings));
    }

    private static RaftNode startNode(ServiceProcess process) {
        return process.start(RaftNode.builder(process.config())
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(new KvStateMachine()));
    }

    static final class Service {
        private static volatile BooleanSupplier isStopped = () -> false;

        public static void main(String[] args) {
            ServiceProcess.run(args, process -> {
                String kind = System.getProperty("kind");
                if (kind.equals("full")) {
                    throw new OutOfMemoryError();
                }
                process.closeOnStop(() -> IO.println("pool closed, stopped: " + isStopped.getAsBoolean()));
                isStopped = kind.equals("host")
                        ? process.start(KvHost.builder(process.config()))::isStopped
                        : startNode(process)::isStopped;
                process.closeOnStop(() -> IO.println("server closed, stopped: " + isStopped.getAsBoolean()));
                process.closeOnStop(() -> {
                    new CountDownLatch(kind.equals("hang") ? 1 : 0).await();
                    throw new IOException("cannot close");
                });
                IO.println("the setup is done");
            });
        }
    }
}
