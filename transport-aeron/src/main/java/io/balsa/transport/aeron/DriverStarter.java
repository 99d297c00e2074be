package io.balsa.transport.aeron;

import io.aeron.CommonContext;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.driver.reports.LossReportUtil;
import io.balsa.spi.HelperThreads;
import io.balsa.spi.TransportException;
import java.io.File;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.YieldingIdleStrategy;
import org.jspecify.annotations.Nullable;

/**
 * Starts the media driver of a configuration, as often as it is needed.
 *
 * @param owner       names the node or client, the same at every start
 * @param maxSessions most senders on one stream: a stranger must not fill the memory
 * @param admission   null on a client
 */
record DriverStarter(
        String owner,
        AeronConfig config,
        SocketBuffers buffers,
        DriverSpace space,
        int maxSessions,
        StreamGate gate,
        Rejections rejections,
        SharedSockets shared,
        SourceAddresses sources,
        NarrowPaths narrowPaths,
        @Nullable ClientAdmission admission,
        ErrorLog log)
        implements Supplier<Driver> {
    /** Longer than any pause. */
    static final long NEVER_NS = TimeUnit.DAYS.toNanos(365);

    /** How often the driver looks after its links, in nanoseconds; Aeron's default of a second is long for a restart. */
    private static final long TIMER_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** A driver in another process that has not shown itself for so long is not running. */
    private static final long HEARTBEAT_TIMEOUT_MS = 5_000;

    @Override
    public Driver get() {
        long timeoutMs = TimeUnit.NANOSECONDS.toMillis(config.driver().openTimeoutNs());

        return switch (config.driver().mode()) {
            case EMBEDDED ->
                own((context, directory) -> new TurnedDriver(context, config, directory, endpoints(context), log));
            case DEDICATED ->
                own((context, directory) -> {
                    endpoints(context).install(context, config.udp().congestionControl(), null);
                    return ThreadedDriver.inThisProcess(context, timeoutMs, directory);
                });
            case EXTERNAL -> {
                String running = config.driver().directory();
                checkRunning(new File(running));
                yield ThreadedDriver.elsewhere(running, timeoutMs);
            }
        };
    }

    private EndpointFactory endpoints(MediaDriver.Context context) {
        boolean hasThreads = config.driver().mode() == AeronConfig.DriverMode.DEDICATED;
        EndpointFactory factory = new EndpointFactory(
                gate, rejections, narrowPaths, shared, new FeedbackRouter(context, hasThreads), admission);
        if (!hasThreads) {
            factory.offload = new Offload(
                    config.udp().offload(),
                    shared.counts,
                    log,
                    work -> HelperThreads.create("balsa-offload", work).start());
        }
        return factory;
    }

    private Driver own(BiFunction<MediaDriver.Context, DriverDirectory, Driver> starter) {
        DriverDirectory directory = space.createDirectory(owner, config.driver(), log);
        try {
            Reservations reservations = Reservations.in(directory.path(), log);
            Driver driver = starter.apply(context(directory, reservations), directory);
            if (!config.driver().sparse()) {
                reserveLossReport(driver, directory, reservations);
                if (admission != null) {
                    admission.onDriver(directory, reservations);
                }
            }
            return driver;
        } catch (RuntimeException | Error e) {
            directory.close();
            throw e;
        }
    }

    /** The only file of a driver that Aeron makes with holes: where memory is full, a lost datagram would end the JVM. */
    private static void reserveLossReport(Driver driver, DriverDirectory directory, Reservations reservations) {
        try {
            reservations.reserve(Path.of(directory.driver(), LossReportUtil.LOSS_REPORT_FILE_NAME));
        } catch (IOException e) {
            driver.close();
            throw new TransportException(
                    "no room for the media driver in " + directory.driver() + ": "
                            + DriverSpace.remedy(directory.driver()),
                    e);
        }
    }

    private static void checkRunning(File directory) {
        boolean active;
        try {
            active = CommonContext.isDriverActive(directory, HEARTBEAT_TIMEOUT_MS, line -> {});
        } catch (RuntimeException e) {
            throw new TransportException(
                    "cannot read the media driver's directory " + directory + ": " + e.getMessage(), e);
        }
        if (!active) {
            throw new TransportException(
                    "no media driver runs at " + directory
                            + ": start aeronmd with -Daeron.dir=" + directory
                            + ", correct balsa.transport.driver.directory, or set balsa.transport.driver.mode ="
                            + " embedded",
                    new ConnectException(directory.toString()));
        }
    }

    private MediaDriver.Context context(DriverDirectory directory, Reservations reservations) {
        AeronConfig.LinkConfig links = config.links();
        MediaDriver.Context context = new MediaDriver.Context()
                .aeronDirectoryName(directory.driver())
                .dirDeleteOnStart(true)
                .dirDeleteOnShutdown(true)
                .warnIfDirectoryExists(false)
                .errorHandler(log)
                .senderPortManager(sources)
                .threadingMode(ThreadingMode.DEDICATED)
                .conductorIdleStrategy(idle())
                .senderIdleStrategy(idle())
                .receiverIdleStrategy(idle())
                // Names of hosts are looked up by us: the thread would have nothing to do.
                .asyncExecutorEnabled(false)
                .reResolutionCheckIntervalNs(0)
                // Aeron's system properties may be meant for a driver of the application.
                .resolverInterface(null)
                .resolverBootstrapNeighbor(null)
                .timerIntervalNs(TIMER_NS)
                .imageLivenessTimeoutNs(links.livenessNs())
                .publicationConnectionTimeoutNs(links.livenessNs())
                .streamSessionLimit(maxSessions)
                .termBufferSparseFile(config.driver().sparse())
                .counterValuesBufferLength(space.counterBytes())
                // Room is looked for before the start.
                .lowStorageWarningThreshold(0)
                .mtuLength(config.udp().longestMtu())
                .initialWindowLength(buffers.receiveWindow())
                .socketRcvbufLength(buffers.receiveBuffer())
                .socketSndbufLength(buffers.sendBuffer());
        int longestTerm = Math.max(links.termLength(), links.clientTermLength());
        WholeLogs.install(context, directory, reservations, log, config.driver().sparse() ? 0 : longestTerm);
        return context;
    }

    private IdleStrategy idle() {
        return switch (config.driver().idle()) {
            case BACKOFF -> new BackoffIdleStrategy();
            case YIELD -> YieldingIdleStrategy.INSTANCE;
            case SPIN -> BusySpinIdleStrategy.INSTANCE;
        };
    }
}
