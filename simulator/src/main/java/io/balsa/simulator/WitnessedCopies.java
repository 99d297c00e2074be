package io.balsa.simulator;

import io.balsa.simulator.frame.SentFrame;
import io.balsa.simulator.machine.Message;
import io.balsa.simulator.machine.SimHistory;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.collections.Long2LongHashMap;

/** Records which nodes have the state of a snapshot that was offered with a witness. It goes by frames and restores, not by what a node claims. */
final class WitnessedCopies implements StepObserver, NodeObserver {
    private static final long NONE = -1;

    private final SentFrame frame = new SentFrame();
    /** By node: the index of the snapshot that it was last offered, if that has a witness. */
    private final Long2LongHashMap offered = new Long2LongHashMap(NONE);

    private final Map<Integer, Install> installs = new TreeMap<>();

    private record Install(SimHistory history, long index) {}

    @Override
    public void afterStep(Simulation simulation, Step step) {
        for (Message message : step.sent()) {
            if (frame.wrap(message.frame(), message.length()).offersWitnessedSnapshot()) {
                offered.put(frame.receiver(), frame.snapshotIndex());
            } else if (frame.kind() == SentFrame.Kind.SNAPSHOT_OFFER) {
                offered.remove(frame.receiver());
                installs.remove(frame.receiver());
            }
        }
    }

    @Override
    public boolean skipsQuietSteps() {
        return true;
    }

    @Override
    public void onRestore(Node node, long index) {
        Install last = installs.get(node.id());
        if (node.host().isUp() && offered.get(node.id()) == index) {
            installs.put(node.id(), new Install(node.history(), index));
        } else if (last != null && (node.host().isUp() || index < last.index)) {
            installs.remove(node.id());
        }
    }

    boolean includes(Node node) {
        Install last = installs.get(node.id());
        return last != null && last.history.equals(node.history());
    }
}
