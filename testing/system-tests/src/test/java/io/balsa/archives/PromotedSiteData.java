package io.balsa.archives;

import static io.balsa.archives.Expect.balsa;

import io.balsa.api.Member;
import io.balsa.api.RemovedException;
import java.io.IOException;
import java.util.List;

/** The three learners that 0.6.0 has promoted, one of their lost voters, and the backups. */
final class PromotedSiteData extends SeatsData {
    private static final int LOST = 1;

    PromotedSiteData(Archive archive) {
        super(archive);
    }

    @Override
    List<Integer> ids() {
        return List.of(4, 5, 6);
    }

    @Override
    List<Integer> lostVoters() {
        return List.of(LOST, 2, 3);
    }

    @Override
    String answers() {
        return "started.answers";
    }

    @Override
    boolean checkReplays() throws IOException {
        for (int id : ids()) {
            checkReplay("node-" + id, "log.answers");
        }
        checkReplay("node-" + LOST, "lost.answers");
        checkReplay("followed", "lost.answers");
        checkReplay("seats.backup", "backup.answers");
        return true;
    }

    private void checkReplay(String source, String answers) throws IOException {
        checkReplay(source, answers, new Seats(), seats -> ask(seats::query));
    }

    @Override
    void checkHistory(Cluster cluster, boolean isWritten) throws IOException {
        // The write closes the kept session.
        if (!isWritten) {
            for (int id : cluster.running()) {
                Reply sessions =
                        Cluster.reader(Seats.PROTOCOL, cluster.node(id)).apply(new Sessions());
                Expect.lines("sessions.answers", lines("sessions.answers"), List.of(sessions.toString()));
            }
        }
        checkExpired(cluster, "expired-early.session");
        checkExpired(cluster, "expired-late.session");
        checkReservedId(cluster);
    }

    /** Its log has commands that the site lacks. It must stop, and the site must keep its members and its state. */
    @Override
    boolean checkLostVoter(Cluster cluster) throws IOException, InterruptedException {
        balsa("journal", "verify", directory(LOST));
        Throwable stop = cluster.runLostVoter(LOST);
        Expect.that(
                stop instanceof RemovedException,
                stop == null ? "the lost voter still runs" : "the lost voter ended with " + stop);
        for (int id : ids()) {
            List<Member> members = cluster.node(id).status().membership().all();
            Expect.equal(
                    "the members of node " + id,
                    ids(),
                    members.stream().map(Member::id).toList());
            Expect.lines(answers() + " on member " + id, lines(answers()), ask(cluster, id, answers()));
        }
        checkReplay("node-" + LOST, "lost.answers");
        cluster.forgetLostVoters();
        return true;
    }

    @Override
    ContinuousBackup continuousBackup() {
        return ContinuousBackup.ofLostHistory("followed");
    }

    @Override
    List<Backup> backups() {
        return List.of(new Backup("seats.backup", "restored.answers"));
    }
}
