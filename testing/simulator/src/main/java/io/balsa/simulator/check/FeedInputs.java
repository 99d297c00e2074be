package io.balsa.simulator.check;

import io.balsa.api.Command;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.SimEvent;
import io.balsa.simulator.check.FeedRecord.Position;
import io.balsa.spi.Checksum;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Enters the commands and events of every state machine into the {@link FeedRecord} of its history. */
final class FeedInputs implements NodeObserver {
    private final PerHistory<FeedRecord> records;
    private final Consumer<String> report;
    private final Checksum checksum = new Checksum();

    /** By node. One that restarts or restores gets events again. */
    private final Map<Integer, Position> nodes = new TreeMap<>();

    FeedInputs(PerHistory<FeedRecord> records, Consumer<String> report) {
        this.records = records;
        this.report = report;
    }

    FeedRecord.Seen see(Command command) {
        int payload = checksum.of(command.buffer(), command.offset(), command.length());
        return new FeedRecord.Seen(
                command.term(),
                command.clusterTimeMs(),
                command.session(),
                command.sequence(),
                payload,
                command.caller());
    }

    @Override
    public boolean watchesAllHistories() {
        return true;
    }

    @Override
    public void onEvent(Node node, SimEvent event) {
        Position before = nodes.getOrDefault(node.id(), new Position(0, 0));
        if (event.index() < before.index()) {
            report.accept("cannot place " + event + ", which came after its command");
        }
        Position after = before.after(event);
        nodes.put(node.id(), after);
        records.tell(node.history(), event.index(), record -> record.onEvent(after, event));
    }

    @Override
    public void onApply(Node node, Command command) {
        long index = command.index();
        nodes.put(node.id(), new Position(index + 1, 0));
        if (!records.of(node.history()).applied.containsKey(index)) {
            FeedRecord.Seen seen = see(command);
            records.tell(node.history(), index, record -> record.applied.put(index, seen));
        }
    }

    @Override
    public void onRestore(Node node, long index) {
        nodes.remove(node.id());
    }

    @Override
    public void onEnd(Node node) {
        nodes.remove(node.id());
    }
}
