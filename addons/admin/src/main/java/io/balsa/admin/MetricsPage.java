package io.balsa.admin;

import io.balsa.metrics.NodeMetrics;
import io.balsa.micrometer.BalsaMetrics;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The numbers of node or host, server and JVM in the text format of Prometheus. Made when it is asked for first: a node that nobody measures pays
 * nothing. Any thread.
 */
final class MetricsPage implements AutoCloseable {
    /** Names that Prometheus's own check objects to; others tell the same. */
    private static final Set<String> UNCONVENTIONAL = Set.of("process.cpu.time", "system.cpu.count");

    private final BalsaMetrics engine;
    private final MeterBinder server;
    private final HistogramCollector histograms = new HistogramCollector();
    private final JvmGcMetrics collector = new JvmGcMetrics();
    private final ReentrantLock lock = new ReentrantLock();
    private @Nullable PrometheusMeterRegistry registry;
    private BalsaMetrics.@Nullable Bound bound;

    MetricsPage(Supplier<NodeMetrics> source, MeterBinder server) {
        this.engine = new BalsaMetrics(() -> {
            NodeMetrics all = source.get();
            histograms.show(all.durations());
            return new NodeMetrics(all.values(), List.of());
        });
        this.server = server;
    }

    String text() {
        lock.lock();
        try {
            PrometheusMeterRegistry present = registry;
            BalsaMetrics.Bound numbers = bound;
            if (present == null || numbers == null) {
                present = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
                present.config().meterFilter(MeterFilter.deny(id -> UNCONVENTIONAL.contains(id.getName())));
                numbers = engine.bind(present);
                present.getPrometheusRegistry().register(histograms);
                bindOthers(present);
                registry = present;
                bound = numbers;
            } else {
                numbers.update();
            }
            return present.scrape();
        } finally {
            lock.unlock();
        }
    }

    private void bindOthers(PrometheusMeterRegistry present) {
        List<MeterBinder> others = List.of(
                server,
                collector,
                new JvmMemoryMetrics(),
                new JvmThreadMetrics(),
                new ClassLoaderMetrics(),
                new ProcessorMetrics(),
                new FileDescriptorMetrics(),
                new UptimeMetrics());
        others.forEach(binder -> binder.bindTo(present));
    }

    @Override
    public void close() {
        collector.close();
    }
}
