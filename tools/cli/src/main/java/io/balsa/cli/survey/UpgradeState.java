package io.balsa.cli.survey;

import io.balsa.internal.runtime.CodeGauges;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * What is in force and what an upgrade waits for, as {@code balsa upgrade} prints it.
 *
 * @param members the status of one log's leader, or of each host that answers; empty if nobody reports
 */
public record UpgradeState(List<NodeInfo> members) {
    /** Drops hosts without replicas. */
    public UpgradeState {
        members = members.stream()
                .filter(member -> !member.text("version_in_force").isEmpty())
                .toList();
    }

    /** Whether every log is known to be held, or known not to be. */
    public boolean isEverywhere(boolean isHeld) {
        return !members.isEmpty()
                && members.stream()
                        .allMatch(member -> member.number(CodeGauges.REPLAYING) == 0
                                && member.number("upgrade_held") == (isHeld ? replicasOf(member) : 0));
    }

    private static long replicasOf(NodeInfo member) {
        return RaftPorts.isHost(member) ? member.number("replicas") : 1;
    }

    /** Whether the members have applied the request, and nothing is about to come into force. */
    public boolean isSettled(boolean isHeld) {
        return members.isEmpty() || (isEverywhere(isHeld) && (isHeld || !isPending() || !behind().isEmpty()));
    }

    /** @param isHeld whether the operator has just held upgrades, or else released them */
    public List<String> describe(boolean isHeld) {
        if (members.isEmpty()) {
            return List.of("no member has reported what is in force; see balsa status");
        }
        List<String> lines = new ArrayList<>(List.of(inForce(isHeld)));
        List<String> behind = behind();
        boolean awaitsClusterVersion = members.stream().anyMatch(UpgradeNotes::awaitsClusterVersion);
        if (!behind.isEmpty()) {
            lines.add("the newer release " + (isHeld ? "is held back, and also " : "") + "waits for "
                    + (behind.size() == 1 ? "member " : "members ") + String.join(", ", behind)
                    + " to be upgraded; a member that is down is awaited for balsa.raft.upgrade-wait");
        } else if (isPending()) {
            lines.add(
                    isHeld
                            ? "the newer release is held back until balsa upgrade release"
                            : "the newer release is not in force yet; see balsa status");
        } else if (isHeld && !awaitsClusterVersion) {
            lines.add("no member is known to run a newer release, so the hold is for the next one");
        }
        if (awaitsClusterVersion) {
            lines.add(
                    isHeld
                            ? "the cluster's version is held back too, so Balsa can be rolled back"
                            : "the cluster's version rises once every member has run the newer Balsa for"
                                    + " balsa.raft.upgrade-wait; see balsa status");
        }
        return lines;
    }

    private String inForce(boolean isHeld) {
        List<String> versions = valuesOf("version_in_force");
        List<String> schemas = valuesOf("schema_in_force").stream()
                .filter(schema -> !schema.equals("none"))
                .toList();
        boolean isOne = versions.size() + schemas.size() == 1;
        return named("version", versions)
                + (schemas.isEmpty() ? "" : " and " + named("schema", schemas))
                + (isOne ? " is in force" : " are in force")
                + (versions.size() > 1 || schemas.size() > 1 ? " in different groups" : "")
                + (isHeld ? limitOfRollbacks(versions, !schemas.isEmpty()) : "");
    }

    private static String limitOfRollbacks(List<String> versions, boolean hasSchema) {
        if (!versions.equals(List.of("0"))) {
            return "; a rollback past " + (versions.size() == 1 ? "that version" : "those versions") + " is impossible";
        }
        return hasSchema
                ? "; an earlier release can run, unless a new type of state is in force or a new command was applied"
                : "";
    }

    private static String named(String noun, List<String> values) {
        return noun + (values.size() == 1 ? " " : "s ") + String.join(", ", values);
    }

    private boolean isPending() {
        return members.stream().anyMatch(member -> member.number(CodeGauges.PENDING) > 0);
    }

    private List<String> behind() {
        return valuesOf("members_behind");
    }

    /** Numbers are in ascending order. */
    private List<String> valuesOf(String name) {
        return members.stream()
                .flatMap(member -> member.list(name).stream())
                .distinct()
                .sorted(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()))
                .toList();
    }
}
