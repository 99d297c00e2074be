package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.codec.EntryType;
import io.balsa.codec.SessionChange;
import io.balsa.codec.SessionEntryEncoder;
import io.balsa.codec.SessionTermsEncoder;
import io.balsa.internal.core.Raft;
import io.balsa.spi.CommandNumber;
import java.time.Duration;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/** Writes the entries that only earlier releases wrote, to a log from {@link TurnedCluster#beginLogWith}. */
final class OldLog {
    private final SessionCluster cluster;
    private final TurnedCluster nodes;

    OldLog(SessionCluster cluster) {
        this.cluster = cluster;
        this.nodes = cluster.nodes;
    }

    /** @return the id of a session with a timeout of an hour, which that entry has opened */
    long openSession(SessionChange opening) {
        int terms = opening == SessionChange.OPEN ? 0 : SessionTermsEncoder.BLOCK_LENGTH;
        UnsafeBuffer payload = new UnsafeBuffer(new byte[SessionEntryEncoder.BLOCK_LENGTH + terms]);
        new SessionEntryEncoder()
                .wrap(payload, 0)
                .timeoutMs(Duration.ofHours(1).toMillis())
                .change(opening);
        if (terms > 0) {
            new SessionTermsEncoder()
                    .wrap(payload, SessionEntryEncoder.BLOCK_LENGTH)
                    .bound(100);
        }
        return append(EntryType.SESSION, 0, 0, payload);
    }

    /** A command of that session, without an order. */
    void submit(long session, long number, byte[] command) {
        append(EntryType.ONCE, session, CommandNumber.pack(number, 1), new UnsafeBuffer(command));
    }

    /** @return the index of the entry, once it is applied */
    long append(EntryType type, long session, long sequence, UnsafeBuffer payload) {
        NodeLoop leader = nodes.leader().loop;
        Raft raft = leader.raft();
        raft.origin(session, sequence, leader.parts.clock.stampMs());
        long index = raft.append(type, payload, 0, payload.capacity());
        assertThat(index).isPositive();
        cluster.pass(50);
        return index;
    }

    /** All nodes stop, and these start with this release. */
    void upgrade(int... ids) {
        List.copyOf(nodes.nodes.values()).forEach(nodes::kill);
        nodes.installThisRelease();
        for (int id : ids) {
            nodes.start(id);
        }
    }
}
