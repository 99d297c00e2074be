package io.balsa.archives;

import static io.balsa.archives.Cluster.TIMEOUT;
import static io.balsa.archives.Expect.balsa;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.balsa.RaftClient;
import io.balsa.api.CommandFeed;
import io.balsa.config.BalsaConfig;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.zip.CRC32;

/** Nodes of 0.8.0 with {@link Lockers} and TLS, or the survivor that was recovered from a copy of one of them. */
final class LockersData extends Dataset {
    private static final int SURVIVOR = 3;
    private static final int CUSTOMERS = 50;
    private static final Duration CENTURY = Duration.ofDays(36_500);

    private final boolean isRecovered;

    private LockersData(Archive archive, boolean isRecovered) {
        super(archive, "", Kind.NODE);
        this.isRecovered = isRecovered;
    }

    /** Also issues the certificates, which the clusters share. */
    static List<Dataset> allOf(Archive archive) {
        Path root = archive.root();
        balsa(
                "cert",
                "--config",
                root.resolve("node-1.conf"),
                "--dir",
                root.resolve("certs"),
                "--client",
                "front:write");
        return List.of(new LockersData(archive, false), new LockersData(archive, true));
    }

    @Override
    String name() {
        return isRecovered ? "survivor" : super.name();
    }

    @Override
    List<Integer> ids() {
        return isRecovered ? List.of(SURVIVOR) : super.ids();
    }

    private String prefix() {
        return isRecovered ? "recovered" : "node";
    }

    @Override
    String configuration(int member) {
        return prefix() + "-" + member + ".conf";
    }

    @Override
    Path directory(int member) {
        return file(prefix() + "-" + member);
    }

    @Override
    AutoCloseable start(BalsaConfig config) {
        return Cluster.startNode(config, new Lockers());
    }

    @Override
    String answers() {
        return prefix() + ".answers";
    }

    @Override
    List<String> ask(Cluster cluster, int member, String answers) {
        return ask(Cluster.reader(Lockers.PROTOCOL, cluster.node(member)));
    }

    private static List<String> ask(Function<Lockers.Question, Lockers.Reply> reader) {
        CRC32 crc = new CRC32();
        for (int i = 0; i < CUSTOMERS; i++) {
            crc.update(reader.apply(new Lockers.OfCustomer("c" + i)).toString().getBytes(UTF_8));
        }
        return List.of("%s %08x".formatted(reader.apply(new Lockers.Count()), crc.getValue()));
    }

    @Override
    boolean checkReplays() throws IOException {
        for (String source : isRecovered ? List.of("recovered-3") : List.of("node-1", "node-2")) {
            checkReplay(source, answers(), new Lockers(), lockers -> ask(lockers::query));
        }
        return true;
    }

    /** Receipts are kept by caller, and wrong codes are counted only by the second release. */
    @Override
    void write(Cluster cluster) throws IOException {
        AeronConfig tls = AeronConfig.of("""
            balsa.security { mode = require, certificate = "%1$s/front.pem", key = "%1$s/front.key", authorities = "%1$s/ca.pem" }
            """.formatted(folder.resolve("certs")));
        long parcel = Long.parseLong(lines("guessed.parcel").getFirst());
        try (RaftClient front =
                cluster.client().transport(() -> AeronClientTransport.open(tls)).start()) {
            Expect.equal(
                    "first.reply",
                    lines("first.reply").getFirst(),
                    submit(front, "r0", new Lockers.Reserve("c0", "mall", Lockers.Size.SMALL, CENTURY)));
            Expect.equal(
                    "the third wrong code",
                    new Lockers.Refused(Lockers.Why.WRONG_CODE),
                    submit(front, "third", new Lockers.Pickup(parcel, "wrong")));
            Expect.equal(
                    "the right code after it",
                    new Lockers.Refused(Lockers.Why.BLOCKED),
                    submit(front, "fourth", new Lockers.Pickup(parcel, "right")));
        }
    }

    private static Lockers.Reply submit(RaftClient client, String key, Lockers.Action action) {
        return Lockers.PROTOCOL
                .client(client)
                .submitAndWait(new Lockers.Request(key, action), TIMEOUT)
                .result();
    }

    @Override
    void checkHistory(Cluster cluster, boolean isWritten) throws IOException {
        List<String> kept = lines("kept.audit");
        List<String> all = lines("node.audit");
        if (isRecovered) {
            String status = balsa("status", "--config", cluster.file(SURVIVOR));
            String history = "history " + lines("recovered.history").getFirst();
            Expect.that(status.contains(history), "the status lacks " + history + ":\n" + status);
            feedAfter(cluster, kept.getLast(), 1);
            Expect.that(isLogChanged(cluster, all.getLast()), "the survivor continues the feed of the other history");
        } else {
            // The reply, which ends each line, is not in the feed.
            List<String> expected = all.subList(kept.size(), all.size()).stream()
                    .map(line -> String.join(" ", List.of(line.split(" ", -1)).subList(0, 4)))
                    .toList();
            Expect.beginning("node.audit", expected, feedAfter(cluster, kept.getLast(), expected.size()));
            if (isWritten) {
                feedAfter(cluster, all.getLast(), 1);
            }
        }
    }

    private boolean isLogChanged(Cluster cluster, String line) {
        try {
            feedAfter(cluster, line, 1);
            return false;
        } catch (CommandFeed.LogChangedException _) {
            return true;
        }
    }

    /** At least so many commands after the checkpoint with which the line begins. */
    private List<String> feedAfter(Cluster cluster, String line, int count) {
        CommandFeed.Checkpoint from = CommandFeed.Checkpoint.parse(line.substring(0, line.indexOf(' ')));
        List<String> lines = new ArrayList<>();
        try (CommandFeed feed = cluster.node(ids().getFirst()).tail(from)) {
            CommandFeed.Handler handler = Lockers.PROTOCOL.feedHandler(
                    (request, entry) -> lines.add(String.join(
                            " ",
                            feed.checkpoint().toString(),
                            requireNonNull(entry.caller()).name(),
                            request.key(),
                            request.action().getClass().getSimpleName())),
                    (cause, _) -> lines.add(cause.toString()));
            while (lines.size() < count) {
                Expect.that(
                        feed.poll(handler, TIMEOUT) > 0, "the feed ends " + lines.size() + " commands after " + from);
            }
        }
        return lines;
    }

    @Override
    List<Backup> backups() {
        return List.of(
                isRecovered
                        ? new Backup("recovered.backup", "backup.answers")
                        : new Backup("first.backup", "first.answers"));
    }
}
