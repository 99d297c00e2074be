package io.balsa;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftNodeTest.CountingService;
import io.balsa.metrics.Metric;
import io.balsa.micrometer.BalsaMetrics;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The numbers of a node as its embedder gets them. */
@Timeout(120)
class MetricsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private final ThreadedCluster cluster = new ThreadedCluster("");
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aLeaderKnowsTheOthers() {
        cluster.start(3);
        RaftNode leader = cluster.leader();
        for (int i = 0; i < 3; i++) {
            leader.submitAndWait(CountingService.ONE, PATIENCE);
        }
        assertThat(leader.metrics().value("balsa.commands")).isEqualTo(3);
        assertThat(leader.metrics().value("balsa.leader")).isOne();
        Awaitility.await()
                .atMost(PATIENCE)
                .until(() -> leader.metrics().values().stream()
                                .filter(metric -> metric.name().equals("balsa.member.round.trip"))
                                .filter(metric -> metric.value() > 0)
                                .count()
                        == 2);
    }

    @Test
    void micrometerHasEveryNumberUnderItsName() {
        cluster.start(1);
        RaftNode node = cluster.leader();
        BalsaMetrics.Bound bound = new BalsaMetrics(node).bind(registry);
        node.submitAndWait(CountingService.ONE, PATIENCE);
        Awaitility.await().atMost(PATIENCE).until(() -> {
            bound.update();
            Timer answered = registry.find("balsa.command.stage")
                    .tag("stage", "answered")
                    .timer();
            return answered != null && answered.count() == 1 && answered.totalTime(TimeUnit.NANOSECONDS) > 0;
        });
        assertThat(registry.get("balsa.commands").functionCounter().count()).isOne();
        assertThat(registry.get("balsa.state.machine.busy").functionCounters()).hasSize(3);
        assertThat(registry.get("balsa.admission.refused").functionCounters()).hasSize(2);
        List<String> exported = new ArrayList<>();
        registry.forEachMeter(meter -> exported.add(meter.getId().getName()));
        assertThat(node.metrics().values()).extracting(Metric::name).isSubsetOf(exported);
    }

    @Test
    void bindingKeepsTheMetersUpToDate() {
        cluster.start(1);
        RaftNode node = cluster.leader();
        try (BalsaMetrics metrics = new BalsaMetrics(node)) {
            metrics.bindTo(registry);
            node.submitAndWait(CountingService.ONE, PATIENCE);
            Awaitility.await()
                    .atMost(PATIENCE)
                    .until(() ->
                            registry.get("balsa.commands").functionCounter().count() == 1);
        }
    }

    /** A node that does not lead any more must not go on showing what it knew of the others. */
    @Test
    void whatIsNotKnownAnyMoreGoes() throws Exception {
        cluster.start(3);
        RaftNode leader = cluster.leader();
        BalsaMetrics.Bound bound = new BalsaMetrics(leader).bind(registry);
        Awaitility.await().atMost(PATIENCE).until(() -> {
            bound.update();
            return !registry.find("balsa.member.round.trip").meters().isEmpty();
        });
        leader.transferLeadership(cluster.idOf(leader) % 3 + 1, PATIENCE).get();
        Awaitility.await().atMost(PATIENCE).until(() -> {
            bound.update();
            return registry.find("balsa.member.round.trip").meters().isEmpty();
        });
        assertThat(registry.getMeters())
                .extracting(Meter::getId)
                .extracting(Meter.Id::getName)
                .contains("balsa.member.answers");
    }

    @Test
    void aRecordingOfTheJvmHasTheElection() {
        List<RecordedEvent> events = new CopyOnWriteArrayList<>();
        try (RecordingStream recording = new RecordingStream()) {
            recording.enable("io.balsa.Role");
            recording.onEvent("io.balsa.Role", events::add);
            recording.startAsync();
            cluster.start(1);
            cluster.leader();
            Awaitility.await()
                    .atMost(PATIENCE)
                    .until(() -> events.stream()
                            .anyMatch(event -> event.getString("role").equals("LEADER") && event.getInt("node") == 1));
        }
    }

    @Test
    void anAdminPortWithoutItsModuleIsAcceptedWithAWarning() {
        try (CapturedLog log = new CapturedLog("io.balsa");
                ThreadedCluster other = new ThreadedCluster("balsa.admin.port = 7101")) {
            other.start(1);

            assertThat(log.containing("add the dependency io.balsa:balsa-admin"))
                    .hasSize(1);
        }
    }
}
