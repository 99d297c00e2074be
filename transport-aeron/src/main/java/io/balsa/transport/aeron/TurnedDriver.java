package io.balsa.transport.aeron;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.driver.media.DataTransportPoller;
import io.aeron.driver.status.SystemCounterDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.CachedNanoClock;
import org.agrona.concurrent.CompositeAgent;
import org.agrona.concurrent.NoOpLock;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * The media driver inside this process, turned by the loop.
 *
 * <p>Aeron's own invoker mode offers sender, receiver and conductor only as one, and one turn of all three costs about three
 * times what the receiver alone costs, because each asks the kernel for datagrams on its own sockets. So the driver is
 * started as if each had a thread, with a thread factory that hands over the agent and never starts the thread. The receiver
 * then takes its turn with every poll; the sender when something was published, the conductor when it is due. Established links
 * of clients are left to the {@link LinkScheduler}.
 */
final class TurnedDriver implements Driver {
    /** Heartbeats are due every 100 ms, and lost datagrams are asked for on the sender's sockets. */
    private static final long TRANSMIT_EVERY_NS = 200_000;
    /** So long after the last datagram, in or out, whatever it set going is over. */
    private static final long QUIET_AFTER_NS = 5_000_000;
    /** A quiet driver has only timers of 50 ms and more to look after. */
    private static final long QUIET_EVERY_NS = 5_000_000;

    /** Behind a longer one there is often more of the same batch. */
    private static final int SHORT_DATAGRAM = 16 * 1024;

    private static final int FAREWELL_ROUNDS = 6;
    /** Longer than the driver's timer, and twice it is longer than the pause between heartbeats. */
    private static final long FAREWELL_STEP_NS = 60_000_000;

    /** The longest sleep of a client whose link is opening, closing or repairing a loss. */
    private static final long BUSY_SLEEP_NS = 12_000_000;
    /** The same while such a link only waits for its turn at the node, or lingers. */
    private static final long QUIET_SLEEP_NS = 50_000_000;

    final Sockets sockets = new Sockets();
    final LinkScheduler scheduler;
    final Offload offload;
    final LossTimers lossTimers;

    final TurnClock clock = new TurnClock();
    private final CachedNanoClock senderClock;
    private final boolean isNode;
    private final List<Agent> agents = new ArrayList<>();
    private final long conductEveryNs;
    private final int receivesPerPoll;
    private final int bytesPerPoll;
    private final MediaDriver driver;
    private final DriverDirectory directory;
    private final AgentInvoker receiver;
    private final AgentInvoker reader;
    private final Queue<?> receiverCommands;
    private final AgentInvoker sender;
    private final AgentInvoker conductor;
    private final AgentInvoker all;
    private long conductedAtNs;
    private long visitedAtNs = clock.nanoTime();
    private long transmittedAtNs;
    private long busyAtNs;
    private boolean wasSilent;

    /** @param directory closed with the driver */
    TurnedDriver(
            MediaDriver.Context context,
            AeronConfig config,
            DriverDirectory directory,
            EndpointFactory endpoints,
            ErrorLog log) {
        this.directory = directory;
        conductEveryNs = config.driver().conductEveryNs();
        receivesPerPoll = config.driver().receivesPerPoll();
        bytesPerPoll = config.driver().bytesPerPoll();
        offload = Objects.requireNonNull(endpoints.offload);
        lossTimers = new LossTimers(clock, context);
        endpoints.lossTimers = lossTimers;
        context.unicastFeedbackDelayGenerator(lossTimers);
        endpoints.install(context, config.udp().congestionControl(), sockets);
        driver = launch(context);
        senderClock = context.senderCachedNanoClock();
        isNode = endpoints.shared.isNode;
        try {
            AtomicCounter sent = context.systemCounters().get(SystemCounterDescriptor.BYTES_SENT);
            AtomicCounter received = context.systemCounters().get(SystemCounterDescriptor.BYTES_RECEIVED);
            conductor = start(agent("driver-conductor"), log);
            sender = start(new WithRuns(agent("sender"), offload::advanceSenders, sent), log);
            receiver = start(new WithRuns(agent("receiver"), offload::takeReceivedBytes, received), log);
            reader = start(new WithRuns(new Reader(context), offload::takeReceivedBytes, received), log);
            receiverCommands = DriverInternals.receiverCommands(context);
            DriverStreams streams = new DriverStreams(conductor.agent(), agent("sender"), agent("receiver"));
            scheduler =
                    new LinkScheduler(streams, offload, clock, config.links().livenessNs(), isNode, log);
            endpoints.scheduler = scheduler;
        } catch (RuntimeException e) {
            CloseHelper.quietCloseAll(driver, sockets);
            throw e;
        }
        Agent turn = new CompositeAgent(new Tick(), sender.agent(), receiver.agent(), conductor.agent());
        all = new SteadyInvoker(log, turn);
    }

    private MediaDriver launch(MediaDriver.Context context) {
        ThreadFactory handOver = this::handOver;
        try {
            return MediaDriver.launch(context.threadingMode(ThreadingMode.DEDICATED)
                    .conductorThreadFactory(handOver)
                    .senderThreadFactory(handOver)
                    .receiverThreadFactory(handOver)
                    .nanoClock(clock)
                    // The client stops and starts with the driver: neither may give the other up.
                    .clientLivenessTimeoutNs(DriverStarter.NEVER_NS)
                    .publicationUnblockTimeoutNs(2 * DriverStarter.NEVER_NS));
        } catch (RuntimeException e) {
            sockets.close();
            throw e;
        }
    }

    private Thread handOver(Runnable runner) {
        agents.add(((AgentRunner) runner).agent());
        return new NeverStarted(runner);
    }

    private static AgentInvoker start(Agent agent, ErrorLog log) {
        AgentInvoker invoker = new SteadyInvoker(log, agent);
        invoker.start();
        return invoker;
    }

    private Agent agent(String role) {
        for (Agent agent : agents) {
            if (agent.roleName().contains(role)) {
                return agent;
            }
        }
        throw new IllegalStateException("this release of Aeron has no " + role + " in its driver");
    }

    @Override
    public Aeron.Context client() {
        return new Aeron.Context()
                .aeronDirectoryName(driver.aeronDirectoryName())
                .driverAgentInvoker(all)
                .driverTimeoutMs(TimeUnit.NANOSECONDS.toMillis(DriverStarter.NEVER_NS))
                .nanoClock(clock)
                .useConductorAgentInvoker(true)
                .clientLock(NoOpLock.INSTANCE);
    }

    @Override
    public long nowNs() {
        return clock.nanoTime();
    }

    @Override
    public int receive() {
        long nowNs = clock.advance();
        // Status messages that the receiver passes on are dated by this clock.
        senderClock.update(nowNs);
        // Before the sockets are read, so that a request does not wait for the feedback that it causes.
        if (nowNs - visitedAtNs >= conductEveryNs) {
            visitLinks();
        }
        int total = 0;
        int received;
        int rounds = 0;
        do {
            // The receiver takes one of the conductor's commands per turn, and must not fall behind.
            received = (rounds == 0 || !receiverCommands.isEmpty() ? receiver : reader).invoke();
            total += received;
        } while (received > 0 && !isAlone(total) && total < bytesPerPoll && ++rounds < receivesPerPoll);
        wasSilent = total == 0;
        if (total > 0) {
            busyAtNs = nowNs;
        }
        if (nowNs - conductedAtNs >= pace(conductEveryNs)) {
            turnConductor();
        }
        return total;
    }

    /**
     * A short datagram at sockets that were just empty has seldom another behind it, and somebody waits for its answer. The next turn takes what
     * follows, all of it.
     */
    private boolean isAlone(int bytes) {
        return wasSilent && bytes <= SHORT_DATAGRAM;
    }

    @Override
    public void conduct() {
        // Who asks for a turn began something, and what it set going takes a few more.
        busyAtNs = clock.nanoTime();
        visitLinks();
        turnConductor();
    }

    private void visitLinks() {
        visitedAtNs = clock.nanoTime();
        if (scheduler.visit() > 0) {
            busyAtNs = visitedAtNs;
        }
    }

    private void turnConductor() {
        conductedAtNs = clock.nanoTime();
        conductor.invoke();
    }

    @Override
    public int transmit() {
        transmittedAtNs = clock.nanoTime();
        int sent = sender.invoke();
        if (lossTimers.sendDueProbes() || sent > 0) {
            busyAtNs = transmittedAtNs;
        }
        return sent;
    }

    @Override
    public int catchUp() {
        int work = sender.invoke();
        int bytes = receiver.invoke();
        // The agents visit every link that is opening or closing. That costs too much for each datagram.
        int rounds = 1;
        while (rounds++ < receivesPerPoll && bytes < bytesPerPoll && receiverCommands.isEmpty()) {
            int received = reader.invoke();
            if (received == 0) {
                break;
            }
            bytes += received;
        }
        return work + bytes + conductor.invoke();
    }

    @Override
    public boolean isTransmitDue() {
        return clock.nanoTime() - transmittedAtNs >= pace(TRANSMIT_EVERY_NS) || lossTimers.isProbeDue();
    }

    private long pace(long everyNs) {
        return clock.nanoTime() - busyAtNs < QUIET_AFTER_NS ? everyNs : QUIET_EVERY_NS;
    }

    /**
     * Acknowledges what came before the loop waits on the {@link #sockets}, because its senders may wait for room.
     *
     * @return how long the wait may last; negative if there is work
     */
    long prepareToSleep() {
        visitLinks();
        turnConductor();
        if (sender.invoke() + receiver.invoke() > 0) {
            busyAtNs = clock.nanoTime();
            return -1;
        }
        // What wakes it may be for the sender.
        transmittedAtNs = clock.nanoTime() - QUIET_EVERY_NS;
        return Math.min(lossTimers.prepareToSleep(), longestSleepNs());
    }

    private long longestSleepNs() {
        if (isNode) {
            return Long.MAX_VALUE;
        }
        if (scheduler.isIdle() && clock.allowedSleepNs() > 0) {
            return clock.allowedSleepNs();
        }
        return clock.nanoTime() - busyAtNs < QUIET_AFTER_NS ? BUSY_SLEEP_NS : QUIET_SLEEP_NS;
    }

    @Override
    public boolean hasRoomFor(long bytes) {
        return directory.hasRoomFor(bytes);
    }

    @Override
    public void wake() {
        sockets.wake();
    }

    @Override
    public long takePauseNs() {
        return clock.takePauseNs();
    }

    /** The driver would take a few of its timers and a heartbeat for this; its clock is ours. */
    @Override
    public void sayFarewell() {
        scheduler.releaseAll();
        for (int i = 0; i < FAREWELL_ROUNDS; i++) {
            clock.skip(FAREWELL_STEP_NS);
            conductor.invoke();
            sender.invoke();
            receiver.invoke();
        }
    }

    @Override
    public void close() {
        try (directory) {
            scheduler.releaseAll();
            driver.close();
        } finally {
            sockets.close();
        }
    }

    /** Aeron wants a thread for each agent; this one is only looked at. */
    private static final class NeverStarted extends Thread {
        NeverStarted(Runnable runner) {
            super(runner);
        }

        @Override
        public void start() {
            // The loop does the work.
        }
    }

    /**
     * The part of the receiver's turn that reads the sockets. The rest visits the receiver's streams, which once in a poll is enough.
     */
    private static final class Reader implements Agent {
        private final DataTransportPoller poller;
        private final AtomicCounter bytesReceived;

        Reader(MediaDriver.Context context) {
            poller = DriverInternals.socketPoller(context);
            bytesReceived = context.systemCounters().get(SystemCounterDescriptor.BYTES_RECEIVED);
        }

        @Override
        public int doWork() {
            int bytes = poller.pollTransports();
            bytesReceived.getAndAddRelease(bytes);
            return bytes;
        }

        @Override
        public String roleName() {
            return "reader";
        }
    }

    /** One of Aeron's agents, whose work includes the bytes that went past it in runs. */
    private record WithRuns(Agent agent, IntSupplier bytesInRuns, AtomicCounter counter) implements Agent {
        @Override
        public void onStart() {
            agent.onStart();
        }

        @Override
        public int doWork() throws Exception {
            int work = agent.doWork();
            int bytes = bytesInRuns.getAsInt();
            counter.getAndAddRelease(bytes);
            return work + bytes;
        }

        @Override
        public void onClose() {
            agent.onClose();
        }

        @Override
        public String roleName() {
            return agent.roleName();
        }
    }

    /** Lets time pass for a client that waits for the driver. */
    private final class Tick implements Agent {
        @Override
        public int doWork() {
            clock.advance();
            return 0;
        }

        @Override
        public String roleName() {
            return "clock";
        }
    }
}
