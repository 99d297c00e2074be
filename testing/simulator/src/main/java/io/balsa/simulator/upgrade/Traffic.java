package io.balsa.simulator.upgrade;

import io.balsa.api.CommandStream;
import io.balsa.api.Outcome;
import io.balsa.internal.wire.Guards;
import io.balsa.simulator.CallPrinter;
import io.balsa.simulator.Operation;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.machine.Chance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.agrona.concurrent.UnsafeBuffer;

/** The calls of the clients in one {@link Rollout}, and the results that their workloads may use. */
final class Traffic {
    /** In the order of the calls. */
    final List<Operation> calls = new ArrayList<>();

    private final List<Operation> open = new ArrayList<>();
    /** In the order of their outcomes. */
    private final List<Operation> accepted = new ArrayList<>();

    private final List<Sender<?>> senders = new ArrayList<>();
    private final Chance chance;
    private final Duration timeout;
    private final CallPrinter printer;

    Traffic(Chance chance, Duration timeout, CallPrinter printer) {
        this.printer = printer;
        this.chance = chance;
        this.timeout = timeout;
    }

    /** The clients of another release join those of the earlier ones. */
    void add(Workload<?, ?> workload) {
        senders.add(new Sender<>(workload));
    }

    /** Submits a command of any release, and perhaps a query. */
    void send(SimClient client) {
        List<Operation> ended = open.stream()
                .filter(call -> !call.isOpen())
                .sorted(Comparator.comparingLong(Operation::endedNs))
                .toList();
        open.removeAll(ended);
        ended.stream().filter(this::isAccepted).forEach(accepted::add);
        senders.get(chance.below(senders.size())).send(client);
    }

    boolean isAccepted(Operation call) {
        if (!(call.outcome() instanceof Outcome.Applied applied)) {
            return false;
        }
        if (applied.isResultTooLong()) {
            return true;
        }
        byte[] result = applied.result();
        if (call.kind() == Operation.Kind.COMMAND) {
            return !Guards.isRejection(new UnsafeBuffer(result), 0, result.length);
        }
        // Only a typed state machine rejects queries.
        return !printer.hasTypes() || result.length == 0 || result[0] != CommandStream.REJECTED;
    }

    String print(Operation call) {
        return printer.call(call.kind() == Operation.Kind.COMMAND, call.payload(), call.outcome());
    }

    private final class Sender<R> implements Workload.Results<R> {
        private final Workload<?, R> workload;
        private final List<R> results = new ArrayList<>();
        private int decoded;

        Sender(Workload<?, R> workload) {
            this.workload = workload;
        }

        void send(SimClient client) {
            record(client.propose(workload.commands.next(chance.below(Integer.MAX_VALUE), this), timeout));
            if (workload.queries != null && chance.below(2) == 0) {
                record(client.query(workload.queries.next(chance.below(Integer.MAX_VALUE), this)));
            }
        }

        private void record(Operation call) {
            calls.add(call);
            open.add(call);
        }

        @Override
        public List<R> all() {
            while (decoded < accepted.size()) {
                decode(accepted.get(decoded++)).ifPresent(results::add);
            }
            return Collections.unmodifiableList(results);
        }

        private Optional<R> decode(Operation call) {
            try {
                return Optional.ofNullable(workload.decoder.apply(call.requireOutcome()));
            } catch (IllegalArgumentException | IllegalStateException tooNewOrTooLong) {
                return Optional.empty();
            }
        }

        @Override
        public <T extends R> Optional<T> any(Class<T> type) {
            List<T> fitting =
                    all().stream().filter(type::isInstance).map(type::cast).toList();
            return fitting.isEmpty() ? Optional.empty() : Optional.of(fitting.get(chance.below(fitting.size())));
        }
    }
}
