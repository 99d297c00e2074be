package io.balsa.benchmarks.load;

import io.balsa.benchmarks.peer.Cluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Runs loads until a system is as fast as it is in service. Systems differ in how long that takes. */
public final class WarmUp {
    /** The name of a value that is 1 for a run whose warm-up did not come to an end. */
    public static final String STILL_COMPILING = "still compiling";

    private static final long SECOND_NS = 1_000_000_000;

    /** Paces take turns this often, so that the compilers see the branches of all before they optimize. */
    private static final long SLICE_NS = SECOND_NS / 8;

    private WarmUp() {}

    /**
     * Goes on until the rate has stopped rising, and the compilers of this JVM and of the nodes are idle.
     *
     * @return false if the {@linkplain Plateau#isOverdue time was up} before that
     */
    public static boolean run(Cluster cluster, LoadClient client, List<Pace> paces, int warmupS)
            throws IOException, InterruptedException {
        return run(cluster, client, paces, warmupS, Duration.ofNanos(Long.MAX_VALUE));
    }

    /** The same, but no further second of load begins after {@code limit}, however long its answers took. */
    public static boolean run(Cluster cluster, LoadClient client, List<Pace> paces, int warmupS, Duration limit)
            throws IOException, InterruptedException {
        long beganNs = System.nanoTime();
        Compilation compilation = new Compilation(cluster);
        Plateau plateau = new Plateau(warmupS);
        while (!plateau.isOverdue() && System.nanoTime() - beganNs < limit.toNanos()) {
            plateau.add(runForASecond(client, paces));
            if (!compilation.isBusy() && plateau.isReached()) {
                return true;
            }
        }
        return false;
    }

    /** @return the mean rate of the paces */
    private static double runForASecond(LoadClient client, List<Pace> paces) throws IOException, InterruptedException {
        long sliceNs = paces.size() == 1 ? SECOND_NS : SLICE_NS;
        long beganNs = System.nanoTime();
        double rates = 0;
        int slices = 0;
        do {
            for (Pace pace : paces) {
                rates += client.run(pace, sliceNs).throughput();
                slices++;
            }
        } while (System.nanoTime() - beganNs < SECOND_NS - sliceNs / 2);
        return rates / slices;
    }
}
