package io.balsa.archives;

import io.balsa.config.BalsaConfig;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Nodes with a {@link Stock}. */
final class StockData extends Dataset {
    StockData(Archive archive) {
        super(archive, "", Kind.NODE);
    }

    @Override
    AutoCloseable start(BalsaConfig config) {
        return Cluster.startNode(config, new Stock());
    }

    @Override
    String answers() {
        return "started.answers";
    }

    @Override
    List<String> ask(Cluster cluster, int member, String answers) {
        return ask(Cluster.reader(Stock.PROTOCOL, cluster.node(member)));
    }

    private static List<String> ask(Function<Stock.Question, Stock.Reply> reader) {
        return Stream.<Stock.Question>of(
                        new Stock.Levels(), new Stock.Sales(), new Stock.HoldsOf("ann"), new Stock.HoldsOf("zoë"))
                .map(question -> question + ": " + reader.apply(question))
                .toList();
    }

    @Override
    void write(Cluster cluster) {
        Expect.equal(
                "a delivery",
                "Level[sku=new, change=1, price=1, free=3, held=0, sold=0]",
                submit(cluster, new Stock.Receive("new", 3, BigDecimal.ONE)));
    }

    @Override
    void checkHistory(Cluster cluster, boolean isWritten) {
        Expect.equal(
                "the limit of version 1", new Stock.Limit(10), submit(cluster, new Stock.Reserve("ann", "sku0", 2, 1)));
    }

    private static Stock.Reply submit(Cluster cluster, Stock.Request request) {
        return Stock.PROTOCOL
                .client(cluster.node(2))
                .submitAndWait(request, Cluster.TIMEOUT)
                .result();
    }

    @Override
    boolean checkReplays() throws IOException {
        checkReplaysOfTwoReleases(Stock::new, stock -> ask(stock::query));
        return true;
    }

    @Override
    List<Backup> backups() {
        return List.of(
                new Backup("release1.backup", "release1.answers"), new Backup("release2.backup", "release2.answers"));
    }
}
