package io.balsa.simulator.check;

import io.balsa.simulator.machine.SimHistory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One instance of a judge for each history. The instance of a new history is told what its parent was told about the entries that they share, in the
 * same order. So a judge never has to forget anything.
 *
 * @hidden Internal, not part of the API.
 */
public final class PerHistory<T> {
    private final Map<SimHistory, Instance<T>> instances = new LinkedHashMap<>();

    private record Fact<T>(long index, Consumer<T> telling) {}

    private record Instance<T>(T judge, List<Fact<T>> facts) {
        void tell(Fact<T> fact) {
            facts.add(fact);
            fact.telling.accept(judge);
        }
    }

    /** Before the first recovery. */
    public PerHistory(HistoryRecords records, Function<HistoryRecord, T> maker) {
        begin(records.followed(), maker);
        records.onFork(history -> begin(history, maker));
    }

    private void begin(HistoryRecord history, Function<HistoryRecord, T> maker) {
        Instance<T> begun = new Instance<>(maker.apply(history), new ArrayList<>());
        instances.put(history.id, begun);
        if (history.parent != null) {
            instanceOf(history.parent.id).facts.stream()
                    .filter(fact -> fact.index <= history.sharedIndex)
                    .forEach(begun::tell);
        }
    }

    private Instance<T> instanceOf(SimHistory history) {
        return Objects.requireNonNull(instances.get(history));
    }

    /** No later history inherits what is told to it directly. */
    public T of(SimHistory history) {
        return instanceOf(history).judge;
    }

    public List<T> all() {
        return instances.values().stream().map(Instance::judge).toList();
    }

    /** Tells one history, and each later one that shares its entries up to that index. The fact must not refer to a reused buffer. */
    public void tell(SimHistory history, long index, Consumer<T> fact) {
        instanceOf(history).tell(new Fact<>(index, fact));
    }

    /** Tells every history, also the later ones. */
    public void tellAll(Consumer<T> fact) {
        instances.values().forEach(instance -> instance.tell(new Fact<>(0, fact)));
    }
}
