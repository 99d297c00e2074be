package io.balsa.cli.doctor;

import io.balsa.api.Member;
import io.balsa.cli.client.ClientTls;
import io.balsa.cli.survey.RedisSettings;
import io.balsa.cli.survey.StoredHistory;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.membership.HistoryId;
import io.balsa.journal.JournalConfig;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.JournalException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs every check for the node of one file, on the machine that it is to run on. Nothing is changed. */
public final class Doctor {
    private final BalsaConfig config;

    private final ClientTls tls;
    private final @Nullable Supplier<ClientTransport> transports;

    public Doctor(BalsaConfig config) {
        this(config, ClientTls.OFF, null);
    }

    /**
     * @param tls how to connect to the running nodes
     * @param transports for asking the Raft port; null to leave that out
     */
    public Doctor(BalsaConfig config, ClientTls tls, @Nullable Supplier<ClientTransport> transports) {
        this.transports = transports;
        this.config = config;
        this.tls = tls;
    }

    /** @param findings hears each as soon as it is known */
    public void look(Consumer<Finding> findings) {
        OwnNode node = findProcess();
        Security security = new Security(config);
        Disk disk = new Disk(config);
        Sockets sockets = new Sockets(config, node.hasProcess());
        List<Supplier<Finding>> checks = new ArrayList<>(List.of(
                node::look,
                this::history,
                new SharedMemory(config, node.hasProcess())::look,
                disk::space,
                disk::syncs,
                sockets::buffers,
                () -> UdpOffload.look(config),
                sockets::peerPort));
        if (RedisSettings.of(config).isSet()) {
            checks.add(() -> node.state() == OwnNode.State.RUNS_WITHOUT_REDIS
                    ? Finding.ok("Redis port", "not checked")
                    : sockets.clientPort());
        }
        checks.addAll(List.of(
                sockets::adminPort,
                security::exposure,
                security::certificate,
                () -> Descriptors.look(config),
                () -> Processors.ofThisMachine().look(),
                () -> Clock.look(node.clocks(), node.clusterTimeAheadMs())));
        checks.forEach(check -> findings.accept(check.get()));
    }

    private Finding history() {
        String what = "history";
        try {
            StoredHistory stored =
                    StoredHistory.read(config.section(JournalConfig.class).directory());
            if (stored.stop().isStopped()) {
                return Finding.fail(
                        what,
                        "replaced by a recovery, so this member does not start",
                        stored.stop().reason());
            }
            if (!HistoryId.isNamed(stored.origin())) {
                return Finding.ok(what, "none found in the data directory");
            }
            return Finding.ok(what, HistoryId.isDrill(stored.origin()) ? "a drill" : "not stopped by a recovery");
        } catch (JournalException damage) {
            return Finding.fail(what, String.valueOf(damage.getMessage()), "run balsa journal verify");
        }
    }

    /** A host and an embedded node have only their Raft port. It is asked only if it is taken, because silence takes long. */
    private OwnNode findProcess() {
        OwnNode node = OwnNode.of(config, tls);
        boolean isAlone = config.cluster().initialMembers().all().size() == 1;
        if (transports != null && RedisSettings.of(config).isSet() && (node.hasProcess() || !isAlone)) {
            node = node.inCluster(config, transports);
        }
        return transports == null
                        || node.hasProcess()
                        || !isHere()
                        || new Sockets(config, false).peerPort().grade() != Finding.Grade.FAIL
                ? node
                : node.orAtRaftPort(config, transports);
    }

    /** What is wrong with the disk of a node that does not answer; empty for nothing, and where this is not the node's machine. */
    public String shortageOfDisk() {
        return isHere() ? new Disk(config).shortage() : "";
    }

    /** The same file may lie on every machine, each with a disk of its own. */
    private boolean isHere() {
        Member self = config.cluster().initialMembers().find(config.cluster().nodeId());
        if (self == null) {
            return false;
        }
        InetAddress address = Sockets.placeOf(self).getAddress();
        try {
            return address != null
                    && (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null);
        } catch (SocketException e) {
            return false;
        }
    }
}
