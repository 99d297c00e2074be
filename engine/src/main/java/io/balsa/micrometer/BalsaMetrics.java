package io.balsa.micrometer;

import io.balsa.RaftHost;
import io.balsa.RaftNode;
import io.balsa.metrics.Durations;
import io.balsa.metrics.Metric;
import io.balsa.metrics.NodeMetrics;
import io.balsa.spi.HelperThreads;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramIterationValue;
import org.jspecify.annotations.Nullable;

/**
 * Exports every metric of a node as a Micrometer meter: {@code new BalsaMetrics(node).bindTo(registry)}.
 *
 * <p>A virtual thread polls the node every second, until the node stops or this is closed. Counters cover the time since the node started,
 * and timers the time since they were bound.
 */
public final class BalsaMetrics implements MeterBinder, AutoCloseable {
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(1);
    /** For each timer and update. Far more than the commands that are timed, or the syncs, between two polls of {@link #bindTo}. */
    private static final long MOST_SAMPLES = 100_000;

    /**
     * From a fast disk to a lost leader.
     *
     * @hidden Internal, not part of the API.
     */
    public static final List<Duration> BUCKETS = LongStream.of(
                    50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000, 25_000, 50_000, 100_000, 250_000, 500_000,
                    1_000_000, 2_500_000, 5_000_000)
            .mapToObj(micros -> Duration.ofNanos(micros * 1_000))
            .toList();

    private final Supplier<NodeMetrics> source;
    private final BooleanSupplier isStopped;
    private final Tags tags;
    /** A host has too many groups to give each a platform thread, which keeps polling while the JDK's scheduler is busy. */
    private final boolean isGroup;

    private volatile boolean isClosed;

    /** Meters without further tags, for a process that runs one node. */
    public BalsaMetrics(RaftNode node) {
        this(node, Tags.empty());
    }

    /** @param tags of every meter, for example the name of the cluster where a process runs several nodes */
    public BalsaMetrics(RaftNode node, Tags tags) {
        this.source = node::metrics;
        this.isStopped = node::isStopped;
        this.isGroup = node.config() == null;
        this.tags = tags;
    }

    /**
     * The meters of a host, whose number does not depend on that of its groups.
     */
    public BalsaMetrics(RaftHost host) {
        this(host, Tags.empty());
    }

    /**
     * The meters of a host, each with these tags.
     */
    public BalsaMetrics(RaftHost host, Tags tags) {
        this.source = host::metrics;
        this.isStopped = host::isStopped;
        this.isGroup = false;
        this.tags = tags;
    }

    /**
     * The meters of any source.
     *
     * @hidden Internal, not part of the API.
     */
    public BalsaMetrics(Supplier<NodeMetrics> source) {
        this.source = source;
        this.isStopped = () -> false;
        this.isGroup = false;
        this.tags = Tags.empty();
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Bound bound = bind(registry);
        Runnable poller = HelperThreads.restarting(() -> {
            while (!isClosed && !isStopped.getAsBoolean()) {
                LockSupport.parkNanos(PAUSE_NS);
                bound.update();
            }
        });
        if (isGroup) {
            Thread.ofVirtual().name("balsa-metrics").start(poller);
        } else {
            HelperThreads.create("balsa-metrics", poller).start();
        }
    }

    /** As {@link #bindTo}, but without polling: the caller refreshes the meters with {@link Bound#update}. */
    public Bound bind(MeterRegistry registry) {
        Bound bound = new Bound(registry);
        bound.update();
        return bound;
    }

    /** Stops polling. The meters keep their last values. */
    @Override
    public void close() {
        isClosed = true;
    }

    /** The meters of one registry. Any thread. */
    public final class Bound {
        private final MeterRegistry registry;
        private final Map<Meter.Id, Shown> meters = new HashMap<>();
        private final Map<Timer, Histogram> counted = new HashMap<>();
        private final ReentrantLock lock = new ReentrantLock();
        private long round;

        private Bound(MeterRegistry registry) {
            this.registry = registry;
        }

        /**
         * Refreshes the meters from the node. A timer takes its samples one by one, so beyond 100,000 since the last update it gets only so
         * many, with the same distribution. Its count and total are then too low.
         */
        public void update() {
            NodeMetrics present = source.get();
            lock.lock();
            try {
                round++;
                present.values().forEach(this::show);
                present.durations().forEach(this::show);
                forgetOthers();
            } finally {
                lock.unlock();
            }
        }

        private void show(Metric metric) {
            Tags all = tagsOf(metric.tags());
            String unit = metric.unit().isEmpty() ? null : metric.unit();
            Meter.Id id = new Meter.Id(metric.name(), all, unit, metric.help(), Meter.Type.OTHER);
            Reading reading = meters.computeIfAbsent(id, unused -> register(metric, all, unit))
                    .reading();
            reading.value = metric.value();
            reading.round = round;
        }

        private Shown register(Metric metric, Tags all, @Nullable String unit) {
            Reading reading = new Reading();
            reading.value = metric.value();
            Meter meter = metric.kind() == Metric.Kind.COUNTER
                    ? FunctionCounter.builder(metric.name(), reading, read -> read.value)
                            .tags(all)
                            .baseUnit(unit)
                            .description(metric.help())
                            .register(registry)
                    : Gauge.builder(metric.name(), reading, read -> read.value)
                            .tags(all)
                            .baseUnit(unit)
                            .description(metric.help())
                            .register(registry);
            return new Shown(meter, reading);
        }

        /** What the node does not know any more, for example of members while it does not lead. */
        private void forgetOthers() {
            for (Iterator<Shown> all = meters.values().iterator(); all.hasNext(); ) {
                Shown shown = all.next();
                if (shown.reading().round != round) {
                    registry.remove(shown.meter());
                    all.remove();
                }
            }
        }

        private void show(Durations durations) {
            Timer timer = Timer.builder(durations.name())
                    .tags(tagsOf(durations.tags()))
                    .description(durations.help())
                    .serviceLevelObjectives(BUCKETS.toArray(Duration[]::new))
                    .register(registry);
            Histogram before = counted.put(timer, durations.histogram());
            if (before == null) {
                return;
            }
            Histogram since = durations.histogram().copy();
            since.subtract(before);
            double share = Math.min(1, (double) MOST_SAMPLES / since.getTotalCount());
            long left = (long) Math.ceil(share * since.getTotalCount());
            for (HistogramIterationValue step : since.recordedValues()) {
                // Rounded up from the longest times on, so that the maximum stays.
                long longer = (long) Math.ceil(share * (since.getTotalCount() - step.getTotalCountToThisValue()));
                for (; left > longer; left--) {
                    timer.record(step.getValueIteratedTo(), TimeUnit.NANOSECONDS);
                }
            }
        }

        private Tags tagsOf(Map<String, String> own) {
            Tags all = tags;
            for (Map.Entry<String, String> tag : own.entrySet()) {
                all = all.and(tag.getKey(), tag.getValue());
            }
            return all;
        }
    }

    /** A meter refers only weakly to what it reads: this keeps it. */
    private record Shown(Meter meter, Reading reading) {}

    private static final class Reading {
        private volatile double value;
        private long round;
    }
}
