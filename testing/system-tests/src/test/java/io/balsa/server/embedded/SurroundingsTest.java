package io.balsa.server.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.RaftNode;
import io.balsa.admin.AdminServer;
import io.balsa.admin.ServiceProcess;
import io.balsa.api.Command;
import io.balsa.api.Outcome;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.harness.Program;
import io.balsa.internal.security.Credentials;
import io.balsa.internal.security.TestCertificates;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronConfig;
import io.balsa.transport.aeron.AeronTransport;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Provider;
import java.security.SecureRandom;
import java.security.Security;
import java.text.MessageFormat;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.ResourceBundle;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A service in a JVM that was set up for other parts of the application. */
@Tag("thorough")
class SurroundingsTest {
    /** As in docs/develop/embedding.md. */
    private static final String MODULES = "java.management,java.naming,java.xml,jdk.httpserver,jdk.unsupported";

    private static final String[] SERVED = {"the command is applied", "HTTP/1.1 200"};

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-Djdk.tls.client.protocols=TLSv1.2 -Djdk.tls.server.protocols=TLSv1.2",
                "-Djdk.tls.client.cipherSuites=TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"
                        + " -Djdk.tls.server.cipherSuites=TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
                "-Dproviders=other -Duser.language=ar -Duser.country=EG -Dfile.encoding=ISO-8859-1"
            })
    void theDefaultsOfOtherTlsConnectionsDoNotMatter(String flags) throws IOException {
        assertThat(service(tls(), flags.split(" ", -1)).run(0)).contains(SERVED);
    }

    @Test
    void aCheckOfRevocationThatCannotSucceedIsNamed() throws IOException {
        service(tls(), "-Dcom.sun.net.ssl.checkRevocation=true")
                .started()
                .awaitOutput("com.sun.net.ssl.checkRevocation");
    }

    @Test
    void theModulesOfTheManualSuffice() throws IOException {
        assertThat(service(tls(), "--limit-modules=" + MODULES).run(0))
                .contains(SERVED)
                .doesNotContain("NoClassDefFoundError");
        assertThat(Path.of(System.getProperty("repository.root"), "docs/develop/embedding.md"))
                .content()
                .contains(MODULES);
    }

    @ParameterizedTest
    @ValueSource(strings = {"java.management", "java.naming", "jdk.httpserver", "jdk.unsupported"})
    void aMissingModuleIsNamed(String module) throws IOException {
        assertThat(service("", "--limit-modules=" + MODULES.replace(module, "java.base"))
                        .run(2))
                .contains("lacks the module " + module);
    }

    @Test
    void deniedNativeAccessIsNamed() throws IOException {
        List<String> flags = Files.readAllLines(Path.of(Program.JVM_ARGS.substring(1))).stream()
                .filter(line -> line.startsWith("-") && !line.startsWith("--enable-native-access"))
                .toList();

        assertThat(Program.plainJava(flags, "--illegal-native-access=deny", Service.class.getName(), file(""))
                        .run(2))
                .contains("--enable-native-access=ALL-UNNAMED")
                .doesNotContain("make room");
    }

    @Test
    void theResolverOfTheApplicationsOwnAeronDriverIsLeftToIt() throws IOException {
        try (DatagramSocket resolver = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            String address = "-Daeron.driver.resolver.interface=127.0.0.1:" + resolver.getLocalPort();

            assertThat(service("", address, "-Daeron.driver.resolver.name=own").run(0))
                    .contains(SERVED)
                    .doesNotContain("already in use");
        }
    }

    /** Spring Boot's launcher loads the jars of an application in this way. */
    @Test
    void aLoggingBridgeOutsideTheSystemClassPathIsUsed() throws IOException {
        Path services = Files.createDirectories(folder.resolve("bridge/META-INF/services"));
        Files.writeString(services.resolve(System.LoggerFinder.class.getName()), Bridge.class.getName());
        String launcher = Launcher.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .getPath();
        String nested = folder.resolve("bridge") + File.pathSeparator + System.getProperty("java.class.path");

        assertThat(Program.plainJava(Program.JVM_ARGS, "-cp", launcher, Launcher.class.getName(), nested, file(""))
                        .run(0))
                .contains("bridged: node 1 of test is closed", "bridged: metrics on");
    }

    @Test
    void aCommandThatThrowsAgainAfterARestartEndsTheRestarts() throws IOException {
        Path file = file("");
        PrintWriter err = new PrintWriter(new StringWriter());

        assertThat(ServiceProcess.execute(file, err, process -> {
                    var _ = start(process).submit(new byte[] {Fragile.POISON});
                }))
                .isOne();
        assertThat(ServiceProcess.execute(file, err, SurroundingsTest::start)).isEqualTo(2);
    }

    @Test
    void aSupervisorThatRestartsAnywayAddsOnlyTheRecordsOfEachStart() throws IOException {
        Path file = file("");
        for (int start = 0; start < 4; start++) {
            ServiceProcess.execute(file, new PrintWriter(new StringWriter()), process -> {
                var _ = start(process).submit(new byte[] {Fragile.POISON});
            });
        }

        try (Stream<Path> files = Files.walk(folder)) {
            List<Long> lengths = files.filter(path -> path.toString().matches(".*/life-\\d+/.*"))
                    .map(path -> path.toFile().length())
                    .toList();
            assertThat(lengths).hasSizeGreaterThan(4);
            assertThat(lengths).filteredOn(length -> length > 4096).hasSize(1);
        }
    }

    private String tls() {
        return new TestCertificates(folder, "test").member(1).hocon("require");
    }

    private Program service(String settings, String... flags) throws IOException {
        return Program.plainJava(
                Program.JVM_ARGS, "-XX:TieredStopAtLevel=1", flags, Service.class.getName(), file(settings));
    }

    private Path file(String settings) throws IOException {
        return Files.writeString(folder.resolve("node.conf"), """
            balsa.cluster { name = test, members = [{ id = 1, address = "127.0.0.1:%d" }] }
            balsa { node.id = 1, admin.port = 0, journal.directory = "%s" }
            %s
            """.formatted(
                        FreePorts.udp(1).getFirst(), folder.resolve("data"), settings));
    }

    private static RaftNode start(ServiceProcess process) {
        return process.start(Service.builder(process.config()));
    }

    private static final class Fragile implements StateMachine {
        static final byte POISON = 13;

        @Override
        public void apply(Command command, ResultWriter result) {
            if (command.buffer().getByte(command.offset()) == POISON) {
                throw new IllegalStateException("a bug");
            }
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {}
    }

    /** Starts a node, and calls each of its ports. */
    public static final class Service {
        public static void main(String[] args) throws ReflectiveOperationException {
            if (System.getProperty("providers") != null) {
                Security.insertProviderAt(new ForeignTls(), 1);
                Class<?> bouncyCastle = Class.forName("org.bouncycastle.jce.provider.BouncyCastleProvider");
                Security.insertProviderAt(
                        (Provider) bouncyCastle.getConstructor().newInstance(), 1);
            }
            ServiceProcess.run(args, process -> {
                BalsaConfig config = process.config();
                try (RaftNode node = process.start(builder(config));
                        AdminServer admin = AdminServer.open(node);
                        RaftClient client = RaftClient.builder(List.of(config.cluster()
                                        .initialMembers()
                                        .all()
                                        .getFirst()
                                        .address()))
                                .cluster("test")
                                .submitTimeout(Duration.ofMinutes(1))
                                .transport(() -> AeronClientTransport.open(config.section(AeronConfig.class)))
                                .start()) {
                    Outcome outcome = client.submit(new byte[1]).get();
                    IO.println("the command is " + (outcome instanceof Outcome.Applied ? "applied" : outcome));
                    IO.println(scrape(Credentials.load(config), Objects.requireNonNull(admin.address())));
                }
            });
        }

        static RaftNode.Builder builder(BalsaConfig config) {
            return RaftNode.builder(config)
                    .journal(ChronicleJournal::open)
                    .transport(AeronTransport::open)
                    .stateMachine(new Fragile());
        }

        private static String scrape(Credentials.View keys, InetSocketAddress address) throws IOException {
            try (Socket socket = keys.chain().isEmpty()
                    ? new Socket()
                    : keys.context().getSocketFactory().createSocket()) {
                if (socket instanceof SSLSocket tls) {
                    tls.setEnabledProtocols(new String[] {"TLSv1.3"});
                    tls.setEnabledCipherSuites(tls.getSupportedCipherSuites());
                }
                socket.connect(address);
                socket.getOutputStream().write("GET /metrics HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(UTF_8));
                return new String(socket.getInputStream().readNBytes(12), UTF_8);
            }
        }
    }

    /** Stands for a provider such as Conscrypt, whose contexts lack methods that Balsa calls. */
    private static final class ForeignTls extends Provider {
        private static final long serialVersionUID = 1;

        ForeignTls() {
            super("Foreign", "1", "not the JDK's TLS");
            put("SSLContext.TLS", Context.class.getName());
        }
    }

    /** Can be created, but not used. */
    public static final class Context extends SSLContextSpi {
        @Override
        protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random) {}

        @Override
        protected SSLSocketFactory engineGetSocketFactory() {
            throw new UnsupportedOperationException();
        }

        @Override
        protected SSLServerSocketFactory engineGetServerSocketFactory() {
            throw new UnsupportedOperationException();
        }

        @Override
        protected SSLEngine engineCreateSSLEngine() {
            throw new UnsupportedOperationException();
        }

        @Override
        protected SSLEngine engineCreateSSLEngine(String host, int port) {
            throw new UnsupportedOperationException();
        }

        @Override
        protected SSLSessionContext engineGetServerSessionContext() {
            throw new UnsupportedOperationException();
        }

        @Override
        protected SSLSessionContext engineGetClientSessionContext() {
            throw new UnsupportedOperationException();
        }
    }

    static final class Launcher {
        public static void main(String[] args) throws IOException, ReflectiveOperationException {
            List<URL> urls = new ArrayList<>();
            for (String entry : args[0].split(File.pathSeparator, -1)) {
                urls.add(Path.of(entry).toUri().toURL());
            }
            ClassLoader loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
            Thread.currentThread().setContextClassLoader(loader);
            loader.loadClass(Service.class.getName())
                    .getMethod("main", String[].class)
                    .invoke(null, (Object) new String[] {args[1]});
        }
    }

    public static final class Bridge extends System.LoggerFinder {
        @Override
        public System.Logger getLogger(String name, Module module) {
            return new Printer(name);
        }
    }

    private record Printer(String getName) implements System.Logger {
        @Override
        public boolean isLoggable(Level level) {
            return level.compareTo(Level.INFO) >= 0;
        }

        @Override
        public void log(Level level, @Nullable ResourceBundle bundle, String message, @Nullable Throwable thrown) {
            IO.println("bridged: " + message);
        }

        @Override
        public void log(Level level, @Nullable ResourceBundle bundle, String format, Object @Nullable ... values) {
            IO.println("bridged: " + (values == null ? format : MessageFormat.format(format, values)));
        }
    }
}
