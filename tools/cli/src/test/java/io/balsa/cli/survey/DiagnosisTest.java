package io.balsa.cli.survey;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internal.membership.HistoryId;
import io.balsa.internal.membership.Timeline;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DiagnosisTest {
    private static final InetSocketAddress CLIENTS = InetSocketAddress.createUnresolved("a", 2);
    private static final List<Place> MEMBERS = List.of(new Place(1, "a:1", null), new Place(2, "b:1", null));

    private static NodeInfo leader(long commit) {
        return leader(commit, "yes");
    }

    /** @param answers whether it hears the other one */
    private static NodeInfo leader(long commit, String answers) {
        return new NodeInfo(Map.of(
                "node_id",
                "1",
                "role",
                "leader",
                "term",
                "1",
                "commit_index",
                "" + commit,
                "last_index",
                "" + commit,
                "applied_index",
                "" + commit,
                "member1",
                "answers=yes,silent_ms=0,lag=0",
                "member2",
                "answers=" + answers + ",silent_ms=" + (answers.equals("yes") ? 2 : 9000) + ",lag=0"));
    }

    private static NodeInfo follower(long applied) {
        return new NodeInfo(Map.of("node_id", "2", "role", "follower", "term", "1", "applied_index", "" + applied));
    }

    private static Map<Integer, NodeInfo> answers(long commit, long applied) {
        return Map.of(1, leader(commit), 2, follower(applied));
    }

    private static Diagnosis diagnosis(Map<Integer, NodeInfo> before, Map<Integer, NodeInfo> answers) {
        return new Diagnosis(MEMBERS, before, answers, id -> "");
    }

    @Test
    void damagedEventsThatACursorHoldsNeedAttention() {
        Map<String, String> fields = new HashMap<>(leader(100).fields());
        fields.put("missing_events_index", "42");
        Map<Integer, NodeInfo> answers = Map.of(1, new NodeInfo(fields), 2, follower(100));

        assertThat(diagnosis(answers, answers).report().members().getFirst().note())
                .contains("events from index 42");
        assertThat(StorageReport.problemsOfHost(fields))
                .singleElement()
                .asString()
                .contains("events from index 42");
    }

    @Test
    void aLeaderThatRefusesCallsForOverloadIsWell() {
        Map<String, String> fields = new HashMap<>(leader(100).fields());
        fields.putAll(Map.of("utilization_percent", "99", "refusals_per_second", "5000"));
        Map<Integer, NodeInfo> answers = Map.of(1, new NodeInfo(fields), 2, follower(100));

        ClusterReport report = diagnosis(answers, answers).report();

        assertThat(report.isWell()).isTrue();
        assertThat(report.load())
                .containsExactly(
                        new LoadReport(1, 99, 5000, "", 0, 0, LoadReport.Latency.NONE),
                        new LoadReport(2, 0, 0, "", 0, 0, LoadReport.Latency.NONE));
    }

    @Test
    void aLaggingCursorIsNamedForNodesAndHosts() {
        Map<String, String> fields = new HashMap<>(leader(100).fields());
        fields.put("lagging_cursors", "mailer=100,app:orders/1=62");
        Map<Integer, NodeInfo> answers = Map.of(1, new NodeInfo(fields), 2, follower(100));

        ClusterReport report = diagnosis(answers, answers).report();

        assertThat(report.isWell()).isFalse();
        assertThat(report.members().getFirst().note())
                .contains("the cursor mailer is more than", "the cursor app:orders/1 has used 62 %");
        assertThat(StorageReport.problemsOfHost(Map.of("lagging_cursors", "mailer=50=shop")))
                .singleElement()
                .asString()
                .endsWith("balsa cursor delete mailer --config FILE --group shop");
    }

    @Test
    void aMemberThatAppliesWhatWasJustCommittedIsWell() {
        Map<Integer, NodeInfo> before = answers(100, 80);
        assertThat(diagnosis(before, before).hasLag())
                .as("a second look is needed")
                .isTrue();
        assertThat(diagnosis(before, answers(200, 180)).report().isWell()).isTrue();
    }

    @Test
    void aDamagedJournalIsNamedAsTheReasonForNoLeader() {
        NodeInfo damaged =
                new NodeInfo(Map.of("node_id", "1", "role", "follower", "term", "1", "journal_damaged", "1"));
        Map<Integer, NodeInfo> answers = Map.of(1, damaged, 2, follower(0));
        List<Place> members = List.of(new Place(1, "a:1", CLIENTS), new Place(2, "b:1", CLIENTS));

        assertThat(new Diagnosis(members, answers, answers, id -> "").report().summary())
                .contains("no leader", "damaged journals");
    }

    @Test
    void theMemberForWhichTheLogIsKeptIsNamed() {
        NodeInfo keeper = new NodeInfo(Map.of(
                "node_id",
                "1",
                "role",
                "follower",
                "term",
                "1",
                "applied_index",
                "900",
                "holding_member",
                "2",
                "member_held_entries",
                "700"));
        Map<Integer, NodeInfo> answers = Map.of(1, keeper, 2, follower(100));

        List<MemberReport> members = diagnosis(answers, answers).report().members();
        assertThat(members.getFirst().note()).doesNotContain("700");
        assertThat(members.getLast().note()).contains("the others keep 700 more entries");
    }

    @Test
    void damageIsReportedAndNeedsHelpOnlyUntilItIsRepaired() {
        Map<String, String> fields = new HashMap<>(Map.of("node_id", "2", "role", "follower", "term", "1"));
        fields.putAll(Map.of("applied_index", "0", "snapshots_damaged", "2", "missing_state_index", "40"));
        Map<Integer, NodeInfo> waiting = Map.of(1, leader(100), 2, new NodeInfo(Map.copyOf(fields)));
        fields.putAll(Map.of("applied_index", "100", "snapshots_repaired", "2", "missing_state_index", "0"));
        Map<Integer, NodeInfo> repaired = Map.of(1, leader(100), 2, new NodeInfo(Map.copyOf(fields)));

        assertThat(diagnosis(waiting, waiting).report().members().getLast().note())
                .startsWith("has lost its state up to index 40");
        ClusterReport report = diagnosis(repaired, repaired).report();
        assertThat(report.isWell()).isTrue();
        assertThat(report.storage())
                .containsExactly(new StorageReport(1, 0, 0, 0, 0, 0), new StorageReport(2, 0, 0, 2, 2, 0));
    }

    @Test
    void aMemberThatHasNotAppliedWhatWasCommittedLongAgoIsNot() {
        ClusterReport report = diagnosis(answers(100, 80), answers(200, 90)).report();
        assertThat(report.isWell()).isFalse();
        assertThat(report.members().getLast().note()).isEqualTo("is applying its log: 90 of 200 entries are done");
    }

    /** Its leader is new, and has not agreed with its log yet: so it leaves out the lag. */
    @Test
    void aMemberWhoseLagTheLeaderDoesNotKnowYetLacksWhatItsOwnLogLacks() {
        Map<String, String> told = new HashMap<>(leader(24_000).fields());
        told.put("member2", "answers=yes,silent_ms=2");
        told.put("first_index", "20000");
        Map<String, String> own = new HashMap<>(follower(100).fields());
        own.put("last_index", "100");
        Map<Integer, NodeInfo> answers = Map.of(1, new NodeInfo(told), 2, new NodeInfo(own));
        assertThat(diagnosis(answers, answers).report().members().getLast().note())
                .isEqualTo("lacks 23900 entries: it is receiving a snapshot, because the leader's log begins later");
    }

    @Test
    void aMemberThatWaitsForAWitnessIsNotSaidToReceiveASnapshot() {
        Map<String, String> told = new HashMap<>(leader(24_000).fields());
        told.put("member2", "answers=yes,silent_ms=2,lag=23900");
        told.put("first_index", "20000");
        told.put("awaiting_witness", "2, 12");
        Map<Integer, NodeInfo> answers = Map.of(1, new NodeInfo(told), 2, follower(100));
        ClusterReport report = diagnosis(answers, answers).report();
        assertThat(report.members().getFirst().note())
                .contains("no snapshot to members 2, 12", "balsa dispute resolve");
        assertThat(report.members().getLast().note())
                .isEqualTo("lacks 23900 entries: it waits for a witness of the leader's snapshot");
    }

    @Test
    void aDiskThatFillsUpIsToldBeforeItEndsTheNode() {
        Map<String, String> told = new HashMap<>(leader(100).fields());
        told.put("disk_free", "1610612736");
        told.put("disk_free_limit", "2147483648");
        Map<Integer, NodeInfo> answers = Map.of(1, new NodeInfo(told), 2, follower(100));
        ClusterReport report = diagnosis(answers, answers).report();
        assertThat(report.isWell()).isFalse();
        assertThat(report.members().getFirst().note())
                .isEqualTo("its disk has 1536 MiB left, less than balsa.snapshots.min-free-space: make room there");
    }

    @Test
    void aMemberThatEndedIsToldWithTheLastThatItSaidOfItsDisk() {
        NodeInfo last = new NodeInfo(Map.of("disk_free", "1048576", "disk_free_limit", "2147483648"));
        Map<Integer, NodeInfo> answers = Map.of(1, leader(100, "no"));
        assertThat(new Diagnosis(MEMBERS, answers, answers, id -> Diagnosis.lastShortage(last))
                        .report()
                        .members()
                        .getLast()
                        .note())
                .isEqualTo("does not answer: its disk had 1 MiB left when it last answered");
    }

    /** The leader still knows how far its log reached. */
    @Test
    void aMemberThatLostItsDataLacksEverything() {
        Map<String, String> own = new HashMap<>(follower(0).fields());
        own.put("refused_by_members", "other_data");
        Map<Integer, NodeInfo> answers = Map.of(1, leader(100, "no"), 2, new NodeInfo(own));
        assertThat(diagnosis(answers, answers).report().members().getLast().lag())
                .isEqualTo(100);
    }

    @Test
    void aMemberOfAnotherHistoryIsNamedWithAndWithoutALeader() {
        Map<String, String> first = new HashMap<>(leader(100, "no").fields());
        first.put("member2_refused", "other_cluster");
        Map<Integer, NodeInfo> answers = Map.of(1, new NodeInfo(first), 2, follower(0));
        assertThat(diagnosis(answers, answers).report().members().getLast().note())
                .contains("another cluster, bootstrap or backup");

        NodeInfo candidate =
                new NodeInfo(Map.of("node_id", "1", "role", "candidate", "member2_refused", "other_cluster"));
        answers = Map.of(1, candidate, 2, follower(0));
        List<Place> members = List.of(new Place(1, "a:1", CLIENTS), new Place(2, "b:1", CLIENTS));
        ClusterReport report = new Diagnosis(members, answers, answers, id -> "").report();
        assertThat(report.summary()).contains("different clusters, bootstraps or backups");
        assertThat(report.members().getFirst().note()).startsWith("has other data than members [2]");
    }

    /** It runs, but the others do not listen to it. */
    @Test
    void aMemberThatTakesNoPartIsNoneOfThoseThatCouldElect() {
        Map<String, String> refused = new HashMap<>(follower(0).fields());
        refused.put("refused_by_members", "other_data");
        Map<Integer, NodeInfo> answers = Map.of(
                1, new NodeInfo(Map.of("node_id", "1", "role", "candidate", "term", "1")), 2, new NodeInfo(refused));
        List<Place> members = List.of(new Place(1, "a:1", CLIENTS), new Place(2, "b:1", CLIENTS));
        assertThat(new Diagnosis(members, answers, answers, id -> "").report().summary())
                .isEqualTo("there is no leader: 1 of 2 members participate, 2 are needed");
    }

    /** Its followers know it, and the members that do answer are well. */
    @Test
    void aLeaderThatRefusesTheQuestionIsNamed() {
        NodeInfo follower = new NodeInfo(Map.of("node_id", "2", "role", "follower", "term", "7", "leader_id", "1"));
        Map<Integer, NodeInfo> answers = Map.of(2, follower, 3, follower);
        List<Place> members =
                List.of(new Place(1, "a:1", CLIENTS), new Place(2, "b:1", CLIENTS), new Place(3, "c:1", CLIENTS));
        ClusterReport report =
                new Diagnosis(members, answers, answers, member -> Diagnosis.REFUSED + "too many clients").report();
        assertThat(report.summary())
                .isEqualTo("node 1 leads in term 7, as the others say, and does not answer clients; 1 of 3 members need"
                        + " attention");
        assertThat(report.leader()).isEqualTo(1);
        assertThat(report.members()).extracting(MemberReport::isWell).containsExactly(false, true, true);

        assertThat(new Diagnosis(members, answers, answers, member -> "")
                        .report()
                        .summary())
                .as("a leader that may have ended")
                .startsWith("there is no leader");
    }

    private static NodeInfo hearing(NodeInfo witness, int member, long silentMs) {
        Map<String, String> fields = new HashMap<>(witness.fields());
        fields.put("member" + member, "answers=yes,silent_ms=" + silentMs + ",lag=0");
        return new NodeInfo(fields);
    }

    private static String noteOfSecond(Map<Integer, NodeInfo> before, long silentMs, long pauseMs) {
        List<Place> members = List.of(new Place(1, "a:1", CLIENTS), new Place(2, "b:1", CLIENTS));
        Map<Integer, NodeInfo> answers = Map.of(1, hearing(leader(100), 2, silentMs));
        return new Diagnosis(members, before, answers, member -> Diagnosis.IS_DOWN, pauseMs)
                .report()
                .members()
                .getLast()
                .note();
    }

    @Test
    void aKilledMemberIsDownWhileTheLeaderStillCountsItAsAnswering() {
        Map<Integer, NodeInfo> before = Map.of(1, leader(100));
        assertThat(diagnosis(before, before).hasSuspect()).isTrue();
        assertThat(noteOfSecond(before, 502, 500)).startsWith("does not answer: it is down");
        assertThat(noteOfSecond(answers(100, 100), 2, 500))
                .as("killed between the two looks")
                .startsWith("does not answer: it is down");
    }

    @Test
    void aMemberThatWasHeardAfterItFailedToAnswerIsAlive() {
        Map<Integer, NodeInfo> before = Map.of(1, leader(100));
        assertThat(noteOfSecond(before, 30, 500))
                .isEqualTo("is connected to the leader, but does not answer clients: check that UDP gets through to a:2"
                        + " and back");
        assertThat(noteOfSecond(before, 900, 3000)).as("with slow heartbeats").startsWith("is connected to the leader");
    }

    @Test
    void aLeaderWhosePortIsBlockedForClientsStillLeads() {
        NodeInfo follower = new NodeInfo(Map.of("node_id", "2", "role", "follower", "term", "7", "leader_id", "1"));
        List<Place> members = List.of(new Place(1, "a:1", CLIENTS), new Place(2, "b:1", CLIENTS));
        Map<Integer, NodeInfo> heard = Map.of(2, hearing(follower, 1, 20));
        Diagnosis blocked = new Diagnosis(members, heard, heard, member -> "");
        assertThat(blocked.hasSuspect()).isTrue();
        assertThat(blocked.report().summary())
                .startsWith("node 1 leads in term 7, as the others say, and does not answer clients");
        assertThat(blocked.report().members()).extracting(MemberReport::isWell).containsExactly(false, true);

        assertThat(new Diagnosis(members, heard, Map.of(2, hearing(follower, 1, 520)), member -> "")
                        .report()
                        .summary())
                .as("killed, and not replaced yet")
                .startsWith("there is no leader");
    }

    @Test
    void aMemberThatIsRefusedIsNotCalledSilent() {
        Map<Integer, NodeInfo> answers = Map.of(1, leader(100, "no"));
        Diagnosis diagnosis =
                new Diagnosis(MEMBERS, answers, answers, _ -> Diagnosis.REFUSED + "it has wire version 17");

        assertThat(diagnosis.report().members().getLast().note()).isEqualTo("cannot be asked: it has wire version 17");
    }

    private static String noteOfRejected(String role, long term, String why) {
        Map<String, String> fields = new HashMap<>(leader(100, "no").fields());
        fields.putAll(Map.of("role", role, "term", "" + term, "member2_refused", why));
        fields.put("history", Timeline.of(HistoryId.UNKNOWN, term).encode());
        Map<String, String> own = new HashMap<>(follower(0).fields());
        own.put("history", Timeline.of(HistoryId.UNKNOWN, 1).encode());
        Map<Integer, NodeInfo> answers = Map.of(1, new NodeInfo(fields), 2, new NodeInfo(own));
        return diagnosis(answers, answers).report().members().getLast().note();
    }

    @Test
    void aMemberThatMissedARecoveryIsNamedWithOrWithoutALeader() {
        assertThat(noteOfRejected("leader", 1_000_002, "other_data")).contains("balsa recover was skipped");
        assertThat(noteOfRejected("follower", 1_000_001, "other_data")).contains("balsa recover was skipped");
    }

    @Test
    void aRejectionThatOnlyTheLeaderKnowsIsNotBlamedOnTheNetwork() {
        assertThat(noteOfRejected("leader", 2, "other_data")).contains("its data directory was replaced");
        assertThat(noteOfRejected("leader", 2, "older_data")).contains("an older copy");
        assertThat(noteOfRejected("leader", 1_000_002, "")).contains("check that UDP gets through");
    }

    @Test
    void learnersAreInNoMajority() {
        NodeInfo waiting = new NodeInfo(Map.of("role", "follower", "term", "7", "learners", "4,5"));
        List<Place> members = Stream.of(1, 2, 3, 4, 5)
                .map(id -> new Place(id, "a:" + id, CLIENTS))
                .toList();
        Map<Integer, NodeInfo> answers = Map.of(3, waiting, 4, waiting, 5, waiting);
        assertThat(new Diagnosis(members, answers, answers, member -> "")
                        .report()
                        .summary())
                .isEqualTo("there is no leader: 1 of 3 voters answer, 2 are needed");
    }
}
