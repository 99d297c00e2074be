package io.balsa.simulator.run;

import io.balsa.internal.statemachine.RuleVersions;
import io.balsa.simulator.Node;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.check.FeedTruth;
import io.balsa.simulator.plan.Demand;
import io.balsa.simulator.plan.LivenessException;
import io.balsa.spi.EventStore.Place;
import io.balsa.spi.EventStore.Span;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;

/**
 * After the healing, every member must get the events that the cursor holds onto its own disk, if any member has them. Otherwise it would rely on
 * the others for good after a snapshot or damage, and the next loss could take the last copy. Judged from the simulated disks.
 */
final class HeldEvents {
    private static final Duration TICK = Duration.ofMillis(200);

    private final Simulation simulation;
    private final FeedTruth truth;
    private final List<Node> members;

    /** @param members that run */
    HeldEvents(Simulation simulation, FeedTruth truth, List<Node> members) {
        this.simulation = simulation;
        this.truth = truth;
        this.members = members;
    }

    /** @param patienceNs for each further file */
    void awaitCopies(long patienceNs) {
        members.forEach(Node::scrub);
        for (Node node : members) {
            if (truth.firstHeld(node) <= newestSnapshot(node)) {
                // Members of an earlier release cannot be asked.
                boolean isOld = node.clusterVersion() < RuleVersions.STORED_EVENTS;
                Demand.HELD_EVENTS_COPIED.in(simulation).judgeUnless(isOld);
                if (!isOld) {
                    awaitCopies(node, patienceNs);
                }
            }
        }
    }

    private void awaitCopies(Node node, long patienceNs) {
        long progressNs = simulation.nowNs();
        int mostFiles = 0;
        for (BitSet missing = missingOn(node); !missing.isEmpty(); missing = missingOn(node)) {
            int files = node.storage().eventFiles().list().size();
            progressNs = files > mostFiles ? simulation.nowNs() : progressNs;
            mostFiles = Math.max(mostFiles, files);
            if (simulation.nowNs() - progressNs > patienceNs) {
                throw new LivenessException(
                        Demand.HELD_EVENTS_COPIED,
                        node + " has no durable file with the events at index " + missing.nextSetBit(0)
                                + ", which the cursor holds and another member has; " + simulation.where());
            }
            simulation.advance(TICK);
        }
    }

    /** Its replay computes the events after its snapshot. */
    private BitSet missingOn(Node node) {
        BitSet missing = new BitSet();
        members.forEach(other -> missing.or(storedOn(other)));
        missing.and(truth.followed().indexesWithEvents(truth.firstHeld(node), newestSnapshot(node)));
        missing.andNot(storedOn(node));
        return missing;
    }

    private static long newestSnapshot(Node node) {
        return node.snapshots().isEmpty() ? 0 : node.snapshots().getFirst().index();
    }

    private static BitSet storedOn(Node node) {
        BitSet stored = new BitSet();
        Place from = Place.before(0);
        Place to = from;
        for (Span span : node.storage().eventFiles().safe()) {
            // An index may be divided among consecutive files.
            from = to.isBefore(span.from()) ? span.from() : from;
            to = to.isBefore(span.to()) ? span.to() : to;
            stored.set(
                    Math.toIntExact(from.firstWholeIndex()),
                    Math.toIntExact(Math.max(from.firstWholeIndex(), to.index())));
        }
        return stored;
    }
}
