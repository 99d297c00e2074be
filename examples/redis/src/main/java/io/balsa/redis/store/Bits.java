package io.balsa.redis.store;

/** The operations on bytes and bits within a value. The first bit is the highest of the first byte. */
final class Bits {
    private final KeyTable table;
    private final RequestReader request;
    private final Answer answer;

    Bits(KeyTable table, RequestReader request, Answer answer) {
        this.table = table;
        this.request = request;
        this.answer = answer;
    }

    void overwrite() {
        long offset = request.readLong();
        int longest = request.readVarint();
        request.readBlob();
        int key = request.blobOffset();
        int keyLength = request.blobLength();
        request.readBlob();
        if (answer.refusedUnless(request.isComplete() && offset >= 0)) {
            return;
        }
        Entry found = table.find(request.buffer(), key, keyLength);
        int count = request.blobLength();
        if (answer.refusedUnless(found, ValueType.STRING)) {
            return;
        }
        if (count == 0) {
            answer.putInteger(found == null ? 0 : found.valueLength);
        } else if (offset > longest - (long) count) {
            answer.put(Result.TOO_LONG);
        } else {
            Entry entry = table.writableAt(request.buffer(), key, keyLength);
            entry.putValue((int) offset, request.buffer(), request.blobOffset(), count);
            changed(entry, "setrange");
            answer.putInteger(entry.valueLength);
        }
    }

    void set() {
        long offset = request.readLong();
        int bit = request.readByte();
        int longest = request.readVarint();
        request.readBlob();
        if (answer.refusedUnless(request.isComplete() && offset >= 0 && (bit == 0 || bit == 1))) {
            return;
        }
        int key = request.blobOffset();
        int keyLength = request.blobLength();
        Entry found = table.find(request.buffer(), key, keyLength);
        if (answer.refusedUnless(found, ValueType.STRING)) {
            return;
        }
        if (offset >>> 3 >= longest) {
            answer.put(Result.TOO_LONG);
            return;
        }
        Entry entry = table.writableAt(request.buffer(), key, keyLength);
        int old = entry.bitAt(offset);
        entry.putBit((int) (offset >>> 3), 1 << (7 - (offset & 7)), bit == 1);
        changed(entry, "setbit");
        answer.putInteger(old);
    }

    private void changed(Entry entry, String event) {
        table.valueChanged(entry);
        table.events().raise(EventClasses.STRING, event, entry.key);
    }

    void get() {
        long offset = request.readLong();
        request.readBlob();
        if (answer.refusedUnless(request.isComplete() && offset >= 0)) {
            return;
        }
        Entry entry = table.find(request.buffer(), request.blobOffset(), request.blobLength());
        if (!answer.refusedUnless(entry, ValueType.STRING)) {
            answer.putInteger(entry == null ? 0 : entry.bitAt(offset));
        }
    }

    void count() {
        boolean inBits = (request.readByte() & Operation.IN_BITS) != 0;
        long first = request.readLong();
        long last = request.readLong();
        request.readBlob();
        if (answer.refusedUnless(request.isComplete())) {
            return;
        }
        Entry entry = table.find(request.buffer(), request.blobOffset(), request.blobLength());
        if (!answer.refusedUnless(entry, ValueType.STRING)) {
            answer.putInteger(entry == null ? 0 : count(entry, first, last, inBits ? 1 : Byte.SIZE));
        }
    }

    /** @param unit bits that the ends of the range count */
    private static long count(Entry entry, long first, long last, int unit) {
        long size = entry.valueLength * (long) Byte.SIZE / unit;
        if (first < 0 && last < 0 && first > last) {
            return 0;
        }
        long from = Math.max(0, first < 0 ? first + size : first) * unit;
        long to = (Math.min(size - 1, Math.max(0, last < 0 ? last + size : last)) + 1) * unit;
        long sum = 0;
        long at = from;
        while (at < to) {
            boolean isWhole = (at & 7) == 0 && to - at >= Byte.SIZE;
            sum += isWhole ? Integer.bitCount(entry.value[(int) (at >>> 3)] & 0xff) : entry.bitAt(at);
            at += isWhole ? Byte.SIZE : 1;
        }
        return sum;
    }
}
