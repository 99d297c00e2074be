package io.balsa.visualizer.web;

import io.balsa.simulator.mutant.MemoryCompiler;
import io.balsa.simulator.mutant.Mutant;
import io.balsa.simulator.mutant.MutantWorld;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** The mutants of the checkout that the program runs from, each with a run in which it shows. None without a checkout. */
final class Mistakes {
    /** By topic: the sources, as their paths go on from {@code io/balsa/}. A mutant has the first that fits its first edit. */
    private static final List<Topic> TOPICS = List.of(
            new Topic(
                    "Elections",
                    "internal/(membership/Quorum|core/(Candidate|Voter|ElectionTimer|HardState|Lease"
                            + "|Pledge|QuorumCheck|Ranks|Succession|Transfer))\\."),
            new Topic(
                    "Replication", "internal/core/(Append|Follower|Leader|LogTail|Progress|RaftLog|Replicator|Window)"),
            new Topic(
                    "Members and recovery",
                    "internal/(membership|restore|core/(Bootstrap|Contacts|Learners|Member"
                            + "|NewLife|Readmission|Reconfiguration))"),
            new Topic("Other rules of the core", "internal/core/"),
            new Topic("Journal and repair", "journal/|internal/(repair|host/journal)/"),
            new Topic("Snapshots", "internal/snapshot/"),
            new Topic("Applying commands", "internal/statemachine/"),
            new Topic("Divergence", "internal/(divergence|replay)/"),
            new Topic("The feed", "internal/(client/)?feed/"),
            new Topic("Requests and sessions", "internal/request/"),
            new Topic("Clients", "internal/client/"),
            new Topic("The node", ""));

    /** Only those with a recorded plan: the page plays no hosts or schema upgrades, and no run twice. */
    private final List<Mutant> mutants = Mutant.all().stream()
            .filter(mutant -> mutant.recordedPlan().isPresent())
            .sorted(Comparator.comparingInt(Mistakes::topicOf))
            .toList();

    /** Only the latest is kept: each world holds a copy of every class and its compiled code. */
    private volatile @Nullable Loaded latest;

    private record Loaded(String name, MutantWorld world) {}

    private record Topic(String title, Pattern sources) {
        Topic(String title, String sources) {
            this(title, Pattern.compile("io/balsa/(" + sources + ")"));
        }
    }

    private static int topicOf(Mutant mutant) {
        int topic = 0;
        while (!TOPICS.get(topic)
                .sources()
                .matcher(mutant.edits().getFirst().file())
                .find()) {
            topic++;
        }
        return topic;
    }

    /** {@code [{name, title, topic, rule, text}]}, ordered by topic. */
    String toJson() {
        ArrayNode list = JsonNodeFactory.instance.arrayNode();
        for (Mutant mutant : mutants) {
            list.addObject()
                    .put("name", mutant.name())
                    .put("title", mutant.name().replace('-', ' '))
                    .put("topic", TOPICS.get(topicOf(mutant)).title())
                    .put("rule", mutant.rule())
                    .put("text", mutant.recordedPlan().orElseThrow());
        }
        return list.toString();
    }

    /** @throws IllegalArgumentException when there is no such mutant */
    MutantWorld world(String name) {
        Loaded loaded = latest;
        if (loaded == null || !loaded.name().equals(name)) {
            loaded = new Loaded(name, make(name));
            latest = loaded;
        }
        return loaded.world();
    }

    private MutantWorld make(String name) {
        Mutant mutant = mutants.stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no mistake '" + name + "'"));
        return new MutantWorld(MemoryCompiler.compile(mutant.sources()));
    }
}
