package io.balsa.archives;

import static io.balsa.archives.Cluster.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.RaftClient;
import io.balsa.api.CommandId;
import io.balsa.config.BalsaConfig;
import io.balsa.typed.TypedOutcome;
import java.io.IOException;
import java.math.BigDecimal;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/** Nodes with {@link Jobs}, and the sessions and command ids that their clients left. */
final class JobsData extends Dataset implements JobTypes {
    private static final int ALL = Integer.MAX_VALUE;
    private static final int HASH_BYTES = 12;

    JobsData(Archive archive) {
        super(archive, "", Kind.NODE);
    }

    @Override
    AutoCloseable start(BalsaConfig config) {
        return Cluster.startNode(config, new Jobs());
    }

    @Override
    String answers() {
        return "started.answers";
    }

    @Override
    List<String> ask(Cluster cluster, int member, String answers) {
        return ask(Cluster.reader(Jobs.PROTOCOL, cluster.node(member)));
    }

    private static List<String> ask(Function<Question, Reply> reader) {
        List<Row> jobs = ((Page) reader.apply(new ReadPage(Optional.empty(), ALL))).rows();
        List<String> lines = new ArrayList<>(List.of("jobs: " + summary(jobs)));
        for (String queue : List.of("mail", "mail2", "café", "🚀", "ﬁle")) {
            Slots waiting = (Slots) reader.apply(new Waiting(queue, Optional.empty(), ALL));
            lines.add("waiting in " + queue + ": " + summary(waiting.slots()));
            lines.add("bulk in " + queue + ": " + reader.apply(new Count(queue, Priority.BULK)));
        }
        for (String tag : List.of("t1", "t10", "équipe")) {
            lines.add("tagged " + tag + ": " + summary(((Page) reader.apply(new WithTag(tag))).rows()));
        }
        for (int number : List.of(1007, 1008, 1009, 1010)) {
            // A job's id ends with its number.
            UUID id = jobs.stream()
                    .map(Row::id)
                    .filter(each -> (int) each.getLeastSignificantBits() == number)
                    .findAny()
                    .orElseThrow();
            byte[] payload = ((Work) reader.apply(new Payload(id))).payload();
            lines.add("payload " + number + ": " + payload.length + " bytes, " + Arrays.hashCode(payload));
        }
        lines.add(reader.apply(new Report()).toString());
        return lines;
    }

    private static String summary(List<?> list) {
        try {
            byte[] hash =
                    MessageDigest.getInstance("SHA-256").digest(list.toString().getBytes(UTF_8));
            return list.size() + " with SHA-256 " + HexFormat.of().formatHex(hash, 0, HASH_BYTES)
                    + (list.isEmpty() ? "" : ", from " + list.getFirst() + " to " + list.getLast());
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }

    /** The worker whose session was kept finishes its job. No lease is left then, so a restore changes no answer. */
    @Override
    void write(Cluster cluster) throws IOException {
        Expect.equal("the Finish of the kept session", true, finishAs(cluster, "kept.session"));
    }

    /** Whether the session could be resumed. Exactly then its Finish must be applied. */
    private boolean finishAs(Cluster cluster, String file) throws IOException {
        String[] words = lines(file).getFirst().split(" ", 3);
        RaftClient.Session session = RaftClient.Session.parse(words[0]);
        Finish finish = new Finish(
                UUID.fromString(words[2]), true, LocalDateTime.of(1970, 1, 3, 0, 0), Duration.ZERO, BigDecimal.ONE);
        try (RaftClient worker = cluster.client()
                .sessionTimeout(Duration.ofMinutes(3))
                .resume(session, 0)
                .start()) {
            boolean isResumed = worker.session(TIMEOUT).join().equals(session);
            TypedOutcome<Reply> outcome = Jobs.PROTOCOL.client(worker).submitAndWait(finish, TIMEOUT);
            Expect.that(
                    isResumed ? outcome instanceof TypedOutcome.Applied : outcome instanceof TypedOutcome.Rejected,
                    file + ": its Finish ended as " + outcome);
            return isResumed;
        }
    }

    @Override
    void checkHistory(Cluster cluster, boolean isWritten) throws IOException {
        // The write closes the kept session.
        if (!isWritten) {
            for (int id : cluster.running()) {
                Reply sessions = Cluster.reader(Jobs.PROTOCOL, cluster.node(id)).apply(new Sessions());
                Expect.lines("sessions.answers", lines("sessions.answers"), List.of(sessions.toString()));
            }
        }
        for (String file : List.of("evicted-early.session", "evicted-late.session")) {
            Expect.that(!finishAs(cluster, file), file + " could be resumed");
        }
        List<TypedOutcome<Reply>> outcomes = Arrays.stream(
                        lines("ids").getFirst().split(" "))
                .map(id -> Jobs.PROTOCOL
                        .client(cluster.node(1))
                        .whatBecameOf(CommandId.parse(id), TIMEOUT)
                        .join())
                .toList();
        Expect.equal(
                "the outcomes of the ids",
                List.of("Applied", "Rejected", "NotAppended"),
                outcomes.stream().map(each -> each.getClass().getSimpleName()).toList());
        Expect.equal(
                "applied.answers",
                lines("applied.answers").getFirst(),
                outcomes.getFirst().result());
    }

    @Override
    boolean checkReplays() throws IOException {
        checkReplaysOfTwoReleases(Jobs::new, jobs -> ask(jobs::query));
        return true;
    }

    @Override
    List<Backup> backups() {
        return List.of(new Backup("release2.backup", "restored.answers"));
    }
}
