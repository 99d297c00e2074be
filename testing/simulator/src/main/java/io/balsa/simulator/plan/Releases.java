package io.balsa.simulator.plan;

import io.balsa.config.RaftConfig;
import io.balsa.internal.wire.Envelope;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.NodeOptions;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.check.OperatorRecord;
import io.balsa.simulator.frame.WireVersions;
import io.balsa.spi.Recovered;
import java.time.Duration;
import org.agrona.collections.IntHashSet;

/**
 * Which nodes run an earlier release ({@link Parameter#FIRST_VERSION}). Such a node runs the present code, but names that version in a new log
 * and never raises it. Its frames name that version too, or the oldest that a live member may have.
 */
final class Releases implements NodeObserver {
    private static final long NEVER_NS = Duration.ofDays(1).toNanos();

    private final IntHashSet old = new IntHashSet();
    private final int firstVersion;
    private final long upgradeWaitNs;

    /** Before the first step. All nodes that are there begin with the earlier release, if the plan has one. */
    Releases(OperatorRecord record, Parameters plan) {
        firstVersion = plan.get(Parameter.FIRST_VERSION);
        upgradeWaitNs = plan.upgradeWaitNs();
        if (firstVersion == 0) {
            return;
        }
        Simulation simulation = record.simulation();
        simulation.nodes().forEach(node -> old.add(node.id()));
        record.onOldReleases();
        simulation.observe(this);
        simulation.network().rewriteWith(message -> {
            // An earlier release does not see that a reader accepts pages that end inside an index.
            if (old.contains(message.from())
                    || (old.contains(message.to()) && WireVersions.isFeedRequest(message.frame()))) {
                WireVersions.rewrite(message.frame(), Math.max(Envelope.OLDEST_VERSION, firstVersion));
            }
        });
    }

    boolean isOld(int node) {
        return old.contains(node);
    }

    /** While the node is down. @return false if the plan has no earlier release */
    boolean install(int node, boolean isOld) {
        if (isOld && firstVersion != 0) {
            old.add(node);
        } else {
            old.remove(node);
        }
        return firstVersion != 0;
    }

    NodeOptions optionsOf(int node, NodeOptions usual) {
        if (firstVersion == 0) {
            return usual;
        }
        RaftConfig.Changes changes = usual.raft().changes().upgradeWaitNs(isOld(node) ? NEVER_NS : upgradeWaitNs);
        return usual.raft(usual.raft().toBuilder().changes(changes).build());
    }

    @Override
    public void onStart(Node node, Recovered recovered) {
        if (isOld(node.id())) {
            node.imitateVersion(firstVersion);
        }
    }
}
