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

    /** The sorted components if all are integers without a default, which need neither offsets nor reordering; else null. */
    private Packed @Nullable [] numbers;

    private int numbersWidth;

    private record Packed(int key, int offset, int width, long min, long max) {}

    /** @param absent the default as a page holds it */
    @SuppressWarnings("ArrayRecordComponent")
    record Slot(int position, int key, Transcoder content, byte @Nullable [] absent) {}

    RecordTranscoder(Class<?> type, Coder coder) {
        this.type = type;
        this.coder = coder;
        this.canStore = ClassFiles.hasPlainAccessors(type);
        this.canLoad = canStore && Forms.hasForm(type) && ClassFiles.hasPlainConstructor(type);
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
        if (slots.stream().allMatch(slot -> slot.absent == null && slot.content instanceof ScalarTranscoders.Whole)) {
            numbers = byKey.stream().map(slot -> numberOf(slot, slots)).toArray(Packed[]::new);
            numbersWidth = widthOf(slots);
        }
    }

    private static Packed numberOf(Slot slot, List<Slot> slots) {
        ScalarTranscoders.Whole whole = (ScalarTranscoders.Whole) slot.content;
        return new Packed(slot.key, widthOf(slots.subList(0, slot.position)), whole.width(), whole.min(), whole.max());
    }

    private static int widthOf(List<Slot> slots) {
        return slots.stream().mapToInt(slot -> slot.content.width()).sum();
    }

    @Override
    public void store(RowReader page, Output.Buffered out, Offsets offsets) {
        if (!canStore) {
            coder.write(page.read(type), out);
            return;
        }
        out.enter();
        out.putByte(Tags.RECORD);
        if (numbers == null) {
            storeComponents(page, out, offsets);
        } else {
            storeNumbers(numbers, page, out);
        }
        out.putByte(Tags.END);
        out.leave();
    }

    private void storeNumbers(Packed[] all, RowReader page, Output.Buffered out) {
        int start = page.skip(numbersWidth);
        for (Packed number : all) {
            out.putInt(number.key);
            out.putInteger(page.numberAt(start + number.offset, number.width));
        }
    }

    private void storeComponents(RowReader page, Output.Buffered out, Offsets offsets) {
        int first = offsets.size;
        for (Slot slot : declared) {
            offsets.push(page.offset());
            slot.content.skip(page);
        }
        int end = page.offset();
        offsets.push(end);
        for (Slot slot : sorted) {
            int from = offsets.values[first + slot.position];
            int to = offsets.values[first + slot.position + 1];
            if (slot.absent == null || !Arrays.equals(page.bytes(), from, to, slot.absent, 0, slot.absent.length)) {
                out.putInt(slot.key);
                page.moveTo(from);
                slot.content.store(page, out, offsets);
            }
        }
        page.moveTo(end);
        offsets.size = first;
    }

    @Override
    public void load(Input in, RowWriter page, Offsets offsets) {
        if (!canLoad) {
            page.stop();
            return;
        }
        in.enter();
        in.expect(Tags.RECORD);
        if (numbers == null) {
            loadComponents(in, page, offsets);
        } else {
            loadNumbers(numbers, in, page);
        }
        if (page.isStopped() || !in.take(Tags.END)) {
            page.stop();
        }
        in.leave();
    }

    private void loadNumbers(Packed[] all, Input in, RowWriter page) {
        int start = page.leaveRoom(numbersWidth);
        for (Packed number : all) {
            int tag = in.takeKeyAndTag(number.key, Tags.POSITIVE, Tags.BYTES);
            if (tag < 0) {
                page.stop();
                return;
            }
            page.setNumber(
                    start + number.offset, Input.inRange(in.integerAfter(tag), number.min, number.max), number.width);
        }
    }

    private void loadComponents(Input in, RowWriter page, Offsets offsets) {
        int first = offsets.size;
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
        if (!page.isStopped() && order != null) {
            offsets.push(page.length());
            page.reorder(offsets.values, first, order);
        }
        offsets.size = first;
    }

    @Override
    public void skip(RowReader page) {
        for (Slot slot : declared) {
            slot.content.skip(page);
        }
    }
}
