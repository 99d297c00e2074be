package io.balsa.jdbc;

import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.StateMachineCalls;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronTransport;
import io.balsa.typed.EventType;
import io.balsa.typed.Protocol;
import io.balsa.typed.TypedStateMachine;
import java.nio.file.Path;
import java.time.Duration;

/** Publishes ranges of numbers. */
final class Numbers extends TypedStateMachine<Numbers.Range, String, Long, Long> {
    static final Protocol<Range, String, Long> PROTOCOL =
            Protocol.binary(Range.class, String.class, Long.class).withEvents(Item.class);
    static final EventType<Item> EVENTS = PROTOCOL.events(Item.class);

    record Range(String topic, int first, int last, String text) {}

    record Item(int number, String text) {}

    Numbers() {
        super(PROTOCOL, Long.class, 0L);
    }

    static RaftNode start(Path file) {
        return RaftNode.builder(BalsaConfig.load(file))
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(new Numbers())
                .start();
    }

    /** @return the index of the command */
    static long submit(StateMachineCalls cluster, Range range) {
        return PROTOCOL.client(cluster)
                .submitAndWait(range, Duration.ofMinutes(2))
                .result();
    }

    @Override
    protected Long apply(Range range, Command entry) {
        for (int number = range.first(); number <= range.last(); number++) {
            publish(EVENTS, range.topic(), new Item(number, range.text()));
        }
        return entry.index();
    }

    @Override
    protected Long query(String query) {
        return state;
    }
}
