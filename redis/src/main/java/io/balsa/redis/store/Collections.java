package io.balsa.redis.store;

/** Leads each operation on a collection to those of its type. */
final class Collections {
    private final Answer answer;
    private final MemberReads members;
    private final Hashes hashes;
    private final Lists lists;
    private final Sets sets;
    private final SetAlgebra algebra;
    private final SortedSets sortedSets;

    /** @param maxScan most members that one SCAN looks at */
    Collections(KeyTable table, RequestReader request, Answer answer, int maxScan) {
        this.answer = answer;
        members = new MemberReads(table, request, answer, maxScan);
        hashes = new Hashes(table, request, answer);
        lists = new Lists(table, request, answer);
        sets = new Sets(table, request, answer);
        algebra = new SetAlgebra(table, request, answer);
        sortedSets = new SortedSets(table, request, answer);
    }

    void write(byte operation) {
        if (!Operation.changesCollection(operation)) {
            answer.put(Result.MALFORMED);
        } else if (operation < Operation.LIST_PUSH) {
            hashes.write(operation);
        } else if (operation < Operation.SET_ADD) {
            lists.write(operation);
        } else if (operation < Operation.SORTED_ADD) {
            sets.write(operation);
        } else {
            sortedSets.write(operation);
        }
    }

    void read(byte operation) {
        if (operation < Operation.COUNT_MEMBERS || operation > Operation.SORTED_RANGE) {
            answer.put(Result.MALFORMED);
        } else if (operation < Operation.HASH_GET) {
            members.read(operation);
        } else if (operation < Operation.LIST_RANGE) {
            hashes.read(operation);
        } else if (operation < Operation.SET_GET_ALL) {
            lists.read(operation);
        } else if (operation < Operation.SET_UNION) {
            sets.read(operation);
        } else if (operation < Operation.SORTED_SCORES) {
            algebra.read(operation);
        } else {
            sortedSets.read(operation);
        }
    }
}
