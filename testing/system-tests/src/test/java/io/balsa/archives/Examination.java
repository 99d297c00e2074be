package io.balsa.archives;

import static io.balsa.archives.Expect.balsa;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** The questions that are put to every {@link Dataset}. The first failure ends them. */
final class Examination implements Runnable {
    private static final long SETTLING_NS = TimeUnit.SECONDS.toNanos(20);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final int REPORTED_LINES = 8;

    enum Question {
        JOURNALS,
        REPLAY,
        START,
        ANSWERS,
        LOST_VOTER,
        WRITE,
        RESTART,
        NEW_BACKUP,
        OLD_BACKUP;

        String title() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    private final Dataset data;
    private final Map<Question, String> verdicts = new ConcurrentHashMap<>();
    private Question current = Question.JOURNALS;
    private volatile @Nullable String problem;

    Examination(Dataset data) {
        this.data = data;
    }

    String name() {
        return data.archive.name() + " " + data.name();
    }

    String verdict(Question question) {
        return verdicts.getOrDefault(question, "not asked");
    }

    Optional<String> problem() {
        return Optional.ofNullable(problem);
    }

    @Override
    public void run() {
        try {
            data.ids().forEach(id -> Expect.soundJournal(data.directory(id)));
            next(Question.REPLAY, true);
            next(Question.START, data.checkReplays());
            examineCluster();
            next(Question.OLD_BACKUP, true);
            for (Dataset.Backup backup : data.backups()) {
                Path source = data.file(backup.source());
                restore(source, backup.options(), backup.answers(), data.lines(backup.answers()));
            }
            end(!data.backups().isEmpty());
        } catch (Throwable e) {
            e.printStackTrace();
            verdicts.put(current, "FAILED");
            String text = name() + ", " + current.title() + ": " + (e instanceof AssertionError ? e.getMessage() : e);
            problem = String.join("\n", text.lines().limit(REPORTED_LINES).toList());
        }
    }

    private void end(boolean wasApplicable) {
        verdicts.put(current, wasApplicable ? "ok" : "none");
    }

    private void next(Question question, boolean wasApplicable) {
        end(wasApplicable);
        current = question;
    }

    private void examineCluster() throws Exception {
        Path backup = data.folder.resolve(data.name() + "-new.backup");
        List<String> recorded = data.lines(data.answers());
        List<String> written;
        int first = data.ids().getFirst();
        try (Cluster cluster = Cluster.ofArchive(data)) {
            for (String client : data.tlsClients()) {
                balsa(
                        "cert",
                        "--config",
                        cluster.file(first),
                        "--dir",
                        data.folder.resolve("certs"),
                        "--client",
                        client);
            }
            data.prepare(cluster);
            cluster.start();
            next(Question.ANSWERS, true);
            awaitAnswers(cluster, data.answers(), recorded);
            data.checkHistory(cluster, false);

            next(Question.LOST_VOTER, true);
            next(Question.WRITE, data.checkLostVoter(cluster));
            data.write(cluster);
            written = data.ask(cluster, first, data.answers());
            Expect.that(!written.equals(recorded), "the answers do not show the write");

            next(Question.RESTART, true);
            cluster.close();
            cluster.start();
            expectAnswers(cluster, data.ids(), data.answers(), written);
            data.checkHistory(cluster, true);

            next(Question.NEW_BACKUP, true);
            balsa("snapshot", "--config", cluster.file(first));
            balsa("backup", cluster.directory(first), backup);
        }
        restore(backup, List.of(), data.answers(), written);
    }

    private void restore(Path backup, List<String> options, String answers, List<String> expected) throws Exception {
        balsa("backup", "--verify", backup);
        try (Cluster cluster = Cluster.empty(data, "restored-" + backup.getFileName())) {
            for (int id : data.ids()) {
                List<Object> command = new ArrayList<>(List.of("restore", backup, "--config", cluster.file(id)));
                command.addAll(options);
                balsa(command.toArray());
            }
            cluster.start();
            awaitAnswers(cluster, answers, expected);
        }
    }

    /** A cluster that starts has yet to fire its overdue timers, and a restored one to end its sessions. */
    private void awaitAnswers(Cluster cluster, String answers, List<String> expected) throws Exception {
        int first = data.ids().getFirst();
        List<String> actual = data.ask(cluster, first, answers);
        long deadlineNs = System.nanoTime() + SETTLING_NS;
        while (!actual.equals(expected) && System.nanoTime() - deadlineNs < 0) {
            LockSupport.parkNanos(POLL_NS);
            actual = data.ask(cluster, first, answers);
        }
        Expect.lines(answers + " on member " + first, expected, actual);
        expectAnswers(cluster, data.ids().subList(1, data.ids().size()), answers, expected);
    }

    private void expectAnswers(Cluster cluster, List<Integer> ids, String answers, List<String> expected)
            throws Exception {
        for (int id : ids) {
            Expect.lines(answers + " on member " + id, expected, data.ask(cluster, id, answers));
        }
    }
}
