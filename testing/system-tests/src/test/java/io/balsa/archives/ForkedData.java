package io.balsa.archives;

import io.balsa.api.RemovedException;
import java.io.IOException;
import java.util.List;

/** A promoted site whose history has a name, the voters of the older history, and the backups. */
final class ForkedData extends QuotaData {
    /** These have heard of the promotion, and have the file {@code stopped}. */
    static final List<Integer> STOPPED = List.of(4, 5);

    private static final int UNAWARE = 6;
    private static final String REPLACED = "a recovery has replaced its history";

    ForkedData(Archive archive) {
        super(archive, "promoted", FIRST_SITE, "promoted.answers");
    }

    @Override
    List<Integer> lostVoters() {
        return SECOND_SITE;
    }

    @Override
    boolean checkReplays() throws IOException {
        checkReplay("node-1", "log.answers");
        checkReplay("node-2", "log.answers");
        checkReplay("followed", "lost.answers");
        checkReplay("quota.backup", "backup.answers");
        return true;
    }

    /** While the site is down, so that only their files can keep the stopped voters from starting. */
    @Override
    void prepare(Cluster cluster) throws IOException, InterruptedException {
        for (int id : STOPPED) {
            checkStops(cluster, id);
        }
    }

    /** Only after the restart, when the files no longer name the lost voters. */
    @Override
    void checkHistory(Cluster cluster, boolean isWritten) throws IOException {
        if (isWritten) {
            checkStatus(cluster, "history " + lines("promoted.history").getFirst());
        }
    }

    @Override
    boolean checkLostVoter(Cluster cluster) throws IOException, InterruptedException {
        checkStops(cluster, UNAWARE);
        checkVoters(cluster, FIRST_SITE);
        for (int id : ids()) {
            Expect.lines(answers() + " on member " + id, lines(answers()), ask(cluster, id, answers()));
        }
        cluster.forgetLostVoters();
        return true;
    }

    private void checkStops(Cluster cluster, int id) throws IOException, InterruptedException {
        Expect.soundJournal(directory(id));
        Throwable stop;
        try {
            stop = cluster.runLostVoter(id);
        } catch (RemovedException refusal) {
            stop = refusal;
        }
        Expect.that(
                stop instanceof RemovedException && stop.toString().contains(REPLACED),
                "node " + id + (stop == null ? " still runs" : " ended with " + stop));
        checkReplay("node-" + id, "lost.answers");
    }

    @Override
    ContinuousBackup continuousBackup() {
        return ContinuousBackup.ofLostHistory("followed");
    }

    @Override
    List<Backup> backups() {
        return List.of(new Backup("quota.backup", "backup.answers"));
    }
}
