package io.balsa.archives;

import static io.balsa.archives.Expect.balsa;

import io.balsa.server.parity.RunningBackup;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The questions that are put to every {@link Dataset}. The first failure ends them. */
final class Examination implements Runnable {
    private static final long SETTLING_NS = TimeUnit.SECONDS.toNanos(20);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final int REPORTED_LINES = 8;
    /** A leader raises any earlier cluster version to this at once. */
    private static final int OLDEST_VERSION = 19;

    enum Question {
        JOURNALS,
        REPLAY,
        START,
        ANSWERS,
        LOST_VOTER,
        WRITE,
        RESTART,
        FOLLOW,
        NEW_BACKUP,
        OLD_BACKUP,
        ONE_DOWN;

        String title() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    private final Dataset data;
    /** The same from a second copy of the archive, which is first started without one member. */
    private final Dataset copy;

    private final Map<Question, String> verdicts = new ConcurrentHashMap<>();
    private Question current = Question.JOURNALS;
    private volatile @Nullable String problem;

    Examination(Dataset data, Dataset copy) {
        this.data = data;
        this.copy = copy;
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
            next(Question.ONE_DOWN, !data.backups().isEmpty());
            end(examineWithOneDown());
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
        List<String> written;
        int first = data.ids().getFirst();
        try (Cluster cluster = prepared(data)) {
            cluster.start();
            next(Question.ANSWERS, true);
            checkRecorded(data, cluster);

            next(Question.LOST_VOTER, true);
            next(Question.WRITE, data.checkLostVoter(cluster));
            written = write(data, cluster);

            next(Question.RESTART, true);
            cluster.close();
            cluster.start();
            expectAnswers(data, cluster, data.ids(), data.answers(), written);
            data.checkHistory(cluster, true);

            next(Question.FOLLOW, true);
            next(Question.NEW_BACKUP, resumeContinuousBackup(cluster, written));
            balsa("snapshot", "--config", cluster.file(first));
            balsa("backup", cluster.directory(first), backup);
        }
        restore(backup, List.of(), data.answers(), written);
    }

    /** The last member, which is a voter, joins only after the write. @return false for a single member */
    private boolean examineWithOneDown() throws Exception {
        if (copy.ids().size() == 1) {
            return false;
        }
        try (Cluster cluster = prepared(copy)) {
            cluster.startWithout(copy.ids().getLast());
            checkRecorded(copy, cluster);
            List<String> written = write(copy, cluster);
            cluster.start();
            awaitAnswers(copy, cluster, copy.answers(), written);
        }
        return true;
    }

    private static Cluster prepared(Dataset data) throws Exception {
        Cluster cluster = Cluster.ofArchive(data);
        Path file = cluster.file(data.ids().getFirst());
        for (String client : data.tlsClients()) {
            balsa("cert", "--config", file, "--dir", data.folder.resolve("certs"), "--client", client);
        }
        data.prepare(cluster);
        return cluster;
    }

    private static void checkRecorded(Dataset data, Cluster cluster) throws Exception {
        awaitAnswers(data, cluster, data.answers(), data.lines(data.answers()));
        data.checkHistory(cluster, false);
    }

    /** Returns the answers after the write. */
    private static List<String> write(Dataset data, Cluster cluster) throws Exception {
        data.write(cluster);
        List<String> written = data.ask(cluster, data.ids().getFirst(), data.answers());
        Expect.that(!written.equals(data.lines(data.answers())), "the answers do not show the write");
        return written;
    }

    /** @return whether the archive has one */
    private boolean resumeContinuousBackup(Cluster cluster, List<String> written) throws Exception {
        Dataset.ContinuousBackup old = data.continuousBackup();
        if (old == null) {
            return false;
        }
        Path directory = data.copy(old.source(), data.name() + "-resumed");
        String options = "--config " + cluster.file(data.ids().getFirst());
        try (RunningBackup backup = new RunningBackup(directory, options)) {
            if (old.isOfLostHistory()) {
                Expect.equal("the exit code of " + backup, 1, backup.awaitExit());
                Expect.that(backup.output().contains("into a new directory"), backup.output());
                return true;
            }
            backup.awaitComplete();
            // It warns if it skips entries.
            Expect.that(!backup.output().contains("warning"), backup.output());
        }
        restore(directory, List.of(), data.answers(), written);
        return true;
    }

    private void restore(Path backup, List<String> options, String answers, List<String> expected) throws Exception {
        // Only a data directory needs this option.
        if (!options.contains("--committed")) {
            balsa("backup", "--verify", backup);
        }
        try (Cluster cluster = Cluster.empty(data, "restored-" + backup.getFileName())) {
            for (int id : data.ids()) {
                List<Object> command = new ArrayList<>(List.of("restore", backup, "--config", cluster.file(id)));
                command.addAll(options);
                balsa(command.toArray());
            }
            cluster.start();
            awaitAnswers(data, cluster, answers, expected);
            data.checkRestored(cluster, String.valueOf(backup.getFileName()));
        }
    }

    /** A cluster that starts has yet to raise its version and fire its overdue timers, and a restored one to end its sessions. */
    private static void awaitAnswers(Dataset data, Cluster cluster, String answers, List<String> expected)
            throws Exception {
        List<Integer> ids = cluster.running();
        int first = ids.getFirst();
        List<String> actual = settled(() -> data.ask(cluster, first, answers), expected::equals);
        Expect.lines(answers + " on member " + first, expected, actual);
        expectAnswers(data, cluster, ids.subList(1, ids.size()), answers, expected);
        for (int id : ids) {
            int version = settled(() -> cluster.clusterVersion(id), each -> each >= OLDEST_VERSION);
            Expect.that(version >= OLDEST_VERSION, "member " + id + " stays at cluster version " + version);
        }
    }

    /** The first value that is as expected, or the last one. */
    private static <T> T settled(Callable<T> value, Predicate<T> isExpected) throws Exception {
        T actual = value.call();
        long deadlineNs = System.nanoTime() + SETTLING_NS;
        while (!isExpected.test(actual) && System.nanoTime() - deadlineNs < 0) {
            LockSupport.parkNanos(POLL_NS);
            actual = value.call();
        }
        return actual;
    }

    private static void expectAnswers(
            Dataset data, Cluster cluster, List<Integer> ids, String answers, List<String> expected) throws Exception {
        for (int id : ids) {
            Expect.lines(answers + " on member " + id, expected, data.ask(cluster, id, answers));
        }
    }
}
