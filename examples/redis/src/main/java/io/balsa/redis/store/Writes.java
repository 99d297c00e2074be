package io.balsa.redis.store;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** The operations that change keys and strings. Each reads its operands whole before it changes anything. */
final class Writes {
    private final KeyTable table;
    private final RequestReader request;
    private final Answer answer;
    private final Introductions introductions;
    private final UnsafeBuffer digits = new UnsafeBuffer(new byte[Decimal.MAX_LENGTH]);

    Writes(KeyTable table, RequestReader request, Answer answer, Introductions introductions) {
        this.table = table;
        this.request = request;
        this.answer = answer;
        this.introductions = introductions;
    }

    void execute(byte operation) {
        switch (operation) {
            case Operation.SET -> set();
            case Operation.SET_MANY -> setMany();
            case Operation.GET_AND_DELETE -> getAndDelete();
            case Operation.DELETE -> delete();
            case Operation.ADD -> add();
            case Operation.APPEND -> append();
            case Operation.CLEAR -> clear();
            case Operation.INTRODUCE -> introduce();
            case Operation.SET_MANY_IF_ABSENT -> setManyIfAbsent();
            case Operation.RENAME -> rename();
            default -> answer.put(Result.MALFORMED);
        }
    }

    private void introduce() {
        introductions.introduce();
        table.reachVersion(introductions.roster().version());
    }

    private void set() {
        int flags = request.readByte();
        int longestOld = (flags & Operation.RETURN_OLD) == 0 ? Integer.MAX_VALUE : request.readVarint();
        request.readBlob();
        int key = request.blobOffset();
        int keyLength = request.blobLength();
        request.readBlob();
        if (isMalformed()) {
            return;
        }
        DirectBuffer buffer = request.buffer();
        long hash = Hash64.of(buffer, key, keyLength);
        Entry entry = table.find(buffer, key, keyLength, hash);
        boolean returnsOld = (flags & Operation.RETURN_OLD) != 0;
        if (returnsOld && answer.refusedUnless(entry, ValueType.STRING) || answer.refusedIfLonger(entry, longestOld)) {
            return;
        }
        int refusing = entry == null ? Operation.IF_PRESENT : Operation.IF_ABSENT;
        boolean refused = (flags & refusing) != 0;
        // The old value must be answered before it is overwritten.
        answerSet(flags, entry, refused);
        if (!refused) {
            Entry target = entry != null ? table.writable(entry) : table.add(buffer, key, keyLength, hash);
            target.copyValue(buffer, request.blobOffset(), request.blobLength());
            target.expiresAtMs = 0;
            table.valueChanged(target);
            table.events().raise(EventClasses.STRING, "set", target.key);
        }
    }

    private void answerSet(int flags, @Nullable Entry old, boolean refused) {
        if ((flags & Operation.RETURN_OLD) == 0) {
            answer.put(refused ? Result.NIL : Result.OK);
        } else {
            answer.putValueOrNil(old);
        }
    }

    private void setMany() {
        int count = request.readList(2);
        if (!isMalformed(count)) {
            setMany(count);
        }
    }

    private void setManyIfAbsent() {
        int count = request.readList(2);
        if (isMalformed(count)) {
            return;
        }
        int first = request.position();
        for (int i = 0; i < count; i++) {
            request.readBlob();
            if (findBlob() != null) {
                answer.put(Result.NIL);
                return;
            }
            request.readBlob();
        }
        request.position(first);
        setMany(count);
    }

    private void setMany(int count) {
        DirectBuffer buffer = request.buffer();
        for (int i = 0; i < count; i++) {
            request.readBlob();
            Entry entry = table.writableAt(buffer, request.blobOffset(), request.blobLength());
            request.readBlob();
            entry.copyValue(buffer, request.blobOffset(), request.blobLength());
            entry.expiresAtMs = 0;
            table.valueChanged(entry);
            table.events().raise(EventClasses.STRING, "set", entry.key);
        }
        answer.put(Result.OK);
    }

    private void getAndDelete() {
        int longest = request.readVarint();
        request.readBlob();
        if (isMalformed()) {
            return;
        }
        Entry entry = findBlob();
        if (answer.refusedUnless(entry, ValueType.STRING) || answer.refusedIfLonger(entry, longest)) {
            return;
        }
        answer.putValueOrNil(entry);
        if (entry != null) {
            table.remove(entry);
            table.events().raise(EventClasses.GENERIC, "del", entry.key);
        }
    }

    private void rename() {
        int flags = request.readByte();
        request.readBlob();
        int key = request.blobOffset();
        int keyLength = request.blobLength();
        request.readBlob();
        if (isMalformed()) {
            return;
        }
        Entry source = table.find(request.buffer(), key, keyLength);
        if (source == null) {
            answer.put(Result.NO_SUCH_KEY);
        } else if ((flags & Operation.IF_ABSENT) != 0 && findBlob() != null) {
            answer.put(Result.NIL);
        } else {
            Entry target = table.writableAt(request.buffer(), request.blobOffset(), request.blobLength());
            if (target.slot != source.slot) {
                Entry emptied = table.writable(source);
                target.takeValue(emptied);
                table.valueChanged(target);
                table.remove(emptied);
                table.events().raise(EventClasses.GENERIC, "rename_from", emptied.key);
                table.events().raise(EventClasses.GENERIC, "rename_to", target.key);
            }
            answer.put(Result.OK);
        }
    }

    private void delete() {
        int count = request.readList(1);
        if (isMalformed(count)) {
            return;
        }
        long removed = 0;
        for (int i = 0; i < count; i++) {
            request.readBlob();
            Entry entry = findBlob();
            if (entry != null) {
                table.remove(entry);
                table.events().raise(EventClasses.GENERIC, "del", entry.key);
                removed++;
            }
        }
        answer.putInteger(removed);
    }

    private void add() {
        long delta = request.readLong();
        request.readBlob();
        if (isMalformed()) {
            return;
        }
        Entry entry = findBlob();
        if (answer.refusedUnless(entry, ValueType.STRING)) {
            return;
        }
        if (entry != null && !Decimal.isLong(entry.value, 0, entry.valueLength)) {
            answer.put(Result.NOT_AN_INTEGER);
            return;
        }
        long old = entry == null ? 0 : Decimal.parse(entry.value, 0, entry.valueLength);
        long sum = old + delta;
        if (((old ^ sum) & (delta ^ sum)) < 0) {
            answer.put(Result.OVERFLOW);
            return;
        }
        storeNumber(entry, sum);
        answer.putInteger(sum);
    }

    private void storeNumber(@Nullable Entry found, long number) {
        Entry entry = found != null
                ? table.writable(found)
                : table.writableAt(request.buffer(), request.blobOffset(), request.blobLength());
        int start = Decimal.format(number, digits.byteArray());
        entry.copyValue(digits, start, digits.capacity() - start);
        table.valueChanged(entry);
        table.events().raise(EventClasses.STRING, "incrby", entry.key);
    }

    private void append() {
        int limit = request.readVarint();
        request.readBlob();
        int key = request.blobOffset();
        int keyLength = request.blobLength();
        request.readBlob();
        if (isMalformed()) {
            return;
        }
        DirectBuffer buffer = request.buffer();
        Entry found = table.find(buffer, key, keyLength);
        if (answer.refusedUnless(found, ValueType.STRING)) {
            return;
        }
        long length = (found == null ? 0 : found.valueLength) + (long) request.blobLength();
        if (length > limit) {
            answer.put(Result.TOO_LONG);
            return;
        }
        Entry entry = found != null ? table.writable(found) : table.writableAt(buffer, key, keyLength);
        entry.appendValue(buffer, request.blobOffset(), request.blobLength());
        table.valueChanged(entry);
        table.events().raise(EventClasses.STRING, "append", entry.key);
        answer.putInteger(length);
    }

    private void clear() {
        if (!isMalformed()) {
            table.clear();
            answer.put(Result.OK);
        }
    }

    private @Nullable Entry findBlob() {
        return table.find(request.buffer(), request.blobOffset(), request.blobLength());
    }

    private boolean isMalformed() {
        return answer.refusedUnless(request.isComplete());
    }

    private boolean isMalformed(int count) {
        return answer.refusedUnless(count > 0 && !request.isMalformed());
    }
}
