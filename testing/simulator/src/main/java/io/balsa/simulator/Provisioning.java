package io.balsa.simulator;

import io.balsa.api.Membership;
import io.balsa.internal.runtime.StandbyLag;
import io.balsa.simulator.machine.OfflineRecovery;
import io.balsa.simulator.machine.OfflineRestore;
import io.balsa.simulator.machine.SimHistory;
import io.balsa.spi.NodeIdentity;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What an operator does to files and directories outside of the protocol. It can give one simulation several clusters of one name, so the
 * states of nodes are no longer compared by their indexes.
 *
 * @hidden Internal, not part of the API.
 */
public final class Provisioning {
    private final Simulation simulation;
    private final LongSupplier wallMs;

    /** @param wallMs the operator's clock, from which the terms of a restored cluster follow */
    public Provisioning(Simulation simulation, LongSupplier wallMs) {
        this.simulation = simulation;
        this.wallMs = wallMs;
        simulation.stateHashes().ignore();
        simulation.resultHashes().ignore();
    }

    /** Writes the members into a node's configuration file, for its next start. Adds a machine that is down where there is none of that id. */
    public Node editFile(int id, Membership members) {
        Node node = simulation.has(id) ? simulation.node(id) : simulation.add(id, members);
        node.initialMembers(members);
        simulation.note(
                "the file of node %d names %d members", id, members.all().size());
        return node;
    }

    /** As {@code balsa backup}: the newest snapshot of a node, which must have one. */
    public Backup backup(Node node) {
        return new Backup(OfflineRestore.ofNewest(node.host().store, node.host().snapshots));
    }

    /** A copy of a node's data directory, for {@code balsa restore --to-index} with an index that the node has applied. */
    public Backup copyDirectory(Node node, long index) {
        return new Backup(OfflineRestore.ofLog(node.host().store, node.host().snapshots, index));
    }

    /** How many sessions are open in the state of a node, which must be up. */
    public int openSessions(Node node) {
        return Objects.requireNonNull(node.host().process()).loop().service().sessions();
    }

    /** For {@code balsa recover} on a stopped node, or on the host of a catalogue's replica. */
    public static OfflineRecovery recoveryOf(Node node) {
        Simulation group = node.host().simulation;
        NodeIdentity identity = new NodeIdentity(group.options().cluster(), group.groupId(), node.id());
        return new OfflineRecovery(
                node.host().hardware, identity, node.options().journal());
    }

    /** Makes a node that has just started measure its lag as a learner, as every real node does. */
    public static void measureStandbyLag(Node node) {
        node.host().standbyLag =
                Objects.requireNonNull(node.host().process()).loop().measureStandbyLag();
    }

    /** Null if the node's present process does not measure it. */
    public static @Nullable StandbyLag standbyLagOf(Node node) {
        return node.host().standbyLag;
    }

    /** What the process that made a call was told after recoveries. Empty for that of a node. */
    public static List<LossNotice> lossesToldTo(Operation call) {
        return call.process instanceof RemoteProcess process ? process.losses : List.of();
    }

    /** A key for the process that made a call. */
    public static Object processOf(Operation call) {
        return call.process;
    }

    /** The states of a new history are compared with those of its parent up to that index, and then among its own nodes. */
    public static void forkStates(Simulation simulation, SimHistory parent, SimHistory child, long sharedIndex) {
        simulation.forkStateHashes(parent, child, sharedIndex);
    }

    /** As {@code balsa restore}, after the node was killed and its directory deleted. */
    public void restore(Node node, Backup backup) {
        node.wipe();
        simulation.note("node %d is restored from the backup of index %d", node.id(), backup.content.index());
        node.host().restore(backup.content, wallMs);
    }

    /**
     * A snapshot, or a log up to a point, outside of any data directory.
     *
     * @hidden Internal, not part of the API.
     */
    public static final class Backup {
        private final OfflineRestore content;

        private Backup(OfflineRestore content) {
            this.content = content;
        }
    }
}
