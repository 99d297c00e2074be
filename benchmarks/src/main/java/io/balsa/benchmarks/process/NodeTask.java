package io.balsa.benchmarks.process;

import io.balsa.benchmarks.command.Peers;
import io.balsa.benchmarks.peer.Cost;
import io.balsa.benchmarks.peer.DistributedPeer;
import io.balsa.benchmarks.peer.Members;
import io.balsa.benchmarks.peer.Network;
import io.balsa.benchmarks.peer.Spec;
import io.balsa.benchmarks.peer.balsa.OutputsPeer;
import java.nio.file.Path;

/**
 * What a process that runs one node is told, in a file.
 *
 * @param peer      its name
 * @param mode      and so on: as in {@link Spec}
 * @param node      its number, from 0
 */
record NodeTask(
        String peer,
        String mode,
        boolean fsync,
        int payload,
        String directory,
        String settings,
        long stateBytes,
        int accounts,
        boolean hasNames,
        Network network,
        Cost cost,
        Members members,
        int node) {
    static NodeTask of(DistributedPeer peer, Spec spec, Ground ground, int node) {
        return of(peer, spec, ground.directory(node), ground.members(), node);
    }

    static NodeTask of(DistributedPeer peer, Spec spec, Path directory, Members members, int node) {
        return new NodeTask(
                peer.name(),
                spec.mode(),
                spec.fsync(),
                spec.payload(),
                directory.toString(),
                spec.settings(),
                spec.stateBytes(),
                spec.accounts(),
                spec.hasNames(),
                spec.network(),
                spec.cost(),
                members,
                node);
    }

    Spec spec() {
        return new Spec(
                mode, fsync, payload, Path.of(directory), settings, stateBytes, accounts, hasNames, network, cost);
    }

    DistributedPeer distributedPeer() {
        // Only rows use that one, so it is no choice of --peer.
        OutputsPeer outputs = new OutputsPeer();
        return peer.equals(outputs.name()) ? outputs : ProcessCluster.distributed(Peers.of(peer));
    }
}
