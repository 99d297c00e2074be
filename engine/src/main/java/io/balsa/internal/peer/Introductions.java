package io.balsa.internal.peer;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.codec.BooleanType;
import io.balsa.codec.IntroductionEncoder;
import io.balsa.codec.ReadIndexRequestEncoder;
import io.balsa.internal.core.Members;
import io.balsa.internal.core.Raft;
import io.balsa.internal.membership.Ancestry;
import io.balsa.internal.membership.MembershipCodec;
import io.balsa.internal.peer.Links.Link;
import io.balsa.internal.wire.Envelope;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;

/**
 * Makes this life of the node known: members that still mean an earlier one are not heard, so whoever starts says so instead
 * of waiting until it campaigns. The frame is a question whose answer says nothing but that somebody is there; what matters is its
 * envelope. Once members were changed, a node also tells its configuration: who was away, or is new, may not know it. Loop thread.
 */
public final class Introductions {
    private static final long INTERVAL_NS = 10_000_000;
    /** Number of a question that asks for a sign of life only. */
    public static final long NO_QUESTION = 0;

    private final ExpandableArrayBuffer frame =
            new ExpandableArrayBuffer(Envelope.LENGTH + ReadIndexRequestEncoder.BLOCK_LENGTH);
    private final ReadIndexRequestEncoder request = new ReadIndexRequestEncoder();
    private int[] members = new int[0];
    private boolean[] isDue = new boolean[0];
    private int due;
    private long nextAtNs;

    /** This node speaks to others than before: it introduces itself to all of them, once more or for the first time. */
    public void onContacts(Membership reached) {
        List<Member> all = reached.all();
        members = new int[all.size()];
        isDue = new boolean[all.size()];
        for (int i = 0; i < members.length; i++) {
            members[i] = all.get(i).id();
            isDue[i] = true;
        }
        due = members.length;
    }

    /** A member means an earlier life of this node, or was not heard for a while. */
    public void introduceAgain(int member) {
        for (int i = 0; i < members.length; i++) {
            if (members[i] == member && !isDue[i]) {
                isDue[i] = true;
                due++;
            }
        }
    }

    /** Introduces this node where that is due, as far as links are up, now and then. */
    public void send(Raft raft, Links links, long nowNs) {
        if (due == 0 || nowNs - nextAtNs < 0) {
            return;
        }
        nextAtNs = nowNs + INTERVAL_NS;
        for (int i = 0; i < members.length; i++) {
            boolean isSelf = members[i] == raft.envelope().nodeId();
            if (isDue[i] && (isSelf || introduceTo(raft, members[i], links.to(members[i])))) {
                isDue[i] = false;
                due--;
            }
        }
    }

    private boolean introduceTo(Raft raft, int member, Link link) {
        Membership withSelf = raft.members().strandedJoiner();
        // Uncommitted and at index 0, so that the others neither believe it nor count its id as taken.
        if (withSelf != null && !tell(link, raft, 0, withSelf, false)) {
            return false;
        }
        if (raft.members().needIntroduction() && !tellConfigurations(raft, member, link)) {
            return false;
        }
        link.envelope(frame, ReadIndexRequestEncoder.TEMPLATE_ID, ReadIndexRequestEncoder.BLOCK_LENGTH);
        request.wrap(frame, Envelope.LENGTH).correlationId(NO_QUESTION);
        return link.send(frame, 0, request.limit());
    }

    /**
     * The configuration in force, and whose ids are taken. That goes as an earlier configuration, so that nobody takes it for the one in force.
     * One that was removed may learn only from it that it ever was a member, and so hears of the present members once more.
     */
    private boolean tellConfigurations(Raft raft, int member, Link link) {
        Members members = raft.members();
        long present = members.configurationIndex();
        Membership taken = members.takenIds();
        return tellPresent(raft, link)
                && (taken == null
                        || tell(link, raft, present - 1, taken, true)
                                && (raft.membership().find(member) != null || tellPresent(raft, link)));
    }

    private boolean tellPresent(Raft raft, Link link) {
        Members members = raft.members();
        long present = members.configurationIndex();
        return tell(link, raft, present, members.introduced(), present <= raft.commitIndex());
    }

    private static boolean tell(Link link, Raft raft, long index, Membership membership, boolean isCommitted) {
        byte[] configuration = MembershipCodec.encode(membership);
        Ancestry ancestry = raft.envelope().history().ancestry();
        // Not kept: it is rare, and a host has thousands of replicas.
        ExpandableArrayBuffer told = new ExpandableArrayBuffer();
        IntroductionEncoder introduction = new IntroductionEncoder();
        link.envelope(told, IntroductionEncoder.TEMPLATE_ID, IntroductionEncoder.BLOCK_LENGTH);
        introduction
                .wrap(told, Envelope.LENGTH)
                .index(index)
                .term(index == 0 ? 0 : raft.members().configurationTerm(index))
                .recovery(ancestry.name())
                .firstTerm(ancestry.firstTerm())
                .committed(isCommitted ? BooleanType.TRUE : BooleanType.FALSE)
                .putConfiguration(configuration, 0, configuration.length);
        return link.send(told, 0, introduction.limit());
    }
}
