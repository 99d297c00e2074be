package io.balsa.redis.store;

import java.util.ArrayList;
import java.util.List;

/** Union, intersection and difference of sets: told, counted or stored. */
final class SetAlgebra {
    private final RequestReader request;
    private final Answer answer;
    private final Combination combination;
    private final Destination destination;

    SetAlgebra(KeyTable table, RequestReader request, Answer answer) {
        this.request = request;
        this.answer = answer;
        this.combination = new Combination(table, request, answer);
        this.destination = new Destination(table, request, answer);
    }

    void read(byte operation) {
        List<Members<?>> sets = new ArrayList<>();
        if (areRead(sets, false)) {
            answer.beginList();
            combination.forEach(operation, sets, member -> answer.addIfFits(member.bytes));
            answer.putWholeList();
        }
    }

    /** {@link Operation#COUNT_COMMON}. */
    void countCommon() {
        boolean isScored = request.readByte() == ValueType.SORTED_SET.code();
        long most = request.readLong();
        List<Members<?>> sources = new ArrayList<>();
        if (areRead(sources, isScored)) {
            long[] count = {0};
            combination.forEach(Operation.SET_INTERSECTION, sources, member -> ++count[0] != most);
            answer.putInteger(count[0]);
        }
    }

    /** {@link Operation#SET_STORE}. */
    void store() {
        byte operation = request.readByte();
        int longest = request.readVarint();
        destination.readKey();
        List<Members<?>> sets = new ArrayList<>();
        if (answer.refusedUnless(Combination.isOne(operation)) || !areRead(sets, false)) {
            return;
        }
        SetValue stored = new SetValue();
        long[] length = {0};
        combination.forEach(operation, sets, member -> {
            stored.add(member);
            length[0] += member.length;
            return Answer.lengthOf(length[0], stored.size()) <= longest;
        });
        if (!answer.refusedBeyond(longest, Answer.lengthOf(length[0], stored.size()))) {
            destination.store(stored, event(operation));
        }
    }

    private static String event(byte operation) {
        return switch (operation) {
            case Operation.SET_UNION -> "sunionstore";
            case Operation.SET_INTERSECTION -> "sinterstore";
            default -> "sdiffstore";
        };
    }

    /** Reads the keys that end the request. @return false after an error was answered */
    private boolean areRead(List<Members<?>> sources, boolean isScored) {
        int count = request.readList(1);
        if (answer.refusedUnless(count > 0)) {
            return false;
        }
        for (int i = 0; i < count; i++) {
            if (!combination.addSource(sources, isScored)) {
                return false;
            }
        }
        return true;
    }
}
