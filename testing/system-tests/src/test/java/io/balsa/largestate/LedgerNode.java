package io.balsa.largestate;

import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.node.Counter;
import io.balsa.transport.aeron.AeronTransport;
import io.balsa.typed.Protocol;
import io.balsa.typed.Table;
import io.balsa.typed.TypedStateMachine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/** A node with accounts. Answers each line {@code ID REQUEST} of its input with {@code <ID>ANSWER</ID>}. No result reveals a balance. */
final class LedgerNode<S> extends TypedStateMachine<LedgerNode.Change, Long, Long, S> {
    static final Protocol<Change, Long, Long> PROTOCOL = Protocol.binary(Change.class, Long.class, Long.class);
    static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** Accounts that one command opens, or one query reads. */
    static final int PAGE = 10_000;

    private static final Product PRODUCT = new Product("x".repeat(1000));

    private final transient AtomicBoolean altersRow = new AtomicBoolean();
    private final Function<S, Map<Long, Account>> accountsOf;

    sealed interface Change {}

    record Open() implements Change {}

    record Padding(String text) implements Change {}

    record Transfer(long from, long to) implements Change {}

    /** Adds orders that all refer to the same product. */
    record Buy(int count) implements Change {}

    record Account(long balance, long transfers) {
        Account plus(Account change) {
            return new Account(balance + change.balance, transfers + change.transfers);
        }
    }

    record Product(String description) {}

    record Order(Product product) {}

    record InTable(Table<Long, Account> accounts) {}

    record InMap(LinkedHashMap<Long, Account> accounts, List<Order> orders) {}

    private LedgerNode(Class<S> type, S initial, Function<S, Map<Long, Account>> accountsOf) {
        super(PROTOCOL, type, initial);
        this.accountsOf = accountsOf;
    }

    static void main(String[] arguments) {
        LedgerNode<?> ledger = arguments[1].equals("table")
                ? new LedgerNode<>(InTable.class, new InTable(new Table<>()), InTable::accounts)
                : new LedgerNode<>(InMap.class, new InMap(new LinkedHashMap<>(), new ArrayList<>()), InMap::accounts);
        try (RaftNode node = RaftNode.builder(BalsaConfig.load(Path.of(arguments[0])))
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(ledger)
                .start()) {
            for (String line = IO.readln(); line != null; line = IO.readln()) {
                String[] words = line.split(" ", 2);
                IO.println("<" + words[0] + ">" + ledger.answer(node, words[1]) + "</" + words[0] + ">");
            }
        }
    }

    private Object answer(RaftNode node, String request) {
        try {
            return switch (request) {
                case "snapshot" -> node.takeSnapshot(TIMEOUT).join();
                case "term" -> node.status().term();
                case "leader" -> node.status().leaderId();
                case "divergences" -> node.counters().get(Counter.DIVERGENCES);
                case "repairs" -> node.counters().get(Counter.DIVERGENCE_REPAIRS);
                case "installs" -> node.counters().get(Counter.SNAPSHOTS_INSTALLED);
                case "alter" -> altersRow.compareAndSet(false, true);
                default -> audit(node, Long.parseLong(request));
            };
        } catch (CompletionException e) {
            return e;
        }
    }

    /** The sum of id times balance over this replica's first accounts. */
    private static long audit(RaftNode node, long accounts) {
        var client = PROTOCOL.client(node);
        long sum = 0;
        for (long first = 0; first < accounts; first += PAGE) {
            sum += client.queryAndWait(first, TIMEOUT).result();
        }
        return sum;
    }

    @Override
    protected Long apply(Change change, Command entry) {
        Map<Long, Account> accounts = accountsOf.apply(state);
        if (altersRow.getAndSet(false)) {
            accounts.merge(1L, new Account(1, 0), Account::plus);
        }
        switch (change) {
            case Padding _ -> {}
            case Open() -> {
                for (int i = 0; i < PAGE; i++) {
                    accounts.put((long) accounts.size(), new Account(0, 0));
                }
            }
            case Transfer(long from, long to) -> {
                accounts.merge(from, new Account(-1, 1), Account::plus);
                accounts.merge(to, new Account(1, 1), Account::plus);
            }
            case Buy(int count) -> {
                List<Order> orders = ((InMap) state).orders();
                for (int i = 0; i < count; i++) {
                    orders.add(new Order(PRODUCT));
                }
                return (long) orders.size();
            }
        }
        return 0L;
    }

    @Override
    protected Long query(Long first) {
        long sum = 0;
        for (long id = first; id < first + PAGE; id++) {
            sum += id * Objects.requireNonNull(accountsOf.apply(state).get(id)).balance();
        }
        return sum;
    }
}
