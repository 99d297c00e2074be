package io.balsa.transport.aeron;

import io.aeron.Aeron;
import io.balsa.spi.Backoff;
import io.balsa.spi.DatagramCounts;
import io.balsa.spi.TransportException;
import java.util.ArrayList;
import java.util.List;
import org.agrona.LangUtil;
import org.jspecify.annotations.Nullable;

/**
 * The media driver and the Aeron client that talks to it, built again whenever Aeron closes them: after a long pause of this
 * process, of a dedicated driver's thread, or of the user's driver. What was built on them is gone then; {@link #life()} tells.
 * Loop thread only.
 */
final class Media implements AutoCloseable {
    /** The client hears of new links from the driver, and tells that it is alive: neither is urgent. */
    private static final long CLIENT_EVERY_NS = 1_000_000;

    private static final int ROUNDS_PER_FLUSH = 256;

    /** After a turn of the loop that took so long, Aeron may have a backlog. */
    private static final long LONG_TURN_NS = 20_000_000;

    private static final int CATCH_UP_ROUNDS = 128;
    /** Enough for one new stream to pass all agents. */
    private static final int MIN_CATCH_UP_ROUNDS = 4;
    /** Further rounds take at most this part of the long turn. Otherwise catching up would itself make the next turn late. */
    private static final int CATCH_UP_DIVISOR = 4;

    final Rejections rejections;
    final NarrowPaths narrowPaths;
    final SharedSockets shared;
    final DatagramCounts counts;
    final @Nullable ClientAdmission admission;

    private final DriverStarter starter;
    private final ErrorLog log;
    private final Backoff backoff;
    private final long closeTimeoutNs;
    private final List<Outbound> unsent = new ArrayList<>();
    private volatile @Nullable Driver driver;
    private @Nullable Aeron aeron;
    private long clientAtNs;
    private long life;
    private boolean urgent;
    private boolean limited;
    private boolean turned;
    private boolean closed;

    private Media(DriverStarter starter, AeronConfig config, ErrorLog log) {
        this.rejections = starter.rejections();
        this.narrowPaths = starter.narrowPaths();
        this.shared = starter.shared();
        this.counts = shared.counts;
        this.admission = starter.admission();
        this.starter = starter;
        this.log = log;
        this.backoff = new Backoff(config.links().retryMinNs(), config.links().retryMaxNs());
        this.closeTimeoutNs = config.driver().closeTimeoutNs();
    }

    /** @throws TransportException when there is no driver, or none can be started */
    static Media open(DriverStarter starter, AeronConfig config, ErrorLog log) {
        long livenessNs = config.links().livenessNs();
        if (config.links().livenessTimeoutNs() < livenessNs) {
            log.caution("balsa.transport.links.liveness-timeout is too short for a healthy link: Aeron sends its own"
                    + " messages every 200 ms and checks for them less often. Using "
                    + livenessNs / 1_000_000 + " ms, the shortest safe value");
        }
        Media media = new Media(starter, config, log);
        uninterrupted(media::build);
        return media;
    }

    /** In an interrupted thread channels close when a file is made or mapped, and Aeron's agents do not close. */
    static void uninterrupted(Runnable work) {
        boolean isInterrupted = Thread.interrupted();
        try {
            work.run();
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void build() {
        Driver started = null;
        try {
            started = starter.get();
            aeron = Aeron.connect(started.client()
                    .errorHandler(log)
                    .subscriberErrorHandler(LangUtil::rethrowUnchecked)
                    .publicationErrorFrameHandler(error ->
                            rejections.onErrorFrame(error.sessionId(), error.streamId(), error.errorMessage())));
            driver = started;
            life++;
        } catch (TransportException e) {
            throw e;
        } catch (RuntimeException e) {
            if (started != null) {
                started.close();
            }
            throw new TransportException("cannot start the Aeron media driver: " + e.getMessage(), e);
        }
    }

    /** The client, or null while there is none. */
    @Nullable
    Aeron aeron() {
        return aeron;
    }

    /** Null while there is none. Tests turn it directly, because a {@link #receive} after a long pause also catches up, beyond its limits. */
    @Nullable
    Driver driver() {
        return driver;
    }

    /** Rises whenever client and driver were built: publications, subscriptions and images of an earlier life are closed. */
    long life() {
        return life;
    }

    long nowNs() {
        return driver == null ? System.nanoTime() : driver.nowNs();
    }

    /** Somebody waits for an answer of the driver's: let the next turn look for it. */
    void hurry() {
        urgent = true;
    }

    /** A publication is full: let the next turn look how far its receiver is. */
    void isLimited() {
        limited = true;
    }

    /** Whether the client had its turn during the last {@link #receive}: the time to look after links. */
    boolean hasTurned() {
        return turned;
    }

    /** Takes datagrams. Mends driver and client when they are gone. */
    int receive() {
        turned = false;
        Driver present = driver;
        Aeron client = aeron;
        if (present == null || client == null || client.isClosed() || present.hasFailed()) {
            uninterrupted(this::rebuild);
            return 0;
        }
        int work = present.receive();
        if (urgent || limited || present.nowNs() - clientAtNs >= CLIENT_EVERY_NS) {
            turnClient(present, client);
        }
        return work;
    }

    private void turnClient(Driver present, Aeron client) {
        if (urgent || limited) {
            urgent = false;
            limited = false;
            present.conduct();
        }
        if (present.nowNs() - clientAtNs >= LONG_TURN_NS) {
            catchUp(present, client);
        }
        clientAtNs = present.nowNs();
        turned = true;
        SteadyInvoker.turn(client.conductorAgentInvoker(), log);
        log.poll();
    }

    /**
     * Aeron's agents take one command, and one status message from each socket, at a time. A loop with long turns would fall ever further behind,
     * and answer each new stream only after its receiver has timed it out.
     */
    private void catchUp(Driver present, Aeron client) {
        long deadlineNs = System.nanoTime() + (present.nowNs() - clientAtNs) / CATCH_UP_DIVISOR;
        int work = 1;
        for (int round = 0; round < CATCH_UP_ROUNDS && work > 0; round++) {
            if (round >= MIN_CATCH_UP_ROUNDS && System.nanoTime() - deadlineNs > 0) {
                break;
            }
            work = present.catchUp() + SteadyInvoker.turn(client.conductorAgentInvoker(), log);
        }
        // The next turn may be as late, and the keep-alives that have arrived cannot wait for it.
        present.conduct();
    }

    private void rebuild() {
        long nowNs = System.nanoTime();
        if (closed || !backoff.isDue(nowNs)) {
            return;
        }
        log.warn("Aeron has closed the connection to its media driver; reconnecting");
        release();
        try {
            build();
            backoff.reset();
        } catch (TransportException e) {
            backoff.failed(nowNs);
            log.warn(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Waits for datagrams, unless an answer of the driver's is waited for. What receivers have no room for is a reason not to
     * wait for long: the driver finds more than they say.
     */
    boolean await(long ns) {
        Sockets sockets = socketsToAwait();
        if (sockets == null) {
            return false;
        }
        long sleepNs = prepareToSleep(ns);
        if (sleepNs >= 0) {
            sockets.await(sleepNs);
        }
        return true;
    }

    /** Null if the driver has threads, or its answer is due. */
    @Nullable
    Sockets socketsToAwait() {
        return !urgent && driver instanceof TurnedDriver embedded ? embedded.sockets : null;
    }

    /** How much of that time a wait may last; negative if there is work. */
    long prepareToSleep(long ns) {
        long wantedNs = limited || !unsent.isEmpty() ? 0 : ns;
        return driver instanceof TurnedDriver embedded ? Math.min(wantedNs, embedded.prepareToSleep()) : -1;
    }

    /** Null unless the driver is embedded. */
    @Nullable
    LinkScheduler scheduler() {
        return driver instanceof TurnedDriver embedded ? embedded.scheduler : null;
    }

    /** Any thread. */
    void wake() {
        Driver present = driver;
        if (present != null) {
            present.wake();
        }
    }

    /** Has {@code outbound} sent with the next flush. */
    void hasUnsent(Outbound outbound) {
        unsent.add(outbound);
    }

    /** Sends what was published, as far as the receivers have room; the rest follows with later flushes. */
    int flush() {
        Driver present = driver;
        if (present == null || unsent.isEmpty() && !present.isTransmitDue()) {
            return 0;
        }
        for (int i = 0; i < unsent.size(); i++) {
            unsent.get(i).publishRecords();
        }
        int total = 0;
        int sent;
        int rounds = 0;
        do {
            sent = transmit(present);
            total += sent;
            dropSent();
        } while (sent > 0 && !unsent.isEmpty() && ++rounds < ROUNDS_PER_FLUSH);
        return total;
    }

    private int transmit(Driver present) {
        int sent = 0;
        boolean needsSender = present.isTransmitDue();
        for (int i = 0; i < unsent.size(); i++) {
            LinkScheduler.Link link = unsent.get(i).scheduled();
            int bytes = link == null ? 0 : link.transmit();
            // A blocked link may wait for a status message on the sender's sockets.
            needsSender |= bytes == 0;
            sent += bytes;
        }
        return needsSender ? sent + present.transmit() : sent;
    }

    private void dropSent() {
        for (int i = unsent.size() - 1; i >= 0; i--) {
            if (!unsent.get(i).isStillUnsent()) {
                int last = unsent.size() - 1;
                unsent.set(i, unsent.get(last));
                unsent.remove(last);
            }
        }
    }

    long takePauseNs() {
        return driver == null ? 0 : driver.takePauseNs();
    }

    /** Ends client and driver as they are; nobody else hears of it. */
    void release() {
        unsent.forEach(Outbound::dequeued);
        unsent.clear();
        closeQuietly(aeron);
        closeQuietly(driver);
        aeron = null;
        driver = null;
    }

    private void closeQuietly(@Nullable AutoCloseable closeable) {
        try {
            if (closeable != null) {
                closeable.close();
            }
        } catch (Exception e) {
            log.caution("Aeron did not close cleanly: " + e);
        }
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            uninterrupted(this::end);
        }
    }

    private void end() {
        sendRest();
        closeQuietly(aeron);
        if (driver != null) {
            driver.sayFarewell();
        }
        release();
        log.flush();
    }

    private void sendRest() {
        long deadlineNs = System.nanoTime() + closeTimeoutNs;
        while (!unsent.isEmpty() && System.nanoTime() - deadlineNs < 0) {
            urgent = true;
            receive();
            flush();
        }
        if (!unsent.isEmpty()) {
            log.info("closing with frames unsent on " + unsent.size()
                    + " link(s), after balsa.transport.driver.close-timeout");
        }
    }
}
