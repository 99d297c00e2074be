package io.balsa.cli.command;

import io.balsa.config.ClusterConfig;
import io.balsa.internal.membership.Survivor;
import io.balsa.internal.membership.Survivors;
import io.balsa.internal.membership.Timeline;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/** What {@code balsa recover --json} prints. Scripts rely on the names of the fields, which docs/recovery.md lists. */
final class RecoveryResult {
    enum Outcome {
        UNCHANGED,
        RECOVERED,
        SALVAGED,
        RESUMED,
        DAMAGED
    }

    private final Map<String, Object> fields = new LinkedHashMap<>();
    private final List<String> warnings = new ArrayList<>();

    void begin(ClusterConfig cluster, boolean isHost) {
        outcome(Outcome.UNCHANGED);
        fields.put("kind", isHost ? "host" : "node");
        fields.put("cluster", cluster.name());
        fields.put("id", cluster.nodeId());
    }

    void outcome(Outcome outcome) {
        fields.put("outcome", outcome.name().toLowerCase(Locale.ROOT));
    }

    /** Of a node, before any change. */
    void log(Survivor own, String cluster) {
        fields.put("lastIndex", own.last().index());
        fields.put("lastTerm", own.last().term());
        fields.put("token", own.word(cluster));
    }

    void otherLearners(List<Integer> ids) {
        fields.put("otherLearners", ids);
    }

    void chosen(Survivors survivors) {
        Survivor best = survivors.best();
        fields.put("survivors", survivors.ids());
        fields.put("chosenId", best.id());
        fields.put("chosenIndex", best.last().index());
        fields.put("chosenTerm", best.last().term());
    }

    void chosenTime(Instant time) {
        fields.put("chosenTime", time.toString());
    }

    void groups(List<Integer> hosts, List<String> recovered, List<String> lost) {
        fields.put("survivors", hosts);
        fields.put("groups", recovered);
        fields.put("lostGroups", lost);
    }

    void recovery(String name) {
        fields.put("recovery", name);
    }

    /** Also prints it. */
    void history(PrintWriter out, Timeline history) {
        fields.put("history", history.text());
        out.println("its history is " + history.text());
    }

    void report(Path file) {
        fields.put("report", file.toAbsolutePath().toString());
    }

    void changed(Outcome outcome, RecoveryCopy copy) {
        outcome(outcome);
        fields.put("copy", copy.path().toString());
    }

    /** Also prints it. */
    void warn(PrintWriter out, String label, String text) {
        warnings.add(text);
        out.println(label + ": " + text);
    }

    void warn(PrintWriter out, String text) {
        warn(out, "warning", text);
    }

    /** One line. */
    String toJson() {
        Map<String, Object> all = new LinkedHashMap<>(fields);
        all.put("warnings", warnings);
        return new JsonMapper().writeValueAsString(all);
    }
}
