package io.balsa.redis.store;

import org.jspecify.annotations.Nullable;

/** The operations that read keys and strings. They run as queries, and as commands when a read must keep its place among writes. */
final class Reads {
    private final KeyTable table;
    private final RequestReader request;
    private final Answer answer;
    private final int maxScan;
    private final Glob glob = new Glob();

    /** @param maxScan most slots that one SCAN looks at: it runs on the loop */
    Reads(KeyTable table, RequestReader request, Answer answer, int maxScan) {
        this.table = table;
        this.request = request;
        this.answer = answer;
        this.maxScan = maxScan;
    }

    void execute(byte operation) {
        switch (operation) {
            case Operation.GET -> get();
            case Operation.GET_MANY -> getMany();
            case Operation.COUNT_EXISTING -> countExisting();
            case Operation.LENGTH -> length();
            case Operation.SIZE -> size();
            case Operation.KEYS -> keys();
            case Operation.SCAN -> scan(false);
            case Operation.SCAN_TYPE -> scan(true);
            case Operation.GET_RANGE -> getRange();
            case Operation.TYPE -> type();
            case Operation.EXPIRY -> expiry(0);
            case Operation.CHANGED -> changed();
            case Operation.DIGEST -> digest();
            default -> answer.put(Result.MALFORMED);
        }
    }

    private void get() {
        request.readBlob();
        if (answer.refusedUnless(request.isComplete())) {
            return;
        }
        Entry entry = findBlob();
        if (!answer.refusedUnless(entry, ValueType.STRING)) {
            answer.putValueOrNil(entry);
        }
    }

    private void getMany() {
        int count = request.readList(1);
        if (answer.refusedUnless(count > 0)) {
            return;
        }
        answer.beginList();
        for (int i = 0; i < count; i++) {
            request.readBlob();
            Entry found = findBlob();
            Entry entry = found != null && found.members == null ? found : null;
            if (!answer.fits(entry == null ? 0 : entry.valueLength)) {
                answer.put(Result.ANSWER_TOO_LARGE);
                return;
            }
            if (entry == null) {
                answer.addNil();
            } else {
                answer.add(entry.value, entry.valueLength);
            }
        }
        answer.putList();
    }

    private void countExisting() {
        int count = request.readList(1);
        if (answer.refusedUnless(count > 0)) {
            return;
        }
        long existing = 0;
        for (int i = 0; i < count; i++) {
            request.readBlob();
            existing += findBlob() == null ? 0 : 1;
        }
        answer.putInteger(existing);
    }

    private void length() {
        request.readBlob();
        if (answer.refusedUnless(request.isComplete())) {
            return;
        }
        Entry entry = findBlob();
        if (!answer.refusedUnless(entry, ValueType.STRING)) {
            answer.putInteger(entry == null ? 0 : entry.valueLength);
        }
    }

    private void type() {
        request.readBlob();
        if (answer.refusedUnless(request.isComplete())) {
            return;
        }
        Entry entry = findBlob();
        if (entry == null) {
            answer.put(Result.NIL);
        } else {
            answer.putInteger(entry.type().code());
        }
    }

    private void digest() {
        request.readBlob();
        if (answer.refusedUnless(request.isComplete())) {
            return;
        }
        Entry entry = findBlob();
        if (!answer.refusedUnless(entry, ValueType.STRING)) {
            answer.putBytesOrNil(entry == null ? null : entry.digest());
        }
    }

    private void changed() {
        int count = request.readList(1);
        if (answer.refusedUnless(count > 0)) {
            return;
        }
        answer.beginList();
        for (int i = 0; i < count; i++) {
            request.readBlob();
            if (!answer.fits(Long.BYTES)) {
                answer.put(Result.ANSWER_TOO_LARGE);
                return;
            }
            answer.add(Transactions.changedAt(findBlob()));
        }
        answer.putList();
    }

    /** When a key expires, counted from a time. */
    void expiry(long fromMs) {
        request.readBlob();
        if (answer.refusedUnless(request.isComplete())) {
            return;
        }
        Entry entry = findBlob();
        if (entry == null) {
            answer.putInteger(-2);
        } else {
            answer.putInteger(entry.expiresAtMs == 0 ? -1 : entry.expiresAtMs - fromMs);
        }
    }

    /** Both ends count, and negative ones from the end, as in Redis. */
    private void getRange() {
        long first = request.readLong();
        long last = request.readLong();
        request.readBlob();
        if (answer.refusedUnless(request.isComplete())) {
            return;
        }
        Entry entry = findBlob();
        if (answer.refusedUnless(entry, ValueType.STRING)) {
            return;
        }
        int length = entry == null ? 0 : entry.valueLength;
        long from = Math.max(0, first < 0 ? first + length : first);
        // An end before the value counts as its first byte: Redis has it so.
        long to = Math.min(length - 1L, Math.max(0, last < 0 ? last + length : last)) + 1;
        boolean isEmpty = from >= to || first < 0 && last < first;
        answer.putPart(entry, isEmpty ? 0 : (int) from, isEmpty ? 0 : (int) (to - from));
    }

    private void size() {
        if (!answer.refusedUnless(request.isComplete())) {
            answer.putInteger(table.size());
        }
    }

    private void keys() {
        request.readBlob();
        if (answer.refusedUnless(request.isComplete())) {
            return;
        }
        glob.wrap(request.buffer(), request.blobOffset(), request.blobLength());
        answer.beginList();
        for (int slot = 0; slot <= table.lastSlot(); slot++) {
            Entry entry = table.entryAt(slot);
            if (entry != null && glob.matches(entry.key)) {
                if (!answer.fits(entry.key.length)) {
                    answer.put(Result.ANSWER_TOO_LARGE);
                    return;
                }
                answer.add(entry.key, entry.key.length);
            }
        }
        answer.putList();
    }

    /**
     * From the newest key to the oldest: what is inserted during an iteration lies behind it, so that every iteration ends and
     * none misses a key that was there all along. The cursor is the number of the next key to look at.
     */
    private void scan(boolean ofOneType) {
        int type = ofOneType ? request.readByte() : -1;
        long cursor = request.readLong();
        int count = Math.min(request.readVarint(), maxScan);
        request.readBlob();
        if (answer.refusedUnless(request.isComplete() && count > 0)) {
            return;
        }
        glob.wrap(request.buffer(), request.blobOffset(), request.blobLength());
        answer.beginList();
        int slot = first(cursor);
        for (int seen = 0; slot >= 0 && seen < count; slot--, seen++) {
            Entry entry = table.entryAt(slot);
            if (entry != null && hasType(entry, type) && glob.matches(entry.key)) {
                if (!answer.fits(entry.key.length)) {
                    break;
                }
                answer.add(entry.key, entry.key.length);
            }
        }
        if (slot >= 0 && slot == first(cursor)) {
            answer.put(Result.ANSWER_TOO_LARGE);
            return;
        }
        answer.putScan(slot < 0 ? 0 : table.numberAt(slot));
    }

    /** @param code of the type; any when negative */
    private static boolean hasType(Entry entry, int code) {
        return code < 0 || code == entry.type().code();
    }

    private int first(long cursor) {
        return cursor == 0 ? table.lastSlot() : table.slotAtOrBelow(cursor);
    }

    private @Nullable Entry findBlob() {
        return table.find(request.buffer(), request.blobOffset(), request.blobLength());
    }
}
