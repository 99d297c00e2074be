package io.balsa.archives;

import static io.balsa.archives.Cluster.TIMEOUT;

import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.config.BalsaConfig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Nodes of 0.10.0 with {@link Cards}, their files of events, and an exporter that is behind their snapshots. */
final class CardsData extends Dataset implements CardTypes {
    private static final int ACCOUNTS = 8;
    private static final long SHORT_ACCOUNT = 99;
    private static final long SHORT_HOLD = 700;
    private static final String CURSOR = "exporter";
    private static final String WRITTEN_ROW = "new 0 -7 -";

    CardsData(Archive archive) {
        super(archive, "", Kind.NODE);
    }

    @Override
    String configuration(int member) {
        return "node-" + member + ".conf";
    }

    @Override
    AutoCloseable start(BalsaConfig config) {
        return Cluster.startNode(config, new Cards());
    }

    @Override
    String answers() {
        return "last.answers";
    }

    @Override
    List<String> ask(Cluster cluster, int member, String answers) {
        return ask(Cluster.reader(PROTOCOL, cluster.node(member)));
    }

    private static List<String> ask(Function<Question, Reply> reader) {
        List<String> lines = new ArrayList<>();
        for (int account = 0; account < ACCOUNTS; account++) {
            for (Question question :
                    List.of(new BalanceOf(account), new HoldsOf(account + "a"), new HoldsOf(account + "b"))) {
                lines.add(question + " " + reader.apply(question));
            }
        }
        return lines;
    }

    /** No entry is later than the deadline of the short hold, so no replay ends it. */
    @Override
    boolean checkReplays() throws IOException {
        checkReplay("first.backup", "first.answers", new Cards(), cards -> ask(cards::query));
        OpenHold expected = new OpenHold(
                "due", SHORT_HOLD, Long.parseLong(lines("due.deadline").getFirst()));
        for (String source : List.of("node-1", "node-2", "continuous")) {
            Cards cards = new Cards();
            checkReplay(source, answers(), cards, _ -> ask(cards::query));
            Expect.equal("due.deadline in " + source, new Holds(List.of(expected)), cards.query(new HoldsOf("due")));
        }
        return true;
    }

    /** Only the second release has this command and its event. */
    @Override
    void write(Cluster cluster) {
        Reply reply = PROTOCOL.client(cluster.node(1))
                .submitAndWait(new Refund("new", "0a", 7), TIMEOUT)
                .result();
        Expect.that(reply instanceof Approved, "the refund is answered with " + reply);
    }

    @Override
    void checkHistory(Cluster cluster, boolean isWritten) throws IOException {
        Reply balance = Cluster.reader(PROTOCOL, cluster.node(1)).apply(new BalanceOf(SHORT_ACCOUNT));
        Expect.that(
                balance instanceof Balance(long limit, long held, long _) && limit > 0 && held == 0,
                "the short hold has not ended: " + balance);
        Set<String> cursors = cluster.node(1).cursors(TIMEOUT).join().keySet();
        Expect.that(cursors.contains(CURSOR), "the cursors are " + cursors);

        List<String> ledger = lines("ledger.txt");
        List<String> all = new ArrayList<>(lines("all-rows.txt"));
        if (isWritten) {
            all.add(WRITTEN_ROW);
        }
        // Nothing is committed, so each member resumes from the archive's position.
        for (int id : cluster.running()) {
            try (CommandFeed feed = cluster.node(id).tail(CURSOR, Checkpoint.parse(ledger.getFirst()))) {
                checkExport(feed, ledger.subList(1, ledger.size()), all, "the ledger on member " + id);
            }
        }
    }

    /** Only the file of 0.10.0 lacks the events. The backups that this release has made or resumed have the written row too. */
    @Override
    void checkRestored(Cluster cluster, String source) throws IOException {
        List<String> ledger = lines("ledger.txt");
        List<String> all = new ArrayList<>(lines("all-rows.txt"));
        if (!source.equals("continuous")) {
            all.add(WRITTEN_ROW);
        }
        try (CommandFeed feed = cluster.node(1).tail(CURSOR, Checkpoint.parse(ledger.getFirst()))) {
            checkExport(feed, ledger.subList(1, ledger.size()), all, "the ledger after the restore of " + source);
            Expect.that(!source.equals("first.backup"), "the exporter has met no gap");
        } catch (CommandFeed.GapException gap) {
            Expect.equal("the backup with a gap", "first.backup", source);
        }
    }

    private static void checkExport(CommandFeed feed, List<String> stored, List<String> all, String what) {
        List<String> rows = new ArrayList<>(stored);
        feed.topics(TOPIC);
        while (rows.size() < all.size()) {
            int count = feed.pollTopics(event -> rows.add(rowOf(EVENTS.decode(event))), TIMEOUT);
            Expect.that(count > 0, what + " ends after " + rows.size() + " rows");
        }
        Expect.lines(
                what, all.stream().sorted().toList(), rows.stream().sorted().toList());
    }

    private static String rowOf(Event event) {
        return switch (event) {
            case Captured(String id, long account, long cents, var merchant) ->
                id + " " + account + " " + cents + " " + merchant.orElse("-");
            case Refunded(String id, long account, long cents) -> id + " " + account + " " + -cents + " -";
        };
    }

    @Override
    ContinuousBackup continuousBackup() {
        return ContinuousBackup.of("continuous");
    }

    @Override
    List<Backup> backups() {
        return List.of(new Backup("continuous", "last.answers"), new Backup("first.backup", "first.answers"));
    }
}
