package io.balsa.benchmarks.peer;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.AgentRunner;

/**
 * A media driver that its owner's thread drives. Aeron's invoker mode runs the conductor, which visits every link, for each datagram that
 * it reads; with hundreds of links that is nearly all of its time. Here the sockets are drained, and the conductor runs at intervals.
 */
public final class PolledDriver implements Agent, AutoCloseable {
    private static final long MIN_CONDUCTOR_PAUSE_NS = 50_000;
    private static final long MAX_CONDUCTOR_PAUSE_NS = 1_000_000;

    /** Within those bounds the conductor pauses so many times as long as it ran. */
    private static final int CONDUCTOR_PAUSE_FACTOR = 20;

    private static final int MAX_RECEIVES = 256;

    /** After a longer datagram the receiver's window and the caches are better served by processing it first. */
    private static final int MAX_BYTES_PER_TURN = 16 * 1024;

    private final Map<String, Agent> agents = new HashMap<>();
    private final MediaDriver driver;
    private final AgentInvoker conductor;
    private final AgentInvoker sender;
    private final AgentInvoker receiver;
    private long conductorDueNs = System.nanoTime();

    /** Launches a driver as if each agent had a thread, but starts none of the threads. */
    public PolledDriver(MediaDriver.Context context) {
        driver = MediaDriver.launch(context.threadingMode(ThreadingMode.DEDICATED)
                .asyncExecutorEnabled(false)
                .conductorThreadFactory(runner -> keep("conductor", runner))
                .senderThreadFactory(runner -> keep("sender", runner))
                .receiverThreadFactory(runner -> keep("receiver", runner)));
        conductor = start("conductor");
        sender = start("sender");
        receiver = start("receiver");
    }

    private Thread keep(String role, Runnable runner) {
        agents.put(role, ((AgentRunner) runner).agent());
        return new Thread(runner) {
            @Override
            public void start() {
                // doWork() runs the agent.
            }
        };
    }

    private AgentInvoker start(String role) {
        AgentInvoker invoker =
                new AgentInvoker(Throwable::printStackTrace, null, Objects.requireNonNull(agents.get(role)));
        invoker.start();
        return invoker;
    }

    /** Where clients find the driver. */
    public String directory() {
        return driver.aeronDirectoryName();
    }

    /** Sends what was published. @return the amount of work done */
    public int send() {
        return sender.invoke();
    }

    @Override
    public int doWork() {
        return send() + receive();
    }

    /** Reads datagrams, and runs the conductor if it is due. @return the amount of work done, the conductor's aside */
    public int receive() {
        int received = 0;
        for (int i = 0; i < MAX_RECEIVES && received < MAX_BYTES_PER_TURN; i++) {
            int bytes = receiver.invoke();
            if (bytes == 0) {
                break;
            }
            received += bytes;
        }
        long nowNs = System.nanoTime();
        if (nowNs - conductorDueNs >= 0) {
            conductor.invoke();
            long tookNs = System.nanoTime() - nowNs;
            conductorDueNs = nowNs
                    + tookNs
                    + Math.clamp(CONDUCTOR_PAUSE_FACTOR * tookNs, MIN_CONDUCTOR_PAUSE_NS, MAX_CONDUCTOR_PAUSE_NS);
        }
        return received;
    }

    @Override
    public String roleName() {
        return "driver";
    }

    @Override
    public void close() {
        driver.close();
    }
}
