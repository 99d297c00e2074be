package io.balsa.server.embedded;

import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.NodeStatus;
import io.balsa.api.RaftListener;
import io.balsa.api.StateMachine;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronTransport;
import io.balsa.typed.Protocol;
import io.balsa.typed.StateType;
import io.balsa.typed.Table;
import io.balsa.typed.TypedStateMachine;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.TreeMap;

/** The releases of a ledger, and a node that runs one. A command returns its fee, and a query the cents in an account. */
enum LedgerReleases {
    FIRST,
    NEW_COMMAND,
    NEW_FEE,
    NEW_STATE;

    static final Protocol<FirstRequest, Long, Long> FIRST_PROTOCOL =
            Protocol.binary(FirstRequest.class, Long.class, Long.class);
    static final Protocol<Request, Long, Long> PROTOCOL = Protocol.binary(Request.class, Long.class, Long.class);
    static final long FEE = 3;
    static final String READY = "the ledger has caught up";
    static final String DIVERGENCE = "the ledger reports a divergence";

    sealed interface Request {}

    sealed interface FirstRequest extends Request {}

    record Deposit(long account, long cents) implements FirstRequest {}

    record Transfer(long from, long to, long cents) implements Request {}

    record Balances(TreeMap<Long, Long> cents) {}

    record Account(BigDecimal euros) {}

    record Accounts(Table<Long, Account> byId) {
        static Accounts from(Balances earlier) {
            Table<Long, Account> accounts = new Table<>();
            earlier.cents.forEach((id, cents) -> accounts.put(id, new Account(BigDecimal.valueOf(cents, 2))));
            return new Accounts(accounts);
        }
    }

    private abstract static class Ledger<C extends Request, S> extends TypedStateMachine<C, Long, Long, S> {
        private final boolean hasFee;

        Ledger(Protocol<C, Long, Long> protocol, StateType<S> type, S empty, boolean hasFee) {
            super(protocol, type, empty);
            this.hasFee = hasFee;
        }

        abstract void add(long account, long cents);

        @Override
        public int highestVersion() {
            return hasFee ? 1 : 0;
        }

        @Override
        protected Long apply(C request, Command entry) {
            long fee = hasFee && effects().versionInForce() >= 1 ? FEE : 0;
            switch (request) {
                case Deposit(long account, long cents) -> add(account, cents - fee);
                case Transfer(long from, long to, long cents) -> {
                    add(from, -cents);
                    add(to, cents - fee);
                }
            }
            return fee;
        }
    }

    private static final class InCents<C extends Request> extends Ledger<C, Balances> {
        InCents(Protocol<C, Long, Long> protocol, boolean hasFee) {
            super(protocol, StateType.of(Balances.class), new Balances(new TreeMap<>()), hasFee);
        }

        @Override
        void add(long account, long cents) {
            state.cents.merge(account, cents, Long::sum);
        }

        @Override
        protected Long query(Long account) {
            return state.cents.getOrDefault(account, 0L);
        }
    }

    static final class InEuros extends Ledger<Request, Accounts> {
        InEuros() {
            super(
                    PROTOCOL,
                    StateType.of(Balances.class).convertedTo(Accounts.class, Accounts::from),
                    new Accounts(new Table<>()),
                    true);
        }

        @Override
        void add(long account, long cents) {
            state.byId.put(account, new Account(BigDecimal.valueOf(query(account) + cents, 2)));
        }

        @Override
        protected Long query(Long id) {
            return state.byId.get(id) instanceof Account account
                    ? account.euros.movePointRight(2).longValueExact()
                    : 0L;
        }
    }

    private StateMachine create() {
        return switch (this) {
            case FIRST -> new InCents<>(FIRST_PROTOCOL, false);
            case NEW_COMMAND -> new InCents<>(PROTOCOL, false);
            case NEW_FEE -> new InCents<>(PROTOCOL, true);
            case NEW_STATE -> new InEuros();
        };
    }

    /** Takes the configuration file and the release. The process ends if the node stops. */
    public static void main(String[] args) throws InterruptedException {
        RaftNode node = RaftNode.builder(BalsaConfig.load(Path.of(args[0])))
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(valueOf(args[1]).create())
                .listener(new RaftListener() {
                    @Override
                    public void onDivergence(NodeStatus.Divergence divergence) {
                        System.out.println(DIVERGENCE + ": " + divergence);
                    }
                })
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(node::close));
        while (!node.isStopped()) {
            if (node.queryAndWait(PROTOCOL.encodeQuery(0L), Duration.ofSeconds(5))
                    .isApplied()) {
                System.out.println(READY);
                break;
            }
        }
        if (node.awaitStop() instanceof Throwable failure) {
            System.out.println(failure.toString());
            System.exit(1);
        }
    }
}
