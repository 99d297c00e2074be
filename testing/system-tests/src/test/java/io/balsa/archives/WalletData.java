package io.balsa.archives;

import static io.balsa.archives.Cluster.TIMEOUT;

import io.balsa.RaftHost;
import io.balsa.RaftHostClient;
import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.CommandId;
import io.balsa.api.Identity;
import io.balsa.config.BalsaConfig;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronConfig;
import io.balsa.typed.TypedClient;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;

/** Hosts that require TLS, with a {@link Wallet} in each of 16 groups. */
final class WalletData extends Dataset {
    private static final int ACCOUNTS = 64;
    /** The reserved id paid from this account. */
    private static final String PAYER = "a4";

    private static final String PAYERS_GROUP = "wallet-13";

    WalletData(Archive archive) {
        super(archive, "hosts", Kind.HOST);
    }

    @Override
    AutoCloseable start(BalsaConfig config) {
        return Cluster.startHost(config, Wallet::new);
    }

    @Override
    String answers() {
        return "accounts.answers";
    }

    @Override
    List<String> ask(Cluster cluster, int member, String answers) {
        RaftHost host = cluster.host(member);
        Map<String, Wallet.Account> accounts = new TreeMap<>();
        for (RaftHost.Group group : host.groups().join()) {
            RaftNode node = host.node(group.name()).join();
            accounts.putAll(
                    ((Wallet.Accounts) Cluster.reader(Wallet.PROTOCOL, node).apply("")).byName());
        }
        return IntStream.range(0, ACCOUNTS)
                .mapToObj(i -> "a" + i + " " + accounts.get("a" + i))
                .toList();
    }

    @Override
    void write(Cluster cluster) {
        try (RaftHostClient teller = teller(cluster)) {
            Wallet.Credit credit = new Wallet.Credit(new UUID(0, 1), PAYER, new Wallet.Money(BigDecimal.TEN, "EUR"));
            Wallet.Done done = (Wallet.Done)
                    payersGroup(teller).submitAndWait(credit, TIMEOUT).result();
            Expect.equal("the balance after a credit", "1002.58", done.balance());
        }
    }

    @Override
    void checkHistory(Cluster cluster, boolean isWritten) throws IOException {
        List<RaftHost.Group> groups = cluster.host(1).groups().join();
        Expect.lines(
                "groups.answers",
                lines("groups.answers"),
                groups.stream()
                        .map(group -> group.id() + " " + group.name() + " " + group.type() + " " + group.hosts())
                        .toList());
        for (RaftHost.Group group : groups) {
            List<String> expected = lines("feed.answers").stream()
                    .filter(line -> line.startsWith(group.name() + " "))
                    .toList();
            List<String> feed = feed(cluster.host(1).node(group.name()).join(), group.name(), expected.size());
            Expect.that(!expected.isEmpty(), "feed.answers lacks " + group.name());
            Expect.beginning("feed.answers of " + group.name(), expected, feed);
        }
        List<String> command = lines("command.answers");
        try (RaftHostClient teller = teller(cluster)) {
            CommandId id = CommandId.parse(command.get(1));
            Expect.equal(
                    "command.answers",
                    command.get(2),
                    payersGroup(teller).whatBecameOf(id, TIMEOUT).join().result());
        }
    }

    private static List<String> feed(RaftNode node, String group, int length) {
        Map<String, Long> cursors = node.cursors(TIMEOUT).join();
        List<String> lines = new ArrayList<>(List.of(group + " " + cursors));
        CommandFeed.Handler handler = Wallet.PROTOCOL.feedHandler(
                (request, entry) -> lines.add(group + " " + describe(entry) + " " + request),
                (cause, _) -> lines.add(cause.toString()));
        try (CommandFeed feed = node.tail(Objects.requireNonNull(cursors.get("audit"), "the cursor is gone"))) {
            long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
            while (lines.size() < length && System.nanoTime() - deadlineNs < 0) {
                feed.poll(handler, TIMEOUT);
            }
        }
        return lines;
    }

    private static String describe(Command entry) {
        Identity caller = Objects.requireNonNull(entry.caller(), "the caller is gone");
        return "%d %d %d %s/%s"
                .formatted(entry.index(), entry.clusterTimeMs(), entry.session(), caller.name(), caller.role());
    }

    /** Only a client with the name of the sender may ask about a command id. */
    private RaftHostClient teller(Cluster cluster) {
        AeronConfig tls = AeronConfig.of("""
            balsa.security { mode = require, certificate = "%1$s/teller.pem", key = "%1$s/teller.key", authorities = "%1$s/ca.pem" }
            """.formatted(folder.resolve("certs")));
        return RaftHostClient.start(cluster.client().transport(() -> AeronClientTransport.open(tls)));
    }

    private static TypedClient<Wallet.Request, String, Wallet.Reply> payersGroup(RaftHostClient client) {
        return Wallet.PROTOCOL.client(client.group(PAYERS_GROUP).join());
    }

    @Override
    List<Backup> backups() {
        return List.of(new Backup("hosts.backup", "backup.answers"));
    }

    @Override
    List<String> tlsClients() {
        return List.of("teller:write");
    }
}
