package io.balsa.internal.repair;

import io.balsa.spi.JournalRepair.Range;
import io.balsa.spi.JournalRepair.TermStart;
import io.balsa.spi.LogEnd;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a member knows and has of one term.
 *
 * @param start         null if it knows no entry of that term
 * @param earlier       the most up-to-date entry that it knows of any earlier term
 * @param held          its intact entries, from the index that it was asked for
 * @param snapshotIndex of its newest snapshot; 0 for none
 */
record Inventory(@Nullable TermStart start, LogEnd earlier, List<Range> held, long snapshotIndex) {
    boolean has(long index) {
        return held.stream().anyMatch(range -> range.contains(index));
    }
}
