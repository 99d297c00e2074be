package io.balsa.simulator;

import io.balsa.simulator.frame.SentFrame;
import io.balsa.simulator.machine.Message;
import io.balsa.simulator.machine.SimHistory;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.collections.Long2LongHashMap;

/** Records which nodes have the state of a snapshot that was offered with a witness. It goes by frames and restores, not by what a node claims. */
final class WitnessedCopies {
    private static final long NONE = -1;

    private final SentFrame frame = new SentFrame();
    /** By node: the index of the snapshot that it was last offered, if that has a witness. */
    private final Long2LongHashMap offered = new Long2LongHashMap(NONE);

    private final Map<Integer, Install> installs = new TreeMap<>();

    private record Install(SimHistory history, long index) {}

    void onSent(List<Message> messages) {
        for (Message message : messages) {
            if (frame.wrap(message.frame(), message.length()).offersWitnessedSnapshot()) {
                offered.put(frame.receiver(), frame.snapshotIndex());
            } else if (frame.kind() == SentFrame.Kind.SNAPSHOT_OFFER) {
                offered.remove(frame.receiver());
                installs.remove(frame.receiver());
            }
        }
    }

    /** @param isInstall false for the restore at a start */
    void onRestore(int node, SimHistory history, long index, boolean isInstall) {
        Install last = installs.get(node);
        if (isInstall && offered.get(node) == index) {
            installs.put(node, new Install(history, index));
        } else if (last != null && (isInstall || index < last.index)) {
            installs.remove(node);
        }
    }

    boolean includes(int node, SimHistory history) {
        Install last = installs.get(node);
        return last != null && last.history.equals(history);
    }
}
