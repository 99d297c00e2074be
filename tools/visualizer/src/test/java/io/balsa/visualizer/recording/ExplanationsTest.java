package io.balsa.visualizer.recording;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.InFlight;
import io.balsa.simulator.Node;
import io.balsa.simulator.generate.Generators;
import io.balsa.simulator.plan.Plan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** In drawn runs of the correct engine, no explanation claims a violation or contradicts an earlier one. */
@Tag("thorough")
class ExplanationsTest {
    private static final int RUNS = 200;
    /** A node is also explained whenever its role, its term or its members change. */
    private static final int EVERY_EVENTS = 200;

    private static final int KEPT_EVENTS = 2_000;
    private static final Pattern WRONG = Pattern.compile("must never|is no majority|of no node|node 0\\b|\\bnull\\b");
    private static final LongAdder CHANGED_MEMBERS = new LongAdder();

    private final List<String> wrong = new ArrayList<>();
    private final Map<Integer, List<Object>> seen = new TreeMap<>();
    private final Set<String> committed = new TreeSet<>();
    private final Set<String> lost = new TreeSet<>();
    /** By cluster, history and index: after a recovery, another history commits other entries at the same indexes. */
    private final Map<List<Object>, String> committedAt = new HashMap<>();

    private int elections;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, RUNS);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void noneClaimsAViolation(long seed) {
        // The later generators mostly add load, which takes long and has little to explain.
        Plan plan = seed % 5 == 0 ? Generators.draw(seed) : Generators.drawUpTo(Generators.LASTING_SESSIONS, seed);
        String film = Film.of(plan.toString(), 0, KEPT_EVENTS, this::ask);
        assertThat(film.substring(film.lastIndexOf("\"error\":"))).isEqualTo("\"error\":\"\"}");
        assertThat(wrong.stream().limit(3)).isEmpty();
        assertThat(lost.stream().filter(committed::contains))
                .as("entries that were called both lost and committed")
                .isEmpty();
        assertThat(elections).as("elections that were explained").isPositive();
    }

    @AfterAll
    static void someRunChangedItsMembersUnderALeader() {
        assertThat(CHANGED_MEMBERS.sum())
                .as("elections that were explained by earlier members")
                .isPositive();
    }

    private void ask(Scene scene, int event) {
        boolean isDue = event % EVERY_EVENTS == 0;
        for (Node node : scene.simulation().nodes()) {
            List<Object> now = List.of(node.isUp(), node.role(), node.term(), node.membership());
            if (!now.equals(seen.put(node.id(), now)) || isDue) {
                String answer = judge(event, WhyNode.explain(scene, node));
                elections += answer.contains("with the votes of") ? 1 : 0;
                CHANGED_MEMBERS.add(answer.contains("members have changed since") ? 1 : 0);
                for (long index : List.of(node.firstIndex(), node.commitIndex() + 1, node.lastIndex())) {
                    askAboutEntry(scene, event, node, Math.max(1, index));
                }
            }
        }
        if (isDue) {
            for (InFlight message :
                    scene.simulation().network().pending().stream().limit(5).toList()) {
                judge(event, WhyMessage.explain(scene, message.id()));
            }
        }
    }

    private void askAboutEntry(Scene scene, int event, Node node, long index) {
        String answer = judge(event, WhyEntry.explain(scene, node, index));
        if (answer.contains(" is lost")) {
            lost.add(node.history() + ": " + answer.substring(0, answer.indexOf(" is lost")));
        } else if (answer.contains(" is committed")) {
            String entry = answer.substring(0, answer.indexOf(" is committed"));
            committed.add(node.history() + ": " + entry);
            // A node that is down has the log of its last life, and may have the history of its next.
            String earlier = node.isUp()
                    ? committedAt.putIfAbsent(List.of(scene.simulation(), node.history(), index), entry)
                    : null;
            if (earlier != null && !earlier.equals(entry)) {
                wrong.add("event " + event + ": " + earlier + " was committed, and now: " + answer);
            }
        }
    }

    private String judge(int event, String answer) {
        if (WRONG.matcher(answer).find()) {
            wrong.add("event " + event + ": " + answer);
        }
        return answer;
    }
}
