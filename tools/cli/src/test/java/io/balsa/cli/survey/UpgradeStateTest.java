package io.balsa.cli.survey;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class UpgradeStateTest {
    /** A member without a hold, unless the {@code name=value} pairs say otherwise. */
    private static NodeInfo member(String... pairs) {
        Map<String, String> values = new HashMap<>(Map.of(
                "node_id", "1", "version", "0", "version_in_force", "0", "schema", "none", "schema_in_force", "none"));
        values.putAll(Map.of("cluster_version", "19", "wire_version", "19"));
        for (String pair : pairs) {
            values.put(pair.substring(0, pair.indexOf('=')), pair.substring(pair.indexOf('=') + 1));
        }
        return new NodeInfo(values);
    }

    private static UpgradeState state(NodeInfo... members) {
        return new UpgradeState(List.of(members));
    }

    @Test
    void aHoldInTimeSaysWhatItHoldsBack() {
        assertThat(state(member("version=1", "upgrade_pending=1")).describe(true))
                .containsExactly("version 0 is in force", "the newer release is held back until balsa upgrade release");
    }

    @Test
    void theClustersVersionIsShownAndAHoldSaysThatItKeepsIt() {
        NodeInfo upgraded = member("cluster_version=15", "wire_version=16");

        assertThat(UpgradeNotes.of(upgraded))
                .singleElement()
                .asString()
                .startsWith("cluster version 15; it rises to 16");
        assertThat(state(upgraded).describe(true)).last().asString().contains("Balsa can be rolled back");
        assertThat(UpgradeNotes.of(member("cluster_version=16", "wire_version=16")))
                .containsExactly("cluster version 16");
    }

    @Test
    void aMemberThatRestartedWithoutALeaderDoesNotKnowTheClustersVersion() {
        assertThat(UpgradeNotes.of(member("cluster_version=4", "wire_version=16", "applied_index=0", "last_index=9")))
                .anyMatch(note -> note.contains("may have risen already"));
    }

    @Test
    void theReplicasThatHoldTheClustersVersionAreNamed() {
        assertThat(UpgradeNotes.of(member("node_id=2", "holding_version=3", "holding_version_0=orders")))
                .hasSize(2)
                .last()
                .asString()
                .startsWith("host 2 holds the cluster's version")
                .endsWith("orders and 2 more");
    }

    @Test
    void aLateHoldSaysThatThereIsNoWayBack() {
        assertThat(state(member("version=1", "version_in_force=1")).describe(true))
                .startsWith("version 1 is in force; a rollback past that version is impossible");
    }

    @Test
    void aSchemaInForceDoesNotRuleOutARollback() {
        assertThat(state(member("schema=0a", "schema_in_force=0a"))
                        .describe(true)
                        .getFirst())
                .startsWith("version 0 and schema 0a are in force")
                .contains("unless a new type of state is in force or a new command was applied")
                .doesNotContain("impossible");
    }

    @Test
    void aHeldGroupIsNotHiddenByOthersWithTheSameVersions() {
        NodeInfo host = member("kind=host", "version=0,1", "version_in_force=0,1", "upgrade_pending=1");

        assertThat(state(host).describe(true)).endsWith("the newer release is held back until balsa upgrade release");
    }

    @Test
    void theGroupsOfHostsAreSummedUp() {
        NodeInfo one = member("kind=host", "replicas=2", "upgrade_held=2", "version_in_force=10,9", "members_behind=3");
        NodeInfo other = member("kind=host", "replicas=2", "upgrade_held=1", "members_behind=12,3");

        assertThat(state(one).isEverywhere(true)).isTrue();
        assertThat(state(one, other).isEverywhere(true)).isFalse();
        assertThat(state(one, other).isEverywhere(false)).isFalse();
        assertThat(String.join("\n", state(one, other).describe(false)))
                .contains("versions 0, 9, 10 are in force in different groups", "waits for members 3, 12");
    }

    @Test
    void nothingIsClaimedOfAMemberThatReplaysOrDoesNotReport() {
        assertThat(state(member()).isEverywhere(false)).isTrue();
        assertThat(state(member("upgrade_replaying=1")).isEverywhere(false)).isFalse();
        UpgradeState silent = state(new NodeInfo(Map.of("node_id", "1")));
        assertThat(silent.isEverywhere(false)).isFalse();
        assertThat(silent.describe(true)).singleElement().asString().contains("no member has reported");
    }

    @Test
    void aFullDiskIsBlamedOnTheUpgradeThatStopsSnapshots() {
        assertThat(problemsOfFullHost("snapshots_deferred=1", "snapshots_held=1"))
                .startsWith("a hold keeps its log from being compacted: run balsa upgrade release");
        assertThat(problemsOfFullHost("snapshots_deferred=1", "upgrade_held=1"))
                .as("another group is held")
                .startsWith("an unfinished upgrade keeps");
        assertThat(problemsOfFullHost("snapshots_deferred=0", "upgrade_held=1", "schema=a"))
                .startsWith("its disk is full");
    }

    private static String problemsOfFullHost(String... pairs) {
        Map<String, String> values = new HashMap<>(member(pairs).fields());
        values.put("disk_full", "yes");
        return String.join("; ", StorageReport.problemsOfHost(values));
    }

    @Test
    void interimSchemasAreExplained() {
        assertThat(UpgradeNotes.of(member("snapshots_deferred=0", "schemas_without_commands=0a")))
                .hasSize(2)
                .last()
                .asString()
                .contains("schema 0a is an interim schema", "all commands are rejected");
        assertThat(UpgradeNotes.of(member())).containsExactly("cluster version 19");
    }
}
