package io.balsa.server.cluster;

import io.balsa.cli.client.ClientTls;
import io.balsa.cli.process.FreePorts;
import io.balsa.cli.process.JavaCommand;
import io.balsa.cli.survey.NodeInfo;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Node processes that form one cluster on this machine, in temporary folders. {@link #close} ends the processes and deletes
 * the folders, and so does the end of this process, unless it is killed itself.
 */
public final class LocalCluster implements AutoCloseable {
    private static final String MAIN = "io.balsa.server.cli.BalsaCommand";
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");
    /** More than the buffers of a node's links take; a container's {@code /dev/shm} may have less. */
    private static final long DRIVER_BYTES_AT_MOST = 160L << 20;

    private final Path folder;
    private final Path driverFolder;
    private final List<NodeProcess> nodes = new ArrayList<>();
    private final List<Integer> adminPorts = new ArrayList<>();
    private final List<LoopDisk> disks = new ArrayList<>();
    private final Common common;
    private final Thread cleanUp = new Thread(this::endEarly, "local-cluster-clean-up");
    private volatile boolean keepsFolder;
    private volatile Runnable shutdownAction = () -> {};
    private boolean closed;
    /** Null for plain text. */
    private @Nullable LocalCertificates certificates;

    /** What all nodes have in common. @param relays between hosts; null for nodes */
    private record Common(
            String name,
            List<Integer> peerPorts,
            String settings,
            List<String> flags,
            @Nullable Relays relays) {
        /** With whom the cluster starts, in HOCON, for the file of one node. */
        String members(int self) {
            StringBuilder members = new StringBuilder();
            for (int member = 1; member <= peerPorts.size(); member++) {
                int port = relays == null || member == self ? peerPorts.get(member - 1) : relays.port(self, member);
                members.append("    { id = %d, address = \"127.0.0.1:%d\" }%n".formatted(member, port));
            }
            return members.toString();
        }
    }

    private LocalCluster(Path folder, Path driverFolder, Common common) {
        this.folder = folder;
        this.driverFolder = driverFolder;
        this.common = common;
    }

    /**
     * Writes the files of a cluster; starts nothing yet.
     *
     * @param name     of the cluster, and how its folders begin
     * @param size     number of nodes
     * @param settings HOCON that every node gets besides its own; may be empty
     * @param flags    for every node's java
     */
    public static LocalCluster create(String name, int size, String settings, List<String> flags) throws IOException {
        return create(name, size, settings, flags, false);
    }

    /** The same. A secure cluster requires TLS, with a new authority in its folder. */
    public static LocalCluster create(String name, int size, String settings, List<String> flags, boolean isSecure)
            throws IOException {
        return create(new Common(name, FreePorts.udp(size), settings, flags, null), isSecure);
    }

    /** The same for processes of {@code balsa host}, which reach each other through {@link #relays}. */
    public static LocalCluster ofHosts(String name, int size, String settings, List<String> flags) throws IOException {
        List<Integer> peerPorts = FreePorts.udp(size);
        return create(new Common(name, peerPorts, settings, flags, new Relays(peerPorts)), false);
    }

    private static LocalCluster create(Common common, boolean isSecure) throws IOException {
        String name = common.name();
        int size = common.peerPorts().size();
        Path folder = Files.createTempDirectory(name + "-");
        boolean shared = Files.isWritable(SHARED_MEMORY)
                && SHARED_MEMORY.toFile().getUsableSpace() >= size * DRIVER_BYTES_AT_MOST;
        Path driverFolder = shared ? Files.createTempDirectory(SHARED_MEMORY, name + "-") : folder.resolve("driver");

        LocalCluster cluster = new LocalCluster(folder, driverFolder, common);
        Runtime.getRuntime().addShutdownHook(cluster.cleanUp);
        if (isSecure) {
            cluster.certificates = new LocalCertificates(folder.resolve("certs"), name);
        }
        for (int redisPort : FreePorts.tcp(size)) {
            cluster.add(redisPort, "", common.flags());
        }
        return cluster;
    }

    /** Writes the file of one more node, which waits until somebody makes it a member. @return where the others reach it */
    public String addNode() throws IOException {
        return addNode(common.flags());
    }

    /** The same, with other flags for its java. */
    public String addNode(List<String> flags) throws IOException {
        String address = "127.0.0.1:" + FreePorts.udp(1).getFirst();
        add(FreePorts.tcp(1).getFirst(), "balsa.node.address = \"" + address + "\"\n", flags);
        return address;
    }

    private void add(int redisPort, String own, List<String> flags) throws IOException {
        int id = nodes.size() + 1;
        adminPorts.add(FreePorts.tcp(1).getFirst());
        Path file = folder.resolve("node" + id + ".conf");
        String security = certificates == null ? "" : certificates.addMember(id);
        Files.writeString(file, file(id, redisPort) + own + security + common.settings() + "\n");
        List<String> command =
                JavaCommand.of(MAIN, flags, List.of(isOfHosts() ? "host" : "node", "--config", file.toString()));
        ClientTls tls = certificates == null ? ClientTls.OFF : certificates.tls();
        nodes.add(new NodeProcess(id, redisPort, command, folder.resolve("node" + id + ".log"), tls));
    }

    /** The options with which redis-cli and curl present an operator's certificate; empty unless the cluster is secure. */
    public String certificateOptions() {
        return certificates == null ? "" : certificates.options();
    }

    /** Where everything but the media drivers' buffers lies. */
    public Path folder() {
        return folder;
    }

    /**
     * The end of this cluster leaves {@link #folder} as it is, with all that the nodes wrote.
     *
     * @return whether it does: not when the cluster has ended already
     */
    public synchronized boolean keepFolder() {
        if (!closed) {
            keepsFolder = true;
        }
        return keepsFolder;
    }

    /** The command that shows what happened, once the nodes have ended and unless the folder was deleted. */
    public String watch() {
        return "./balsa visualize "
                + nodes.stream().map(node -> directory(node).toString()).collect(Collectors.joining(" "));
    }

    public boolean isOfHosts() {
        return common.relays() != null;
    }

    /** Of a cluster of hosts. */
    public Relays relays() {
        return Objects.requireNonNull(common.relays());
    }

    /** What a host says of itself; null when it does not answer. */
    public @Nullable HostInfo hostInfo(NodeProcess host) {
        return host.isRunning() ? HostInfo.ask(metrics(host.id())) : null;
    }

    /** The data directory of a node. */
    public Path directory(NodeProcess node) {
        return folder.resolve("node" + node.id());
    }

    /** Makes each node's data directory a file system of its own. Call it before the first start. */
    public synchronized void mountDisks(String fileSystem) throws IOException {
        for (NodeProcess node : nodes) {
            disks.add(LoopDisk.create(directory(node), fileSystem));
        }
    }

    public boolean hasDisks() {
        return !disks.isEmpty();
    }

    /** After {@link #mountDisks}. */
    public LoopDisk disk(NodeProcess node) {
        return disks.get(node.id() - 1);
    }

    public List<NodeProcess> nodes() {
        return nodes;
    }

    /** As {@code balsa.cluster.name} has it. */
    public String name() {
        return common.name();
    }

    /** Where members and clients of the engine reach the nodes with which the cluster starts. */
    public List<String> peerAddresses() {
        return common.peerPorts().stream().map(port -> "127.0.0.1:" + port).toList();
    }

    /** Where a node tells its numbers. */
    public URI metrics(int id) {
        return URI.create(
                (certificates == null ? "http" : "https") + "://127.0.0.1:" + adminPorts.get(id - 1) + "/metrics");
    }

    public NodeProcess node(int id) {
        return nodes.get(id - 1);
    }

    public void startAll() throws IOException {
        for (NodeProcess node : nodes) {
            node.start();
        }
    }

    /** The node that leads in the highest term, as far as the nodes say; null when none does. */
    public @Nullable NodeProcess leader() {
        NodeProcess leader = null;
        long term = -1;
        for (NodeProcess node : nodes) {
            NodeInfo info = node.info();
            if (info != null && info.isLeader() && info.term() > term) {
                leader = node;
                term = info.term();
            }
        }
        return leader;
    }

    /** Waits until there is a leader that every node follows. */
    public NodeProcess awaitLeader(Duration patience) throws IOException {
        await("a leader that all nodes follow", patience, () -> {
            NodeProcess leader = leader();
            return leader != null
                    && nodes.stream().map(NodeProcess::info).allMatch(i -> i != null && i.leaderId() == leader.id());
        });
        NodeProcess leader = leader();
        return leader != null ? leader : awaitLeader(patience);
    }

    /** Waits until all nodes have applied the same commands; the hash of the state that they then have in common. */
    public String awaitEqualState(Duration patience) throws IOException {
        String[] hash = new String[1];
        await("the same applied index and state hash on all nodes", patience, () -> {
            List<@Nullable NodeInfo> infos =
                    nodes.stream().<@Nullable NodeInfo>map(NodeProcess::info).toList();
            NodeInfo first = infos.getFirst();
            boolean equal = first != null && infos.stream().allMatch(info -> info != null && agree(first, info));
            if (equal && first != null) {
                hash[0] = first.stateHash();
            }
            return equal;
        });
        return hash[0];
    }

    private static boolean agree(NodeInfo a, NodeInfo b) {
        return a.appliedIndex() == b.appliedIndex()
                && b.appliedIndex() == b.lastIndex()
                && a.stateHash().equals(b.stateHash());
    }

    /**
     * Waits for something that depends on all nodes.
     *
     * @throws IOException when it does not come true in time, or a node ends by itself; the message has the end of the logs
     */
    public void await(String what, Duration patience, BooleanSupplier condition) throws IOException {
        long deadlineNs = System.nanoTime() + patience.toNanos();
        while (!condition.getAsBoolean()) {
            for (NodeProcess node : nodes) {
                if (node.hasDied()) {
                    throw new IOException("node " + node.id() + " exited unexpectedly while waiting for " + what + ":\n"
                            + node.logTail());
                }
            }
            if (System.nanoTime() - deadlineNs > 0) {
                throw new IOException(
                        "timed out after " + patience.toSeconds() + " s waiting for " + what + describe());
            }
            LockSupport.parkNanos(POLL_NS);
        }
    }

    private String describe() {
        StringBuilder text = new StringBuilder();
        for (NodeProcess node : nodes) {
            Object info = isOfHosts() ? hostInfo(node) : node.info();
            text.append("\nnode ").append(node.id()).append(": ");
            text.append(info == null ? "does not answer (it is paused, or its JVM is still starting)" : info)
                    .append('\n');
            text.append(node.logTail());
        }
        return text.toString();
    }

    @Override
    public void close() {
        endAndDelete();
        try {
            Runtime.getRuntime().removeShutdownHook(cleanUp);
        } catch (IllegalStateException e) {
            // This process is ending already, and the hook has run or will.
            return;
        }
    }

    /** Sets what runs before the nodes are killed, if this process is told to end while the cluster is open. */
    public void onShutdown(Runnable action) {
        shutdownAction = action;
    }

    /** The end of this process came first, by Ctrl-C for instance: say that nothing is left behind. */
    private void endEarly() {
        shutdownAction.run();
        if (endAndDelete()) {
            System.out.println(keepsFolder ? "cluster ended" : "cluster ended, journals deleted");
        }
    }

    /** @return whether everything is gone */
    private synchronized boolean endAndDelete() {
        if (closed) {
            return true;
        }
        closed = true;
        for (NodeProcess node : nodes) {
            try {
                node.kill();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        if (isOfHosts()) {
            relays().close();
        }
        disks.forEach(this::unmount);
        return delete(driverFolder) & (keepsFolder || delete(folder));
    }

    private void unmount(LoopDisk disk) {
        try (disk) {
            if (keepsFolder) {
                disk.replaceByCopy();
            }
        } catch (IOException e) {
            System.err.println("balsa: " + e.getMessage());
        }
    }

    private static boolean delete(Path folder) {
        if (!Files.exists(folder)) {
            return true;
        }
        try (Stream<Path> paths = Files.walk(folder)) {
            for (Path path : paths.sorted((a, b) -> b.compareTo(a)).toList()) {
                Files.deleteIfExists(path);
            }
            return true;
        } catch (IOException | UncheckedIOException e) {
            System.err.println("balsa: could not delete " + folder + ": " + e.getMessage());
            return false;
        }
    }

    private String file(int id, int redisPort) {
        return """
            balsa.cluster {
              name = "%s"
              members = [
            %s  ]
            }
            balsa.node.id = %d
            balsa.journal.directory = "%s"
            balsa.transport.driver.directory = "%s"
            %s
            balsa.admin.port = %d
            """.formatted(
                        common.name(),
                        common.members(id),
                        id,
                        folder.resolve("node" + id),
                        driverFolder.resolve("node" + id),
                        isOfHosts() ? "" : "balsa.server.port = " + redisPort,
                        adminPorts.get(id - 1));
    }
}
