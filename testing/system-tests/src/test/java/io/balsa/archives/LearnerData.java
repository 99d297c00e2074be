package io.balsa.archives;

import static io.balsa.archives.Expect.balsa;

import io.balsa.cli.command.Operator;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A learner of 0.6.0, which this build promotes alone. */
final class LearnerData extends SeatsData {
    private static final int ID = 4;

    LearnerData(Archive archive) {
        super(archive);
    }

    @Override
    String name() {
        return "learner";
    }

    @Override
    List<Integer> ids() {
        return List.of(ID);
    }

    @Override
    String configuration(int member) {
        return "learner4.conf";
    }

    @Override
    Path directory(int member) {
        return file("learner-4");
    }

    /** As a drill, because any other promotion sends to the addresses in the log, which may belong to another process here. */
    @Override
    void prepare(Cluster cluster) {
        String file = cluster.file(ID).toString();
        String token = Operator.json(0, "recover", "--config", file, "--standby", "--drill", "--json")
                .path("token")
                .asString();
        balsa("recover", "--config", file, "--standby", "--drill", "--survivors", token, "--yes");
    }

    @Override
    String answers() {
        return "standby.answers";
    }

    @Override
    void checkHistory(Cluster cluster, boolean isWritten) throws IOException {
        checkExpired(cluster, "expired-early.session");
        checkReservedId(cluster);
    }

    @Override
    List<Backup> backups() {
        return List.of();
    }
}
