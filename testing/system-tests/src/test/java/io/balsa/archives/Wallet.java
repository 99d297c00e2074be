package io.balsa.archives;

import io.balsa.api.Command;
import io.balsa.api.Identity;
import io.balsa.typed.Protocol;
import io.balsa.typed.TypedStateMachine;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The ledger in the hosts of 0.2.0, in JSON. A transfer is debited in one group, credited in another, and then settled. */
final class Wallet extends TypedStateMachine<Wallet.Request, String, Wallet.Reply, Wallet.State> {
    static final Protocol<Request, String, Reply> PROTOCOL = Protocol.of(Request.class, String.class, Reply.class);

    sealed interface Request {}

    record Open(String account, String currency, List<String> tags, TreeMap<String, String> labels)
            implements Request {}

    record Transfer(UUID id, String from, String to, Money money, Optional<String> memo) implements Request {}

    record Credit(UUID id, String account, Money money) implements Request {}

    record Settle(UUID id) implements Request {}

    record Hold(UUID id, String account, Money money, Duration lasts, boolean endsWithSession) implements Request {}

    record Watch(String account) implements Request {}

    sealed interface Reply {}

    record Done(BigDecimal balance, Instant at) implements Reply {}

    record Accounts(TreeMap<String, Account> byName) implements Reply {}

    record Money(BigDecimal amount, String currency) {}

    record Profile(String owner, Instant opened, List<String> tags, TreeMap<String, String> labels) {}

    record Account(Profile profile, String currency, BigDecimal balance, Optional<String> lastMemo) {}

    record Held(String account, Money money) {}

    record State(
            TreeMap<String, Account> accounts,
            TreeMap<UUID, Reply> answered,
            TreeMap<UUID, Transfer> outbox,
            TreeMap<Long, Held> holds,
            TreeMap<Long, String> watchers,
            TreeMap<Long, String> sessions,
            TreeMap<Long, String> ended) {}

    Wallet() {
        super(
                PROTOCOL,
                State.class,
                new State(
                        new TreeMap<>(),
                        new TreeMap<>(),
                        new TreeMap<>(),
                        new TreeMap<>(),
                        new TreeMap<>(),
                        new TreeMap<>(),
                        new TreeMap<>()));
    }

    @Override
    protected Reply apply(Request request, Command entry) {
        Instant now = Instant.ofEpochMilli(entry.clusterTimeMs());
        Done nothing = new Done(BigDecimal.ZERO, now);
        return switch (request) {
            case Open open -> {
                Profile profile = new Profile(nameOf(entry.caller()), now, open.tags(), open.labels());
                state.accounts()
                        .put(open.account(), new Account(profile, open.currency(), BigDecimal.ZERO, Optional.empty()));
                yield nothing;
            }
            case Transfer transfer ->
                state.answered().computeIfAbsent(transfer.id(), id -> {
                    state.outbox().put(id, transfer);
                    return new Done(
                            add(transfer.from(), transfer.money().amount().negate(), transfer.memo()), now);
                });
            case Credit(UUID id, String account, Money money) ->
                state.answered().computeIfAbsent(id, _ -> new Done(add(account, money.amount()), now));
            case Settle(UUID id) -> {
                state.outbox().remove(id);
                yield nothing;
            }
            case Hold hold ->
                state.answered().computeIfAbsent(hold.id(), _ -> {
                    state.holds().put(entry.index(), new Held(hold.account(), hold.money()));
                    effects().schedule(entry.index(), now.plus(hold.lasts()).toEpochMilli());
                    return new Done(add(hold.account(), hold.money().amount().negate()), now);
                });
            case Watch _ -> nothing;
        };
    }

    private BigDecimal add(String name, BigDecimal amount) {
        return add(
                name, amount, Objects.requireNonNull(state.accounts().get(name)).lastMemo());
    }

    private BigDecimal add(String name, BigDecimal amount, Optional<String> memo) {
        Account old = Objects.requireNonNull(state.accounts().get(name));
        BigDecimal balance = old.balance().add(amount);
        state.accounts().put(name, new Account(old.profile(), old.currency(), balance, memo));
        return balance;
    }

    private static String nameOf(@Nullable Identity caller) {
        return caller == null ? "" : caller.name();
    }

    @Override
    public void onTimer(long timer, long index, long clusterTimeMs) {
        Held held = Objects.requireNonNull(state.holds().remove(timer));
        add(held.account(), held.money().amount());
    }

    @Override
    public void onSessionOpened(long session, @Nullable Identity owner, long index, long clusterTimeMs) {
        state.sessions().put(session, nameOf(owner));
    }

    @Override
    public void onSessionEnded(long session, SessionEnd reason, long index, long clusterTimeMs) {
        state.sessions().remove(session);
        state.ended().put(session, reason.name());
    }

    @Override
    protected Reply query(String any) {
        return new Accounts(state.accounts());
    }
}
