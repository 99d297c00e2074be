package io.balsa.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftNode;
import io.balsa.admin.ServiceProcess;
import io.balsa.api.RemovedException;
import io.balsa.harness.Program;
import io.balsa.journal.ChronicleJournal;
import io.balsa.server.cluster.FreePorts;
import io.balsa.server.host.KvHost;
import io.balsa.server.host.KvStateMachine;
import io.balsa.transport.aeron.AeronTransport;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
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

    @Test
    void anAdminPortInUseEndsTheProcessBeforeItsJournalIsOpened() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Path file = file("balsa.admin.port = " + taken.getLocalPort());
            int exitCode = ServiceProcess.execute(file, new PrintWriter(err, true), _ -> {
                throw new IOException("the setup has run");
            });
            assertThat(exitCode).isOne();
            assertThat(err.toString()).contains("balsa.admin.port").doesNotContain("the setup has run");
        }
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
        return ServiceProcess.execute(file(""), new PrintWriter(err, true), setup);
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
