package io.balsa.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.testing.MemoryDisk;
import io.balsa.testing.MemoryJournal;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What one member tells another of ids that are taken. */
class TakenIdsTest {
    private final MemoryDisk disk = new MemoryDisk();

    private static Membership voters(int... ids) {
        return new Membership(
                IntStream.of(ids)
                        .mapToObj(id -> new Member(id, "host" + id + ":1", Member.DEFAULT_PRIORITY))
                        .toList(),
                List.of(),
                List.of());
    }

    @Test
    void whoLagsBehindTakesNewMembersForNobodyWhoWasRemoved() {
        disk.keepNotes();
        TakenIds ids = new TakenIds(new MemoryJournal(disk));
        ids.add(5, voters(1, 2, 3, 4));
        ids.add(9, voters(1, 2, 3, 6));

        assertThat(ids.told(5, voters(1, 2, 3, 4))).isNull();
        assertThat(new TakenIds(new MemoryJournal(disk)).told(5, voters(1, 2, 3, 4)))
                .isNull();
        Membership told = ids.told(9, voters(1, 2, 3, 6));
        assertThat(told).isNotNull();
        assertThat(told.outgoing()).extracting(Member::id).containsExactly(4);
    }
}
