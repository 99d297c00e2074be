package io.balsa.redis.store;

import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** The writes that compare, and those that have to do with expiry. Time is that of the log entry. */
final class TimedWrites {
    private final KeyTable table;
    private final RequestReader request;
    private final Answer answer;
    private final Expiry expiry = new Expiry();
    private final Comparison comparison;

    TimedWrites(KeyTable table, RequestReader request, Answer answer) {
        this.table = table;
        this.request = request;
        this.answer = answer;
        this.comparison = new Comparison(request);
    }

    void execute(byte operation) {
        switch (operation) {
            case Operation.SET_IF -> set();
            case Operation.DELETE_IF -> delete();
            case Operation.EXPIRE -> expire();
            case Operation.GET_AND_EXPIRE -> getAndExpire();
            default -> answer.put(Result.MALFORMED);
        }
    }

    private void set() {
        int flags = request.readByte();
        expiry.read(request);
        comparison.read();
        int longestOld = request.readVarint();
        request.readBlob();
        int key = request.blobOffset();
        int keyLength = request.blobLength();
        request.readBlob();
        if (answer.refusedUnless(request.isComplete() && expiry.isKnown() && comparison.isKnown())) {
            return;
        }
        DirectBuffer buffer = request.buffer();
        long hash = Hash64.of(buffer, key, keyLength);
        Entry entry = table.find(buffer, key, keyLength, hash);
        boolean returnsOld = (flags & Operation.RETURN_OLD) != 0;
        if ((returnsOld || !comparison.isNone()) && answer.refusedUnless(entry, ValueType.STRING)
                || returnsOld && answer.refusedIfLonger(entry, longestOld)) {
            return;
        }
        int refusing = entry == null ? Operation.IF_PRESENT : Operation.IF_ABSENT;
        boolean refused = (flags & refusing) != 0 || !comparison.holds(entry);
        if (returnsOld) {
            answer.putValueOrNil(entry);
        } else {
            answer.put(refused ? Result.NIL : Result.OK);
        }
        if (!refused) {
            long expiresAtMs = expiry.expiresAtMs(table.nowMs(), entry);
            Entry target = entry != null ? table.writable(entry) : table.add(buffer, key, keyLength, hash);
            target.copyValue(buffer, request.blobOffset(), request.blobLength());
            if (!isPast(expiresAtMs)) {
                table.events().raise(EventClasses.STRING, "set", target.key);
            }
            expireAt(target, expiresAtMs, expiresAtMs != 0 && !expiry.isKept());
        }
    }

    private void delete() {
        comparison.read();
        request.readBlob();
        if (answer.refusedUnless(request.isComplete() && comparison.isKnown())) {
            return;
        }
        Entry entry = findBlob();
        if (entry != null && entry.type() != ValueType.STRING && !comparison.isNone()) {
            answer.put(Result.NOT_COMPARABLE);
        } else if (entry == null || !comparison.holds(entry)) {
            answer.putInteger(0);
        } else {
            table.remove(entry);
            table.events().raise(EventClasses.GENERIC, "del", entry.key);
            answer.putInteger(1);
        }
    }

    private void expire() {
        int conditions = request.readByte();
        expiry.read(request);
        request.readBlob();
        if (answer.refusedUnless(request.isComplete() && expiry.isKnown())) {
            return;
        }
        Entry entry = findBlob();
        long expiresAtMs = expiry.expiresAtMs(table.nowMs(), entry);
        if (entry == null || !isAllowed(conditions, entry.expiresAtMs, expiresAtMs)) {
            answer.putInteger(0);
        } else {
            expireAt(table.writable(entry), expiresAtMs, true);
            answer.putInteger(1);
        }
    }

    /** For the comparison, never is later than any time. What never expires cannot lose its expiry. */
    private static boolean isAllowed(int conditions, long present, long next) {
        return !(present == next && present == 0
                || (conditions & Operation.IF_STAYS) != 0 && present != 0
                || (conditions & Operation.IF_EXPIRES) != 0 && present == 0
                || (conditions & Operation.IF_LATER) != 0 && (present == 0 || next <= present)
                || (conditions & Operation.IF_EARLIER) != 0 && present != 0 && next >= present);
    }

    private void getAndExpire() {
        expiry.read(request);
        int longest = request.readVarint();
        request.readBlob();
        if (answer.refusedUnless(request.isComplete() && expiry.isKnown())) {
            return;
        }
        Entry entry = findBlob();
        if (answer.refusedUnless(entry, ValueType.STRING) || answer.refusedIfLonger(entry, longest)) {
            return;
        }
        answer.putValueOrNil(entry);
        if (entry != null && !expiry.isKept()) {
            long expiresAtMs = expiry.expiresAtMs(table.nowMs(), entry);
            if (expiresAtMs != entry.expiresAtMs) {
                expireAt(table.writable(entry), expiresAtMs, true);
            }
        }
    }

    private boolean isPast(long expiresAtMs) {
        return expiresAtMs != 0 && expiresAtMs <= table.nowMs();
    }

    /** @param tells whether subscribers hear of it */
    private void expireAt(Entry entry, long expiresAtMs, boolean tells) {
        boolean expired = entry.expiresAtMs != 0;
        if (isPast(expiresAtMs)) {
            table.remove(entry);
            table.events().raise(EventClasses.GENERIC, "del", entry.key);
            return;
        }
        entry.expiresAtMs = expiresAtMs;
        table.valueChanged(entry);
        if (tells && expiresAtMs != 0) {
            table.events().raise(EventClasses.GENERIC, "expire", entry.key);
        } else if (tells && expired) {
            table.events().raise(EventClasses.GENERIC, "persist", entry.key);
        }
    }

    private @Nullable Entry findBlob() {
        return table.find(request.buffer(), request.blobOffset(), request.blobLength());
    }
}
