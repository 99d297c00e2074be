package io.balsa.archives;

import static io.balsa.archives.Cluster.TIMEOUT;

import io.balsa.RaftClient;
import io.balsa.api.CommandId;
import io.balsa.config.BalsaConfig;
import io.balsa.typed.TypedOutcome;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/** Nodes with {@link Seats}, in which the guest "kept" holds two seats. */
abstract class SeatsData extends Dataset implements SeatTypes {
    private static final Duration GUEST_TIMEOUT = Duration.ofMinutes(30);

    SeatsData(Archive archive) {
        super(archive, "", Kind.NODE);
    }

    @Override
    final AutoCloseable start(BalsaConfig config) {
        return Cluster.startNode(config, new Seats());
    }

    @Override
    final List<String> ask(Cluster cluster, int member, String answers) {
        return ask(Cluster.reader(Seats.PROTOCOL, cluster.node(member)));
    }

    static List<String> ask(Function<Question, Reply> reader) {
        return Arrays.stream(Part.values())
                .map(part -> part + ": " + ((Text) reader.apply(new Describe(part))).text())
                .toList();
    }

    /** The guest buys its seats. No hold is left then, so a restore changes no answer. */
    @Override
    final void write(Cluster cluster) throws IOException {
        RaftClient.Session session = session("kept.session");
        try (RaftClient guest = resume(cluster, session)) {
            Expect.equal("kept.session", session, guest.session(TIMEOUT).join());
            TypedOutcome<Reply> outcome = Seats.PROTOCOL.client(guest).submitAndWait(new Buy(Seats.id(0)), TIMEOUT);
            Expect.that(outcome instanceof TypedOutcome.Applied, "the Buy of the kept session ended as " + outcome);
        }
    }

    final void checkExpired(Cluster cluster, String file) throws IOException {
        RaftClient.Session session = session(file);
        try (RaftClient guest = resume(cluster, session)) {
            Expect.that(!guest.session(TIMEOUT).join().equals(session), file + " could be resumed");
        }
    }

    private RaftClient.Session session(String file) throws IOException {
        return RaftClient.Session.parse(lines(file).getFirst());
    }

    private static RaftClient resume(Cluster cluster, RaftClient.Session session) {
        return cluster.client().sessionTimeout(GUEST_TIMEOUT).resume(session, 0).start();
    }

    final void checkReservedId(Cluster cluster) throws IOException {
        String[] words = lines("id").getFirst().split(" ", 2);
        TypedOutcome<Reply> outcome = Seats.PROTOCOL
                .client(cluster.node(ids().getFirst()))
                .whatBecameOf(CommandId.parse(words[0]), TIMEOUT)
                .join();
        Expect.equal("the result of the reserved id", words[1], outcome.result());
    }
}
