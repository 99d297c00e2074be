package io.balsa.simulator.machine;

import org.agrona.collections.IntHashSet;

/** The security modes of the nodes of a {@link SimNetwork}. Nothing is encrypted: the engine sees only modes and identities. */
public final class SimTls {
    private final IntHashSet offering = new IntHashSet();
    private boolean isRequired;

    /** That node has the mode {@code prefer} from now on. Links that exist stay plain text. */
    public void prefer(int nodeId) {
        offering.add(nodeId);
    }

    /** Every node has the mode {@code require} from now on, also those that join later. */
    public void require() {
        isRequired = true;
    }

    public boolean isOfferedBy(int nodeId) {
        return isRequired || offering.contains(nodeId);
    }

    public boolean isRequired() {
        return isRequired;
    }
}
