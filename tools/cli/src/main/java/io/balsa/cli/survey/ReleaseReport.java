package io.balsa.cli.survey;

import io.balsa.internal.runtime.CodeGauges;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a member runs, and what is in force there. The texts are lists where a host's groups differ.
 *
 * @param release of Balsa
 * @param version the state machine's highest
 * @param schema a hash of it, or {@code none}
 * @param held replicas whose upgrades are held
 * @param membersBehind the ids that an upgrade waits for
 * @param notes name the cluster's version, and explain an interim schema and a log that is not compacted
 */
public record ReleaseReport(
        int id,
        String release,
        String clusterVersion,
        String codeVersion,
        String version,
        String schema,
        String versionInForce,
        String schemaInForce,
        long held,
        String membersBehind,
        List<String> notes) {
    /** By id. */
    static List<ReleaseReport> of(Stream<NodeInfo> members) {
        return members.filter(member -> member.number("node_id") > 0)
                .map(ReleaseReport::of)
                .distinct()
                .sorted(Comparator.comparingInt(ReleaseReport::id))
                .toList();
    }

    private static ReleaseReport of(NodeInfo member) {
        return new ReleaseReport(
                (int) member.number("node_id"),
                member.text("release"),
                member.text(CodeGauges.CLUSTER_VERSION),
                member.text("code_version"),
                member.text("version"),
                member.text("schema"),
                member.text("version_in_force"),
                member.text("schema_in_force"),
                member.number("upgrade_held"),
                member.text("members_behind"),
                UpgradeNotes.of(member));
    }

    /** Empty unless a replica is outdated. */
    static String problemOf(NodeInfo member) {
        return member.number("outdated") == 0
                ? ""
                : "its state machine is too old for the log, and applies nothing until it is upgraded";
    }
}
