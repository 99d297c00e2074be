package io.balsa.redis.store;

import io.balsa.redis.tree.Visitor;
import java.util.Arrays;

/** The operations on lists. */
final class Lists {
    private final RequestReader request;
    private final Answer answer;
    private final Target<ListValue> target;
    private final Target<ListValue> destination;

    Lists(KeyTable table, RequestReader request, Answer answer) {
        this.request = request;
        this.answer = answer;
        this.target = new Target<>(table, request, answer, new ListValue());
        this.destination = new Target<>(table, request, answer, new ListValue());
    }

    void write(byte operation) {
        switch (operation) {
            case Operation.LIST_PUSH -> push();
            case Operation.LIST_POP -> pop();
            case Operation.LIST_SET -> set();
            case Operation.LIST_REMOVE -> remove();
            case Operation.LIST_TRIM -> trim();
            case Operation.LIST_INSERT -> insert();
            case Operation.LIST_MOVE -> move();
            default -> answer.put(Result.MALFORMED);
        }
        target.release();
        destination.release();
    }

    void read(byte operation) {
        switch (operation) {
            case Operation.LIST_RANGE -> range();
            case Operation.LIST_GET -> get();
            case Operation.LIST_FIND -> find();
            default -> answer.put(Result.MALFORMED);
        }
        target.release();
    }

    private void push() {
        int flags = request.readByte();
        target.readKey();
        int count = request.readList(1);
        if (answer.refusedUnless(count > 0) || target.isRefused()) {
            return;
        }
        if ((flags & Operation.IF_PRESENT) != 0 && !target.exists()) {
            answer.putInteger(0);
            return;
        }
        ListValue list = target.toChange();
        boolean atFront = (flags & Operation.AT_FRONT) != 0;
        for (int i = 0; i < count; i++) {
            list.add(atFront ? 0 : list.size(), request.readBytes());
        }
        target.changed(atFront ? "lpush" : "rpush");
        answer.putInteger(list.size());
    }

    private void pop() {
        int flags = request.readByte();
        int asked = request.readVarint();
        int longest = request.readVarint();
        target.readKey();
        if (answer.refusedUnless(request.isComplete()) || target.isRefused()) {
            return;
        }
        if (!target.exists()) {
            answer.put(Result.NIL);
            return;
        }
        int size = target.value().size();
        int count = Math.min(asked, size);
        boolean atFront = (flags & Operation.AT_FRONT) != 0;
        int from = atFront ? 0 : size - count;
        if (answer.refusedBeyond(longest, target.value().lengthOf(from, from + count))) {
            return;
        }
        boolean isSingle = (flags & Operation.SINGLE) != 0;
        answer.beginList();
        for (int i = 0; i < count; i++) {
            ListValue list = target.toChange();
            byte[] element = list.remove(atFront ? 0 : list.size() - 1);
            if (isSingle) {
                answer.putBytesOrNil(element);
            } else {
                answer.addIfFits(element);
            }
        }
        if (count > 0) {
            target.changed(atFront ? "lpop" : "rpop");
        }
        if (!isSingle) {
            answer.putWholeList();
        }
    }

    private void set() {
        long index = request.readLong();
        target.readKey();
        byte[] element = request.readBytes();
        if (answer.refusedUnless(request.isComplete()) || target.isRefused()) {
            return;
        }
        int at = indexOf(index);
        if (at < 0) {
            answer.put(target.exists() ? Result.OUT_OF_RANGE : Result.NO_SUCH_KEY);
            return;
        }
        target.toChange().set(at, element);
        target.changed("lset");
        answer.put(Result.OK);
    }

    private void remove() {
        long count = request.readLong();
        target.readKey();
        byte[] element = request.readBytes();
        if (answer.refusedUnless(request.isComplete()) || target.isRefused()) {
            return;
        }
        int removed = target.exists() ? target.toChange().remove(element, count) : 0;
        if (removed > 0) {
            target.changed("lrem");
        }
        answer.putInteger(removed);
    }

    private void trim() {
        long first = request.readLong();
        long last = request.readLong();
        target.readKey();
        if (answer.refusedUnless(request.isComplete()) || target.isRefused()) {
            return;
        }
        int size = target.value().size();
        Span kept = Span.of(first, last, size);
        if (kept.length() < size) {
            target.toChange().retain(kept.from(), kept.to());
            target.changed("ltrim");
        }
        answer.put(Result.OK);
    }

    private void insert() {
        boolean isBefore = (request.readByte() & Operation.AT_FRONT) != 0;
        target.readKey();
        byte[] pivot = request.readBytes();
        byte[] element = request.readBytes();
        if (answer.refusedUnless(request.isComplete()) || target.isRefused()) {
            return;
        }
        int at = target.value().indexOf(pivot);
        if (at < 0) {
            answer.putInteger(target.exists() ? -1 : 0);
            return;
        }
        ListValue list = target.toChange();
        list.add(isBefore ? at : at + 1, element);
        target.changed("linsert");
        answer.putInteger(list.size());
    }

    private void move() {
        int flags = request.readByte();
        int longest = request.readVarint();
        target.readKey();
        destination.readKey();
        if (answer.refusedUnless(request.isComplete()) || target.isRefused()) {
            return;
        }
        if (!target.exists()) {
            answer.put(Result.NIL);
            return;
        }
        boolean fromFront = (flags & Operation.AT_FRONT) != 0;
        boolean toFront = (flags & Operation.TO_FRONT) != 0;
        int at = fromFront ? 0 : target.value().size() - 1;
        if (destination.isRefused()
                || answer.refusedBeyond(longest, target.value().lengthOf(at, at + 1))) {
            return;
        }
        boolean isSame = target.isSameKey(destination);
        byte[] element = target.toChange().remove(at);
        Target<ListValue> receiver = isSame ? target : destination;
        ListValue list = receiver.toChange();
        list.add(toFront ? 0 : list.size(), element);
        receiver.changed(toFront ? "lpush" : "rpush");
        if (!isSame) {
            target.changed(fromFront ? "lpop" : "rpop");
        }
        answer.putBytesOrNil(element);
    }

    private void range() {
        long first = request.readLong();
        long last = request.readLong();
        target.readKey();
        if (answer.refusedUnless(request.isComplete()) || target.isRefused()) {
            return;
        }
        Span span = Span.of(first, last, target.value().size());
        answer.beginList();
        target.value().forEach(span.from(), span.to(), (element, order) -> answer.addIfFits(element));
        answer.putWholeList();
    }

    private void get() {
        long index = request.readLong();
        target.readKey();
        if (!answer.refusedUnless(request.isComplete()) && !target.isRefused()) {
            int at = indexOf(index);
            answer.putBytesOrNil(at < 0 ? null : target.value().get(at));
        }
    }

    /** A negative rank counts from the end, and looks from there. */
    private void find() {
        long rank = request.readLong();
        long matches = request.readLong();
        long looks = request.readLong();
        target.readKey();
        byte[] element = request.readBytes();
        boolean isWellFormed = request.isComplete() && rank != 0 && rank != Long.MIN_VALUE;
        if (answer.refusedUnless(isWellFormed && matches >= 0 && looks >= 0) || target.isRefused()) {
            return;
        }
        ListValue list = target.value();
        int size = list.size();
        int step = rank < 0 ? -1 : 1;
        long most = looks == 0 ? size : Math.min(looks, size);
        long[] seen = {0, Math.abs(rank), 0};
        answer.beginList();
        Visitor<byte[]> search = (found, order) -> {
            long at = seen[0]++;
            if (at >= most) {
                return false;
            }
            if (!Arrays.equals(found, element) || --seen[1] > 0) {
                return true;
            }
            answer.addIfFits(step > 0 ? at : size - 1 - at);
            return ++seen[2] != matches;
        };
        if (step > 0) {
            list.forEach(0, size, search);
        } else {
            list.forEachBackwards(search);
        }
        answer.putWholeList();
    }

    /** -1 when there is no such element. */
    private int indexOf(long index) {
        int size = target.value().size();
        long at = index < 0 ? index + size : index;
        return at >= 0 && at < size ? (int) at : -1;
    }
}
