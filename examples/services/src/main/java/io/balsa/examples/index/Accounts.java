package io.balsa.examples.index;

import io.balsa.api.Command;
import io.balsa.typed.Protocol;
import io.balsa.typed.StateType;
import io.balsa.typed.Table;
import io.balsa.typed.TablePage;
import io.balsa.typed.TypedStateMachine;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The owner of each account. This is the second release, which adds an index by owner. */
final class Accounts extends TypedStateMachine<Accounts.Request, String, Accounts.Reply, Accounts.State> {
    static final Protocol<Request, String, Reply> PROTOCOL = Protocol.binary(Request.class, String.class, Reply.class);

    /** Like every rule of the state machine, these two may change only with a new version. */
    static final int STEP_ROWS = 1_000;

    static final long STEP_MS = 10;

    private static final int INDEX_VERSION = 1;
    private static final long INDEX_TIMER = -1;
    private static final StateType<State> STATE =
            StateType.of(EarlierState.class).convertedTo(State.class, earlier -> State.unindexed(earlier.owners()));

    sealed interface Request {}

    record Assign(long account, String owner) implements Request {}

    record Close(long account) implements Request {}

    sealed interface Reply {}

    record Done() implements Reply {}

    record Found(List<Long> accounts) implements Reply {}

    record NotIndexedYet() implements Reply {}

    record Owned(String owner, long account) {}

    record EarlierState(Table<Long, String> owners) {}

    record State(
            Table<Long, String> owners, Table<Owned, Boolean> byOwner, Optional<Long> indexedUpTo, boolean isIndexed) {
        static State unindexed(Table<Long, String> owners) {
            return new State(owners, new Table<>(), Optional.empty(), false);
        }
    }

    Accounts() {
        super(PROTOCOL, STATE, State.unindexed(new Table<>()));
    }

    @Override
    public int highestVersion() {
        return INDEX_VERSION;
    }

    @Override
    public void onVersionRaised(int from, int to, long index, long clusterTimeMs) {
        if (from < INDEX_VERSION && to >= INDEX_VERSION) {
            indexNextRows(clusterTimeMs);
        }
    }

    @Override
    public void onTimer(long timer, long index, long clusterTimeMs) {
        if (timer == INDEX_TIMER) {
            indexNextRows(clusterTimeMs);
        }
    }

    private void indexNextRows(long clusterTimeMs) {
        TablePage<Long, String> page = TablePage.of(state.owners(), state.indexedUpTo(), STEP_ROWS);
        page.rows().forEach((account, owner) -> state.byOwner().put(new Owned(owner, account), true));
        if (page.isLast()) {
            state = new State(state.owners(), state.byOwner(), Optional.empty(), true);
        } else {
            state = new State(
                    state.owners(), state.byOwner(), Optional.of(page.rows().lastKey()), false);
            effects().schedule(INDEX_TIMER, clusterTimeMs + STEP_MS);
        }
    }

    @Override
    protected Reply apply(Request request, Command entry) {
        switch (request) {
            case Assign(long account, String owner) ->
                updateIndex(account, state.owners().put(account, owner), owner);
            case Close(long account) -> updateIndex(account, state.owners().remove(account), null);
        }
        return new Done();
    }

    /** Also for a row that the steps have not reached: they will only put its entry again. */
    private void updateIndex(long account, @Nullable String oldOwner, @Nullable String newOwner) {
        if (effects().versionInForce() < INDEX_VERSION) {
            return;
        }
        if (oldOwner != null) {
            state.byOwner().remove(new Owned(oldOwner, account));
        }
        if (newOwner != null) {
            state.byOwner().put(new Owned(newOwner, account), true);
        }
    }

    @Override
    protected Reply query(String owner) {
        if (!state.isIndexed()) {
            return new NotIndexedYet();
        }
        return new Found(state.byOwner().prefixMap(owner).keySet().stream()
                .map(Owned::account)
                .toList());
    }
}
