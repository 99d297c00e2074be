package io.balsa.archives;

import static io.balsa.archives.Cluster.TIMEOUT;
import static io.balsa.archives.Expect.balsa;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.RaftClient;
import io.balsa.Replay;
import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.config.BalsaConfig;
import io.balsa.typed.TypedOutcome;
import io.balsa.typed.TypedReplayListener;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/** Nodes of 0.9.0 with an {@link Exchange} and its exporter, or the single node that is restored from their first backup. */
final class ExchangeData extends Dataset implements ExchangeTypes {
    private static final List<String> SYMBOLS = List.of("CORN", "GOLD", "OIL");
    private static final List<String> TRADERS = List.of("ann", "bob", "cy");
    private static final int REFS = 800;
    private static final int NEWEST_EVENTS = 300;
    private static final String CURSOR = "trades";
    private static final long CURSOR_IN_BACKUP = 627;
    private static final Ref DEE = new Ref("dee", 1);
    private static final Ref EVE = new Ref("eve", 1);
    private static final Level OFFER_OF_EVE = new Level(Side.SELL, 60, 4);

    /** Collects the trades that the exporter writes. */
    private static final class Trades extends TypedReplayListener<Request, Reply> {
        private final List<Trade> seen = new ArrayList<>();

        Trades() {
            super(Exchange.PROTOCOL);
        }

        @Override
        protected void onOutcome(TypedOutcome<Reply> outcome, Command entry) {
            if (outcome.result() instanceof Accepted(List<Trade> trades)) {
                seen.addAll(trades);
            }
        }

        Stream<String> linesAfter(long id) {
            return seen.stream()
                    .filter(trade -> trade.id() > id)
                    .map(t -> "%d %s %d %d %d %d"
                            .formatted(t.id(), t.symbol(), t.price(), t.quantity(), t.makerOrder(), t.takerOrder()));
        }
    }

    private final boolean isRestored;

    private ExchangeData(Archive archive, boolean isRestored) {
        super(archive, "", Kind.NODE);
        this.isRestored = isRestored;
    }

    static List<Dataset> allOf(Archive archive) {
        Path root = archive.root();
        balsa("restore", root.resolve("first.backup"), "--config", root.resolve("restored-1.conf"));
        return List.of(new ExchangeData(archive, false), new ExchangeData(archive, true));
    }

    @Override
    String name() {
        return isRestored ? "single" : super.name();
    }

    @Override
    List<Integer> ids() {
        return isRestored ? List.of(1) : super.ids();
    }

    @Override
    String configuration(int member) {
        return directory(member).getFileName() + ".conf";
    }

    @Override
    Path directory(int member) {
        return isRestored ? file("restored-1") : super.directory(member);
    }

    @Override
    AutoCloseable start(BalsaConfig config) {
        return Cluster.startNode(config, new Exchange());
    }

    @Override
    String answers() {
        return isRestored ? "first.answers" : "last.answers";
    }

    @Override
    List<String> ask(Cluster cluster, int member, String answers) {
        return ask(Cluster.reader(Exchange.PROTOCOL, cluster.node(member)));
    }

    /** Also checks the offer of eve, which the answers leave out. */
    private static List<String> ask(Function<Question, Reply> reader) {
        Expiry expiry = new Expiry(Instant.parse("2127-01-01T00:00:00Z").toEpochMilli());
        Expect.equal("the deadline of eve", expiry, reader.apply(new Deadline(EVE)));
        Levels tin = (Levels) reader.apply(new Depth("TIN"));
        Expect.that(tin.levels().contains(OFFER_OF_EVE), "the offer of eve is not in " + tin);

        List<Question> questions = new ArrayList<>();
        SYMBOLS.forEach(symbol -> questions.add(new Depth(symbol)));
        TRADERS.forEach(trader -> questions.add(new Funds(trader)));
        for (int number = 0; number < REFS; number++) {
            questions.add(new Deadline(new Ref("ann", number)));
        }
        Stream.concat(SYMBOLS.stream(), TRADERS.stream()).forEach(topic -> {
            long last = ((Events) reader.apply(new Since(topic, 0, 0))).last();
            questions.add(new Since(topic, last - NEWEST_EVENTS, NEWEST_EVENTS));
        });
        CRC32 crc = new CRC32();
        questions.forEach(
                question -> crc.update(reader.apply(question).toString().getBytes(UTF_8)));
        return List.of("%d trades %08x".formatted(((Counts) reader.apply(new Count())).trades(), crc.getValue()));
    }

    /** No entry is later than the deadline of dee, so no replay fires that timer. */
    @Override
    boolean checkReplays() throws IOException {
        if (isRestored) {
            checkReplay("first.backup", answers(), new Exchange(), exchange -> ask(exchange::query));
            return true;
        }
        Expiry expiry = new Expiry(Long.parseLong(lines("dee.deadline").getFirst()));
        for (String source : List.of("node-1", "node-2", "continuous")) {
            Exchange exchange = new Exchange();
            checkReplay(source, answers(), exchange, _ -> ask(exchange::query));
            Expect.equal("dee.deadline in " + source, expiry, exchange.query(new Deadline(DEE)));
        }
        return true;
    }

    /** Only the second release has this command. */
    @Override
    void write(Cluster cluster) {
        Expect.equal(
                "a CancelAll",
                new Accepted(List.of()),
                Exchange.PROTOCOL
                        .client(cluster.node(1))
                        .submitAndWait(new CancelAll("ann"), TIMEOUT)
                        .result());
    }

    @Override
    void checkHistory(Cluster cluster, boolean isWritten) throws Exception {
        if (isRestored) {
            // The archive's README dates from before restores kept the cursors.
            Expect.equal(
                    "the cursors",
                    Map.of(CURSOR, CURSOR_IN_BACKUP),
                    cluster.node(1).cursors(TIMEOUT).join());
            return;
        }
        if (!isWritten) {
            checkTheSessionOfDee(cluster);
        }
        Expect.equal(
                "the book of TIN",
                new Levels(List.of(OFFER_OF_EVE)),
                Cluster.reader(Exchange.PROTOCOL, cluster.node(1)).apply(new Depth("TIN")));
        checkTheExporter(cluster);
    }

    private void checkTheSessionOfDee(Cluster cluster) throws Exception {
        RaftClient.Session session =
                RaftClient.Session.parse(lines("dee.session").getFirst());
        CompletableFuture<Object> next = new CompletableFuture<>();
        try (RaftClient dee = cluster.client()
                .sessionTimeout(Duration.ofMinutes(30))
                .resume(session, 1)
                .messages(Exchange.PROTOCOL.messages(next::complete, () -> next.complete("a gap")))
                .start()) {
            Expect.equal("dee.session", session, dee.session(TIMEOUT).join());
            Expect.equal(
                    "the next message of dee",
                    new Event("dee", 2, new Report(DEE.number(), Status.EXPIRED, "TIN", Side.SELL, 50, 5)),
                    next.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        }
    }

    /** It does not save, so it resumes from the archive's state each time, and skips the trades that its output has. */
    private void checkTheExporter(Cluster cluster) throws IOException {
        List<String> exported = lines("trades.txt");
        List<String> all = lines("all-trades.txt");
        Trades trades = new Trades();
        try (CommandFeed feed = cluster.node(1).tail(CURSOR)) {
            Replay.Live replay = Replay.of(feed).listener(trades).follow(new Exchange(), file("exporter.state"));
            long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
            while (trades.linesAfter(all.size() - 1).findAny().isEmpty() && System.nanoTime() - deadlineNs < 0) {
                replay.poll(Duration.ofSeconds(1));
            }
        }
        Expect.lines(
                "all-trades.txt",
                all,
                Stream.concat(exported.stream(), trades.linesAfter(exported.size()))
                        .toList());
        long first = trades.seen.getFirst().id();
        Expect.that(first > 1 && first <= exported.size(), "the exporter resumed at trade " + first);
    }

    @Override
    @Nullable
    ContinuousBackup continuousBackup() {
        return isRestored ? null : ContinuousBackup.of("continuous");
    }

    @Override
    List<Backup> backups() {
        return isRestored
                ? List.of()
                : List.of(new Backup("continuous", "last.answers"), new Backup("first.backup", "first.answers"));
    }
}
