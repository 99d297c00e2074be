package io.balsa.simulator;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.StateMachine;
import io.balsa.simulator.machine.SimClientTransport;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * What is simulated. Immutable; each setter returns a copy, and their order does not matter.
 *
 * <p>A state machine of your own runs as in production, with snapshots, sessions and messages, unless the options are {@link #bare}.
 * Options that name no state machine are for experiments with the protocol: they replicate {@link Registers}, and run as bare ones do.
 *
 * @param members the initial configuration; a node is made for each member
 * @param node how every node is configured, until it is started with something else
 * @param timing how long things take while nothing is wrong
 * @param segmentBytes of one file on a simulated disk; at least twice the longest record
 * @param cluster its name, which is in every data directory and in every frame
 * @param isBare see {@link #bare}
 */
public record SimulationOptions(
        Membership members, NodeOptions node, Timing timing, int segmentBytes, String cluster, boolean isBare) {
    private static final String DEFAULT_CLUSTER = "simulation";

    private static final int DEFAULT_SEGMENT_BYTES = 32 * 1024;

    /** @throws IllegalArgumentException when a record does not fit into a segment */
    public SimulationOptions {
        if (segmentBytes < 2 * node.maxRecordLength()) {
            throw new IllegalArgumentException("a segment of " + segmentBytes + " bytes is too short for records of "
                    + node.maxRecordLength() + "; use at least twice as many");
        }
    }

    /** A healthy cluster of that many voters, with ids from 1. */
    public static SimulationOptions of(int nodes) {
        List<Member> voters = new ArrayList<>();
        for (int id = 1; id <= nodes; id++) {
            voters.add(member(id));
        }
        return new SimulationOptions(
                Membership.of(voters),
                NodeOptions.DEFAULT,
                Timing.DEFAULT,
                DEFAULT_SEGMENT_BYTES,
                DEFAULT_CLUSTER,
                false);
    }

    /** A member at an address of the simulated network. */
    public static Member member(int id) {
        return new Member(id, SimClientTransport.addressOf(id), Member.DEFAULT_PRIORITY);
    }

    /** The same with other members. */
    public SimulationOptions members(Membership other) {
        return new SimulationOptions(other, node, timing, segmentBytes, cluster, isBare);
    }

    /**
     * The same with other nodes. The state machine stays unless {@code other} names one, and segments grow if its records need it.
     */
    public SimulationOptions node(NodeOptions other) {
        int longEnough = Math.max(segmentBytes, 2 * other.maxRecordLength());
        return new SimulationOptions(members, other.replacing(node), timing, longEnough, cluster, isBare);
    }

    /** The same with another state machine. */
    public SimulationOptions stateMachine(Supplier<StateMachine> other) {
        return node(node.stateMachine(other));
    }

    /** The same with other times. */
    public SimulationOptions timing(Timing other) {
        return new SimulationOptions(members, node, other, segmentBytes, cluster, isBare);
    }

    /** The same with files of another length. */
    public SimulationOptions segmentBytes(int other) {
        return new SimulationOptions(members, node, timing, other, cluster, isBare);
    }

    /** The same with another name. */
    public SimulationOptions cluster(String other) {
        return new SimulationOptions(members, node, timing, segmentBytes, other, isBare);
    }

    /**
     * The same with nothing that was not asked for, so that the log holds only the test's commands. Each is sent once unless {@link
     * Simulation#useSessions} is called, and snapshots are taken only if {@link NodeOptions#snapshots(io.balsa.config.SnapshotConfig)} set them up.
     */
    public SimulationOptions bare() {
        return new SimulationOptions(members, node, timing, segmentBytes, cluster, true);
    }

    /** Whether the run is a test of the state machine, with everything that production asks of one. */
    boolean testsStateMachine() {
        return !isBare && node.namesStateMachine();
    }
}
