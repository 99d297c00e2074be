package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import java.util.List;
import org.junit.jupiter.api.Test;

class DefaultsTest {
    private static final long US = 1_000;
    private static final long MS = 1_000_000;

    private final BalsaConfig config = Configs.with("");

    @Test
    void clusterIsWhatTheFileSays() {
        List<Member> members = List.of(new Member(1, "127.0.0.1:9001", 1), new Member(2, "127.0.0.1:9002", 1));
        assertThat(config.cluster()).isEqualTo(new ClusterConfig("test", 0, 1, Membership.of(members)));
    }

    @Test
    void aNodeWithAnAddressOfItsOwnIsToJoinTheMembers() {
        ClusterConfig joining = Configs.with("balsa.node { id = 9, address = \"127.0.0.1:9009\" }")
                .cluster();
        assertThat(joining.initialMembers().voters())
                .isEqualTo(config.cluster().initialMembers().voters());
        assertThat(joining.initialMembers().learners())
                .containsExactly(new Member(9, "127.0.0.1:9009", Member.DEFAULT_PRIORITY));
    }

    @Test
    void raftHasTheDefaultsOfItsBuilder() {
        assertThat(config.raft()).isEqualTo(RaftConfig.builder().build());
    }

    @Test
    void theWindowOfMessagesIsNoNarrowerThanThatOfBytes() {
        RaftConfig raft = config.raft();
        assertThat((long) raft.windowMessages() * raft.maxAppendBytes()).isGreaterThanOrEqualTo(raft.windowBytes());
    }

    @Test
    void limitsHaveTheDefaultsOfTheirBuilder() {
        assertThat(config.limits()).isEqualTo(LimitsConfig.builder().build());
    }

    @Test
    void loopHasTheDefaultsOfItsBuilder() {
        assertThat(config.loop()).isEqualTo(LoopConfig.builder().build());
    }

    @Test
    void snapshotsHaveTheDefaultsOfTheirBuilder() {
        assertThat(config.snapshots()).isEqualTo(SnapshotConfig.builder().build());
    }

    @Test
    void toBuilderKeepsEverySettingOfSnapshots() {
        SnapshotConfig other = new SnapshotConfig(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11);
        assertThat(other.toBuilder().build()).isEqualTo(other);
    }

    @Test
    void toBuilderKeepsEveryValue() {
        BalsaConfig other = Configs.with("""
            balsa {
              raft { election-timeout = 1s, heartbeat-interval = 1ms, commit-notice-delay = 2ms, journal-stall-limit = 3s
                     max-append-bytes = 4KiB, window-messages = 5, window-bytes = 6KiB, max-uncommitted-bytes = 7MiB
                     tail-bytes = 8MiB, tail-entries = 64 }
              limits { max-command-length = 1KiB, max-result-length = 2KiB, submit-ring-bytes = 64KiB, max-pending-calls = 3
                       max-pending-reads = 4, max-clients = 5, frames-per-turn = 6, commands-per-turn = 7, applies-per-turn = 8
                       submit-timeout = 9s, close-timeout = 10s, max-held-bytes = 71KiB, max-pending-read-bytes = 72KiB
                       max-reply-backlog-bytes = 73KiB, max-read-rounds = 16, max-listener-events = 17
                       max-completer-threads = 18, feed-leader-timeout = 19s, max-feed-event-bytes = 20
                       feed-window-bytes = 21, max-feed-ahead-bytes = 22 }
              loop { profile = low-latency, idle-spins = 1, idle-yields = 2, park-min = 3us, park-max = 4us, park-idle = 5us
                     cpu = 6 }
            }
            """);
        assertThat(other.raft().toBuilder().build()).isEqualTo(other.raft());
        assertThat(other.limits().toBuilder().build()).isEqualTo(other.limits());
        assertThat(other.limits().feedLeaderTimeoutNs()).isEqualTo(19_000 * MS);
        assertThat(other.limits().maxFeedEventBytes()).isEqualTo(20);
        assertThat(other.limits().feedWindowBytes()).isEqualTo(21);
        assertThat(other.limits().maxFeedAheadBytes()).isEqualTo(22);
        assertThat(other.loop().toBuilder().build()).isEqualTo(other.loop());
    }

    @Test
    void anIdleLoopKeepsUpWithHeartbeats() {
        assertThat(config.loop().idleAtMost(5 * MS).parkIdleNs()).isEqualTo(5 * MS);
        assertThat(config.loop().idleAtMost(12 * MS)).isEqualTo(config.loop());
        assertThat(config.loop().idleAtMost(1 * MS).parkIdleNs()).isEqualTo(2 * MS);
    }

    @Test
    void valuesOfTheFileGoOverDefaults() {
        BalsaConfig changed = Configs.with("""
            balsa {
              raft { election-timeout = 1s, max-append-bytes = 4096 }
              loop { profile = low-latency, cpu = 3 }
            }
            """);
        assertThat(changed.raft().electionTimeoutNs()).isEqualTo(1000 * MS);
        assertThat(changed.raft().maxAppendBytes()).isEqualTo(4096);
        assertThat(changed.raft().heartbeatIntervalNs()).isEqualTo(50 * MS);
        assertThat(changed.loop().profile()).isEqualTo(LoopConfig.Profile.LOW_LATENCY);
        assertThat(changed.loop().cpu()).isEqualTo(3);
    }

    @Test
    void withGoesOverTheFileAndLeavesTheOriginalAlone() {
        BalsaConfig changed = config.with("balsa.node.id = 2").with("balsa.limits.max-clients = 7");
        assertThat(changed.cluster().nodeId()).isEqualTo(2);
        assertThat(changed.limits().maxClients()).isEqualTo(7);
        assertThat(config.cluster().nodeId()).isEqualTo(1);
    }

    @Test
    void sectionThatNoModuleReadsIsRefused() {
        record Nobody() {}
        assertThatIllegalArgumentException()
                .isThrownBy(() -> config.section(Nobody.class))
                .withMessageContaining("Nobody")
                .withMessageContaining("META-INF/services");
    }

    @Test
    void recordsRefuseValuesThatDoNotFitWhoeverBuildsThem() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> LoopConfig.builder()
                        .idleSpins(-1)
                        .parkMinNs(50 * US)
                        .parkMaxNs(20 * US)
                        .parkIdleNs(20 * US)
                        .build())
                .withMessage("""
                    balsa.loop.idle-spins: must not be negative
                    balsa.loop.park-max: must be at least park-min, 50us; raise it\
                    """);
    }
}
