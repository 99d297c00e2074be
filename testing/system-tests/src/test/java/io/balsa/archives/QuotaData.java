package io.balsa.archives;

import static io.balsa.archives.Cluster.TIMEOUT;
import static io.balsa.archives.Expect.balsa;

import io.balsa.RaftClient;
import io.balsa.api.Member;
import io.balsa.config.BalsaConfig;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronConfig;
import io.balsa.typed.TypedOutcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Nodes of 0.7.0 with {@link Quota} and TLS. */
abstract class QuotaData extends Dataset {
    static final List<Integer> FIRST_SITE = List.of(1, 2, 3);
    static final List<Integer> SECOND_SITE = List.of(4, 5, 6);
    static final List<Integer> BOTH_SITES = List.of(1, 2, 3, 4, 5, 6);

    private final String name;
    private final List<Integer> ids;
    private final String answers;

    QuotaData(Archive archive, String name, List<Integer> ids, String answers) {
        super(archive, "", Kind.NODE);
        this.name = name;
        this.ids = ids;
        this.answers = answers;
    }

    /** Also issues the certificates, which the clusters share. */
    static List<Dataset> allOf(Archive archive) {
        Path root = archive.root();
        List<Object> command = new ArrayList<>(List.of("cert", "--config", root.resolve("node1.conf")));
        command.addAll(List.of("--dir", root.resolve("certs"), "--client", "api:write"));
        SECOND_SITE.forEach(id -> command.addAll(List.of("--member", id)));
        balsa(command.toArray());
        return List.of(
                new SwitchedData(archive),
                new ForkedData(archive),
                DrillData.ofCopy(archive),
                DrillData.ofBackup(archive),
                ResumedData.copyOf(archive));
    }

    @Override
    final String name() {
        return name;
    }

    @Override
    final List<Integer> ids() {
        return ids;
    }

    @Override
    final String answers() {
        return answers;
    }

    @Override
    final AutoCloseable start(BalsaConfig config) {
        return Cluster.startNode(config, new Quota());
    }

    @Override
    final List<String> ask(Cluster cluster, int member, String answers) {
        return List.of(Cluster.reader(Quota.PROTOCOL, cluster.node(member))
                .apply(new Quota.Describe())
                .toString());
    }

    @Override
    void write(Cluster cluster) {
        AeronConfig tls = AeronConfig.of("""
            balsa.security { mode = require, certificate = "%1$s/api.pem", key = "%1$s/api.key", authorities = "%1$s/ca.pem" }
            """.formatted(folder.resolve("certs")));
        Quota.Request consume = new Quota.Consume(Long.MAX_VALUE, new Quota.Meter(1, Quota.Resource.CALLS), 1);
        try (RaftClient api =
                cluster.client().transport(() -> AeronClientTransport.open(tls)).start()) {
            TypedOutcome<Quota.Reply> outcome = Quota.PROTOCOL.client(api).submitAndWait(consume, TIMEOUT);
            Expect.that(outcome instanceof TypedOutcome.Applied, "a Consume ended as " + outcome);
        }
    }

    @Override
    List<Backup> backups() {
        return List.of();
    }

    final void checkReplay(String source, String expected) throws IOException {
        checkReplay(
                source,
                expected,
                new Quota(),
                quota -> List.of(quota.query(new Quota.Describe()).toString()));
    }

    final void checkVoters(Cluster cluster, List<Integer> expected) {
        for (int id : cluster.running()) {
            List<Member> voters = cluster.node(id).status().membership().voters();
            Expect.equal(
                    "the voters of node " + id,
                    expected,
                    voters.stream().map(Member::id).sorted().toList());
        }
    }

    final void checkStatus(Cluster cluster, String expected) {
        String status = balsa("status", "--config", cluster.file(ids.getFirst()));
        Expect.that(status.contains(expected), "the status lacks " + expected + ":\n" + status);
    }
}
