package io.balsa.server.chaos;

import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeProcess;
import java.io.IOException;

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
    DEAFEN;

    /** Whether a majority goes on meanwhile. */
    boolean sparesOthers() {
        return this != KILL_ALL;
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
        }
    }

    void heal(LocalCluster cluster, NodeProcess node) throws IOException, InterruptedException {
        switch (this) {
            case KILL, RESTART -> node.start();
            case STOP -> node.resume();
            case KILL_ALL -> cluster.startAll();
            case ISOLATE, MUTE, DEAFEN -> cluster.relays().cut(node.id(), false, false);
        }
    }
}
