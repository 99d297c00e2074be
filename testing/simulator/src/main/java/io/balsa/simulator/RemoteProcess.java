package io.balsa.simulator;

import io.balsa.api.CommandId;
import io.balsa.api.Member;
import io.balsa.api.OutcomeHandler;
import io.balsa.config.LoopConfig;
import io.balsa.internal.client.CallEvents;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.Completions;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.SessionCalls;
import io.balsa.internal.client.SessionTerms;
import io.balsa.internal.client.remote.ClientLoop;
import io.balsa.internal.client.remote.ClientSettings;
import io.balsa.internal.eventloop.PolledLoop;
import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.machine.Event;
import io.balsa.simulator.machine.EventQueue;
import io.balsa.simulator.machine.HeardHistories;
import io.balsa.simulator.machine.SimClientDriver;
import io.balsa.simulator.machine.SimClientTransport;
import io.balsa.simulator.machine.Sources;
import io.balsa.simulator.machine.VirtualClock;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A process without a node: the client loop that production runs, with one link or with spare links. Half of them, drawn, are polled by
 * their only thread, as a client without a thread of its own is.
 */
final class RemoteProcess implements Caller {
    private static final int HEARING = 1;
    private static final LoopConfig UNUSED = LoopConfig.builder().build();

    final List<LossNotice> losses = new ArrayList<>();
    private final Simulation simulation;
    private final EventQueue time;
    private final SimClientTransport transport;
    /** Replaces the transport if the client keeps spare links. */
    private final @Nullable SimClientDriver driver;

    private final PendingCalls pendingCalls;
    private final IntSupplier loop;
    private final @Nullable SessionTerms kept;
    private final HeardHistories heard = new HeardHistories();
    private final Turn turn = new Turn();
    private final ClientLoop own;
    private final String name;
    private final Chance hearing;
    private final Inbox inbox;
    private @Nullable Hearer hearer;
    private boolean isUp = true;

    /** The public id of the last session that it has kept alive. Messages to that session can still arrive after its end. */
    private long lastKeptId;

    /** {@code id}: negative, how links name it. */
    RemoteProcess(Simulation simulation, int id, EventQueue time, Chance chance) {
        this(simulation, id, time, chance, null, false);
    }

    RemoteProcess(
            Simulation simulation,
            int id,
            EventQueue time,
            Chance chance,
            @Nullable SessionTerms kept,
            boolean readsFromFollowers) {
        this.kept = kept;
        this.simulation = simulation;
        this.time = time;
        VirtualClock clock = new VirtualClock(time, chance.nextLong() >>> 14);
        ClientSettings settings = settings(readsFromFollowers);
        transport = new SimClientTransport(simulation.wires(), id, this::wake, heard);
        driver = simulation.hasSpareLinks ? new SimClientDriver(simulation.wires(), id, this::wake, heard) : null;
        simulation.certificates.onRemoteClient(-id, transport);
        pendingCalls = new PendingCalls(
                settings.limits(),
                clock::monotonicNs,
                (int) chance.nextLong(),
                CallEvents.logged(),
                simulation.lender.pool());
        own = new ClientLoop(
                settings,
                driver == null ? transport : driver,
                pendingCalls,
                clock::monotonicNs,
                chance.nextLong() >>> 1);
        own.closeSessionAtEnd();
        name = "client " + -id;
        hearing = chance.branch(HEARING);
        inbox = new Inbox(simulation, name);
        hearMessages();
        loop = chance.below(2) == 0 ? own::turn : polled(clock, settings)::poll;
        time.schedule(turn, time.nowNs());
    }

    private ClientSettings settings(boolean readsFromFollowers) {
        return new ClientSettings(
                simulation.options().cluster(),
                simulation.groupId(),
                addresses(),
                simulation.options().node().limits(),
                UNUSED,
                ClientSettings.Times.DEFAULT,
                null,
                kept,
                readsFromFollowers,
                false,
                (seen, _, last, term) -> losses.add(new LossNotice(seen, last, term)),
                true);
    }

    private List<String> addresses() {
        Stream<Member> members = simulation.isHosted()
                ? simulation.nodes().stream().map(node -> GroupSpec.member(node.id(), Member.DEFAULT_PRIORITY))
                : simulation.options().members().all().stream();
        return members.map(Member::address).toList();
    }

    /** Adds the address of a member if it knows none, as an operator must once all that it knew are replaced. */
    void updateAddresses(List<Member> members) {
        List<String> configured = addresses();
        if (members.stream()
                .noneMatch(member -> configured.contains(member.address()) || own.addressOf(member.id()) != null)) {
            own.addAddress(members.getFirst().address());
        }
    }

    /** As in production, the client of a group gets no turns while it is idle, so that the group can sleep. */
    private boolean mayRest() {
        return simulation.isHosted() && kept == null && hearer == null && own.isIdle() && !hasFrames();
    }

    int dialedNode() {
        return driver == null ? transport.node() : SimClientTransport.nodeAt(own.nodeAddress());
    }

    private boolean hasFrames() {
        return driver == null ? transport.hasWaiting() : driver.hasWaiting();
    }

    /** The session that it keeps alive; null for none. */
    SessionCalls.@Nullable Name keptSession() {
        return kept == null ? null : own.session();
    }

    /** Takes no more calls, and closes its session after the last. */
    void close() {
        own.refuseCalls();
        wake();
    }

    /** Sends nothing more. Its open calls end with what is known of them. */
    void kill() {
        if (isUp) {
            isUp = false;
            own.finish(false);
        }
    }

    /** Asks what became of a command. */
    void lookUp(CommandId id, OutcomeHandler handler) {
        DirectBuffer question = SessionCalls.question(id);
        wake();
        pendingCalls.forms().call(CallForms.LOOKUP, question, 0, question.capacity(), 0, handler);
    }

    private PolledLoop polled(VirtualClock clock, ClientSettings settings) {
        PolledLoop polled =
                new PolledLoop(own, clock::monotonicNs, settings.limits().closeTimeoutNs());
        pendingCalls.connect(polled, new Completions.Consumer() {});
        return polled;
    }

    @Override
    public boolean call(Operation operation) {
        wake();
        return operation.placeIn(pendingCalls.forms(), simulation.kindOf(operation));
    }

    @Override
    public @Nullable PendingCalls wakeForCalls() {
        wake();
        return isUp ? pendingCalls : null;
    }

    @Override
    public boolean isUp() {
        return isUp;
    }

    @Override
    public Sources sourcesSince(long timeNs) {
        return heard.since(timeNs);
    }

    @Override
    public int nodeId() {
        return 0;
    }

    @Override
    public @Nullable Hearer hearer() {
        return hearer;
    }

    @Override
    public Inbox inbox() {
        return inbox;
    }

    @Override
    public void hearMessages() {
        if (simulation.hearing.hasBegun()) {
            hearer = new Hearer(simulation, this, name, hearing);
            hearer.followSession(() -> lastKeptId);
            own.deliverTo(hearer);
        } else if (simulation.options().testsStateMachine()) {
            own.deliverTo(inbox);
        }
    }

    private void wake() {
        long soonNs =
                time.nowNs() + simulation.draw(simulation.options().timing().reaction());
        if (turn.isQueued() ? turn.timeNs() > soonNs : simulation.isHosted()) {
            time.schedule(turn, soonNs);
        }
    }

    private final class Turn extends Event {
        @Override
        public void happen() {
            if (!isUp) {
                return;
            }
            time.schedule(this, time.nowNs() + simulation.tickNs());
            if (keptSession() instanceof SessionCalls.Name session) {
                lastKeptId = session.id();
            }
            // A turn takes only so many calls and frames, and a real loop does not rest before the others.
            if (loop.getAsInt() > 0 && (pendingCalls.hasWaiting() || hasFrames())) {
                wake();
            } else if (mayRest()) {
                time.cancel(this);
            }
            if (simulation.lender.isReleaseDue()) {
                own.releaseBuffers();
                simulation.lender.onReleased();
            }
        }

        @Override
        public String name() {
            return "client";
        }
    }
}
