package io.balsa.internal.runtime;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.MessageListener;
import io.balsa.api.NodeStatus;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.client.Completer;
import io.balsa.internal.client.Completions;
import io.balsa.internal.client.MessageThread;
import io.balsa.internal.eventloop.SingleLoopShard;
import io.balsa.spi.WarmUpAwareLogger;
import java.lang.System.Logger.Level;
import org.jspecify.annotations.Nullable;

/** Starts the threads of a {@code RaftNode}: one replica with its own journal and transport. */
public final class NodeThreads {
    static final System.Logger LOG = new WarmUpAwareLogger(NodeThreads.class.getName());
    private static final System.Logger ADVICE = new WarmUpAwareLogger("io.balsa.RaftNode");

    private NodeThreads() {}

    /**
     * @param listener that of the setup
     * @param heard takes the messages of the state machine to the session of this node
     */
    public static NodeHandle start(
            BalsaConfig config,
            ReplicaAssembly setup,
            ListenerThread listener,
            @Nullable MessageListener heard,
            boolean isOrdered) {
        String name = RoleLog.nameOf(setup.identity);
        long closeTimeoutNs = setup.limits.closeTimeoutNs();
        NodeLoop loop = setup.assemble();
        loop.measureStandbyLag();
        Completions completions = loop.pendingCalls().completions();
        SingleLoopShard shard = new SingleLoopShard(
                ShardThreads.threadName(config),
                loop,
                setup.clocks.monotonic(),
                closeTimeoutNs,
                setup.raft.heartbeatIntervalNs());
        ShardWatchdog.Turn turn = new ShardWatchdog.Turn(null, shard.thread(), loop);
        ShardThreads threads = new ShardThreads(LOG, name, config, shard, setup.journal, listener, () -> turn);
        Completer completer = new Completer(completions, setup.limits.backlogs().maxCompleterThreads());
        NodeHandle handle = new NodeHandle(setup.identity, loop, threads.runner(), completer, closeTimeoutNs);
        handle.watchdog = threads.watchdog();
        loop.parts.stages.latencies().observe(config, setup.journal, setup.clocks.monotonic(), false);
        listener.onOutOfMemory(completions::ranOutOfMemory);
        logStart(setup, loop);
        StateLog.attach(loop, name, Level.INFO);

        completer.keepThread("balsa-completer-" + setup.identity.nodeId());
        if (isOrdered) {
            loop.deliverInOrder(heard);
        }
        MessageThread messages = heard == null || isOrdered ? null : startMessages(config, loop, heard);
        threads.start(setup.clocks.alarm(), failure -> {
            if (messages != null) {
                messages.end();
            }
            handle.onEnded(failure);
        });
        return handle;
    }

    private static MessageThread startMessages(BalsaConfig config, NodeLoop loop, MessageListener heard) {
        MessageThread thread = new MessageThread(
                heard,
                config.sessions().messages().queueBytes(),
                loop.pendingCalls().completions()::ranOutOfMemory);
        loop.deliverTo(thread);
        thread.start("balsa-messages-" + config.cluster().nodeId());
        return thread;
    }

    private static void logStart(ReplicaAssembly setup, NodeLoop loop) {
        compareMembers(setup.initialMembers, loop, setup.identity.nodeId());
        NodeStatus status = loop.status();
        LOG.log(
                Level.INFO,
                "{0} starts in term {1} with entries up to {2}, durability {3}",
                RoleLog.nameOf(setup.identity),
                Long.toString(status.term()),
                Long.toString(status.lastIndex()),
                status.durability());
    }

    /** The file is right about members until they were changed through the cluster, and always about where this node listens. */
    private static void compareMembers(Membership file, NodeLoop loop, int nodeId) {
        Membership inForce = loop.raft().membership();
        Member known = inForce.find(nodeId);
        Member self = file.find(nodeId);
        if (!loop.raft().members().haveChanged() && !inForce.equals(file)) {
            ADVICE.log(
                    Level.WARNING,
                    "balsa.cluster.members is out of date: the journal of node {0} has {1}, the file {2}",
                    nodeId,
                    inForce,
                    file);
        } else if (loop.raft().members().isRelocated()) {
            ADVICE.log(
                    Level.WARNING,
                    "the cluster has moved: node {0} takes the addresses in balsa.cluster.members instead of those in"
                        + " its journal, and connects to {1}. The next leader writes them to the log. If none is"
                        + " elected, check that the file of each node lists every member at its new address, and give"
                        + " members that have not moved a new address too (another port is enough)",
                    nodeId,
                    inForce.all().stream()
                            .map(member -> member.id() + "=" + member.address())
                            .toList());
        } else if (known != null && self != null && !known.address().equals(self.address())) {
            ADVICE.log(
                    Level.WARNING,
                    "node {0} listens at {1}, but the other members expect it at {2}: correct its file, or move"
                            + " the member with changeMembers (balsa member add). If a majority has moved, list every"
                            + " member at its new address in balsa.cluster.members of each node, and restart them",
                    nodeId,
                    self.address(),
                    known.address());
        }
    }
}
