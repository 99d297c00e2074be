package io.balsa.harness;

import io.balsa.RaftClient;
import io.balsa.api.Identity;
import io.balsa.cli.cert.CertificateFiles;
import io.balsa.internal.security.CertificateName;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * A cluster whose members run a main class of the test, on the files and ports of a {@link LocalCluster}. The first argument of that class is
 * the member's configuration file. The processes are killed and the files deleted when the test ends.
 */
public final class ProgramCluster {
    private final LocalCluster files;
    private final boolean isSecure;
    private final Map<Integer, Program> nodes = new TreeMap<>();

    /** Starts nothing yet. @param settings HOCON for every member */
    public ProgramCluster(String name, int size, String settings) throws IOException {
        this(name, size, settings, false);
    }

    /** The same. A secure cluster requires TLS, and its clients have an operator's certificate. */
    public ProgramCluster(String name, int size, String settings, boolean isSecure) throws IOException {
        files = CleanUp.later(LocalCluster.create(name, size, settings, List.of(), isSecure));
        this.isSecure = isSecure;
    }

    public ProgramCluster startAll(List<String> flags, Class<?> main, Object... arguments) {
        files.nodes().forEach(node -> start(node.id(), flags, main, arguments));
        return this;
    }

    /** Starts a member, after stopping its previous program as an upgrade does. */
    public Program start(int id, List<String> flags, Class<?> main, Object... arguments) {
        if (nodes.containsKey(id)) {
            node(id).close();
        }
        Program node = Program.java(flags, main, file(id), arguments).env("BALSA_LOG_LEVEL", "INFO");
        CleanUp.later(node::kill);
        nodes.put(id, node);
        return node.started();
    }

    /** As {@link LocalCluster#addNode()}. */
    public String addNode() throws IOException {
        return files.addNode();
    }

    public Program node(int id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    public Path file(int id) {
        return files.folder().resolve("node" + id + ".conf");
    }

    public RaftClient.Builder client() {
        RaftClient.Builder builder = RaftClient.builder(files.peerAddresses()).cluster(files.name());
        if (!isSecure) {
            return builder.transport(AeronClientTransport::open);
        }
        Path directory = files.folder().resolve("certs");
        CertificateName admin = new CertificateName.Client(files.name(), new Identity("admin", Identity.Role.OPERATE));
        AeronConfig config = AeronConfig.of(new CertificateFiles(directory, directory).settings(admin, "require"));
        return builder.transport(() -> AeronClientTransport.open(config));
    }
}
