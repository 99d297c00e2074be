package io.balsa.redis.store;

/** Carries out what {@link NewerOperation} lists. */
final class NewerOperations {
    private final Answer answer;
    private final Introductions introductions;
    private final Fractions fractions;
    private final Bits bits;
    private final Draws draws;
    private final Lists lists;
    private final SetAlgebra sets;
    private final SortedSets sortedSets;
    private final SortedAlgebra sorted;

    NewerOperations(KeyTable table, RequestReader request, Answer answer, Introductions introductions) {
        this.answer = answer;
        this.introductions = introductions;
        fractions = new Fractions(table, request, answer);
        bits = new Bits(table, request, answer);
        draws = new Draws(table, request, answer);
        lists = new Lists(table, request, answer);
        sets = new SetAlgebra(table, request, answer);
        sortedSets = new SortedSets(table, request, answer);
        sorted = new SortedAlgebra(table, request, answer);
    }

    void write(byte operation) {
        if (!introductions.allKnow(NewerOperation.VERSION)) {
            answer.put(Result.MALFORMED);
            return;
        }
        switch (operation) {
            case NewerOperation.ADD_FRACTION -> fractions.addToValue();
            case NewerOperation.HASH_ADD_FRACTION -> fractions.addToField();
            case NewerOperation.OVERWRITE -> bits.overwrite();
            case NewerOperation.SET_BIT -> bits.set();
            case NewerOperation.SET_STORE -> sets.store();
            case NewerOperation.SORTED_STORE -> sorted.store();
            case NewerOperation.SORTED_STORE_RANGE -> sorted.storeRange();
            default -> answer.put(Result.MALFORMED);
        }
    }

    void read(byte operation) {
        switch (operation) {
            case NewerOperation.LIST_FIND -> lists.read(operation);
            case NewerOperation.DRAW_MEMBERS -> draws.members();
            case NewerOperation.DRAW_KEY -> draws.key();
            case NewerOperation.COUNT_COMMON -> sets.countCommon();
            case NewerOperation.SORTED_COMBINE -> sorted.read();
            case NewerOperation.SORTED_PLACE -> sortedSets.read(operation);
            case NewerOperation.GET_BIT -> bits.get();
            case NewerOperation.COUNT_BITS -> bits.count();
            default -> answer.put(Result.MALFORMED);
        }
    }
}
