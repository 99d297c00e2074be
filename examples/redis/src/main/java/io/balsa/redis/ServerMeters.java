package io.balsa.redis;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/** What the server counts, for monitoring. Any thread. */
final class ServerMeters implements MeterBinder {
    private final Node node;

    ServerMeters(Node node) {
        this.node = node;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        count(registry, "balsa.redis.commands", "Commands of Redis clients.", it -> it.commands.sum());
        count(registry, "balsa.redis.connections", "Redis clients accepted.", it -> it.connections.get());
        count(
                registry,
                "balsa.redis.connections.refused",
                "Redis clients refused because there were too many.",
                it -> it.refusedConnections.get());
        count(
                registry,
                "balsa.redis.protocol.errors",
                "Requests that are not of the protocol.",
                it -> it.protocolErrors.get());
        gauge(
                registry,
                "balsa.redis.clients",
                "",
                "Redis clients connected.",
                it -> it.clients().count());
        gauge(
                registry,
                "balsa.redis.keys",
                "",
                "Keys in the store.",
                it -> it.keyspace().get().keys());
        gauge(
                registry,
                "balsa.redis.memory.used",
                "bytes",
                "What keys and values take.",
                it -> it.room().usedBytes());
        gauge(
                registry,
                "balsa.redis.memory.limit",
                "bytes",
                "What keys and values may take.",
                it -> it.room().room());
        bindAccess(registry);
    }

    private void bindAccess(MeterRegistry registry) {
        gauge(
                registry,
                "balsa.redis.clients.plain.text",
                "",
                "Redis clients connected without TLS.",
                it -> it.clients().plainText());
        for (AccessFailures.Kind kind : AccessFailures.Kind.values()) {
            FunctionCounter.builder(
                            "balsa.redis.access.failures",
                            node,
                            it -> it.access().failures().count(kind))
                    .tag("cause", kind.name().toLowerCase(Locale.ROOT))
                    .description(
                            "Redis clients refused for their TLS, their password, or a limit before authentication.")
                    .register(registry);
        }
    }

    private void count(MeterRegistry registry, String name, String help, ToDoubleFunction<Statistics> number) {
        FunctionCounter.builder(name, node.statistics(), number)
                .description(help)
                .register(registry);
    }

    private void gauge(MeterRegistry registry, String name, String unit, String help, ToDoubleFunction<Node> number) {
        Gauge.builder(name, node, number)
                .baseUnit(unit.isEmpty() ? null : unit)
                .description(help)
                .register(registry);
    }
}
