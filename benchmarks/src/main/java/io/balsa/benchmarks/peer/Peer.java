package io.balsa.benchmarks.peer;

import java.util.List;

/** A system for replication that can be measured. Stateless. */
public interface Peer {
    /** Its name on the command line and in reports. */
    String name();

    /** Its version, as the library that runs says. */
    String version();

    /** The ways to run it of which one may be its best in a cell; the first is the one to run when none is named. */
    List<String> modes();

    /** Whether a client can stand there. */
    boolean supports(Place place);

    /** Whether it can answer only what a majority synced; every peer can without. */
    default boolean supportsFsync(boolean fsync) {
        return true;
    }

    /** Whether its clusters have {@link Cluster#connectMany}. */
    default boolean supportsManyClients() {
        return false;
    }

    /** Whether its sessions have {@link Session#offerRead}. */
    default boolean supportsReads() {
        return false;
    }

    /** Whether its state machine spends {@link Spec#cost}, and its clusters have {@link Cluster#term}, as a sweep needs. */
    default boolean supportsCost() {
        return false;
    }

    /** The modes that may be the best in a closed loop, for a quick comparison. */
    default List<String> fastestModes() {
        return modes().subList(0, 1);
    }

    /** Whether a mode differs from an earlier one only in how a single client runs, which means nothing with many clients. */
    default boolean isClientVariant(String mode) {
        return false;
    }

    /** What it is told that differs from its defaults, for reports. */
    String settings(Spec spec);

    /**
     * Starts three nodes in this process and waits until one leads.
     *
     * @throws Exception when they cannot be started; nothing of them is left then
     */
    Cluster start(Spec spec) throws Exception;

    /** Starts a cluster of one node in this process. */
    default Cluster startSingle(Spec spec) throws Exception {
        throw new IllegalArgumentException(name() + " is measured with three nodes only; leave out --single");
    }

    /** Whether it understands the setting {@code tls = DIRECTORY}. */
    default boolean supportsTls() {
        return false;
    }
}
