package io.balsa.benchmarks.peer;

import java.nio.file.Path;

/**
 * How to start a cluster.
 *
 * @param mode      one of the peer's modes
 * @param fsync     whether a command is answered only once a majority synced it to disk; false: once a majority has it in
 *                  what the operating system keeps when a process dies
 * @param payload   bytes of a command
 * @param directory empty; the nodes' files go there, and are deleted by who made it
 * @param settings  further settings of the peer, in its own words; may be empty
 * @param stateBytes of snapshots, for rows about them; 0 for none, so that logs are kept from the first command on
 * @param accounts of the ledger, which replaces the {@link Tape} as the state machine; 0 for no ledger
 * @param hasNames whether the ledger is that of {@link NamedAccounts}
 * @param network decides the size of datagrams, for nodes and clients
 * @param cost of each command and query in the {@link Tape}
 */
public record Spec(
        String mode,
        boolean fsync,
        int payload,
        Path directory,
        String settings,
        long stateBytes,
        int accounts,
        boolean hasNames,
        Network network,
        Cost cost) {
    /** Nodes of every cluster. */
    public static final int NODES = 3;

    /** Without snapshots. */
    public Spec(String mode, boolean fsync, int payload, Path directory, String settings) {
        this(mode, fsync, payload, directory, settings, 0, 0, false, Network.LOOPBACK, Cost.NONE);
    }

    /** The same with the datagrams of another network. */
    public Spec on(Network other) {
        return new Spec(mode, fsync, payload, directory, settings, stateBytes, accounts, hasNames, other, cost);
    }

    /** The same with a state machine that takes time. */
    public Spec withCost(Cost other) {
        return new Spec(mode, fsync, payload, directory, settings, stateBytes, accounts, hasNames, network, other);
    }

    /** The same with further settings, which its own override. */
    public Spec withDefaults(String defaults) {
        String all = (defaults + "\n" + settings).strip();
        return new Spec(mode, fsync, payload, directory, all, stateBytes, accounts, hasNames, network, cost);
    }

    /** The same with snapshots of that length, and further settings. */
    public Spec withState(long bytes, String further) {
        return new Spec(
                mode,
                fsync,
                payload,
                directory,
                further.isEmpty() ? settings : settings + "\n" + further,
                bytes,
                accounts,
                hasNames,
                network,
                cost);
    }

    /** The class of durability, as in every table. */
    public String durability() {
        return fsync ? "fsync" : "page-cache";
    }
}
