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
        return data.archive.name() + " " + data.kind.prefix() + "s";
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
            Cluster.IDS.forEach(id -> balsa("journal", "verify", data.directory(id)));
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
        Path backup = data.folder.resolve(data.kind.prefix() + "-new.backup");
        List<String> recorded = data.lines(data.answers());
        List<String> written;
        try (Cluster cluster = new Cluster(data, data.kind.prefix())) {
            for (String client : data.tlsClients()) {
                balsa("cert", "--config", cluster.file(1), "--dir", data.folder.resolve("certs"), "--client", client);
            }
            cluster.start();
            next(Question.ANSWERS, true);
            awaitAnswers(cluster, data.answers(), recorded);
            data.checkHistory(cluster, false);

            next(Question.WRITE, true);
            data.write(cluster);
            written = data.ask(cluster, 1, data.answers());
            Expect.that(!written.equals(recorded), "the answers do not show the write");

            next(Question.RESTART, true);
            cluster.close();
            cluster.start();
            expectAnswers(cluster, Cluster.IDS, data.answers(), written);
            data.checkHistory(cluster, true);

            next(Question.NEW_BACKUP, true);
            balsa("snapshot", "--config", cluster.file(1));
            balsa("backup", cluster.directory(1), backup);
        }
        restore(backup, List.of(), data.answers(), written);
    }

    private void restore(Path backup, List<String> options, String answers, List<String> expected) throws Exception {
        balsa("backup", "--verify", backup);
        try (Cluster cluster = new Cluster(data, "restored-" + backup.getFileName())) {
            for (int id : Cluster.IDS) {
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
        List<String> actual = data.ask(cluster, 1, answers);
        long deadlineNs = System.nanoTime() + SETTLING_NS;
        while (!actual.equals(expected) && System.nanoTime() - deadlineNs < 0) {
            LockSupport.parkNanos(POLL_NS);
            actual = data.ask(cluster, 1, answers);
        }
        Expect.lines(answers + " on member 1", expected, actual);
        expectAnswers(cluster, List.of(2, 3), answers, expected);
    }

    private void expectAnswers(Cluster cluster, List<Integer> ids, String answers, List<String> expected)
            throws Exception {
        for (int id : ids) {
            Expect.lines(answers + " on member " + id, expected, data.ask(cluster, id, answers));
        }
    }
}
