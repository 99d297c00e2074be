package io.balsa.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.RaftClient;
import io.balsa.RaftHost;
import io.balsa.RaftHostClient;
import io.balsa.RaftNode;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.harness.Program;
import io.balsa.journal.ChronicleJournal;
import io.balsa.journal.chronicle.DirectoryLock;
import io.balsa.server.embedded.StaticInitializerTest.Sum;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronTransport;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.lang.reflect.Field;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TimeZone;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An application server loads each deployment with a class loader of its own, and discards it after the deployment has stopped. */
@Tag("thorough")
class SecondDeploymentTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"node", "host"})
    void aSecondDeploymentIsRefusedAndTheFirstKeepsItsLock(String kind) throws Exception {
        try (URLClassLoader second = newLoader();
                AutoCloseable _ = new Deployment(kind, directory, freePort()).call()) {
            assertThatThrownBy(() -> deploy(second, kind, directory, freePort()))
                    .hasMessageContaining("is in use, by a running node or another process");

            assertThat(Program.java(LockProbe.class, directory).run()).contains("held: true");
        }
        assertThat(DirectoryLock.isHeld(directory)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"node", "host"})
    void aClosedDeploymentLeavesNothingBehind(String kind) throws IOException {
        assertThat(Program.java(List.of("-XX:SoftRefLRUPolicyMSPerMB=0"), Server.class, kind, directory, freePort())
                        .run())
                .contains("nothing is left");
    }

    private static int freePort() throws IOException {
        return FreePorts.udp(1).getFirst();
    }

    static URLClassLoader newLoader() throws IOException {
        List<URL> jars = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            jars.add(Path.of(entry).toUri().toURL());
        }
        return new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    static AutoCloseable deploy(ClassLoader loader, String kind, Path directory, int port) throws Exception {
        Callable<?> deployment = (Callable<?>) loader.loadClass(Deployment.class.getName())
                .getConstructor(String.class, Path.class, int.class)
                .newInstance(kind, directory, port);
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            return (AutoCloseable) deployment.call();
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    /** Starts a node or host, and uses it directly and through a client. */
    public record Deployment(String kind, Path directory, int port) implements Callable<AutoCloseable> {
        @Override
        public AutoCloseable call() throws Exception {
            BalsaConfig config = BalsaConfig.parse("""
                balsa.cluster { name = deployed, members = [{ id = 1, address = "127.0.0.1:%d" }] }
                balsa.node.id = 1
                balsa.journal { directory = "%s", reserve-size = 4MiB, durability = page-cache }
                balsa.limits.submit-timeout = 1m
                balsa.raft.bootstrap-wait = 0s
                """.formatted(port, directory), "test");
            RaftClient.Builder remote = RaftClient.builder(List.of("127.0.0.1:" + port))
                    .cluster("deployed")
                    .submitTimeout(TIMEOUT)
                    .transport(AeronClientTransport::open);
            return kind.equals("node") ? startNode(config, remote) : startHost(config, remote);
        }

        private static RaftNode startNode(BalsaConfig config, RaftClient.Builder remote) throws Exception {
            RaftNode node = RaftNode.builder(config)
                    .journal(ChronicleJournal::open)
                    .transport(AeronTransport::open)
                    .stateMachine(new Sum())
                    .start();
            try (RaftClient client = remote.start()) {
                StaticInitializerTest.useEveryForm(node);
                StaticInitializerTest.useEveryForm(client);
                node.takeSnapshot(TIMEOUT).get();
            }
            return node;
        }

        private static RaftHost startHost(BalsaConfig config, RaftClient.Builder remote) throws Exception {
            RaftHost host = RaftHost.builder(config)
                    .journal(ChronicleJournal::open)
                    .transport(AeronTransport::open)
                    .stateMachines(_ -> new Sum())
                    .start();
            try (RaftHostClient client = RaftHostClient.start(remote)) {
                host.createGroup("g", "sum").get();
                StaticInitializerTest.useEveryForm(host.node("g").get());
                StaticInitializerTest.useEveryForm(client.group("g").get());
                host.takeSnapshots(TIMEOUT).get();
            }
            return host;
        }
    }

    static final class LockProbe {
        public static void main(String[] args) throws IOException {
            System.out.println("held: " + DirectoryLock.isHeld(Path.of(args[0])));
        }
    }

    /** Deploys and stops an application, and waits until the JVM has nothing that it did not have before. */
    static final class Server {
        public static void main(String[] args) throws Exception {
            TimeZone.getDefault(); // sets a property
            Set<String> before = inventory(args[1]);
            FutureTask<WeakReference<ClassLoader>> run = new FutureTask<>(() -> {
                try (URLClassLoader loader = newLoader()) {
                    // Twice, because the second start has to undo the first end.
                    for (String name : List.of("first", "second")) {
                        deploy(loader, args[0], Path.of(args[1], name), Integer.parseInt(args[2]))
                                .close();
                    }
                    return new WeakReference<>(loader);
                }
            });
            // Chronicle keeps thread locals in the thread that starts a node.
            Thread.ofPlatform().start(run).join();
            WeakReference<ClassLoader> loader = run.get();
            Awaitility.await()
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(500))
                    .atMost(TIMEOUT)
                    .untilAsserted(() -> {
                        System.gc();
                        assertThat(inventory(args[1])).isSubsetOf(before);
                        assertThat(loader.get()).isNull();
                    });
            System.out.println("nothing is left");
        }

        private static Set<String> inventory(String directory) throws Exception {
            Set<String> all = new TreeSet<>();
            Thread.getAllStackTraces().keySet().stream()
                    .map(Thread::getName)
                    .filter(name -> !name.startsWith("ForkJoinPool") && !name.startsWith("VirtualThread-"))
                    .forEach(name -> all.add("thread " + name));
            System.getProperties().keySet().forEach(key -> all.add("property " + key));
            ManagementFactory.getPlatformMBeanServer().queryNames(null, null).forEach(name -> all.add("bean " + name));
            Field hooks = Class.forName("java.lang.ApplicationShutdownHooks").getDeclaredField("hooks");
            hooks.setAccessible(true);
            ((Map<?, ?>) hooks.get(null))
                    .keySet()
                    .forEach(hook -> all.add("hook " + hook.getClass().getName()));
            try (Stream<String> maps = Files.lines(Path.of("/proc/self/maps"))) {
                maps.filter(line -> line.contains(directory)).forEach(line -> all.add("mapping " + line));
            }
            return all;
        }
    }
}
