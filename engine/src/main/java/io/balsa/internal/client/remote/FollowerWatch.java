package io.balsa.internal.client.remote;

import io.balsa.codec.WelcomeDecoder;
import io.balsa.internal.client.link.CurrentLink;
import io.balsa.internal.client.link.Link;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.internal.wire.ReceivedFrame.Speaker;
import java.util.List;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Greets a follower over a spare link while the leader is silent, so that the follower announces a new leader. Linux sends a machine only a few
 * refusals from a closed port, so a busy client, or one of many, often misses the hint that the followers have got. Loop thread.
 */
final class FollowerWatch {
    /** A leader that is often slow does not cost a hello each time. */
    private static final long LINGER_NS = 1_000_000_000;

    private final Envelope envelope;
    private final Greeting greeting;
    private final KnownHistory history;
    private final NodeAddresses addresses;
    private final CurrentLink current;
    private @Nullable Link watched;
    private long generation;
    private long overdueAtNs;
    private int reportedLeader;
    private long reportedTerm;

    FollowerWatch(
            Envelope envelope, Greeting greeting, KnownHistory history, NodeAddresses addresses, CurrentLink current) {
        this.envelope = envelope;
        this.greeting = greeting;
        this.history = history;
        this.addresses = addresses;
        this.current = current;
    }

    /** In each turn. @return whether the silent leader of that id and term has a successor */
    boolean isReplaced(boolean isAtLeader, int nodeId, long term, long nowNs) {
        boolean isOverdue = isAtLeader && current.state() == Link.State.SLOW;
        if (watched != null
                && (!isAtLeader || watched.generation() != generation || nowNs - overdueAtNs >= LINGER_NS)) {
            if (watched != current.link()) {
                greeting.sayGoodbye(watched.transport());
            }
            watched = null;
        }
        if (!isOverdue) {
            return false;
        }
        overdueAtNs = nowNs;
        if (watched == null) {
            greetFollower(addresses.of(nodeId));
        }
        return reportedLeader != 0 && reportedLeader != nodeId && reportedTerm > term;
    }

    private void greetFollower(@Nullable String leader) {
        reportedLeader = 0;
        List<String> voters = addresses.voters();
        for (int i = 0; i < voters.size() && watched == null; i++) {
            Link link = voters.get(i).equals(leader) ? null : current.readyLink(voters.get(i));
            if (link != null
                    && link != current.link()
                    && current.takeWatch()
                    && greeting.askForLeader(link.transport())) {
                watched = link;
                generation = link.generation();
            }
        }
    }

    /** @return false if that link is not watched */
    boolean onFrame(Link from, DirectBuffer frame, int offset, int length) {
        if (from != watched) {
            return false;
        }
        ReceivedFrame received = new ReceivedFrame();
        if (received.wrap(frame, offset, length)
                && received.isOfSchema()
                && received.isOfGroup(envelope)
                && received.template() == WelcomeDecoder.TEMPLATE_ID
                && received.isWhole(Speaker.NODE)
                && !history.differsFrom(received.history())) {
            var welcome =
                    new WelcomeDecoder().wrap(frame, received.bodyOffset(), received.blockLength(), received.version());
            reportedLeader = welcome.leaderId();
            reportedTerm = welcome.term();
        }
        return true;
    }
}
