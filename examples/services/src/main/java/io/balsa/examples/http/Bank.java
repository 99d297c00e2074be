package io.balsa.examples.http;

import io.balsa.api.Command;
import io.balsa.api.Command.Returns;
import io.balsa.typed.EventType;
import io.balsa.typed.Protocol;
import io.balsa.typed.Table;
import io.balsa.typed.TypedStateMachine;
import org.jspecify.annotations.Nullable;

/** The balances of accounts. A request is applied once, however often it is sent with its key. */
class Bank extends TypedStateMachine<Bank.Request, Bank.GetBalance, Bank.Reply, Bank.State> {
    static final Protocol<Request, GetBalance, Reply> PROTOCOL =
            Protocol.binary(Request.class, GetBalance.class, Reply.class).withEvents(Event.class);
    static final EventType<Event> EVENTS = PROTOCOL.events(Event.class);
    static final String POSTINGS = "postings";

    private static final int REMEMBERED_KEYS = 1_000_000;
    private static final int MAX_NAME_LENGTH = 64;

    sealed interface Request {
        String key();
    }

    record Deposit(String key, String account, int cents) implements Request, Returns<Balance> {
        Deposit {
            validate(key, account, cents);
        }
    }

    record Withdraw(String key, String account, int cents) implements Request, Returns<Withdrawal> {
        Withdraw {
            validate(key, account, cents);
        }
    }

    record GetBalance(String account) implements Returns<Balance> {}

    sealed interface Reply {}

    sealed interface Withdrawal extends Reply {}

    record Balance(long cents) implements Withdrawal {}

    /** A reply instead of a rejection, so that a repeated request gets it again, even after a deposit. */
    record Declined(long missingCents) implements Withdrawal {}

    sealed interface Event {}

    /** @param cents negative for a withdrawal */
    record Posting(String key, String account, long cents, long balance) implements Event {}

    record State(Table<String, Long> balances, IdempotencyKeys<Request, Reply> keys) {}

    Bank() {
        this(REMEMBERED_KEYS);
    }

    Bank(int rememberedKeys) {
        super(PROTOCOL, State.class, new State(new Table<>(), IdempotencyKeys.ofCapacity(rememberedKeys)));
    }

    private static void validate(String key, String account, int cents) {
        if (key.isEmpty() || account.isEmpty() || Math.max(key.length(), account.length()) > MAX_NAME_LENGTH) {
            throw new IllegalArgumentException("a key and an account need 1 to " + MAX_NAME_LENGTH + " characters");
        }
        // PostgreSQL cannot store a zero character, so one such name would stop the export.
        if ((key + account).chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException("a key and an account must have no control characters");
        }
        if (cents <= 0) {
            throw new IllegalArgumentException("the amount must be positive");
        }
    }

    @Override
    protected @Nullable String reasonToReject(Request request, Command entry) {
        return state.keys().conflicts(request.key(), request) ? "the key belongs to another request" : null;
    }

    @Override
    protected Reply apply(Request request, Command entry) {
        return state.keys().once(request.key(), request, entry.index(), () -> switch (request) {
            case Deposit(String key, String account, int cents) -> add(key, account, cents);
            case Withdraw(String key, String account, int cents) ->
                cents > balanceOf(account) ? new Declined(cents - balanceOf(account)) : add(key, account, -cents);
        });
    }

    @Override
    protected Reply query(GetBalance query) {
        return new Balance(balanceOf(query.account()));
    }

    private Balance add(String key, String account, long cents) {
        long balance = balanceOf(account) + cents;
        state.balances().put(account, balance);
        publish(EVENTS, POSTINGS, new Posting(key, account, cents, balance));
        return new Balance(balance);
    }

    private long balanceOf(String account) {
        return state.balances().getOrDefault(account, 0L);
    }
}
