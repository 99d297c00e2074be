package io.balsa.internal.request;

import io.balsa.api.Identity;
import io.balsa.api.Reason;
import io.balsa.codec.CommandOrder;
import io.balsa.codec.CursorChange;
import io.balsa.codec.EntryType;
import io.balsa.codec.RequestKind;
import io.balsa.codec.RequestsDecoder;
import io.balsa.codec.RequestsDecoder.RequestDecoder;
import io.balsa.codec.SessionChange;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.Request;
import io.balsa.internal.client.lane.Sender;
import io.balsa.internal.core.Raft;
import io.balsa.internal.eventloop.LoopPart;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.wire.CursorRequest;
import io.balsa.node.Counter;
import io.balsa.node.DropReason;
import io.balsa.spi.Checksum;
import io.balsa.spi.CommandBatch;
import io.balsa.spi.CommandNumber;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of requests, from clients, from other members and from this process: it checks each, appends it as one entry, and notes who
 * waits for it. Any other node refuses them. Loop thread.
 */
public final class Proposals implements Sender.LocalLeader, LoopPart {

    /** The id of a session is an index, and no log gets so long. */
    private static final long BEYOND_SESSIONS = 1L << 48;

    /** A map would be larger, and a host has very many loops. */
    private Forwarder[] forwarders = {};

    private final Checksum checksum = new Checksum();

    /** Of the request that is being handled. */
    private final Requester from = new Requester();

    public final SessionExpiry expiry;

    private final LoopContext context;
    private final Raft raft;
    private final Service service;
    private final PendingEntries pending;
    private final Answers answers;
    private final Queries queries;
    private final LoadLimit load;
    private final ClusterRequests cluster;
    private final ProbeAnswers probes;
    private final ClusterVersion clusterVersion;
    private final SessionRequests sessions;
    private final StageTimes stages;
    private final CallerIds callerIds;
    private final CursorRequests cursors;
    private final SpaceGate space;

    /** Of the frame that is being handled; null unless it comes from an authenticated client. */
    private @Nullable Principal client;

    /** Of the request that is being handled. */
    private CommandOrder order = CommandOrder.NONE;

    private int commandsInTurn;

    private record Forwarder(int member, DuplicateFilter seen) {}

    public Proposals(
            LoopContext context,
            Service service,
            PendingEntries pending,
            Answers answers,
            Queries queries,
            ClusterRequests cluster,
            ProbeAnswers probes,
            ClusterVersion clusterVersion,
            StageTimes stages) {
        this.context = context;
        this.raft = context.raft();
        this.service = service;
        this.pending = pending;
        this.answers = answers;
        this.queries = queries;
        this.load = queries.load;
        this.cluster = cluster;
        this.probes = probes;
        this.clusterVersion = clusterVersion;
        this.expiry = new SessionExpiry(context, service);
        this.sessions = new SessionRequests(context, service, expiry);
        this.stages = stages;
        this.callerIds = new CallerIds(context);
        this.cursors = new CursorRequests(context, service, answers);
        this.space = new SpaceGate(context, service);
    }

    /** Requests that a member forwards. */
    public void onMember(int member, RequestsDecoder frame) {
        onRemote(Requester.MEMBER, member, filterOf(member), frame);
    }

    private DuplicateFilter filterOf(int member) {
        for (Forwarder known : forwarders) {
            if (known.member == member) {
                return known.seen;
            }
        }
        forwarders = Arrays.copyOf(forwarders, forwarders.length + 1);
        forwarders[forwarders.length - 1] = new Forwarder(member, new DuplicateFilter());
        return forwarders[forwarders.length - 1].seen;
    }

    /** Requests of a client that said hello. */
    public void onClient(long link, DuplicateFilter seen, RequestsDecoder frame) {
        onRemote(Requester.CLIENT, link, seen, frame);
    }

    private void onRemote(int kind, long source, DuplicateFilter seen, RequestsDecoder frame) {
        client = kind == Requester.CLIENT ? context.authorizer().principalOf(source) : null;
        boolean hasRoundTrip = frame.encodedLength() >= RequestsDecoder.BLOCK_LENGTH;
        long roundTripNs = hasRoundTrip ? TimeUnit.MICROSECONDS.toNanos(Math.max(0, frame.roundTripUs())) : 0;
        if (kind == Requester.MEMBER) {
            // A refusal queues behind the entries on its way to a member, and a queue must not pass for a distance.
            roundTripNs = Math.min(roundTripNs, raft.members().replication().shortestRoundTripNs((int) source));
        }
        for (RequestDecoder request = frame.request(); request.hasNext(); ) {
            request.next();
            from.set(kind, source, request.correlationId());
            from.roundTripNs = roundTripNs;
            from.timeoutNs = TimeUnit.MILLISECONDS.toNanos(request.timeoutMs());
            int offset = frame.limit() + RequestDecoder.payloadHeaderLength();
            if (kind == Requester.MEMBER) {
                load.onForwarded(request.payloadLength());
            }
            onRemote(request, seen, frame.buffer(), offset, request.payloadLength());
            request.skipPayload();
        }
    }

    private void onRemote(RequestDecoder request, DuplicateFilter seen, DirectBuffer payload, int offset, int length) {
        int raw = request.kindRaw();
        boolean hasOrder = raw == RequestKind.ONCE.value() || raw == RequestKind.ONCE_BATCH.value();
        if (!isKnownKind(raw) || (hasOrder && request.orderRaw() > CommandOrder.GUARDED_OLDEST.value())) {
            // Of a newer version; no reason on the wire says that, so the sender has to find it lost.
            context.counters().dropped(DropReason.CONTENT);
            return;
        }
        RequestKind kind = request.kind();
        order = hasOrder ? request.order() : CommandOrder.NONE;
        Reason denial = client == null ? null : context.authorizer().refusal(client, kind, payload, offset, length);
        if (denial != null) {
            deny(request, seen, denial);
        } else if (length > context.limits().maxCommandLength() && kind != RequestKind.SESSION) {
            answers.notAppended(from, Reason.TOO_LARGE);
        } else if (kind == RequestKind.QUERY) {
            query(payload, offset, length);
        } else if (kind == RequestKind.READ) {
            queries.addRemote(from, request, payload, offset, length);
        } else if (kind == RequestKind.PROBE) {
            probes.take(from);
        } else if (isBatch(kind) && !CommandBatch.isValid(payload, offset, length, checksum)) {
            // No follower would accept the entry. The sender finds the request lost.
            context.counters().dropped(DropReason.CONTENT);
        } else if (isNew(request, seen)) {
            switch (kind) {
                case CLUSTER -> {
                    if (!changeCursor(payload, offset, length)) {
                        cluster.takeRemote(from, request.session(), payload, offset, length);
                    }
                }
                case SESSION -> changeSession(payload, offset, length);
                default -> submitRemote(request, seen, payload, offset, length);
            }
        }
    }

    private boolean isNew(RequestDecoder request, DuplicateFilter seen) {
        return isOnce(request.kind())
                ? seen.isNewSending(request.session(), from.correlationId, CommandNumber.number(request.sequence()))
                : seen.isNew(request.session(), request.sequence());
    }

    /** A duplicate is not answered: the first copy may have been appended before its sender was removed. */
    private void deny(RequestDecoder request, DuplicateFilter seen, Reason denial) {
        if (request.kind() == RequestKind.QUERY
                || request.kind() == RequestKind.READ
                || request.kind() == RequestKind.PROBE
                || isNew(request, seen)) {
            answers.notAppended(from, denial);
        }
    }

    /** A client chooses what stands for the session in a command without one. It must not pass for somebody's session to the state machine. */
    private long sessionOf(RequestDecoder request) {
        long session = request.session();
        boolean mayCollide = client != null && !isOnce(request.kind()) && session > 0 && session < BEYOND_SESSIONS;
        return mayCollide ? session + BEYOND_SESSIONS : session;
    }

    /** Commands of a session that are sent twice are in the log twice, and applied once. */
    private void submitRemote(
            RequestDecoder request, DuplicateFilter seen, DirectBuffer payload, int offset, int length) {
        RequestKind kind = request.kind();
        long session = sessionOf(request);
        long sequence = request.sequence();
        int count = isBatch(kind) ? CommandBatch.count(payload, offset) : 1;
        long lastIndex = raft.lastIndex();
        if (!raft.takesCommands()
                || upgradeIfDue() == Raft.NOT_LEADER
                || (isBatch(kind) && raft.maxBatchLength() == 0)) {
            // The sender asks who leads, and hears the limit with the answer.
            answers.notAppended(from, Reason.NOT_LEADER);
        } else if (space.refuses(isBatch(kind), payload, offset, length)) {
            answers.notAppended(from, Reason.DISK_FULL);
        } else if ((order == CommandOrder.NEXT || order == CommandOrder.GUARDED_NEXT)
                && CommandNumber.number(sequence) > seen.expectedNumber(raft.term())) {
            // This only saves space in the log: every replica checks the order when it applies.
            answers.outOfOrder(from, seen.expectedNumber(raft.term()));
        } else if (isOnce(kind) && !hasRoomForResults(session, sequence, count)) {
            answers.notAppended(from, Reason.BUSY);
        } else if (isBatch(kind) ? length > raft.maxBatchLength() : !raft.admitsCommand(length)) {
            // The sender splits a batch.
            answers.notAppended(from, Reason.TOO_LARGE);
        } else if (admit(session, count, length)) {
            if (stages.isDue()) {
                stages.begin(stages.nowNs());
            }
            if (!appendCommands(kind, session, sequence, payload, offset, length)) {
                answers.notAppended(from, Reason.BUSY);
            } else if (order != CommandOrder.NONE) {
                seen.onAppended(raft.term(), CommandNumber.number(sequence) + count);
            }
        }
        if (raft.lastIndex() == lastIndex && isOnce(kind)) {
            onRefused(session);
        }
    }

    /** Rule 89. @return false if the commands were refused */
    private boolean admit(long session, int count, int length) {
        QueueLimit.Verdict verdict = load.judgeCommands(from, session, count, length, answers.channelTo(from));
        if (verdict != QueueLimit.Verdict.ADMITTED) {
            answers.putOff(from, verdict, load.commitStall);
        }
        return verdict == QueueLimit.Verdict.ADMITTED;
    }

    /** Rule 77: a client that is refused still lives. */
    private void onRefused(long session) {
        Identity caller = context.authorizer().callerOf(from);
        if (caller == null || service.isOpenTo(session, caller)) {
            expiry.onRefused(session);
        }
    }

    private boolean hasRoomForResults(long session, long sequence, int count) {
        return service.limits().takes(session, sequence, count)
                && service.resultMemory().admits(session, sequence, count);
    }

    @Override
    public boolean take(Request request, long session, long sequence) {
        from.local(request.token());
        order = request.order();
        if (request.kind() == CallForms.CLUSTER) {
            if (!changeCursor(request.buffer(), request.offset(), request.length())) {
                cluster.take(from, request.buffer(), request.offset(), request.length());
            }
            return true;
        }
        if (request.kind() == CallForms.SESSION || request.kind() == CallForms.LOOKUP) {
            changeSession(request.buffer(), request.offset(), request.length());
            return true;
        }
        if (request.isRead()) {
            // It was to be forwarded, and this node has become the leader since.
            queries.offer(
                    from,
                    request.deadlineNs(),
                    request.leastIndex(),
                    request.buffer(),
                    request.offset(),
                    request.length());
            return true;
        }
        return submitLocal(request, session, sequence);
    }

    private boolean submitLocal(Request request, long session, long sequence) {
        if (!raft.admitsCommand(request.length())) {
            answers.notAppended(from, Reason.TOO_LARGE);
            onRefused(session);
            return true;
        }
        if (space.refuses(request.count() > 1, request.buffer(), request.offset(), request.length())) {
            answers.notAppended(from, Reason.DISK_FULL);
            onRefused(session);
            return true;
        }
        if (raft.takesCommands() && !admit(session, request.count(), request.length())) {
            onRefused(session);
            return true;
        }
        if (stages.isDue()) {
            stages.begin(request.calledAtNs());
        }
        if (appendCommands(
                request.wireKind(), session, sequence, request.buffer(), request.offset(), request.length())) {
            return true;
        }
        onRefused(session);
        if (raft.takesCommands()) {
            answers.putOff(from, Reason.BUSY);
        }
        return raft.takesCommands();
    }

    private boolean appendCommands(
            RequestKind kind, long session, long sequence, DirectBuffer payload, int offset, int length) {
        EntryType type = switch (kind) {
            case ONCE_BATCH -> EntryType.ONCE_BATCH;
            case SUBMIT_BATCH -> EntryType.COMMAND_BATCH;
            case ONCE -> EntryType.ONCE;
            default -> EntryType.COMMAND;
        };
        long index = append(type, session, sequence, payload, offset, length);
        if (index < 0) {
            return false;
        }
        int count = (int) (raft.lastIndex() - index + 1);
        load.onAppended(from, count);
        commandsInTurn += count;
        stages.framed(index);
        context.counters()
                .add(
                        Counter.COMMAND_BYTES,
                        isBatch(kind)
                                ? length - CommandBatch.HEADER_LENGTH - count * CommandBatch.PREFIX_LENGTH
                                : length);
        return true;
    }

    /** Returns as {@link Raft#append} does. */
    private long append(EntryType type, long session, long sequence, DirectBuffer payload, int offset, int length) {
        long refusal = upgradeIfDue();
        if (refusal < 0) {
            return refusal;
        }
        Identity caller = context.authorizer().callerOf(from);
        long callerId = caller == null ? 0 : callerIds.idOf(caller);
        if (callerId < 0) {
            return callerId;
        }
        raft.origin(session, sequence, context.clock().stampMs());
        raft.caller((int) callerId);
        raft.order(order);
        return awaitOutcome(raft.append(type, payload, offset, length));
    }

    /** Notes who waits for the entry at that index, unless it is a refusal. */
    private long awaitOutcome(long index) {
        if (index > 0) {
            while (pending.lastIndex() >= index) {
                // An entry of an earlier leadership of this node stood there. It was truncated here, but may live
                // elsewhere.
                answers.unknown(pending.removeLast(new Requester()), Reason.LEADER_LOST);
            }
            pending.add(index, raft.term(), from);
        }
        return index;
    }

    private void query(DirectBuffer payload, int offset, int length) {
        long deadlineNs = context.clock().nowNs() + from.timeoutNs;
        if (!context.isLeader()) {
            answers.notAppended(from, Reason.NOT_LEADER);
        } else {
            queries.offer(from, deadlineNs, 0, payload, offset, length);
        }
    }

    /** Sets what a replay that follows the feed is compared with. Before the first turn. */
    public void shareReplayRecord(Supplier<byte[]> record) {
        cursors.replayRecord = record;
    }

    /** @return false if the request is about something else */
    private boolean changeCursor(DirectBuffer payload, int offset, int length) {
        if (!CursorRequest.isOne(payload, offset, length)) {
            return false;
        }
        CursorRequest request = cursors.admit(from, payload, offset, length);
        if (request == null) {
            return true;
        }
        CursorChange change = request.change();
        DirectBuffer entry = request.encode();
        long index = append(EntryType.CURSOR, 0, 0, entry, 0, entry.capacity());
        if (isOutOfSpace(index) && cursors.mayUseReserves(from, request)) {
            index = awaitOutcome(
                    raft.diskSpace().appendCursorChange(change == CursorChange.DELETE, entry, 0, entry.capacity()));
        }
        if (index < 0) {
            answers.notAppended(from, refusalOf(index, Reason.DISK_FULL));
        }
        return true;
    }

    private void changeSession(DirectBuffer payload, int offset, int length) {
        Reason refusal = context.isLeader() && clusterVersion.isMigrated()
                ? sessions.prepare(from.kind != Requester.CLIENT, payload, offset, length)
                : Reason.NOT_LEADER;
        if (refusal != null) {
            answers.notAppended(from, refusal);
            return;
        }
        long index = append(EntryType.SESSION, 0, expiry.takeElapsedMs(), sessions.entry(), 0, sessions.entryLength());
        if (index > 0) {
            return;
        }
        SessionChange change = sessions.requested();
        if (change == SessionChange.KEEP_ALIVE || change == SessionChange.RESUME) {
            onRefused(sessions.session());
        }
        Reason withoutSpace = switch (change) {
            case ORDER, STRICT, HOLD -> Reason.FAILED;
            case OPEN, BEGIN, RESUME, KEEP_ALIVE -> Reason.DISK_FULL;
            default -> Reason.BUSY;
        };
        answers.notAppended(from, refusalOf(index, withoutSpace));
    }

    private boolean isOutOfSpace(long index) {
        return index == Raft.BUSY && raft.diskSpace().isUsedUp();
    }

    /** A full leader in a cluster that has room is only busy, because it hands over. */
    private Reason refusalOf(long index, Reason withoutSpace) {
        if (index != Raft.BUSY) {
            return Reason.NOT_LEADER;
        }
        return isOutOfSpace(index) && raft.diskSpace().isReadOnly() ? withoutSpace : Reason.BUSY;
    }

    /** Between turns: gives up memory that is not in use. */
    @Override
    public void releaseBuffers() {
        pending.releaseBuffers();
        sessions.releaseBuffers();
        if (cluster.hasUpgrades()) {
            upgrades().releaseBuffers();
        }
        for (Forwarder forwarder : forwarders) {
            forwarder.seen.shrink(service::hasReleased);
        }
    }

    /** The requesters of truncated entries need no turn until the log reaches their indexes again, which may be never. */
    @Override
    public boolean isIdle() {
        return pending.firstIndex() > raft.lastIndex()
                && !clusterVersion.isMigrationDue()
                && (!cluster.hasUpgrades() || upgrades().isIdle());
    }

    public Upgrades upgrades() {
        return cluster.upgrades();
    }

    /** Returns as {@link SchemaEntries#beforeRequest} does. */
    private long upgradeIfDue() {
        return cluster.hasUpgrades() ? upgrades().entries.beforeRequest() : 0;
    }

    /** Appends the version and schema of the state machine, and the cluster's version, if they are due. */
    public void proposeUpgrades() {
        if (cluster.hasUpgrades()) {
            upgrades().poll();
        }
        clusterVersion.poll(cluster.hasUpgrades() && upgrades().isHeld());
    }

    /** Counts what this turn appended. */
    public void endTurn() {
        space.publish();
        service.resultMemory().update();
        if (commandsInTurn > 0) {
            context.counters().add(Counter.BATCHES, 1);
            context.counters().add(Counter.COMMANDS, commandsInTurn);
            commandsInTurn = 0;
        }
    }

    private static boolean isKnownKind(int raw) {
        return raw == RequestKind.READ.value()
                || (raw >= RequestKind.SUBMIT.value() && raw <= RequestKind.ONCE_BATCH.value());
    }

    private static boolean isBatch(RequestKind kind) {
        return kind == RequestKind.ONCE_BATCH || kind == RequestKind.SUBMIT_BATCH;
    }

    private static boolean isOnce(RequestKind kind) {
        return kind == RequestKind.ONCE_BATCH || kind == RequestKind.ONCE;
    }
}
