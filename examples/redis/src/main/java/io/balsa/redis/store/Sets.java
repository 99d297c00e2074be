package io.balsa.redis.store;

import java.util.ArrayList;
import java.util.List;

/** The operations on sets, except those on several. */
final class Sets {
    private final KeyTable table;
    private final RequestReader request;
    private final Answer answer;
    private final Target<SetValue> target;
    private final Target<SetValue> destination;
    private final Name member = new Name();

    Sets(KeyTable table, RequestReader request, Answer answer) {
        this.table = table;
        this.request = request;
        this.answer = answer;
        this.target = new Target<>(table, request, answer, new SetValue());
        this.destination = new Target<>(table, request, answer, new SetValue());
    }

    void write(byte operation) {
        switch (operation) {
            case Operation.SET_ADD -> add();
            case Operation.SET_REMOVE -> target.removeListed(member, SetValue::remove, "srem");
            case Operation.SET_POP -> pop();
            case Operation.SET_MOVE -> move();
            default -> answer.put(Result.MALFORMED);
        }
        target.release();
        destination.release();
    }

    void read(byte operation) {
        switch (operation) {
            case Operation.SET_GET_ALL -> getAll();
            case Operation.SET_DRAW -> draw();
            default -> answer.put(Result.MALFORMED);
        }
        target.release();
    }

    private void add() {
        target.readKey();
        int count = request.readList(1);
        if (answer.refusedUnless(count > 0) || target.isRefused()) {
            return;
        }
        long added = 0;
        SetValue set = target.toChange();
        for (int i = 0; i < count; i++) {
            added += set.add(member.read(request)) ? 1 : 0;
        }
        if (added > 0) {
            target.changed("sadd");
        }
        answer.putInteger(added);
    }

    private void pop() {
        boolean isSingle = (request.readByte() & Operation.SINGLE) != 0;
        int count = request.readVarint();
        int longest = request.readVarint();
        target.readKey();
        if (answer.refusedUnless(request.isComplete()) || target.isRefused()) {
            return;
        }
        if (isSingle && !target.exists()) {
            answer.put(Result.NIL);
            return;
        }
        List<byte[]> drawn = different(new Draw(table.changeIndex()), count);
        long length = 0;
        for (byte[] chosen : drawn) {
            length += chosen.length;
        }
        if (answer.refusedBeyond(longest, Answer.lengthOf(length, drawn.size()))) {
            return;
        }
        answer.beginList();
        for (byte[] chosen : drawn) {
            target.toChange().remove(member.wrap(chosen));
            answer.addIfFits(chosen);
        }
        if (!drawn.isEmpty()) {
            target.changed("spop");
        }
        if (isSingle) {
            answer.putBytesOrNil(drawn.isEmpty() ? null : drawn.getFirst());
        } else {
            answer.putWholeList();
        }
    }

    /** So many members, or all when there are no more. */
    private List<byte[]> different(Draw draw, int count) {
        SetValue set = target.value();
        List<byte[]> drawn = new ArrayList<>();
        for (int place : draw.places(count, set.size())) {
            drawn.add(set.get(place));
        }
        return drawn;
    }

    private void move() {
        target.readKey();
        destination.readKey();
        member.read(request);
        if (answer.refusedUnless(request.isComplete()) || target.isRefused()) {
            return;
        }
        if (!target.exists()) {
            answer.putInteger(0);
            return;
        }
        if (destination.isRefused()) {
            return;
        }
        boolean isMember = target.value().contains(member);
        if (isMember && !target.isSameKey(destination)) {
            target.toChange().remove(member);
            target.changed("srem");
            if (!destination.value().contains(member)) {
                destination.toChange().add(member);
                destination.changed("sadd");
            }
        }
        answer.putInteger(isMember ? 1 : 0);
    }

    private void getAll() {
        target.readKey();
        if (!answer.refusedUnless(request.isComplete()) && !target.isRefused()) {
            answer.beginList();
            target.value().forEach((found, order) -> answer.addIfFits(found));
            answer.putWholeList();
        }
    }

    private void draw() {
        Draw draw = new Draw(request.readLong());
        long count = request.readLong();
        target.readKey();
        if (answer.refusedUnless(request.isComplete()) || target.isRefused()) {
            return;
        }
        answer.beginList();
        if (count >= 0) {
            for (byte[] chosen : different(draw, (int) Math.min(count, Integer.MAX_VALUE))) {
                answer.addIfFits(chosen);
            }
        } else if (target.exists()) {
            SetValue set = target.value();
            boolean fits = true;
            for (long left = count; left < 0 && fits; left++) {
                fits = answer.addIfFits(set.get(draw.below(set.size())));
            }
        }
        answer.putWholeList();
    }
}
