package io.balsa.archives;

import static io.balsa.archives.Cluster.TIMEOUT;

import io.balsa.config.BalsaConfig;
import io.balsa.typed.TypedOutcome;
import java.nio.file.Path;
import java.util.List;

/** A single node with {@link Jobs}, whose log raises the cluster's version to that of 0.6.0. */
final class RaisedData extends Dataset implements JobTypes {
    private static final int ID = 1;

    RaisedData(Archive archive) {
        super(archive, "", Kind.NODE);
    }

    @Override
    String name() {
        return "raised";
    }

    @Override
    List<Integer> ids() {
        return List.of(ID);
    }

    @Override
    String configuration(int member) {
        return "raised.conf";
    }

    @Override
    Path directory(int member) {
        return file("raised");
    }

    @Override
    AutoCloseable start(BalsaConfig config) {
        return Cluster.startNode(config, new Jobs());
    }

    @Override
    String answers() {
        return "raised.answers";
    }

    @Override
    List<String> ask(Cluster cluster, int member, String answers) {
        Figures figures =
                (Figures) Cluster.reader(Jobs.PROTOCOL, cluster.node(member)).apply(new Report());
        return List.of(figures.queues().toString());
    }

    @Override
    void write(Cluster cluster) {
        TypedOutcome<Reply> outcome = Jobs.PROTOCOL.client(cluster.node(ID)).submitAndWait(new Open("new", 1), TIMEOUT);
        Expect.that(outcome instanceof TypedOutcome.Applied, "an Open ended as " + outcome);
    }

    @Override
    List<Backup> backups() {
        return List.of();
    }
}
