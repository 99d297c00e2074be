package io.balsa.visualizer.recording;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A film has what happened, and the engine itself says why. */
class FilmTest {
    private static final Path LESSONS = Path.of("src/main/resources/io/balsa/visualizer/lessons");
    private static final String RUN = "cluster nodes=3 delay-ms=30\nload 100ms\nrun 3s\ncrash 1\nrun ";
    private static final String LED = "cluster nodes=3 delay-ms=30\ncampaign 1\nrun 300ms\n";
    private static final String PURGING = "cluster nodes=3 delay-ms=30 snapshot-bytes=100 snapshot-every=1000\n";

    private static int eventsOf(String film) {
        return film.split("\\{\"t\":", -1).length - 1;
    }

    private static String whyAtTheEnd(String run, String about) {
        return Film.why(run, eventsOf(Film.of(run, 0)) - 1, about);
    }

    /** A lesson up to a line, without what is printed. */
    private static String lesson(String name, String end) throws IOException {
        String text = Files.readString(LESSONS.resolve(name));
        return text.substring(0, text.indexOf(end));
    }

    /** The first text ends between two turns of the nodes, where only their timers have moved. */
    @Test
    void aTextWithMoreLinesBeginsWithTheSameEvents() {
        String run = RUN + "1003ms\n";
        String more = run + "run 1s\n";
        List<JsonNode> events = new ArrayList<>(eventsIn(Film.of(run, 0)));
        assertThat(events).hasSizeGreaterThan(100);
        assertThat(events.addAll(eventsIn(Film.of(more, events.size())))).isTrue();
        assertThat(events).isEqualTo(eventsIn(Film.of(more, 0)));
    }

    private static List<JsonNode> eventsIn(String film) {
        return JsonMapper.shared().readTree(film).get("events").valueStream().toList();
    }

    /** No checker fails here, but a demand of the plan. */
    @Test
    void theLastEventOfARunThatFailsIsItsFailure() {
        String film = Film.of("seed=1 nodes=1 safety-ms=4000; 3.000s keep-leader ms=500; 3.100s crash node=1", 0);
        JsonNode last = eventsIn(film).getLast();
        assertThat(film).doesNotContain("\"error\":\"\"");
        assertThat(last.path("said").toString()).contains("the run fails in this step");
        assertThat(last.get("t")).isEqualTo(JsonMapper.shared().readTree(film).get("end"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "take-snapshot",
                "damage-snapshots",
                "delete-snapshots",
                "scrub",
                "run-out-of-space",
                "free-space",
                "diverge"
            })
    void theStoryTellsWhatWasDoneToADiskOrAState(String command) {
        String run = "cluster nodes=3 snapshot-bytes=100 snapshot-every=1000 check-ms=2000\nload 50ms\nrun 3s\n";
        assertThat(Film.of(run + command + " 2\nrun 100ms\n", 0))
                .contains("--- " + command + " 2", "\"error\":\"\"")
                .contains("\"asks\":\"" + command + " 2\"");
    }

    @Test
    void aPlanIsARunToo() {
        assertThat(Film.of("seed=1 safety-ms=1000; 0.500s crash node=1; 0.600s remove node=2", 0))
                .contains("--- crash node=1", "\"role\":\"DOWN\"", "\"error\":\"\"")
                .containsPattern("\"asks\":\"crash node=1\"[^}]*\"attempted\"")
                .containsPattern("\"asks\":\"remove node=2\"[^}]*a request follows only if")
                .doesNotContain("\"asks\":\"everything is healed");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        cluster\\nrun 1s\\ncrash 9              | line:3: 'crash 9': there is no node 9
        cluster\\n<b>x</b>                      | there is no command '<b>x</b>'
        seed=1 nodes=99                          | nodes
        # nothing but words                      | there is nothing to see
        """)
    void whatIsWrongWithARunEndsItsFilm(String run, String error) {
        String film = Film.of(run.replace("\\n", "\n"), 0);
        assertThat(JsonMapper.shared().readTree(film).get("error").stringValue())
                .contains(error);
    }

    @Test
    void aFilmThatIsTooLongEndsWithAWord() {
        String film = Film.of(RUN + "60s\n", 0, 50);
        assertThat(eventsOf(film)).isEqualTo(50);
        assertThat(film).contains("the film ends here: it has 50 events");
    }

    /** A failure is at the end. The first event then says all that was so. */
    @Test
    void ofAPlanThatIsTooLongTheEndIsKept() {
        String plan = "seed=1 safety-ms=2000; 0.500s isolate node=1; 0.600s crash node=2";
        String whole = Film.of(plan, 0);
        String film = Film.of(plan, 0, 200);
        int events = eventsOf(film);
        assertThat(events).isBetween(101, 201);
        int first = eventsOf(whole) - events;
        assertThat(film)
                .contains("\"first\":" + first + ",", "\"error\":\"\"")
                .contains("--- earlier: isolate node=1", "--- earlier: crash node=2")
                .endsWith(whole.substring(whole.lastIndexOf("{\"t\":"), whole.indexOf("],\"first\""))
                        + film.substring(film.indexOf("],\"first\"")));
        String beginning = film.lines().findFirst().orElseThrow();
        assertThat(beginning).contains("\"begins\":true", "\"role\":", "\"snapshots\":", "\"logs\":{\"1\":[[1,1,");
        assertThat(Film.why(plan, first, "node 1")).isNotEqualTo("The run ends before that moment.");
    }

    /** Figure 8 (c) of the paper. */
    @Test
    void saysWhyAnEntryOnAMajorityIsNotCommitted() throws IOException {
        String run = lesson("figure-8.txt", "\n# (d)");
        assertThat(whyAtTheEnd(run, "entry 1 3"))
                .startsWith("Entry 3 of term 1 is on the disk of nodes 1, 2 and 3. That is a majority, but")
                .contains("leader is in term 3", "§5.4.2");
        assertThat(whyAtTheEnd(run, "entry 1 2")).contains("is committed");
        assertThat(whyAtTheEnd(run, "entry 1 9")).contains("has no entry 9");
    }

    /** Figure 7: (c) and (d) have newer logs than the leader of term 8. */
    @Test
    void saysWhoRefusedItsVoteAndWhy() throws IOException {
        String run = lesson("figure-7.txt", "\n# It finds for each follower");
        String asked = run.substring(0, run.lastIndexOf("run 40ms")) + "run 18ms\n";
        assertThat(whyAtTheEnd(asked, "node 1"))
                .contains("asks for votes", "Node 4 refused: its log is newer", "Node 5 refused: its log is newer")
                .doesNotContain("Node 2 refused");
    }

    @Test
    void saysWhatANodeWaitsFor() {
        String begun = "cluster nodes=3 delay-ms=30\ncampaign 1\nrun 300ms\n";
        assertThat(whyAtTheEnd(begun, "node 1"))
                .contains("leads term 1, with the votes of nodes 1, 2 and 3, a majority");
        assertThat(whyAtTheEnd(begun, "node 2")).contains("follows node 1", "It campaigns when");
        assertThat(whyAtTheEnd(begun + "crash 2\n", "node 2")).contains("is down");
        assertThat(whyAtTheEnd(begun + "wipe 2\n", "node 2"))
                .contains("is down", "disk is empty", "forgotten its term");
        assertThat(whyAtTheEnd(begun + "wipe 2\n", "entry 1 1")).contains("on the disk of nodes 1 and 3");
        assertThat(whyAtTheEnd(begun + "pause 2 1s\n", "node 2")).contains("stands still");
        assertThat(whyAtTheEnd(begun + "fail 1 write\nwrite 1 r1=5\nrun 1s\n", "node 1"))
                .contains("stopped by itself");
    }

    /** Node 3 was down, so two of three voted; of the four of today two are no majority. */
    @Test
    void votesAreCountedAgainstTheMembersOfThatTime() {
        String elected = "cluster nodes=3 delay-ms=30\ncrash 3\ncampaign 1\nrun 300ms\nstart 3\nrun 200ms\n";
        assertThat(whyAtTheEnd(elected, "node 1")).contains("with the votes of nodes 1 and 2, a majority");
        assertThat(whyAtTheEnd(elected + "join 4\nchange 1 add=4\nrun 3s\n", "node 1"))
                .contains("with the votes of nodes 1 and 2.", "members have changed since")
                .doesNotContain("must never be");
    }

    /** The entries that changed the members, and the first of the leader's term, are in a snapshot by now. */
    @Test
    void anElectionIsExplainedAlsoWhenTheLogIsPurged() {
        String run = PURGING + "crash 3\ncampaign 1\nrun 300ms\nstart 3\nrun 200ms\njoin 4\nchange 1 add=4\nrun 1s\n";
        assertThat(whyAtTheEnd(run + "grow 1 30\nrun 1s\n", "node 1"))
                .contains("a majority of nodes 1, 2 and 3", "members have changed since")
                .doesNotContain("must never be");
    }

    @Test
    void aVoteIsRememberedWhenItsVoterHasForgottenIt() {
        assertThat(whyAtTheEnd(LED + "wipe 2\nwipe 3\nstart 2\nstart 3\n", "node 1"))
                .contains("with the votes of nodes 1, 2 and 3, a majority");
    }

    /** Node 3 has entry 2, and never hears that it is committed. The others purge it. */
    @Test
    void anEntryIsExplainedAlsoWhenTheOthersHavePurgedIt() {
        String run = PURGING + "campaign 1\nrun 300ms\nwrite 1 r1=5\nrun 45ms\nisolate 3\ngrow 1 30\nrun 1s\n";
        assertThat(whyAtTheEnd(run, "entry 1 2")).contains("a snapshot reflects it");
        assertThat(whyAtTheEnd(run, "entry 3 2")).contains("is committed; node 3 has not been told yet");
        assertThat(whyAtTheEnd(run, "entry 3 1")).contains("is committed, on the disk of nodes 1, 2 and 3");
    }

    /** Node 2 begins term 2, and nobody hears of it. */
    @Test
    void aLeaderThatOnlyAMinorityHasLeftStillCommits() {
        String run = "cluster nodes=5 delay-ms=30\ncampaign 1\nrun 300ms\ncut 2>*\ntransfer 1 2\nrun 100ms\n";
        assertThat(whyAtTheEnd(run, "node 1"))
                .contains("leads term 1", "later term of node 2")
                .doesNotContain("can commit no");
    }

    @Test
    void theStoryTellsThatAnEntryIsReplacedAlsoByASnapshot() {
        String lost = PURGING + "campaign 1\nrun 300ms\nisolate 1\nwrite 1 r1=5\nrun 3s\n";
        String replaced = "node 1 drops entry 2 (r1=5) of term 1: the leader's log replaces it";
        assertThat(Film.of(lost + "heal\nrun 2s\n", 0)).containsOnlyOnce(replaced);
        assertThat(Film.of(lost + "grow 2 30\nheal\nrun 2s\n", 0))
                .containsOnlyOnce(replaced)
                .contains("node 1 installs a snapshot");
        assertThat(Film.of(lost.replace("r1=5", "r1=5 r2=6") + "heal\nrun 2s\n", 0))
                .contains("drops entry 2 (r1=5) of term 1 and 1 more (r2=6)");
    }

    @Test
    void theStoryTellsTheOutcomeOfEachRequest() {
        String film = Film.of(LED + "join 4\nchange 1 add=4\nrun 1ms\nchange 1 remove=2\nrun 1s\n", 0);
        assertThat(film.substring(film.indexOf("\"events\":")))
                .containsSubsequence(
                        "node 1 is asked to add node 4",
                        "the request to remove node 2 is refused: another change is in progress",
                        "the request to add node 4 is done")
                .doesNotContain("MembershipChange");
    }

    @Test
    void theStandingOfANodeFollowsTheConfiguration() throws IOException {
        String joined = lesson("joint-change.txt", "\n# Node 1 is asked");
        String replaced = joined + "\nchange 1 add=4 remove=3\nrun 3s\n";
        assertThat(Film.of(replaced, 0))
                .containsSubsequence("node 4 is now a learner", "node 3 is now leaving", "node 3 is now removed")
                .contains("node 4 is now a voter");
        assertThat(whyAtTheEnd(joined, "node 4")).contains("no member yet");
        assertThat(whyAtTheEnd(replaced, "node 3")).contains("was removed").doesNotContain("could not start");
    }

    /** The leader dies while node 4 catches up, so no configuration ever names it. */
    @Test
    void aNodeWhoseAdditionFailedIsNotRemoved() {
        assertThat(Film.of(LED + "join 4\nchange 1 add=4\nrun 20ms\ncrash 1\nrun 3s\n", 0))
                .containsSubsequence("node 4 is now a learner", "node 4 is now joining")
                .doesNotContain("is now removed");
    }

    @Test
    void saysWhatAMessageIsFor() {
        String held = "cluster nodes=3 delay-ms=30\ncampaign 1\nrun 300ms\nhold 1>2 APPEND\nwrite 1 r1=5\nrun 20ms\n";
        String film = Film.of(held, 0);
        String before = film.substring(0, film.lastIndexOf(",1,2,\"APPEND\""));
        String message = before.substring(before.lastIndexOf('[') + 1);
        assertThat(whyAtTheEnd(held, "message " + message))
                .contains(
                        "sends entry 2 of its log, and says that all up to 1 is committed.",
                        "held until somebody lets it go");
    }

    /** Each configuration of the log, as in {@code [index,term,words]}. */
    @Test
    void saysWhoTheMembersOfAConfigurationAre() throws IOException {
        assertThat(Film.of(lesson("joint-change.txt", "\n# Node 3 is told"), 0))
                .contains("[1,1,\"members 1 2 3\"]", "[3,1,\"joint 1 2 4, before 1 2 3\"]", "[4,1,\"members 1 2 4\"]");
    }

    @Test
    void aQuestionThatNobodyCanAnswerIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Film.why(RUN + "1s", 0, "nod 1"))
                .withMessageContaining("did you mean 'node'?");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Film.why(RUN + "1s", 0, "node"))
                .withMessageContaining("write 'node 3'");
    }

    @Test
    void theStoryTellsAPreVoteFromAnElection() {
        String film = Film.of("cluster nodes=3\ncampaign 1\nrun 300ms\nisolate 1\nrun 5s\n", 0);
        assertThat(film.substring(film.indexOf("\"events\":")))
                .containsSubsequence(
                        "node 1 asks for pre-votes, and stays in term 0",
                        "node 1 is CANDIDATE in term 1",
                        "node 1 asks for pre-votes, and stays in term 1")
                .containsOnlyOnce("node 1 is CANDIDATE");
    }

    @Test
    void namesThePartitionThatCutsANodeOff() {
        String led = "cluster nodes=5 delay-ms=30\ncampaign 1\nrun 300ms\n";
        String split = led + "partition 1,2\nwrite 1 r1=5\nrun 100ms\n";
        assertThat(whyAtTheEnd(split, "node 1"))
                .startsWith("A partition cuts node 1 off from nodes 3, 4 and 5. Its side has no majority");
        assertThat(whyAtTheEnd(split, "node 3"))
                .startsWith("A partition cuts node 3 off from nodes 1 and 2. Its side still has a majority")
                .doesNotContain("entries are under way");
        assertThat(whyAtTheEnd(split, "entry 1 2")).contains("A partition cuts node 1 off");
        assertThat(whyAtTheEnd(led + "write 1 r1=5\nrun 55ms\nisolate 1\n", "entry 1 2"))
                .contains("4 and 5. That is a majority.")
                .endsWith("Its side has no majority of the voters.");
        assertThat(whyAtTheEnd(led + "isolate 3\nrun 2500ms\n", "node 3"))
                .contains("cuts node 3 off from nodes 1, 2, 4 and 5", "asks for pre-votes", "stays in term 1")
                .doesNotContain("answers are under way");
        assertThat(whyAtTheEnd(led + "cut 1>2\ncut 2>3\nrun 10ms\n", "node 2"))
                .contains("drops what node 2 sends to node 3, and drops what node 2 should receive from node 1");
        assertThat(whyAtTheEnd(split + "heal\n", "node 1")).doesNotContain("partition");
    }
}
