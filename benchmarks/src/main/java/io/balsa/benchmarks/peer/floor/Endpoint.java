package io.balsa.benchmarks.peer.floor;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.balsa.benchmarks.peer.ClientDriver;
import io.balsa.benchmarks.peer.Network;
import io.balsa.benchmarks.peer.PolledDriver;
import io.balsa.benchmarks.peer.Waiting;
import java.nio.file.Path;
import java.util.Objects;
import org.agrona.CloseHelper;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.NoOpLock;
import org.jspecify.annotations.Nullable;

/** The Aeron client of a node or of clients, usually with a media driver that the same thread drives. One thread at a time. */
final class Endpoint implements AutoCloseable {
    static final int MTU = 32 * 1024;
    static final int TERM_LENGTH = 1 << 20;

    private static final int WINDOW = 2 << 20;
    private static final int SOCKET_BUFFER = 4 << 20;
    private static final int STREAM = 1;
    private static final int TURNS_PER_CONDUCTOR_TURN = 64;

    private final @Nullable PolledDriver driver;
    private final Aeron aeron;
    private int turns;

    private Endpoint(@Nullable PolledDriver driver, Aeron aeron) {
        this.driver = driver;
        this.aeron = aeron;
    }

    /** With a driver of its own in that directory. */
    static Endpoint launch(Path directory, Network network) {
        PolledDriver driver = new PolledDriver(new MediaDriver.Context()
                .aeronDirectoryName(directory.toString())
                .mtuLength(network.aeronMtu(MTU))
                .initialWindowLength(WINDOW)
                .socketRcvbufLength(SOCKET_BUFFER)
                .socketSndbufLength(SOCKET_BUFFER));
        AgentInvoker invoker = new AgentInvoker(Throwable::printStackTrace, null, driver);
        invoker.start();
        try {
            return new Endpoint(
                    driver,
                    Aeron.connect(new Aeron.Context()
                            .aeronDirectoryName(driver.directory())
                            .useConductorAgentInvoker(true)
                            .clientLock(NoOpLock.INSTANCE)
                            .driverAgentInvoker(invoker)));
        } catch (RuntimeException e) {
            driver.close();
            throw e;
        }
    }

    /** Over a driver that has its own thread. */
    static Endpoint over(ClientDriver shared) {
        return new Endpoint(null, shared.connect());
    }

    /** Sends and receives datagrams. @return the amount of work done */
    int work() {
        int work = driver == null ? 0 : driver.doWork();
        return ++turns % TURNS_PER_CONDUCTOR_TURN == 0
                ? work + aeron.conductorAgentInvoker().invoke()
                : work;
    }

    /** Sends what was published. */
    void flush() {
        if (driver != null) {
            driver.send();
        }
    }

    /** Listens at a free port of the loopback interface. */
    Subscription subscribe() {
        return subscribe("127.0.0.1:0");
    }

    Subscription subscribe(String address) {
        Subscription subscription = aeron.addSubscription("aeron:udp?endpoint=" + address, STREAM);
        Waiting.until("a free port", () -> {
            work();
            return subscription.resolvedEndpoint() != null;
        });
        return subscription;
    }

    /** The {@code host:port} of a subscription that {@link #subscribe} returned. */
    static String address(Subscription subscription) {
        return Objects.requireNonNull(subscription.resolvedEndpoint());
    }

    ExclusivePublication publish(String address, int termLength) {
        return aeron.addExclusivePublication("aeron:udp?endpoint=" + address + "|term-length=" + termLength, STREAM);
    }

    @Override
    public void close() {
        CloseHelper.closeAll(aeron, driver);
    }
}
