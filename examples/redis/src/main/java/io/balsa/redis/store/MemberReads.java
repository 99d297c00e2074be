package io.balsa.redis.store;

import io.balsa.redis.store.HashValue.Field;
import io.balsa.redis.store.SortedSetValue.Scored;
import io.balsa.redis.tree.Named;
import io.balsa.redis.tree.Visitor;
import org.jspecify.annotations.Nullable;

/** The operations that only read and are alike for several types. */
final class MemberReads {
    private static final byte[] NO = {0};
    private static final byte[] YES = {1};

    private final KeyTable table;
    private final RequestReader request;
    private final Answer answer;
    private final int maxScan;
    private final Glob glob = new Glob();
    private final Name name = new Name();

    /** @param maxScan most members that one operation looks at */
    MemberReads(KeyTable table, RequestReader request, Answer answer, int maxScan) {
        this.table = table;
        this.request = request;
        this.answer = answer;
        this.maxScan = maxScan;
    }

    void read(byte operation) {
        ValueType type = ValueType.of(request.readByte());
        if (type == null || type == ValueType.STRING) {
            answer.put(Result.MALFORMED);
            return;
        }
        switch (operation) {
            case Operation.COUNT_MEMBERS -> count(type);
            case Operation.HAS_MEMBERS -> has(type);
            case Operation.SCAN_MEMBERS -> scan(type);
            default -> answer.put(Result.MALFORMED);
        }
    }

    private void count(ValueType type) {
        request.readBlob();
        if (answer.refusedUnless(request.isComplete())) {
            return;
        }
        Entry entry = table.find(request.buffer(), request.blobOffset(), request.blobLength());
        if (!answer.refusedUnless(entry, type)) {
            answer.putInteger(entry == null || entry.members == null ? 0 : entry.members.size());
        }
    }

    private void has(ValueType type) {
        request.readBlob();
        int key = request.blobOffset();
        int keyLength = request.blobLength();
        int count = request.readList(1);
        if (answer.refusedUnless(count > 0)) {
            return;
        }
        Entry entry = table.find(request.buffer(), key, keyLength);
        if (answer.refusedUnless(entry, type)) {
            return;
        }
        Members<?> members = membersOf(entry);
        answer.beginList();
        boolean fits = true;
        for (int i = 0; i < count && fits; i++) {
            name.read(request);
            fits = answer.addIfFits(members != null && members.find(name) >= 0 ? YES : NO);
        }
        answer.putWholeList();
    }

    private void scan(ValueType type) {
        boolean hasValues = (request.readByte() & Operation.VALUES) != 0;
        long cursor = request.readLong();
        int count = Math.min(request.readVarint(), maxScan);
        request.readBlob();
        int key = request.blobOffset();
        int keyLength = request.blobLength();
        request.readBlob();
        if (answer.refusedUnless(request.isComplete() && count > 0)) {
            return;
        }
        Entry entry = table.find(request.buffer(), key, keyLength);
        if (answer.refusedUnless(entry, type)) {
            return;
        }
        glob.wrap(request.buffer(), request.blobOffset(), request.blobLength());
        answer.beginList();
        Members<?> members = membersOf(entry);
        if (members == null) {
            answer.putScan(0);
            return;
        }
        if (cursor == 0 && !members.isHashed()) {
            Step whole = new Step(Integer.MAX_VALUE, hasValues);
            members.forEach(whole);
            if (whole.next == 0) {
                answer.putScan(0);
                return;
            }
            answer.beginList();
        }
        Step step = new Step(count, hasValues);
        members.forEachFrom(cursor, step);
        if (step.isStuck()) {
            answer.put(Result.ANSWER_TOO_LARGE);
        } else {
            answer.putScan(step.next);
        }
    }

    private static @Nullable Members<?> membersOf(@Nullable Entry entry) {
        return entry == null || entry.members == null ? null : entry.members.named();
    }

    /** One step of an iteration: so many members, and where the next step begins. */
    private final class Step implements Visitor<Object> {
        private final int count;
        private final boolean hasValues;
        private int seen;
        private long lastOrder;
        /** 0 at the end. */
        private long next;

        Step(int count, boolean hasValues) {
            this.count = count;
            this.hasValues = hasValues;
        }

        /** Members of one hash stay together: the cursor could not tell them apart. */
        @Override
        public boolean visit(Object element, long order) {
            boolean isEnough = seen >= count && order != lastOrder;
            if (isEnough || glob.matches(Named.of(element)) && !add(element)) {
                next = order;
                return false;
            }
            seen++;
            lastOrder = order;
            return true;
        }

        boolean isStuck() {
            return next != 0 && seen == 0;
        }

        private boolean add(Object element) {
            byte[] found = Named.of(element);
            int rest = !(element instanceof Field field) ? Double.BYTES : hasValues ? field.value().length : 0;
            if (!answer.fits(found.length + Answer.LONGEST_VARINT + rest)) {
                return false;
            }
            answer.addIfFits(found);
            if (element instanceof Field field && hasValues) {
                answer.addIfFits(field.value());
            } else if (element instanceof Scored scored) {
                answer.addIfFits(scored.score());
            }
            return true;
        }
    }
}
