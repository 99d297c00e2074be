package io.balsa.simulator.check;

import io.balsa.api.Command;
import io.balsa.internal.statemachine.RuleVersions;
import io.balsa.internal.wire.Guards;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.SimEvent;
import io.balsa.simulator.check.FeedRecord.Position;
import io.balsa.spi.Checksum;
import io.balsa.spi.EntryFrame;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/** Enters the commands and events of every state machine into the {@link FeedRecord} of its history. */
final class FeedInputs implements NodeObserver {
    private final PerHistory<FeedRecord> records;
    private final Consumer<String> report;
    private final Checksum checksum = new Checksum();

    /** By node. One that restarts or restores gets events again. */
    private final Map<Integer, Input> nodes = new TreeMap<>();

    /** Only here does the result of a state machine without types count as a rejection (Rule 72). */
    private final Set<Entry> guarded = new LinkedHashSet<>();

    private record Entry(long index, long term) {}

    /** The last input of a state machine. @param after its position behind that and all that it has published */
    private record Input(Position after, long timeMs, boolean isCommand) {}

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
    public void onBatch(Node node, EntryFrame batch) {
        for (long index = batch.index(); Guards.isGuarded(batch.orderRaw()) && index <= batch.lastIndex(); index++) {
            guarded.add(new Entry(index, batch.term()));
        }
    }

    @Override
    public void onAppend(Node node, EntryFrame entry, long position) {
        if (entry.isOnce()) {
            onBatch(node, entry);
        }
    }

    @Override
    public void onEvent(Node node, SimEvent event) {
        Input last = lastInput(node);
        if (event.index() < last.after.index() + (last.isCommand ? 1 : 0)) {
            report.accept("cannot place " + event + ", which came after its command");
        }
        add(node, event, false);
    }

    @Override
    public void onPublish(Node node, String topic, DirectBuffer event, int offset, int length) {
        Input last = lastInput(node);
        add(node, SimEvent.published(topic, last.after.index(), last.timeMs, event, offset, length), last.isCommand);
    }

    private Input lastInput(Node node) {
        return nodes.getOrDefault(node.id(), new Input(new Position(0, 0), 0, false));
    }

    private void add(Node node, SimEvent event, boolean isOfCommand) {
        Position after = lastInput(node).after.after(event);
        nodes.put(node.id(), new Input(after, event.timeMs(), isOfCommand));
        records.tell(node.history(), event.index(), record -> record.onEvent(after, event));
    }

    @Override
    public void onApply(Node node, Command command) {
        long index = command.index();
        Position before = lastInput(node).after;
        nodes.put(
                node.id(),
                new Input(before.index() == index ? before : new Position(index, 0), command.clusterTimeMs(), true));
        if (!records.of(node.history()).applied.containsKey(index)) {
            FeedRecord.Seen seen = see(command);
            records.tell(node.history(), index, record -> record.applied.put(index, seen));
            // The state machine of plans answers this command with itself.
            boolean isRejected = Guards.isRejection(command.buffer(), command.offset(), command.length())
                    && guarded.contains(new Entry(index, command.term()));
            if (!isRejected || node.clusterVersion() >= RuleVersions.STORED_EVENTS) {
                records.tell(node.history(), index, record -> record.rejected.put(index, isRejected));
            }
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
