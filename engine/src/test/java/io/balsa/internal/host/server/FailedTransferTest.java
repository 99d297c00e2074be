package io.balsa.internal.host.server;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.RoleName;
import io.balsa.codec.CampaignNowDecoder;
import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.internal.core.Raft;
import java.util.List;
import org.junit.jupiter.api.Test;

class FailedTransferTest {
    private static final int GROUP = 1;

    private final TurnedHosts hosts = new TurnedHosts(3, "");

    /** The pause uses up the delay between two transfers. */
    @Test
    void aLeaderThatWasPausedDuringATransferTakesCommandsBeforeTheNext() {
        hosts.await(hosts.host(1).catalogue().create("g", "count", 100, 0, List.of(1, 2, 3)));
        hosts.pass(3_000);
        Shard shard = hosts.host(1).shard;
        Raft raft =
                (Raft) requireNonNull(requireNonNull(shard.find(GROUP)).loop()).raft();
        hosts.until("host 1 leads", raft::takesCommands);
        long term = raft.term();
        for (int successor = 2; successor <= 3; successor++) {
            hosts.network.link(1, successor).dropWhere(frame -> {
                MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(frame, 0);
                return header.groupId() == GROUP && header.templateId() == CampaignNowDecoder.TEMPLATE_ID;
            });
        }
        hosts.await(hosts.host(1).catalogue().drain(1, true));
        hosts.until("a transfer begins", () -> !raft.takesCommands());

        hosts.pause((int) (5 * shard.groupConfig.electionTimeoutNs() / 1_000_000));
        hosts.pass(1);

        assertThat(raft.members().isHandoverDue())
                .as("the next transfer is due")
                .isTrue();
        assertThat(raft.takesCommands()).isTrue();
        hosts.until("the next transfer begins", () -> !raft.takesCommands());
        assertThat(raft.role()).isEqualTo(RoleName.LEADER);
        assertThat(raft.term()).isEqualTo(term);
    }
}
