package io.balsa.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.cli.command.ClusterConnection.Failure;
import io.balsa.cli.survey.NodeInfo;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SnapshotCommandTest {
    @Test
    void aHostOfAnEarlierReleaseIsNotTakenForHostZero() throws Failure {
        NodeInfo released = new NodeInfo(Map.of("kind", "host", "cluster_name", "wallet"));
        assertThatThrownBy(() -> SnapshotCommand.hostId("a:1", released))
                .isInstanceOf(Failure.class)
                .hasMessageContaining("a:1 runs a release before 0.3.0");
        assertThat(SnapshotCommand.hostId("a:1", new NodeInfo(Map.of("kind", "host", "node_id", "2"))))
                .isEqualTo(2);
    }
}
