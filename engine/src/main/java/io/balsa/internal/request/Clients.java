package io.balsa.internal.request;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.codec.BooleanType;
import io.balsa.codec.ClientHelloDecoder;
import io.balsa.codec.ElsewhereEncoder;
import io.balsa.codec.GoodbyeEncoder;
import io.balsa.codec.MemberKind;
import io.balsa.codec.SurvivingEntryEncoder;
import io.balsa.codec.WelcomeEncoder;
import io.balsa.internal.core.Raft;
import io.balsa.internal.eventloop.LoopPart;
import io.balsa.internal.membership.Lineage;
import io.balsa.internal.membership.Survivor.Entry;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.wire.Envelope;
import io.balsa.node.Counter;
import io.balsa.node.DropReason;
import io.balsa.spi.Plausible;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/** The remote clients that said hello, at most {@code balsa.limits.max-clients} of them and a few operators. Loop thread. */
public final class Clients implements LoopPart {
    /** Between two tries to answer those to whom there is no way yet: a way comes up in the driver's turns, not in ours. */
    private static final long RETRY_NS = 1_000_000;
    /** Least time between two replies to clients of other clusters. */
    private static final long STRANGER_INTERVAL_NS = 5_000_000;
    /** Up to so many clients are scanned, which saves each of a host's groups a queue. */
    private static final int FEW = 16;

    /** In place of the map until a client says hello, because most groups of a host have none. It stays empty. */
    private static final Long2ObjectHashMap<Client> NONE = new Long2ObjectHashMap<>();

    private Long2ObjectHashMap<Client> clients = NONE;
    // By link as well, but kept behind a goodbye: frames may come once more until the link is gone.
    private @Nullable Long2ObjectHashMap<DuplicateFilter> seen;
    private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer(0);
    private final WelcomeEncoder welcome = new WelcomeEncoder();
    private final LoopContext context;
    private final Service service;
    private long nextStrangerAtNs;
    private int toldLeader;
    private long toldTerm;
    private int toldBatchLength;
    private Lineage lineage = Lineage.NONE;

    /** Null until a welcome needs it. */
    private byte @Nullable [] encodedLineage;

    private int owed;
    private long triedNs;
    /** The clients that are owed a welcome; null until there have been more than {@link #FEW} clients. */
    private @Nullable ArrayDeque<Client> owedQueue;
    /** As subscribers know them; null until there is one. */
    private @Nullable Membership reportedMembers;

    private int reportedLeader;
    private boolean mayHoldBuffers;

    public Clients(LoopContext context, Service service) {
        this.service = service;
        this.context = context;
        this.nextStrangerAtNs = context.clock().nowNs();
    }

    /**
     * Answers a client that looks for another cluster with the name of this one. A forged source address could turn that against others, so
     * replies are rare and never longer than the hello.
     */
    public void onStranger(long link, int helloLength) {
        long nowNs = context.clock().nowNs();
        if (nowNs - nextStrangerAtNs < 0) {
            return;
        }
        Envelope envelope = context.raft().envelope();
        envelope.write(frame, Requester.NONE, ElsewhereEncoder.TEMPLATE_ID, ElsewhereEncoder.BLOCK_LENGTH);
        int length = new ElsewhereEncoder()
                .wrap(frame, Envelope.LENGTH)
                .cluster(envelope.clusterName())
                .limit();
        if (length <= helloLength && context.transport().reply(link, frame, 0, length)) {
            nextStrangerAtNs = nowNs + STRANGER_INTERVAL_NS;
        }
    }

    /** The batch for a client, or null when it never said hello. */
    @Nullable
    public ReplyBatch find(long link) {
        mayHoldBuffers = true;
        Client client = clients.get(link);
        if (client != null && client.replies == null) {
            client.replies = new ReplyBatch(context, service, Requester.CLIENT, link);
        }
        return client == null ? null : client.replies;
    }

    /** Between turns: gives up the batches that have nothing to send, and what the filters need no more. */
    @Override
    public void releaseBuffers() {
        // A sleeping group calls this after each hello.
        if (!mayHoldBuffers && clients.size() > FEW) {
            return;
        }
        mayHoldBuffers = false;
        if (seen != null && !seen.isEmpty()) {
            seen.forEachLong((link, filter) -> filter.shrink(service::hasReleased));
        }
        if (clients.isEmpty()) {
            return;
        }
        for (Client client : clients.values()) {
            if (client.replies != null && !client.replies.isListed()) {
                client.replies.close();
                client.replies = null;
            }
            mayHoldBuffers |= client.replies != null;
        }
    }

    /** A client says hello, or that it is still there. @return false if there are too many */
    public boolean onHello(long link, ClientHelloDecoder hello) {
        Client client = clients.get(link);
        if (client == null) {
            if (clients.size()
                    >= context.limits().maxClients() + context.transport().operatorLinks()) {
                context.counters().dropped(DropReason.CLIENT);
                sayGoodbye(link, hello.nonce());
                context.transport().disconnect(link);
                onGone(link);
                return false;
            }
            client = new Client(link);
            clients = clients.isEmpty() ? new Long2ObjectHashMap<>() : clients;
            clients.put(link, client);
            if (owedQueue == null && clients.size() > FEW) {
                owedQueue = new ArrayDeque<>(
                        clients.values().stream().filter(other -> other.isOwed).toList());
            }
            context.counters().set(Counter.CLIENTS, clients.size());
        }
        client.isSubscriber = hello.subscribesRaw() == BooleanType.TRUE.value();
        if (client.isSubscriber && reportedMembers == null) {
            reportedMembers = context.raft().membership();
        }
        if (hello.seenIndex() > 0 && context.isLeader()) {
            reportSurvivingEntry(link, hello, Math.max(hello.seenTerm(), hello.seenInTerm()));
        }
        client.nonce = hello.nonce();
        client.answeredAtNs = context.clock().nowNs();
        owe(client);
        triedNs = context.clock().nowNs() - RETRY_NS;
        return true;
    }

    /** Rule 82. The client repeats its question until it has an answer. */
    private void reportSurvivingEntry(long link, ClientHelloDecoder hello, long committedByTerm) {
        Raft raft = context.raft();
        Entry kept = Plausible.isCount(hello.seenTerm()) && Plausible.isCount(hello.seenIndex())
                ? OwnHistory.lastKept(raft, service, new Entry(hello.seenTerm(), hello.seenIndex()), committedByTerm)
                : null;
        raft.envelope()
                .write(frame, Requester.NONE, SurvivingEntryEncoder.TEMPLATE_ID, SurvivingEntryEncoder.BLOCK_LENGTH);
        SurvivingEntryEncoder reply =
                new SurvivingEntryEncoder().wrap(frame, Envelope.LENGTH).nonce(hello.nonce());
        reply.index(kept == null ? 0 : kept.index()).term(kept == null ? 0 : kept.term());
        context.transport().reply(link, frame, 0, reply.limit());
    }

    /** A long frame is arriving from a client. Its hellos wait behind that, so the last one is answered again: else it would give this node up. */
    public void onProgress(long link) {
        Client client = clients.get(link);
        long nowNs = context.clock().nowNs();
        if (client != null
                && nowNs - client.answeredAtNs >= context.raftConfig().heartbeatIntervalNs()) {
            client.answeredAtNs = nowNs;
            owe(client);
        }
    }

    private void owe(Client client) {
        if (owedQueue != null && !client.isOwed) {
            owedQueue.addLast(client);
        }
        owed += client.isOwed ? 0 : 1;
        client.isOwed = true;
    }

    /**
     * Answers the hellos, as soon as there is a way back to who said them, and tells every client of a new leader, so that none
     * has to ask until there is one.
     */
    public void sayWelcome(long appliedIndex) {
        Lineage present = OwnHistory.toAnnounce(context.raft(), service, appliedIndex);
        if (!present.equals(lineage)) {
            encodedLineage = null;
            oweAll();
        }
        lineage = present;
        int leader = leaderToName();
        long term = context.raft().term();
        if (leader != 0 && (leader != toldLeader || term != toldTerm || maxBatchLength() != toldBatchLength)) {
            toldBatchLength = maxBatchLength();
            toldLeader = leader;
            toldTerm = term;
            oweAll();
        }
        if (reportedMembers != null) {
            reportChanges(leader);
        }
        if (owed > 0 && context.clock().nowNs() - triedNs >= RETRY_NS) {
            triedNs = context.clock().nowNs();
            sayWelcomeToOwed();
        }
    }

    private void oweAll() {
        if (!clients.isEmpty()) {
            clients.values().forEach(this::owe);
        }
        triedNs = context.clock().nowNs() - RETRY_NS;
    }

    private void reportChanges(int leader) {
        Membership members = context.raft().membership();
        if (leader != reportedLeader || !Objects.equals(members, reportedMembers)) {
            for (Client client : clients.values()) {
                if (client.isSubscriber) {
                    owe(client);
                }
            }
        }
        reportedLeader = leader;
        reportedMembers = members;
    }

    /** Whether every hello is answered. */
    @Override
    public boolean isIdle() {
        return owed == 0;
    }

    private int maxBatchLength() {
        return context.isLeader() ? context.raft().diskSpace().advisedBatchLength() : 0;
    }

    /** A client takes as long to make a link as an election takes. So a leader that hands over sends it to the successor at once. */
    private int leaderToName() {
        int successor = context.raft().members().successor();
        return successor != 0 ? successor : context.leaderId();
    }

    private void sayWelcomeToOwed() {
        encodeWelcome();
        ArrayDeque<Client> queue = owedQueue;
        if (queue == null) {
            for (Client client : clients.values()) {
                welcomeIfOwed(client);
            }
            return;
        }
        for (int left = queue.size(); left > 0; left--) {
            Client client = queue.removeFirst();
            welcomeIfOwed(client);
            if (client.isOwed) {
                queue.addLast(client);
            }
        }
    }

    private void welcomeIfOwed(Client client) {
        if (client.isOwed
                && context.transport()
                        .reply(
                                client.link,
                                frame,
                                0,
                                welcome.nonce(client.nonce).limit())) {
            client.isOwed = false;
            owed--;
        }
    }

    /** What came over a client's link. */
    public DuplicateFilter seenFrom(long link) {
        mayHoldBuffers = true;
        seen = seen == null ? new Long2ObjectHashMap<>() : seen;
        DuplicateFilter fromClient = seen.get(link);
        if (fromClient == null) {
            fromClient = new DuplicateFilter();
            seen.put(link, fromClient);
        }
        return fromClient;
    }

    /** A client's link is no more. */
    public void onGone(long link) {
        if (seen != null) {
            seen.remove(link);
        }
        context.authorizer().remove(link);
    }

    /** Forgets a client. */
    public void remove(long link) {
        Client client = clients.remove(link);
        if (client != null) {
            if (client.replies != null) {
                client.replies.close();
            }
            owed -= client.isOwed ? 1 : 0;
            client.isOwed = false;
        }
        context.counters().set(Counter.CLIENTS, clients.size());
    }

    /** Tells every client that this node closes. */
    public void sayGoodbyeToAll() {
        clients.forEachLong((link, _) -> sayGoodbye(link, 0));
    }

    /** For whoever, but for the nonce. */
    private void encodeWelcome() {
        Membership membership = context.raft().membership();
        List<Member> members = membership.all();
        context.raft().envelope().write(frame, Requester.NONE, WelcomeEncoder.TEMPLATE_ID, WelcomeEncoder.BLOCK_LENGTH);
        WelcomeEncoder.MemberEncoder group = welcome.wrap(frame, Envelope.LENGTH)
                .nodeId(context.raft().envelope().nodeId())
                .leaderId(leaderToName())
                .term(context.raft().term())
                .maxCommandLength(context.limits().maxCommandLength())
                .electionTimeoutNs(context.raftConfig().electionTimeoutNs())
                .maxBatchLength(maxBatchLength())
                .firstTerm(context.raft().envelope().history().ancestry().firstTerm())
                .memberCount(members.size());
        for (Member member : members) {
            group.next()
                    .id(member.id())
                    .priority(member.priority())
                    .kind(kindOf(membership, member))
                    .address(member.address());
        }
        encodedLineage = encodedLineage == null ? lineage.encode() : encodedLineage;
        welcome.putLineage(encodedLineage, 0, encodedLineage.length);
    }

    private void sayGoodbye(long link, long nonce) {
        context.raft().envelope().write(frame, Requester.NONE, GoodbyeEncoder.TEMPLATE_ID, GoodbyeEncoder.BLOCK_LENGTH);
        GoodbyeEncoder goodbye = new GoodbyeEncoder();
        goodbye.wrap(frame, Envelope.LENGTH).nonce(nonce).voters(0).reason(0);
        context.transport().reply(link, frame, 0, goodbye.limit());
    }

    private static MemberKind kindOf(Membership membership, Member member) {
        if (membership.voters().contains(member)) {
            return MemberKind.VOTER;
        }
        return membership.outgoing().contains(member) ? MemberKind.OUTGOING_VOTER : MemberKind.LEARNER;
    }

    /** One of them, and the hello that it said last. */
    private static final class Client {
        private final long link;
        private @Nullable ReplyBatch replies;
        private long nonce;
        private long answeredAtNs;
        private boolean isOwed;
        private boolean isSubscriber;

        Client(long link) {
            this.link = link;
        }
    }
}
