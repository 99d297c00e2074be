package io.balsa.benchmarks.peer;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.balsa.benchmarks.machine.Directories;
import java.io.IOException;
import java.nio.file.Path;
import org.agrona.concurrent.NoOpLock;
import org.agrona.concurrent.YieldingIdleStrategy;
import org.jspecify.annotations.Nullable;

/**
 * The media driver that many clients share, as they would on one machine. It is the same for every peer. A driver for each client would
 * make the clients the bottleneck, and take gigabytes. The clients' thread drives it, except while clients connect or close: they block then, and it has a thread of its own.
 */
public final class ClientDriver implements AutoCloseable {

    /** Of each direction of a client's link, in bytes: Balsa's default. */
    public static final int TERM_LENGTH = 256 * 1024;

    private static final int MAX_SENDS = 256;
    private static final int MTU = 32 * 1024;
    private static final int SOCKET_BUFFER = 2 << 20;

    private final Path directory;
    private final PolledDriver driver;
    private @Nullable Thread thread;
    private volatile boolean isThreaded;

    private ClientDriver(Path directory, Network network) {
        this.directory = directory;
        this.driver = new PolledDriver(new MediaDriver.Context()
                .aeronDirectoryName(directory.resolve("driver").toString())
                .mtuLength(network.aeronMtu(MTU))
                .socketRcvbufLength(SOCKET_BUFFER)
                .socketSndbufLength(SOCKET_BUFFER));
    }

    /** Starts the driver on a thread of its own. */
    static ClientDriver start(Spec spec) throws IOException {
        ClientDriver started = new ClientDriver(Directories.forDrivers(spec.directory()), spec.network());
        started.startThread();
        return started;
    }

    /** Does nothing if it has one already. */
    void startThread() {
        if (thread == null) {
            isThreaded = true;
            thread =
                    Thread.ofPlatform().daemon().name("benchmark-client-driver").start(this::run);
        }
    }

    private void run() {
        while (isThreaded) {
            YieldingIdleStrategy.INSTANCE.idle(work());
        }
    }

    /** From now on the caller must {@link #poll}. */
    void stopThread() throws InterruptedException {
        if (thread != null) {
            isThreaded = false;
            thread.join();
            thread = null;
        }
    }

    /** Sends and receives, unless its thread does. @return whether something may have arrived */
    boolean poll() {
        return thread != null || work() > 0;
    }

    private int work() {
        // The status messages of all links come to one socket, from which each call reads one.
        int sends = 0;
        while (driver.send() > 0 && sends < MAX_SENDS) {
            sends++;
        }
        return driver.receive();
    }

    /** Where clients find the driver. */
    public String directory() {
        return driver.directory();
    }

    /** Connects an Aeron client for one thread, which must invoke its conductor. */
    public Aeron connect() {
        return Aeron.connect(new Aeron.Context()
                .aeronDirectoryName(directory())
                .useConductorAgentInvoker(true)
                .awaitingIdleStrategy(YieldingIdleStrategy.INSTANCE)
                .clientLock(NoOpLock.INSTANCE));
    }

    @Override
    public void close() throws IOException, InterruptedException {
        stopThread();
        driver.close();
        Directories.delete(directory);
    }
}
