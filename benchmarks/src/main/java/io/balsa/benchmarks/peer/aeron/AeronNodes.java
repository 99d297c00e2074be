package io.balsa.benchmarks.peer.aeron;

import io.aeron.Aeron;
import io.aeron.cluster.client.AeronCluster;
import io.balsa.benchmarks.machine.Directories;
import io.balsa.benchmarks.peer.ClientDriver;
import io.balsa.benchmarks.peer.Cluster;
import io.balsa.benchmarks.peer.ManyClients;
import io.balsa.benchmarks.peer.Members;
import io.balsa.benchmarks.peer.Place;
import io.balsa.benchmarks.peer.Replies;
import io.balsa.benchmarks.peer.Session;
import io.balsa.benchmarks.peer.Spec;
import io.balsa.benchmarks.peer.Tape;
import io.balsa.benchmarks.peer.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;

/** Three nodes of Aeron Cluster. */
final class AeronNodes implements Cluster {
    private final Spec spec;
    private final Path drivers;
    private final AeronPorts ports;
    private final List<AeronNode> nodes = new ArrayList<>();
    private final List<Tape> tapes = new ArrayList<>();

    private AeronNodes(Spec spec) throws IOException {
        this.spec = spec;
        this.drivers = Directories.forDrivers(spec.directory());
        this.ports = new AeronPorts(Members.onLoopback(drivers));
    }

    static AeronNodes start(Spec spec) throws IOException {
        AeronNodes cluster = new AeronNodes(spec);
        try {
            AeronProperties.set(spec.settings());
            for (int id = 0; id < Spec.NODES; id++) {
                Tape tape = new Tape(spec.cost());
                cluster.tapes.add(tape);
                cluster.nodes.add(AeronNode.launch(id, spec, cluster.ports, tape));
            }
            Waiting.until("a leader", () -> cluster.nodes.stream().anyMatch(AeronNode::isLeader));
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    @Override
    public Session connect(Place place, Replies replies) {
        AeronMode mode = AeronMode.of(spec.mode());
        if (place == Place.REMOTE) {
            return AeronSession.remote(spec, ports, replies);
        }
        return AeronSession.embedded(mode, leader().driverDirectory(), replies);
    }

    private AeronNode leader() {
        return nodes.stream()
                .filter(AeronNode::isLeader)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("the leader is gone"));
    }

    /** Each session has its own ingress publication and egress port. All share one Aeron client, as Aeron recommends for a process. */
    @Override
    public void connectMany(int count, ManyClients many) {
        Aeron aeron = many.own(many.driver().connect());
        many.onEachPoll(aeron.conductorAgentInvoker()::invoke);
        // A message may be an eighth of a term.
        int termLength = Math.max(ClientDriver.TERM_LENGTH, 16 * BitUtil.findNextPositivePowerOfTwo(spec.payload()));
        int leader = nodes.indexOf(leader());
        AeronCluster.Context context = new AeronCluster.Context()
                .aeron(aeron)
                .ownsAeronClient(false)
                .messageTimeoutNs(TimeUnit.MINUTES.toNanos(1))
                .ingressChannel("aeron:udp?term-length=" + termLength + "|mtu="
                        + AeronMode.of(spec.mode()).mtu(spec.network()))
                .ingressEndpoints(leader + "=" + ports.address(leader, AeronPorts.Use.INGRESS))
                .egressChannel(ports.anyPortOfClient() + "|term-length=" + ClientDriver.TERM_LENGTH);
        List<SharedAeronSession> sessions = new ArrayList<>();
        for (int client = 0; client < count; client++) {
            sessions.add(many.add(replies -> new SharedAeronSession(context.clone(), replies)));
        }
        many.awaitConnected(() -> sessions.stream().allMatch(SharedAeronSession::isConnected));
    }

    @Override
    public long[] applied() {
        return tapes.stream().mapToLong(Tape::applied).toArray();
    }

    @Override
    public long[] hashes() {
        return tapes.stream().mapToLong(Tape::hash).toArray();
    }

    /** The counters of a node that has ended are no longer mapped. */
    @Override
    public long term() throws IOException {
        if (nodes.stream().anyMatch(AeronNode::hasEnded)) {
            throw new IOException("a node has ended by itself");
        }
        return nodes.stream().mapToLong(AeronNode::term).max().orElseThrow();
    }

    static String settings(Spec spec) {
        AeronMode mode = AeronMode.of(spec.mode());
        return "mode " + spec.mode() + ", fileSyncLevel " + (spec.fsync() ? 1 : 0) + ", log term-length 64m, mtu "
                + mode.mtu(spec.network()) + " of ingress and log, "
                + mode.usualMtu(spec.network())
                + " elsewhere, window 1m, socket buffers 2m, sparse terms, the log's flow control as by default"
                + (mode.isClientTurned() ? ", the client and its driver turned by the caller" : "")
                + (spec.settings().isEmpty() ? "" : ", " + spec.settings());
    }

    @Override
    public void close() throws IOException {
        CloseHelper.closeAll(nodes);
        Directories.delete(drivers);
    }
}
