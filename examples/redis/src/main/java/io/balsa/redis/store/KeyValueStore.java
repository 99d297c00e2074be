package io.balsa.redis.store;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.Identity;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.api.TimeReset;
import java.io.IOException;
import java.io.InputStream;
import org.agrona.DirectBuffer;

/**
 * The state machine of the server: binary-safe keys to binary-safe values and collections of them, driven by the requests of {@link Operation} and
 * answering as {@link Result} says. Deterministic, also in the order of KEYS, and a cursor of SCAN is valid on every replica. Only the answers of
 * {@link Operation#isAnsweredDifferently} may differ. It never throws on
 * account of a request: what it cannot read it refuses, on every replica alike.
 *
 * <p>Belongs to the node's loop, except {@link #keyspace()}.
 */
public final class KeyValueStore implements StateMachine {
    /** Bytes of an answer around a single value. */
    public static final int ANSWER_OVERHEAD = 1;

    private final KeyTable table = new KeyTable();
    private final RequestReader request = new RequestReader();
    private final Answer answer;
    private final Dispatcher dispatcher;
    private final Transactions transactions;
    private final ExpiryTimer expiryTimer;
    private final Introductions introductions;
    private final UserTable users;
    private final KeyspaceCell published = new KeyspaceCell();
    private final Occupancy occupancy;
    private final long codeVersion;
    private final FreeingRequests freeing = new FreeingRequests();
    /** Of the command that is being applied. */
    private boolean mayOperate = true;
    /** Whether the answer to that command depends on the layout of this replica's memory. */
    private boolean isAnsweredDifferently;

    /**
     * An empty store.
     *
     * @param maxResultLength bytes of the longest answer it gives; what is longer is answered with
     *     {@link Result#ANSWER_TOO_LARGE}. At most the engine's {@code balsa.limits.max-result-length}
     * @param maxScan most keys that one SCAN looks at, whatever it asks for
     */
    public KeyValueStore(int maxResultLength, int maxScan) {
        codeVersion = Hash64.pair(Operation.VERSION, Hash64.pair(maxResultLength, maxScan));
        answer = new Answer(maxResultLength);
        occupancy = new Occupancy(maxResultLength);
        introductions = new Introductions(request, answer);
        users = new UserTable(request, answer);
        dispatcher = new Dispatcher(table, request, answer, introductions, users, maxScan);
        transactions =
                new Transactions(table, request, answer, introductions, users, operation -> execute((byte) operation));
        expiryTimer = new ExpiryTimer(table);
        published.set(0, 0, table.stateHash());
    }

    @Override
    public void attach(Effects effects) {
        expiryTimer.attach(effects);
    }

    @Override
    public void onTimer(long timer, long index, long clusterTimeMs) {
        table.reach(clusterTimeMs);
        expiryTimer.fire();
        // The hash stays that of the last command: the one of this index, if there is one, is still to come.
        published.setKeys(table.size());
        occupancy.setUsedBytes(table.usedBytes());
    }

    @Override
    public void onTimeReset(TimeReset reset) {
        table.reset(reset);
        expiryTimer.setAgain();
        // An entry that resets the time holds no command, so the hash is that of its index.
        publish(reset.index());
    }

    @Override
    public void apply(Command command, ResultWriter result) {
        request.wrap(command.buffer(), command.offset(), command.length());
        answer.wrap(result);
        table.changeIndex(introductions.allKnow(Operation.TYPES_VERSION) ? command.index() : 0);
        table.reach(command.clusterTimeMs());
        users.begin(command.index());
        Identity caller = command.caller();
        mayOperate = caller == null || caller.role().includes(Identity.Role.OPERATE);
        isAnsweredDifferently = false;
        byte operation = request.readByte();
        if (operation == Operation.EXECUTE && introductions.allKnow(Operation.EXPIRY_VERSION)) {
            transactions.execute(result);
        } else if (operation == Operation.EXECUTE_WHOLE && introductions.allKnow(Operation.WHOLE_VERSION)) {
            transactions.executeWhole(result);
        } else {
            execute(operation);
        }
        if (isAnsweredDifferently) {
            result.excludeFromComparison();
        }
        users.commit();
        expiryTimer.set();
        publish(command.index());
    }

    private void execute(byte operation) {
        isAnsweredDifferently |= Operation.isAnsweredDifferently(operation);
        if (!mayOperate && Operation.needsOperator(operation)) {
            answer.put(Result.NOT_PERMITTED);
        } else if (operation == Operation.ROOM) {
            room();
        } else {
            dispatcher.execute(operation);
        }
    }

    private void room() {
        int nodeId = request.readVarint();
        long bytes = request.readLong();
        if (!answer.refusedUnless(request.isComplete())) {
            occupancy.setRooms(occupancy.rooms().with(nodeId, bytes));
            answer.putInteger(table.usedBytes());
        }
    }

    @Override
    public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
        request.wrap(query, offset, length);
        answer.wrap(result);
        byte operation = request.readByte();
        if (operation == Users.HASH_QUERY) {
            answer.putInteger(users.users().hash());
        } else {
            dispatcher.read(operation);
        }
    }

    @Override
    public boolean freesSpace(DirectBuffer command, int offset, int length) {
        return freeing.includes(command, offset, length);
    }

    /** Maintained with every write, in time that depends on the bytes that it changes. */
    @Override
    public long stateHash() {
        return table.stateHash() + users.users().hash();
    }

    /** The store version, and the two limits that change results: nodes that differ in one of them are not compared. */
    @Override
    public long codeVersion() {
        return codeVersion;
    }

    /** Later commands copy an entry before they change it, while the snapshot is written. */
    @Override
    public StateSnapshot snapshot() {
        return new StoreSnapshot(
                occupancy.index(),
                table.view(),
                introductions.roster(),
                occupancy.rooms().bytesByNode(),
                table.nowMs(),
                table.events().classes(),
                users.users());
    }

    @Override
    public Runnable restore(InputStream state) throws IOException {
        StoreSnapshot.Read read = StoreSnapshot.read(state);
        return () -> takeOver(read);
    }

    /** Never: keys may take more than half of the heap, and the length of a snapshot says little of what its keys will take. */
    @Override
    public boolean canRestoreBeside(long snapshotBytes) {
        return false;
    }

    /** What other threads see stays that of the last command until the snapshot is in place. */
    @Override
    public void discardState() {
        table.clear();
    }

    private void takeOver(StoreSnapshot.Read read) {
        table.takeOver(read.table(), read.lastNumber(), read.longestValue());
        expiryTimer.restored();
        table.events().restore(read.events());
        introductions.restore(read.roster());
        users.restore(read.users());
        occupancy.setRooms(new Rooms(read.rooms()));
        publish(read.index());
    }

    private void publish(long index) {
        published.set(index, table.size(), stateHash());
        occupancy.setLargestCollection(table.largestCollection());
        occupancy.set(index, table.usedBytes(), table.longestValue());
    }

    /**
     * Copies keys, as they are now, into a draft, while that has room. It takes constant time for each, and that of its bytes for a string.
     *
     * <p>Belongs to the node's loop.
     */
    public void copyTo(Draft draft, Iterable<byte[]> keys) {
        draft.begin(this);
        for (byte[] key : keys) {
            if (!draft.add(key, table.lend(key))) {
                return;
            }
        }
    }

    /** Knows the same operations and the same time as another store. */
    void like(KeyValueStore other) {
        introductions.restore(other.introductions.roster());
        table.reachVersion(other.roster().version());
        table.reach(other.table.nowMs());
    }

    KeyTable table() {
        return table;
    }

    /** Who hears on this node what is published. Any thread. */
    public void tell(Subscribers subscribers) {
        table.events().tell(subscribers);
    }

    /** How much the store holds and may hold. Any thread. */
    public Occupancy occupancy() {
        return occupancy;
    }

    /** The store as of the last command applied. Any thread. */
    public Keyspace keyspace() {
        return published.get();
    }

    /** What the nodes said of themselves, as of the last command applied. Any thread. */
    public Roster roster() {
        return introductions.roster();
    }

    /** The users of the Redis port, as of the last command applied. Any thread. */
    public Users users() {
        return users.users();
    }
}
