package io.balsa.simulator.machine;

import io.balsa.spi.Journal;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The mapped file of the {@linkplain Journal#replayRecord replay records}. It is synced at a close, and written back now and then. */
final class SimReplayRecords {
    private static final int SYNCS_PER_WRITE_BACK = 16;

    private final Chance chance;
    private final Map<Integer, Content> byGroup = new TreeMap<>();

    private record Content(UnsafeBuffer cached, UnsafeBuffer stored) {
        Content() {
            this(
                    new UnsafeBuffer(new byte[Journal.REPLAY_RECORD_LENGTH]),
                    new UnsafeBuffer(new byte[Journal.REPLAY_RECORD_LENGTH]));
        }
    }

    SimReplayRecords(Chance chance) {
        this.chance = chance;
    }

    MutableDirectBuffer of(int groupId) {
        return byGroup.computeIfAbsent(groupId, _ -> new Content()).cached();
    }

    void drop(int groupId) {
        byGroup.remove(groupId);
    }

    void wipe() {
        byGroup.clear();
    }

    void copyFrom(SimReplayRecords other) {
        other.byGroup.forEach((id, content) -> of(id).putBytes(0, content.cached(), 0, Journal.REPLAY_RECORD_LENGTH));
        sync();
    }

    void writeBackSometimes() {
        if (chance.below(SYNCS_PER_WRITE_BACK) == 0) {
            sync();
        }
    }

    void sync() {
        byGroup.values()
                .forEach(content -> content.stored().putBytes(0, content.cached(), 0, Journal.REPLAY_RECORD_LENGTH));
    }

    /** A write-back can meet the loop's stores, so a record may be torn at any word. */
    void losePower(PageCache fate) {
        int words = Journal.REPLAY_RECORD_LENGTH / Long.BYTES;
        for (Content content : byGroup.values()) {
            int kept = fate == PageCache.KEPT ? words : fate == PageCache.LOST ? 0 : chance.below(words + 1);
            int from = kept * Long.BYTES;
            content.cached().putBytes(from, content.stored(), from, Journal.REPLAY_RECORD_LENGTH - from);
        }
        sync();
    }
}
