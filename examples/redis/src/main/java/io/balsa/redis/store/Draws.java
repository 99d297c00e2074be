package io.balsa.redis.store;

import io.balsa.redis.store.HashValue.Field;
import io.balsa.redis.store.SortedSetValue.Scored;
import io.balsa.redis.tree.Named;

/** The operations that return what they draw. */
final class Draws {
    /** About one slot in eight, or more, holds a key. */
    private static final int TRIES = 100;

    private final KeyTable table;
    private final RequestReader request;
    private final Answer answer;

    Draws(KeyTable table, RequestReader request, Answer answer) {
        this.table = table;
        this.request = request;
        this.answer = answer;
    }

    /** Tries random slots, because holes may lie in one long run. Where nearly all keys have expired, it goes on slot by slot. */
    void key() {
        Draw draw = new Draw(request.readLong());
        if (answer.refusedUnless(request.isComplete())) {
            return;
        }
        int slots = table.lastSlot() + 1;
        int slot = 0;
        for (int i = 0; slots > 0 && i < TRIES + slots; i++) {
            slot = i < TRIES ? draw.below(slots) : (slot + 1) % slots;
            Entry entry = table.entryAt(slot);
            if (entry != null) {
                answer.putBytesOrNil(entry.key);
                return;
            }
        }
        answer.put(Result.NIL);
    }

    void members() {
        ValueType type = ValueType.of(request.readByte());
        boolean hasValues = (request.readByte() & Operation.VALUES) != 0;
        Draw draw = new Draw(request.readLong());
        long count = request.readLong();
        request.readBlob();
        if (answer.refusedUnless(request.isComplete() && type != null)) {
            return;
        }
        Entry entry = table.find(request.buffer(), request.blobOffset(), request.blobLength());
        if (type == null || answer.refusedUnless(entry, type)) {
            return;
        }
        Members<?> members = entry == null || entry.members == null ? null : entry.members.named();
        answer.beginList();
        if (members != null && count >= 0) {
            for (int place : draw.places((int) Math.min(count, Integer.MAX_VALUE), members.size())) {
                add(members.get(place), hasValues);
            }
        } else if (members != null) {
            boolean fits = true;
            for (long left = count; left < 0 && fits; left++) {
                fits = add(members.get(draw.below(members.size())), hasValues);
            }
        }
        answer.putWholeList();
    }

    private boolean add(Object element, boolean hasValue) {
        boolean fits = answer.addIfFits(Named.of(element));
        if (fits && hasValue && element instanceof Field field) {
            return answer.addIfFits(field.value());
        }
        return fits && hasValue && element instanceof Scored scored ? answer.addIfFits(scored.score()) : fits;
    }
}
