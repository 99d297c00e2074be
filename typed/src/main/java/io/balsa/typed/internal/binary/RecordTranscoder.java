package io.balsa.typed.internal.binary;

import io.balsa.typed.internal.model.ClassFiles;
import io.balsa.typed.internal.table.Forms;
import io.balsa.typed.internal.table.RowReader;
import io.balsa.typed.internal.table.RowWriter;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A page holds all components of a record in the order of their declaration, and a snapshot those without their default in the order of
 * their keys. A record is built after all where the application's code would see it: in its own accessor, or its own constructor.
 */
final class RecordTranscoder implements Transcoder {
    private final Class<?> type;
    private final Coder coder;
    private final boolean canStore;
    private final boolean canLoad;

    private Slot[] declared = {};
    private Slot[] sorted = {};
    /** For each declared component, its position among the sorted ones; null if the two orders are equal. */
    private int @Nullable [] order;

    /** @param absent the default as a page holds it */
    @SuppressWarnings("ArrayRecordComponent")
    record Slot(int position, int key, Transcoder content, byte @Nullable [] absent) {}

    RecordTranscoder(Class<?> type, Coder coder) {
        this.type = type;
        this.coder = coder;
        this.canStore = ClassFiles.hasPlainAccessors(type);
        this.canLoad = Forms.hasForm(type) && ClassFiles.hasPlainConstructor(type);
    }

    /** Completes this transcoder with its components. A separate step, because they may contain the record. */
    void link(List<Slot> slots) {
        List<Slot> byKey =
                slots.stream().sorted(Comparator.comparingInt(Slot::key)).toList();
        declared = slots.toArray(Slot[]::new);
        sorted = byKey.toArray(Slot[]::new);
        order = byKey.equals(slots)
                ? null
                : slots.stream().mapToInt(byKey::indexOf).toArray();
    }

    @Override
    public void store(RowReader page, Output.Buffered out, Offsets offsets) {
        if (!canStore) {
            coder.write(page.read(type), out);
            return;
        }
        int first = offsets.size;
        for (Slot slot : declared) {
            offsets.push(page.offset());
            slot.content.skip(page);
        }
        int end = page.offset();
        offsets.push(end);
        out.enter();
        out.putByte(Tags.RECORD);
        for (Slot slot : sorted) {
            int from = offsets.values[first + slot.position];
            int to = offsets.values[first + slot.position + 1];
            if (slot.absent == null || !Arrays.equals(page.bytes(), from, to, slot.absent, 0, slot.absent.length)) {
                out.putInt(slot.key);
                page.moveTo(from);
                slot.content.store(page, out, offsets);
            }
        }
        out.putByte(Tags.END);
        out.leave();
        page.moveTo(end);
        offsets.size = first;
    }

    @Override
    public void load(Input in, RowWriter page, Offsets offsets) {
        if (!canLoad) {
            page.stop();
            return;
        }
        int first = offsets.size;
        in.enter();
        in.expect(Tags.RECORD);
        for (int i = 0; i < sorted.length && !page.isStopped(); i++) {
            Slot slot = sorted[i];
            offsets.push(page.length());
            if (in.takeKey(slot.key)) {
                slot.content.load(in, page, offsets);
            } else if (slot.absent != null && !page.isSortKey()) {
                page.putBytes(slot.absent, 0, slot.absent.length);
            } else {
                page.stop();
            }
        }
        if (page.isStopped() || !in.take(Tags.END)) {
            page.stop();
        } else if (order != null) {
            offsets.push(page.length());
            page.reorder(offsets.values, first, order);
        }
        in.leave();
        offsets.size = first;
    }

    @Override
    public void skip(RowReader page) {
        for (Slot slot : declared) {
            slot.content.skip(page);
        }
    }
}
