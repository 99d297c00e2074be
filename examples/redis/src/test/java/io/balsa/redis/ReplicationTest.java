package io.balsa.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.RoleName;
import io.balsa.redis.store.Roster;
import org.junit.jupiter.api.Test;

/** What client libraries read to find a master and its replicas. */
class ReplicationTest {
    @Test
    void aLeaderIsTheMasterOfThoseThatAnswer() {
        assertThat(Replication.section(StandingNode.of(RoleName.LEADER, 1, StandingNode.ALL)))
                .isEqualTo("role:master\r\nconnected_slaves:1\r\n"
                        + "slave0:ip=::1,port=7002,state=online,offset=40,lag=2\r\nmaster_repl_offset:41\r\n");
    }

    @Test
    void aFollowerIsAReplicaThatTakesWrites() {
        assertThat(Replication.section(StandingNode.of(RoleName.FOLLOWER, 2, StandingNode.ALL)))
                .startsWith("role:slave\r\nmaster_host:::1\r\nmaster_port:7002\r\nmaster_link_status:up\r\n"
                        + "master_last_io_seconds_ago:2\r\n")
                .contains("slave_read_only:0\r\n");
    }

    @Test
    void aNodeWithoutLeaderLostItsMaster() {
        assertThat(Replication.section(StandingNode.of(RoleName.CANDIDATE, 0, StandingNode.ALL)))
                .startsWith("role:slave\r\n")
                .contains("master_link_status:down\r\n");
    }

    @Test
    void aNodeWhoseLeaderIsOfAnOlderVersionPassesForAMaster() {
        Node node = StandingNode.of(RoleName.FOLLOWER, 2, Roster.EMPTY);
        assertThat(Replication.section(node)).startsWith("role:master\r\nconnected_slaves:0\r\n");
        assertThat(Replication.role(node, "replica")).isEqualTo("master");
    }
}
