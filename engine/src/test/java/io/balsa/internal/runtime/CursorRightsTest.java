package io.balsa.internal.runtime;

import static io.balsa.api.Identity.Role.OPERATE;
import static io.balsa.api.Identity.Role.READ;
import static io.balsa.testing.CertifiedClient.client;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.codec.CursorChange;
import io.balsa.config.SecurityConfig.Mode;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.internal.statemachine.Cursors;
import io.balsa.internal.wire.CursorRequest;
import io.balsa.internal.wire.CursorRequest.Claim;
import io.balsa.internal.wire.CursorRequest.Verdict;
import io.balsa.testing.CertifiedClient;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Rule 40: a cursor belongs to the first name that uses it. */
class CursorRightsTest {
    private static final String CURSOR = "nightly";
    private static final long READER = 7;
    private static final int WITHOUT_NAMES = 18;

    private final SecuredCluster cluster = new SecuredCluster(Mode.PREFER);
    private final TurnedCluster nodes = cluster.nodes;
    private final CertifiedClient backup = cluster.client(client("bäckup", READ));
    private final CertifiedClient audit = cluster.client(client("audit", READ));
    private final CertifiedClient operator = cluster.client(client("olga", OPERATE));

    @BeforeEach
    void keepSnapshots() {
        nodes.keepSnapshots(TestConfigs.snapshots(4096));
        restartAll();
    }

    private void restartAll() {
        List<Node> all = List.copyOf(nodes.nodes.values());
        all.forEach(nodes::kill);
        all.forEach(node -> nodes.start(node.id));
    }

    private Verdict ask(CertifiedClient client, CursorRequest request) {
        nodes.nodes
                .values()
                .forEach(node -> node.loop.parts.context.authorizer().allowFeedTo(Set.of("bäckup", "audit")));
        nodes.leader();
        cluster.pass(500);
        DirectBuffer payload = request.encode();
        Outcome outcome = cluster.await(client.calls.call(CallForms.CLUSTER, payload, 0, payload.capacity()));
        return Verdict.values()[((Outcome.Applied) outcome).result()[0]];
    }

    private Verdict open(CertifiedClient client) {
        return ask(client, new CursorRequest(CursorChange.OPEN, CURSOR, 1, new Claim(READER, Long.MAX_VALUE, null)));
    }

    /** With the number of the present reader, which every reader of the log can see. */
    private Verdict commit(CertifiedClient client) {
        return ask(client, new CursorRequest(CursorChange.MOVE, CURSOR, 2, new Claim(READER, 0, null)));
    }

    private Verdict delete(CertifiedClient client) {
        return ask(client, new CursorRequest(CursorChange.DELETE, CURSOR, 0));
    }

    private static Cursors cursorsOf(Node node) {
        return Objects.requireNonNull(node.loop.service().feed().cursors());
    }

    private void assertRefused(CertifiedClient client) {
        Cursors.Cursor before = cursorsOf(nodes.leader()).find(CURSOR);
        assertThat(List.of(commit(client), delete(client), open(client)))
                .containsExactly(Verdict.OTHER_OWNER, Verdict.OTHER_NAME, Verdict.OTHER_NAME);
        assertThat(ask(client, new CursorRequest(CursorChange.OPEN, CURSOR, 3))).isEqualTo(Verdict.OTHER_NAME);
        cluster.pass(100);
        assertThat(nodes.nodes.values())
                .allSatisfy(node -> assertThat(cursorsOf(node).find(CURSOR)).isEqualTo(before));
    }

    @Test
    void anotherReaderNeitherCommitsNorDeletesNorTakesACursor() {
        assertThat(open(backup)).isEqualTo(Verdict.DONE);

        assertRefused(audit);

        assertThat(List.of(commit(backup), delete(backup), open(audit))).containsOnly(Verdict.DONE);
        assertRefused(backup);
    }

    @Test
    void anOperatorAndAPlainTextClientOverrideThatAndLeaveTheCursorToItsName() {
        open(backup);

        for (CertifiedClient other : List.of(operator, cluster.client(null))) {
            assertThat(List.of(open(other), commit(other))).containsOnly(Verdict.DONE);
        }

        assertRefused(audit);
        assertThat(List.of(open(backup), delete(operator), open(operator))).containsOnly(Verdict.DONE);
        assertRefused(backup);
    }

    @Test
    void itOutlivesLeadersRestartsAndTheLogThatOpenedTheCursor() {
        open(backup);
        Node emptied = nodes.leader();
        nodes.kill(emptied);
        assertThat(delete(audit)).isEqualTo(Verdict.OTHER_NAME);
        for (int i = 0; i < 400; i++) {
            nodes.outcome(nodes.leader().add(0));
        }
        long index = nodes.leader().loop.raft().lastIndex();
        ask(backup, new CursorRequest(CursorChange.MOVE, CURSOR, index, new Claim(READER, 0, null)));
        nodes.nodes.values().forEach(node -> node.loop.wantSnapshot());
        cluster.pass(100);
        assertThat(nodes.leader().loop.snapshotIndex()).isGreaterThan(index);

        nodes.start(emptied.id);
        cluster.pass(500);
        restartAll();
        nodes.leader();
        cluster.pass(100);

        assertRefused(audit);
        assertThat(open(backup)).isEqualTo(Verdict.DONE);
    }

    @Test
    void itHoldsOnFullDisks() {
        open(backup);
        nodes.nodes.values().forEach(node -> node.journal.spareBytes(0));
        cluster.pass(100);

        DirectBuffer deletion = new CursorRequest(CursorChange.DELETE, CURSOR, 0).encode();
        assertThat(cluster.await(audit.calls.call(CallForms.CLUSTER, deletion, 0, deletion.capacity())))
                .isEqualTo(new Outcome.NotAppended(Reason.DISK_FULL));

        assertThat(List.of(commit(backup), delete(backup))).containsOnly(Verdict.DONE);
    }

    @Test
    void aCursorFromPlainTextGoesToTheFirstNameThatUsesIt() {
        open(cluster.client(null));

        assertThat(commit(backup)).isEqualTo(Verdict.DONE);

        assertRefused(audit);
    }

    @Test
    void itBeginsWithTheClustersVersionWhenTheRunningReaderCommits() {
        nodes.beginAnewWith(WITHOUT_NAMES);
        assertThat(List.of(open(audit), delete(backup), open(backup), commit(audit)))
                .containsOnly(Verdict.DONE);
        assertThat(nodes.leader().loop.service().clusterVersion()).isEqualTo(WITHOUT_NAMES);

        nodes.installThisRelease();
        restartAll();
        cluster.until("the version", () -> nodes.leader().loop.service().clusterVersion() > WITHOUT_NAMES);

        assertThat(commit(backup)).isEqualTo(Verdict.DONE);
        assertRefused(audit);
    }
}
