package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.balsa.api.StateSnapshot;
import io.balsa.typed.Scripted.Format;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class StateSnapshotsTest {
    record Account(long[] balance) {}

    record Bank(SortedMap<Long, Account> accounts) {}

    record Cache(SequencedMap<Long, Long> entries) {}

    record RebuiltCache(SequencedMap<Long, Long> entries) {
        RebuiltCache {
            Lru bounded = new Lru();
            bounded.putAll(entries);
            entries = bounded;
        }
    }

    record Queues(Deque<Long> waiting, SequencedSet<Long> seen) {}

    record Ranking(List<Long> scores) {
        Ranking {
            if (scores.contains(-1L)) {
                throw new IllegalArgumentException("a negative score");
            }
            scores = new ArrayList<>(scores.stream().sorted().toList());
        }
    }

    record Memo(long value, @JsonIgnore long lookups) {}

    static final class Lru extends LinkedHashMap<Long, Long> {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, Long> eldest) {
            return size() > 2;
        }
    }

    @ParameterizedTest
    @EnumSource
    void aCopyThatSharesMutablePartsIsNotUsed(Format format) throws IOException {
        List<UnaryOperator<Bank>> copiers = List.of(
                bank -> bank,
                bank -> new Bank(bank.accounts()),
                bank -> new Bank(new TreeMap<>(bank.accounts())),
                bank -> new Bank(bank.accounts().tailMap(0L)),
                bank -> new Bank(Collections.unmodifiableSortedMap(bank.accounts())));
        for (UnaryOperator<Bank> copier : copiers) {
            Account account = new Account(new long[] {100});
            Scripted<Bank> machine = new Scripted<>(format, Bank.class, new Bank(new TreeMap<>(Map.of(1L, account))))
                    .copying(copier::apply);

            StateSnapshot snapshot = machine.snapshot();
            account.balance()[0] -= 30;
            machine.state.accounts().put(2L, new Account(new long[] {30}));

            assertThat(restore(machine, snapshot).accounts().values())
                    .map(each -> each.balance()[0])
                    .containsExactly(100L);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aCopyThatDiffersFromTheStateFailsOneSnapshotAndIsNotUsedAgain(Format format) throws IOException {
        Scripted<long[]> machine = new Scripted<>(format, long[].class, new long[] {7}).copying(_ -> new long[1]);

        assertThatIOException()
                .isThrownBy(() -> written(machine.snapshot()))
                .withMessageContaining("copyForSnapshot()");

        assertThat(restore(machine, machine.snapshot())).containsExactly(7);
    }

    @ParameterizedTest
    @EnumSource
    void aCollectionThatWouldComeBackDifferentIsRefused(Format format) {
        Cache plain = new Cache(new LinkedHashMap<>());
        assertRefused(format, plain, new Cache(new TreeMap<>()), "Cache.entries", "TreeMap");
        assertRefused(format, plain, new Cache(new Lru()), "Cache.entries", "Lru");
        assertRefused(format, plain, new Cache(new LinkedHashMap<>(4, 1, true)), "access order");
        assertRefused(format, plain, new Cache(plain.entries().reversed()), "Reversed");
        Bank bank = new Bank(new TreeMap<>());
        assertRefused(format, bank, new Bank(bank.accounts().headMap(5L)), "SubMap");
        Queues queues = new Queues(new ArrayDeque<>(), new LinkedHashSet<>());
        assertRefused(format, queues, new Queues(new LinkedBlockingDeque<>(3), queues.seen()), "Queues.waiting");
        assertRefused(format, queues, new Queues(queues.waiting(), new TreeSet<>()), "Queues.seen");
    }

    @ParameterizedTest
    @EnumSource
    @SuppressWarnings("JdkObsolete")
    void aCollectionThatComesBackWithTheSameBehaviourIsAccepted(Format format) throws IOException {
        var cache = new Scripted<>(format, RebuiltCache.class, new RebuiltCache(new TreeMap<>(Map.of(1L, 2L))));
        Queues queues =
                new Queues(new LinkedList<>(List.of(1L)), Collections.unmodifiableSequencedSet(new LinkedHashSet<>()));
        var queued = new Scripted<>(format, Queues.class, queues);

        assertThat(restore(cache, cache.snapshot()).entries())
                .isInstanceOf(Lru.class)
                .containsEntry(1L, 2L);
        assertThat(restore(queued, queued.snapshot()).waiting()).containsExactly(1L);
    }

    @ParameterizedTest
    @EnumSource
    void aStateThatItsConstructorRejectsOrChangesFailsTheSnapshot(Format format) {
        var machine = new Scripted<>(format, Ranking.class, new Ranking(List.of(5L)));

        machine.state.scores().add(3L);
        assertThatIOException().isThrownBy(() -> written(machine.snapshot())).withMessageContaining("different state");
        machine.state.scores().add(-1L);
        assertThatIOException().isThrownBy(() -> written(machine.snapshot())).withMessageContaining("a negative score");
    }

    @Test
    void aComponentThatJacksonIgnoresIsNoPartOfTheState() throws IOException {
        var machine = new Scripted<>(Format.JSON, Memo.class, new Memo(1, 2));

        assertThat(restore(machine, machine.snapshot())).isEqualTo(new Memo(1, 0));
    }

    @SuppressWarnings("unchecked")
    private static <S> void assertRefused(Format format, S good, S bad, String... words) {
        Class<S> type = (Class<S>) good.getClass();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Scripted<>(format, type, bad))
                .withMessageContainingAll(words);
        Scripted<S> machine = new Scripted<>(format, type, good);
        machine.state = bad;
        assertThatIOException().isThrownBy(() -> written(machine.snapshot())).withMessageContainingAll(words);
    }

    private static <S> S restore(Scripted<S> machine, StateSnapshot snapshot) throws IOException {
        machine.restore(new ByteArrayInputStream(written(snapshot))).run();
        return machine.state;
    }

    /** Writes and verifies a snapshot, as a node does. */
    static byte[] written(StateSnapshot snapshot) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        snapshot.writeTo(bytes);
        StateSnapshot.Verifier verifier = snapshot.verifier();
        if (verifier != null) {
            verifier.verify(new ByteArrayInputStream(bytes.toByteArray()));
        }
        return bytes.toByteArray();
    }
}
