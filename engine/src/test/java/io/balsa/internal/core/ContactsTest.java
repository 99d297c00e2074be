package io.balsa.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.codec.EntryType;
import io.balsa.internal.membership.MembershipCodec;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Where the links of a node lead that was away while the members changed. */
class ContactsTest {
    private static final Member MOVED = new Member(2, "elsewhere:9000", Member.DEFAULT_PRIORITY);
    private static final Membership AFTER = Membership.of(List.of(
            Scripted.members(3).voters().getFirst(),
            MOVED,
            Scripted.members(3).voters().getLast()));

    private static final Membership WITHOUT_ONE =
            Membership.of(Scripted.members(4).voters().subList(1, 4));

    private final Scripted node = Scripted.of(3);

    /** Its host agrees to every removal. */
    private static Scripted replicaOnHost() {
        Surroundings.Host host = new Surroundings.Host() {
            @Override
            public Condition.@Nullable Hosts conditions() {
                return null;
            }

            @Override
            public boolean allowsReturns() {
                return true;
            }

            @Override
            public boolean mayLeave() {
                return true;
            }

            @Override
            public boolean mayFoundWithBatches() {
                return true;
            }
        };
        return new Scripted(1, Scripted.members(3), new StreamJournal(), Scripted.CONFIG, host);
    }

    private String addressOfTwo() {
        Member two = node.links.connected.find(2);
        return two == null ? "" : two.address();
    }

    @Test
    void aMemberThatMovedMeanwhileIsReachedWhereItIsNow() {
        node.hears(2, new Message.Introduction(9, 4, true, AFTER));
        assertThat(addressOfTwo()).isEqualTo(MOVED.address());
        assertThat(node.raft.membership()).as("who votes the log says").isEqualTo(Scripted.members(3));
    }

    @Test
    void aMoveRedirectsNothingBeforeItIsCommitted() {
        node.hears(2, new Message.Introduction(9, 4, false, AFTER));
        assertThat(addressOfTwo()).isEqualTo("host2:9000");
        node.hears(2, new Message.Introduction(9, 4, true, AFTER));
        assertThat(addressOfTwo()).isEqualTo(MOVED.address());
        node.hears(3, new Message.Introduction(12, 4, false, Scripted.members(3)));
        assertThat(addressOfTwo()).as("the next move").isEqualTo(MOVED.address());
    }

    @Test
    void theOwnLogCountsOnceItIsAsFar() {
        node.hears(2, new Message.Introduction(2, 4, true, AFTER));
        node.hears(2, Message.Append.of(4).with(List.of(configuration(1, Scripted.members(3)))));
        assertThat(addressOfTwo()).isEqualTo(MOVED.address());
        node.hears(2, Message.Append.of(4).request(2).after(1, 4).with(List.of(configuration(2, AFTER))));
        node.hears(2, Message.Append.of(4).request(3).after(2, 4).with(List.of(configuration(3, Scripted.members(3)))));
        assertThat(addressOfTwo()).isEqualTo("host2:9000");
    }

    /** The first entry says what another node's file said. */
    @Test
    void theFileCountsWhileNobodyHasChangedTheMembers() {
        node.hears(2, new Message.Introduction(1, 4, true, AFTER));
        assertThat(addressOfTwo()).isEqualTo("host2:9000");
    }

    /** A deposed leader may have a configuration far ahead in its log, which can never be committed. */
    @Test
    void aConfigurationOfAnOlderTermIsNotAheadOfACommittedEntry() {
        node.hears(2, Message.Append.of(4).commit(1).with(List.of(configuration(1, Scripted.members(3)))));
        node.hears(3, new Message.Introduction(500, 3, false, Scripted.members(4)));
        assertThat(node.links.connected.find(4)).isNull();
        node.hears(3, new Message.Introduction(500, 4, false, Scripted.members(4)));
        assertThat(node.links.connected.find(4)).isNotNull();
    }

    @Test
    void aConfigurationThatWasAheadIsForgottenOnceAnEntryOfALaterTermIsCommitted() {
        node.hears(2, Message.Append.of(4).commit(1).with(List.of(configuration(1, Scripted.members(3)))));
        node.hears(2, new Message.Introduction(500, 4, false, Scripted.members(4)));
        assertThat(node.links.connected.find(4)).isNotNull();
        Message.Entry first = new Message.Entry(2, 5, EntryType.NO_OP, "");
        node.hears(3, Message.Append.of(5).after(1, 4).commit(2).with(List.of(first)));
        assertThat(node.links.connected.find(4)).isNull();
    }

    /** After a restart the replica does not know that its return is committed, and the other members may have missed it. */
    @Test
    void aReplicaIgnoresARemovalFromBeforeTheReturnInItsLog() {
        Scripted node = replicaOnHost();
        node.hears(
                2,
                Message.Append.of(4)
                        .with(List.of(
                                configuration(1, Scripted.members(3)),
                                configuration(2, Scripted.members(3)),
                                configuration(3, WITHOUT_ONE),
                                configuration(4, Scripted.members(3)))));
        node.hears(2, new Message.Introduction(2, 4, true, Scripted.members(3)));
        node.hears(3, new Message.Introduction(3, 4, true, WITHOUT_ONE));
        assertThat(node.removedAt).isEmpty();

        node.hears(3, new Message.Introduction(5, 4, true, WITHOUT_ONE));
        assertThat(node.removedAt).containsExactly(5L);
    }

    @Test
    void aReplicaIgnoresARemovalFromBeforeAReturnThatItWasToldOf() {
        Scripted node = replicaOnHost();
        node.hears(2, Message.Append.of(4).commit(1).with(List.of(configuration(1, Scripted.members(3)))));
        node.hears(2, new Message.Introduction(4, 4, true, Scripted.members(3)));
        node.hears(3, new Message.Introduction(3, 4, true, WITHOUT_ONE));
        assertThat(node.removedAt).isEmpty();

        node.hears(3, new Message.Introduction(5, 4, true, WITHOUT_ONE));
        assertThat(node.removedAt).containsExactly(5L);
    }

    @Test
    void aReturnThatALaterLeaderHasReplacedDoesNotKeepAReplica() {
        Scripted node = replicaOnHost();
        node.hears(
                2,
                Message.Append.of(4)
                        .commit(1)
                        .with(List.of(
                                configuration(1, Scripted.members(3)),
                                configuration(2, WITHOUT_ONE),
                                configuration(3, Scripted.members(3)))));
        node.hears(3, new Message.Introduction(3, 5, true, WITHOUT_ONE));
        assertThat(node.removedAt).containsExactly(3L);
    }

    private static Message.Entry configuration(long index, Membership membership) {
        String payload = new String(MembershipCodec.encode(membership), StandardCharsets.ISO_8859_1);
        return new Message.Entry(index, 4, EntryType.CONFIGURATION, payload);
    }
}
