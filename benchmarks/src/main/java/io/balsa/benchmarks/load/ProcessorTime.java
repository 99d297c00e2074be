package io.balsa.benchmarks.load;

import io.balsa.benchmarks.peer.NodeWork;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import org.jspecify.annotations.Nullable;

/**
 * The processor time of one command in each process, in microseconds. The times of the nodes are null if the leader changed meanwhile.
 *
 * @param followerUs the mean of the followers that applied commands
 */
public record ProcessorTime(
        @Nullable Double leaderUs, @Nullable Double followerUs, double clientUs) {
    private static final double NS_PER_US = 1000;

    /**
     * A node's time is divided by the commands that it applied itself, so that a follower does not look cheap by falling behind.
     *
     * @param reads how many of the commands were reads, which count for every node
     * @return null if the nodes share the client's process, or nothing was sent
     */
    static @Nullable ProcessorTime between(
            List<NodeWork> before, List<NodeWork> after, long clientNs, long commands, long reads) {
        if (before.isEmpty() || commands == 0) {
            return null;
        }
        List<Double> leaders = new ArrayList<>();
        List<Double> followers = new ArrayList<>();
        boolean haveRolesChanged = false;
        for (int node = 0; node < before.size(); node++) {
            NodeWork first = before.get(node);
            NodeWork last = after.get(node);
            haveRolesChanged |= first.leaderSinceNs() != last.leaderSinceNs();
            long calls = last.applied() - first.applied() + reads;
            if (calls > 0) {
                double us = (last.cpuNs() - first.cpuNs()) / NS_PER_US / calls;
                (last.leaderSinceNs() == 0 ? followers : leaders).add(us);
            }
        }
        double clientUs = clientNs / NS_PER_US / commands;
        if (haveRolesChanged || leaders.size() != 1) {
            return new ProcessorTime(null, null, clientUs);
        }
        OptionalDouble follower = followers.stream().mapToDouble(us -> us).average();
        return new ProcessorTime(leaders.getFirst(), follower.isPresent() ? follower.getAsDouble() : null, clientUs);
    }
}
