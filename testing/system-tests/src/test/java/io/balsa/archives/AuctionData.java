package io.balsa.archives;

import io.balsa.RaftHost;
import io.balsa.RaftNode;
import io.balsa.Replay;
import io.balsa.api.Command;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.replay.StoredLog;
import io.balsa.typed.TypedOutcome;
import io.balsa.typed.TypedReplayListener;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Nodes or hosts with an {@link Auction}, and their continuous backups. */
final class AuctionData extends Dataset {
    private static final int SHOWN_LOTS = 6;

    /** What replay.answers counts. */
    private static final class Counts extends TypedReplayListener<Auction.Request, Auction.Reply> {
        private int commands;
        private int refused;
        private int timers;
        private int messages;

        Counts() {
            super(Auction.PROTOCOL);
        }

        @Override
        protected void onOutcome(TypedOutcome<Auction.Reply> outcome, Command entry) {
            commands++;
            refused += outcome instanceof TypedOutcome.Rejected ? 1 : 0;
        }

        @Override
        public void onTimer(long timer, long index, long clusterTimeMs) {
            timers++;
        }

        @Override
        protected void onMessage(long session, Auction.Reply message, long index) {
            messages++;
        }

        @Override
        public String toString() {
            return "%d commands, %d refused, %d timers, %d messages".formatted(commands, refused, timers, messages);
        }
    }

    AuctionData(Archive archive, Kind kind) {
        super(archive, "", kind);
    }

    @Override
    AutoCloseable start(BalsaConfig config) {
        return kind == Kind.NODE ? Cluster.startNode(config, new Auction()) : Cluster.startHost(config, Auction::new);
    }

    @Override
    String answers() {
        return kind.prefix() + ".answers";
    }

    @Override
    List<String> ask(Cluster cluster, int member, String answers) {
        if (kind == Kind.NODE) {
            return ask(cluster.node(member));
        }
        List<String> lines = new ArrayList<>();
        for (RaftHost.Group group : cluster.host(member).groups().join()) {
            lines.add(group.id() + " " + group.name() + " " + group.type());
            lines.addAll(ask(cluster.host(member).node(group.name()).join()));
        }
        return lines;
    }

    private static List<String> ask(RaftNode node) {
        Function<Auction.Question, Auction.Reply> reader = Cluster.reader(Auction.PROTOCOL, node);
        List<String> lines = new ArrayList<>();
        lines.add(reader.apply(new Auction.Count()).toString());
        for (int lot = 1; lot <= SHOWN_LOTS; lot++) {
            lines.add(reader.apply(new Auction.Show(lot)).toString());
        }
        return lines;
    }

    @Override
    void write(Cluster cluster) {
        RaftNode node = kind == Kind.NODE
                ? cluster.node(2)
                : cluster.host(2).node("art").join();
        Expect.equal(
                "an offer",
                "View[lot=5, title=lot 5, phase=OPEN, bids=1, best=Optional[Mark[bidder=new, cents=7]]]",
                Auction.PROTOCOL
                        .client(node)
                        .submitAndWait(new Auction.Offer(5, "new", 7), Cluster.TIMEOUT)
                        .result());
    }

    /** Each line begins with its source, and for hosts with a group. */
    @Override
    boolean checkReplays() throws IOException {
        for (String line : lines("replay.answers")) {
            String subject = line.substring(0, line.indexOf(':'));
            if (subject.startsWith("host") == (kind == Kind.HOST)) {
                String[] words = subject.split(" ", 2);
                Auction auction = new Auction();
                Counts counts = new Counts();
                try (var log = StoredLog.open(file(words[0]))) {
                    Replay replay = Replay.of(log).committedUpTo(Long.MAX_VALUE).listener(counts);
                    (kind == Kind.HOST ? replay.group(words[1]) : replay).run(auction);
                }
                Expect.equal(
                        "replay.answers", line, subject + ": " + counts + ", " + auction.query(new Auction.Count()));
            }
        }
        return true;
    }

    @Override
    ContinuousBackup continuousBackup() {
        return ContinuousBackup.of(kind.prefix() + "-copy");
    }

    @Override
    List<Backup> backups() throws IOException {
        String name = kind.prefix();
        List<String> point = List.of("--to-time", lines(name + ".time").getFirst());
        Backup continuous = new Backup(name + "-copy", name + "-before.answers", point);
        return kind == Kind.NODE
                ? List.of(continuous, new Backup("node.backup", "node-backup.answers"))
                : List.of(continuous);
    }
}
