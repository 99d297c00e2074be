package io.balsa.redis.store;

/** Routes each {@link Operation} to the class that implements it, and rejects writes that some member does not support yet. */
final class Dispatcher {
    private final KeyTable table;
    private final RequestReader request;
    private final Answer answer;
    private final Introductions introductions;
    private final UserTable users;
    private final Writes writes;
    private final TimedWrites timedWrites;
    private final Reads reads;
    private final Fractions fractions;
    private final Bits bits;
    private final Draws draws;
    private final MemberReads members;
    private final Hashes hashes;
    private final Lists lists;
    private final Sets sets;
    private final SetAlgebra setAlgebra;
    private final SortedSets sortedSets;
    private final SortedAlgebra sortedAlgebra;

    /** @param maxScan most keys or members that one SCAN looks at */
    Dispatcher(
            KeyTable table,
            RequestReader request,
            Answer answer,
            Introductions introductions,
            UserTable users,
            int maxScan) {
        this.users = users;
        this.table = table;
        this.request = request;
        this.answer = answer;
        this.introductions = introductions;
        writes = new Writes(table, request, answer, introductions);
        timedWrites = new TimedWrites(table, request, answer);
        reads = new Reads(table, request, answer, maxScan);
        fractions = new Fractions(table, request, answer);
        bits = new Bits(table, request, answer);
        draws = new Draws(table, request, answer);
        members = new MemberReads(table, request, answer, maxScan);
        hashes = new Hashes(table, request, answer);
        lists = new Lists(table, request, answer);
        sets = new Sets(table, request, answer);
        setAlgebra = new SetAlgebra(table, request, answer);
        sortedSets = new SortedSets(table, request, answer);
        sortedAlgebra = new SortedAlgebra(table, request, answer);
    }

    /** Executes an operation from the log. Reads need no version check, because they cannot make replicas diverge. */
    void execute(byte operation) {
        if (operation >= Operation.FIRST_READ) {
            read(operation);
        } else if (!introductions.allKnow(Operation.versionOf(operation))) {
            answer.put(Result.MALFORMED);
        } else if (Operation.changesCollection(operation)) {
            writeCollection(operation);
        } else {
            write(operation);
        }
    }

    private void write(byte operation) {
        switch (operation) {
            case Operation.TIME -> answer.putInteger(table.nowMs());
            case Operation.TIME_LEFT -> reads.expiry(table.nowMs());
            case Operation.PUBLISH -> table.events().publish(request, answer);
            case Operation.NOTIFY -> table.events().choose(request, answer);
            case Operation.SET_IF, Operation.DELETE_IF, Operation.EXPIRE, Operation.GET_AND_EXPIRE ->
                timedWrites.execute(operation);
            case Operation.SET_USER -> users.set();
            case Operation.DELETE_USERS -> users.delete();
            case Operation.ADD_FRACTION -> fractions.addToValue();
            case Operation.HASH_ADD_FRACTION -> fractions.addToField();
            case Operation.OVERWRITE -> bits.overwrite();
            case Operation.SET_BIT -> bits.set();
            case Operation.SET_STORE -> setAlgebra.store();
            case Operation.SORTED_STORE -> sortedAlgebra.store();
            case Operation.SORTED_STORE_RANGE -> sortedAlgebra.storeRange();
            default -> writes.execute(operation);
        }
    }

    private void writeCollection(byte operation) {
        if (operation < Operation.LIST_PUSH) {
            hashes.write(operation);
        } else if (operation < Operation.SET_ADD) {
            lists.write(operation);
        } else if (operation < Operation.SORTED_ADD) {
            sets.write(operation);
        } else {
            sortedSets.write(operation);
        }
    }

    /** Executes a query, or a read from the log. Any other code is answered with {@link Result#MALFORMED}. */
    void read(byte operation) {
        switch (operation) {
            case Operation.NOTIFIED -> notified();
            case Operation.COUNT_MEMBERS, Operation.HAS_MEMBERS, Operation.SCAN_MEMBERS -> members.read(operation);
            case Operation.HASH_GET, Operation.HASH_GET_MANY, Operation.HASH_GET_ALL, Operation.HASH_LENGTH ->
                hashes.read(operation);
            case Operation.LIST_RANGE, Operation.LIST_GET, Operation.LIST_FIND -> lists.read(operation);
            case Operation.SET_GET_ALL, Operation.SET_DRAW -> sets.read(operation);
            case Operation.SET_UNION, Operation.SET_INTERSECTION, Operation.SET_DIFFERENCE ->
                setAlgebra.read(operation);
            case Operation.COUNT_COMMON -> setAlgebra.countCommon();
            case Operation.SORTED_SCORES,
                    Operation.SORTED_RANK,
                    Operation.SORTED_COUNT,
                    Operation.SORTED_RANGE,
                    Operation.SORTED_PLACE -> sortedSets.read(operation);
            case Operation.SORTED_COMBINE -> sortedAlgebra.read();
            case Operation.DRAW_MEMBERS -> draws.members();
            case Operation.DRAW_KEY -> draws.key();
            case Operation.GET_BIT -> bits.get();
            case Operation.COUNT_BITS -> bits.count();
            default -> reads.execute(operation);
        }
    }

    private void notified() {
        if (!answer.refusedUnless(request.isComplete())) {
            answer.putInteger(table.events().classes());
        }
    }
}
