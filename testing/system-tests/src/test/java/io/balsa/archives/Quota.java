package io.balsa.archives;

import static java.util.Objects.requireNonNull;

import io.balsa.api.Command;
import io.balsa.api.Identity;
import io.balsa.typed.Protocol;
import io.balsa.typed.Table;
import io.balsa.typed.TablePage;
import io.balsa.typed.TypedStateMachine;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/** Meters what tenants use against their limits. A lease takes units for a time, and gives them back unless it is settled. */
final class Quota extends TypedStateMachine<Quota.Request, Quota.Question, Quota.Reply, Quota.State> {
    static final Protocol<Request, Question, Reply> PROTOCOL =
            Protocol.binary(Request.class, Question.class, Reply.class);

    enum Resource {
        CALLS,
        STORAGE
    }

    record Meter(int tenant, Resource resource) {}

    record Usage(long limit, long used) {}

    record Lease(Meter meter, long units, String holder) {}

    sealed interface Request {}
    /** Sets the limits of a range of tenants. Only for operators. */
    record Provision(int from, int to, long limit) implements Request {}

    record Consume(long receipt, Meter meter, long units) implements Request {
        Consume {
            if (units < 1) {
                throw new IllegalArgumentException("units must be positive");
            }
        }
    }

    record Acquire(Meter meter, long units, Duration time) implements Request {}

    record Settle(long lease) implements Request {}

    record Subscribe() implements Request {}

    sealed interface Question {}

    record Left(Meter meter) implements Question {}

    record ReadMeters(Optional<Meter> after) implements Question {}

    record SplitMeters(int ranges) implements Question {}

    record ReadLeases(Optional<Long> after) implements Question {}

    record ReadReceipts(Optional<Long> after) implements Question {}

    record Describe() implements Question {}

    sealed interface Reply {}

    record Count(long value) implements Reply {}

    record Exceeded(long left) implements Reply {}

    record Leased(long lease) implements Reply {}

    record MeterPage(TablePage<Meter, Usage> page) implements Reply {}

    record MeterKeys(List<Meter> keys) implements Reply {}

    record LeasePage(TablePage<Long, Lease> page) implements Reply {}

    record ReceiptPage(TablePage<Long, Integer> page) implements Reply {}

    record Summary(String meters, String leases, String receipts, String callers) implements Reply {}

    record MeterChanged(Meter meter, Usage usage) implements Reply {}

    record LeaseChanged(long id, Optional<Lease> lease) implements Reply {}

    /** A receipt counts how often its command was applied. */
    record State(
            Table<Meter, Usage> meters,
            Table<Long, Lease> leases,
            Table<Long, Integer> receipts,
            Table<String, Long> unitsByCaller) {}

    Quota() {
        super(PROTOCOL, State.class, new State(new Table<>(), new Table<>(), new Table<>(), new Table<>()));
    }

    @Override
    protected @Nullable String reasonToReject(Request request, Command entry) {
        if (!(entry.caller() instanceof Identity(String name, Identity.Role role))) {
            return "a certificate is needed";
        }
        return switch (request) {
            case Provision _ ->
                switch (role) {
                    case READ, WRITE -> "only an operator sets limits";
                    case OPERATE -> null;
                };
            case Consume(long _, Meter meter, long _) -> reasonToReject(meter);
            case Acquire(Meter meter, long _, Duration _) -> reasonToReject(meter);
            case Settle(long id) ->
                state.leases().get(id) instanceof Lease lease && lease.holder().equals(name) ? null : "not your lease";
            case Subscribe() -> null;
        };
    }

    private @Nullable String reasonToReject(Meter meter) {
        return state.meters().containsKey(meter) ? null : "no such tenant";
    }

    @Override
    protected Reply apply(Request request, Command entry) {
        return switch (request) {
            case Provision(int from, int to, long limit) -> {
                for (int tenant = from; tenant < to; tenant++) {
                    for (Resource resource : Resource.values()) {
                        Meter meter = new Meter(tenant, resource);
                        put(
                                meter,
                                new Usage(
                                        limit,
                                        state.meters().get(meter) instanceof Usage(long _, long used) ? used : 0));
                    }
                }
                yield new Count(state.meters().size());
            }
            case Consume(long _, Meter meter, long units) when units > left(meter) -> new Exceeded(left(meter));
            case Consume(long receipt, Meter meter, long units) -> {
                use(meter, units);
                state.receipts().merge(receipt, 1, Integer::sum);
                state.unitsByCaller().merge(requireNonNull(entry.caller()).name(), units, Long::sum);
                yield new Count(left(meter));
            }
            case Acquire(Meter meter, long units, Duration _) when units > left(meter) -> new Exceeded(left(meter));
            case Acquire(Meter meter, long units, Duration time) -> {
                Lease lease =
                        new Lease(meter, units, requireNonNull(entry.caller()).name());
                use(meter, units);
                state.leases().put(entry.index(), lease);
                effects().schedule(entry.index(), entry.clusterTimeMs() + time.toMillis());
                sendToAllSessions(new LeaseChanged(entry.index(), Optional.of(lease)));
                yield new Leased(entry.index());
            }
            case Settle(long id) -> {
                effects().cancel(id);
                yield new Count(left(end(id).meter()));
            }
            case Subscribe() -> new Count(entry.session());
        };
    }

    @Override
    public void onTimer(long id, long index, long clusterTimeMs) {
        Lease lease = end(id);
        use(lease.meter(), -lease.units());
    }

    @Override
    protected Reply query(Question question) {
        return switch (question) {
            case Left(Meter meter) -> new Count(left(meter));
            case ReadMeters(var after) -> new MeterPage(TablePage.of(state.meters(), after, 200));
            case SplitMeters(int ranges) -> new MeterKeys(TablePage.splitKeys(state.meters(), ranges));
            case ReadLeases(var after) -> new LeasePage(TablePage.of(state.leases(), after, 200));
            case ReadReceipts(var after) -> new ReceiptPage(TablePage.of(state.receipts(), after, 5_000));
            case Describe() ->
                new Summary(
                        describe(state.meters()),
                        describe(state.leases()),
                        describe(state.receipts()),
                        state.unitsByCaller().toString());
        };
    }

    private long left(Meter meter) {
        return state.meters().get(meter) instanceof Usage(long limit, long used) ? limit - used : 0;
    }

    private void use(Meter meter, long units) {
        Usage before = requireNonNull(state.meters().get(meter));
        put(meter, new Usage(before.limit(), before.used() + units));
    }

    private void put(Meter meter, Usage usage) {
        state.meters().put(meter, usage);
        sendToAllSessions(new MeterChanged(meter, usage));
    }

    private Lease end(long id) {
        sendToAllSessions(new LeaseChanged(id, Optional.empty()));
        return requireNonNull(state.leases().remove(id));
    }

    /** The size, and a checksum of all rows in their order. */
    static String describe(Table<?, ?> table) {
        CRC32 sum = new CRC32();
        table.forEach((key, row) -> sum.update((key + "=" + row + "\n").getBytes(StandardCharsets.UTF_8)));
        return table.size() + "/" + Long.toHexString(sum.getValue());
    }
}
