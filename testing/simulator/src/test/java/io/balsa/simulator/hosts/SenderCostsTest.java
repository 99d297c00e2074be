package io.balsa.simulator.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.check.AnswersInTime;
import io.balsa.simulator.check.ServesAtCapacity;
import io.balsa.simulator.plan.Plan;
import io.balsa.simulator.run.Result;
import io.balsa.simulator.run.Run;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rule 89: each sender pays for its own work, and one of unknown cost starts slowly. Team 0 are the light callers. */
class SenderCostsTest {
    private static final String SETTINGS =
            "seed=1 default-limits=1 sessions=1 clients=1 think-ms=4000 segment-bytes=262144 tick-us=5000";

    @Test
    void aLightClientIsServedBesideACostlyNeighbour() {
        assertServed(Run.of(costlyNeighbour("remote", "remote", 1, "commands")));
    }

    @Tag("thorough")
    @ParameterizedTest
    @CsvSource({
        "remote, remote, 1, reads",
        "remote, remote, 1, plain",
        "remote, remote, 1, mixed",
        "remote, remote, 50, commands",
        "remote, leader, 1, commands",
        "remote, leader, 1, reads",
        "remote, follower, 1, commands",
        "leader, remote, 1, commands",
        "leader, remote, 1, reads",
        "follower, remote, 1, commands"
    })
    void thatHoldsWhereverTheyRunAndForEveryKindOfCall(String light, String heavy, int neighbours, String calls) {
        assertServed(Run.of(costlyNeighbour(light, heavy, neighbours, calls)));
    }

    @Tag("thorough")
    @ParameterizedTest
    @CsvSource({"commands", "reads"})
    void thatHoldsOnHosts(String calls) {
        assertServed(PlanOnHosts.of(costlyNeighbour("remote", "remote", 1, calls)));
    }

    private static Plan costlyNeighbour(String light, String heavy, int neighbours, String calls) {
        return plan(
                "submit-ms=2000 safety-ms=10500",
                "2s serve-light-callers roundMs=0 percent=70 ms=6000",
                "2s offer-load at=" + light + " callers=1 calls=" + calls + " bytes=32 perSecond=500 ms=6000",
                "2s offer-work team=1 at=" + heavy + " callers=" + neighbours + " calls=" + calls
                        + " costUs=20000 resultBytes=0 perSecond=100 ms=6000");
    }

    @Test
    void aLightClientKeepsItsCostThroughAFailover() {
        assertServed(Run.of(failover("remote")));
    }

    @Tag("thorough")
    @ParameterizedTest
    @CsvSource({"remote, true", "follower, false", "follower, true"})
    void thatHoldsForCallersInMembersAndOnHosts(String light, boolean isOnHosts) {
        Plan plan = failover(light);
        assertServed(isOnHosts ? PlanOnHosts.of(plan) : Run.of(plan));
    }

    /** A call waits behind several commands of 100 ms. */
    private static Plan failover(String light) {
        return plan(
                "submit-ms=5000 session-ms=10000 safety-ms=18000",
                "2s serve-light-callers roundMs=500 percent=70 ms=10000",
                "2s offer-load at=" + light + " callers=1 calls=commands bytes=32 perSecond=1000 ms=10000",
                "2s offer-work team=1 at=remote callers=1 calls=commands costUs=100000 resultBytes=0 perSecond=30"
                        + " ms=10000",
                "5s crash-leader ms=12000");
    }

    @Test
    void aLightClientDoesNotTakeCostlyCommandsForANarrowLink() {
        assertServed(Run.of(lateNeighbour("remote", 100, 2_000)));
    }

    /** A follower's own turns become long too. With 300 bytes, the leader could take its rounds for a narrow disk. */
    @Tag("thorough")
    @ParameterizedTest
    @CsvSource({"follower, 100, 5000", "leader, 100, 10000", "remote, 300, 2000"})
    void neitherDoMembersAndHosts(String light, int bytes, int syncUs) {
        Plan plan = lateNeighbour(light, bytes, syncUs);
        assertServed(Run.of(plan));
        assertServed(PlanOnHosts.of(plan));
    }

    /** The light client and the leader have timed short rounds, before commands of 100 ms begin. */
    private static Plan lateNeighbour(String light, int bytes, int syncUs) {
        String sync = " minUs=" + syncUs / 10 + " maxUs=" + syncUs;
        return plan(
                "submit-ms=3000 session-ms=10000 safety-ms=13000",
                "0s slow-sync node=1" + sync,
                "0s slow-sync node=2" + sync,
                "0s slow-sync node=3" + sync,
                "2s offer-load at=" + light + " callers=1 calls=commands bytes=" + bytes + " perSecond=1000 ms=7500",
                "3s serve-light-callers roundMs=300 percent=70 ms=6500",
                "3s offer-work team=1 at=remote callers=1 calls=commands costUs=100000 resultBytes=0 perSecond=30"
                        + " ms=6500");
    }

    /** The leader has forgotten the client's first command, so its slow start has rounds of over a second. */
    @Test
    void aLightClientLosesNoCallWhenAllDisksTurnSlow() {
        assertPasses(AnswersInTime.NAME, Run.of(slowDisks("remote", 18, 32)));
    }

    @Tag("thorough")
    @ParameterizedTest
    @CsvSource({"remote, 7, 32", "remote, 7, 1000", "follower, 7, 32", "follower, 7, 1000", "leader, 7, 32"})
    void thatHoldsForAKnownSenderAndOnHosts(String place, int fromSecond, int bytes) {
        assertPasses(AnswersInTime.NAME, Run.of(slowDisks(place, fromSecond, bytes)));
        assertPasses(AnswersInTime.NAME, PlanOnHosts.of(slowDisks(place, fromSecond, bytes)));
    }

    private static Plan slowDisks(String place, int fromSecond, int bytes) {
        String callers = " at=" + place + " callers=1 calls=commands";
        return plan(
                "election-ms=2000 submit-ms=5000 session-ms=20000 safety-ms=" + (fromSecond + 16) * 1_000,
                "5s offer-burst" + callers + " count=1 refillMs=0",
                "7s slow-sync node=1 minUs=700000 maxUs=720000",
                "7s slow-sync node=2 minUs=700000 maxUs=720000",
                "7s slow-sync node=3 minUs=700000 maxUs=720000",
                fromSecond + "s answer-all ms=10000",
                fromSecond + "s offer-load" + callers + " bytes=" + bytes + " perSecond=50 ms=10000");
    }

    /** The neighbour asks for twice as many bytes as the links carry. */
    @Tag("thorough")
    @ParameterizedTest
    @CsvSource({"remote, commands", "remote, plain", "remote, reads", "follower, commands", "follower, plain"})
    void aLightClientIsServedBesideLongResults(String heavy, String calls) {
        assertServed(Run.of(plan(
                "submit-ms=2000 safety-ms=8500 result-bytes=1048576",
                "0s narrow from=0 to=0 bytesPerSecond=12500000",
                "2s serve-light-callers roundMs=0 percent=0 ms=4000",
                "2s offer-load at=remote callers=1 calls=" + calls + " bytes=32 perSecond=500 ms=4000",
                "2s offer-work team=1 at=" + heavy + " callers=1 calls=" + calls
                        + " costUs=0 resultBytes=500000 perSecond=50 ms=4000")));
    }

    /** In team 0, the burst comes from the client that has so far made only free calls. */
    @Tag("thorough")
    @ParameterizedTest
    @CsvSource({
        "1, remote, 1, commands",
        "1, remote, 1, plain",
        "1, remote, 1, reads",
        "1, remote, 50, commands",
        "1, leader, 1, commands",
        "1, follower, 1, commands",
        "0, remote, 1, commands",
        "0, remote, 1, reads"
    })
    void othersAreServedWithinOneTimeoutOfACostlyBurst(int team, String place, int callers, String calls) {
        assertServed(Run.of(costlyBurst(team, place, callers, calls)));
    }

    private static Plan costlyBurst(int team, String place, int callers, String calls) {
        return plan(
                "submit-ms=3000 safety-ms=11000",
                "2s offer-load at=remote callers=1 calls=" + calls + " bytes=32 perSecond=2000 ms=5500",
                "3s offer-work-burst team=" + team + " at=" + place + " callers=" + callers + " calls=" + calls
                        + " costUs=20000 resultBytes=0 count=2000",
                "6s serve-light-callers roundMs=0 percent=0 ms=1500");
    }

    @ParameterizedTest
    @CsvSource({"commands, 0", "commands, 100", "plain, 100", "reads, 100"})
    void theFirstBurstOfACheapClientLosesNoCall(String calls, int distanceMs) {
        assertPasses(AnswersInTime.NAME, Run.of(cheapBurst(calls, distanceMs)));
    }

    private static Plan cheapBurst(String calls, int distanceMs) {
        return plan(
                "submit-ms=2000 safety-ms=6500",
                "0s distant-clients ms=" + distanceMs,
                "2s answer-all ms=2000",
                "2s offer-burst at=remote callers=1 calls=" + calls + " count=2000 refillMs=0");
    }

    private static Plan plan(String parameters, String... actions) {
        Plan plan = Plan.parse(SETTINGS + " " + parameters + "; " + String.join("; ", actions));
        plan.check();
        return plan;
    }

    private static void assertServed(Result result) {
        assertPasses(ServesAtCapacity.NAME, result);
    }

    private static void assertPasses(String checker, Result result) {
        assertThat(result.failure()).as("%s", result.plan()).isNull();
        assertThat(result.tally().judgements().of(checker).judged()).isPositive();
    }
}
