package io.balsa.server.chaos;

import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeProcess;
import java.io.IOException;
import java.util.List;

/** What is done to a node or host, and undone. */
enum Fault {
    /** SIGKILL. */
    KILL,
    /** SIGSTOP. */
    STOP,
    /** SIGTERM, and a new start. */
    RESTART,
    /** SIGKILL of every process, so that only the disks have what was acknowledged. */
    KILL_ALL,
    /** It is cut off from the others. Clients still reach it. */
    ISOLATE,
    /** It receives, and cannot send. */
    MUTE,
    /** It sends, and cannot receive. */
    DEAFEN,
    /** SIGKILL, and its file system loses everything that was not synced. */
    POWER_CUT,
    /** The same for every process at once. */
    POWER_CUT_ALL;

    /** Whether a majority goes on meanwhile. */
    boolean sparesOthers() {
        return this != KILL_ALL && this != POWER_CUT_ALL;
    }

    boolean cutsPower() {
        return this == POWER_CUT || this == POWER_CUT_ALL;
    }

    void inject(LocalCluster cluster, NodeProcess node) throws IOException, InterruptedException {
        switch (this) {
            case KILL -> node.kill();
            case STOP -> node.stop();
            case RESTART -> {
                if (!node.terminate(Chaos.PATIENCE)) {
                    throw new IOException("process " + node.id() + " did not end on SIGTERM:\n" + node.logTail());
                }
            }
            case KILL_ALL -> {
                cluster.nodes().forEach(NodeProcess::destroy);
                for (NodeProcess each : cluster.nodes()) {
                    each.kill();
                }
            }
            case ISOLATE, MUTE, DEAFEN -> cluster.relays().cut(node.id(), this != DEAFEN, this != MUTE);
            case POWER_CUT -> cutPower(cluster, List.of(node));
            case POWER_CUT_ALL -> cutPower(cluster, cluster.nodes());
        }
    }

    /** The signal goes first, because no process outlives its disk in a power cut. The disks do not wait for the syncs that are in flight. */
    private static void cutPower(LocalCluster cluster, List<NodeProcess> nodes)
            throws IOException, InterruptedException {
        nodes.forEach(NodeProcess::destroy);
        for (NodeProcess node : nodes) {
            cluster.disk(node).cutPower();
        }
        for (NodeProcess node : nodes) {
            node.kill();
            cluster.disk(node).restorePower();
        }
    }

    void heal(LocalCluster cluster, NodeProcess node) throws IOException, InterruptedException {
        switch (this) {
            case KILL, RESTART, POWER_CUT -> node.start();
            case STOP -> node.resume();
            case KILL_ALL, POWER_CUT_ALL -> cluster.startAll();
            case ISOLATE, MUTE, DEAFEN -> cluster.relays().cut(node.id(), false, false);
        }
    }
}
