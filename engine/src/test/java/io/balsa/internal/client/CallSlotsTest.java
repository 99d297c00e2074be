package io.balsa.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CallSlotsTest {
    @Test
    void slotsAreMadeAsTheyAreNeededUpToTheLimit() {
        CallSlots slots = new CallSlots(600, 0);
        assertThat(slots.made()).isEqualTo(256);
        Set<Integer> ids = new HashSet<>();
        for (int i = 0; i < 600; i++) {
            Call call = slots.take();
            assertThat(call).isNotNull();
            assertThat(ids.add(call.id)).isTrue();
            assertThat(slots.get(call.id)).isSameAs(call);
        }

        assertThat(slots.take()).isNull();
        slots.release(slots.get(5));
        assertThat(slots.take()).isSameAs(slots.get(5));
        assertThat(slots.made()).isEqualTo(600 + CallSlots.RESERVED);
    }

    @Test
    void slotsAreTakenInOrderHoweverTheyCameBack() {
        CallSlots slots = new CallSlots(1000, 0);
        List<Call> taken =
                new ArrayList<>(Stream.generate(slots::take).limit(1000).toList());
        Collections.shuffle(taken, new Random(1));
        taken.forEach(slots::release);

        List<Integer> ids = new ArrayList<>();
        for (Call call = slots.take(); call != null; call = slots.take()) {
            ids.add(call.id);
        }

        Collections.rotate(ids, -ids.indexOf(CallSlots.RESERVED));
        assertThat(ids).hasSize(1000).doesNotHaveDuplicates().isSorted();
    }

    @Test
    void callersThatKeepTheLimitAreNeverRefused() {
        int threads = 4;
        int each = 100;
        CallSlots slots = new CallSlots(threads * each, 0);

        IntStream.range(0, threads).parallel().forEach(seed -> {
            Random random = new Random(seed);
            Call[] held = Stream.generate(slots::take).limit(each).toArray(Call[]::new);
            for (int i = 0; i < 100_000; i++) {
                int at = random.nextInt(each);
                slots.release(held[at]);
                held[at] = Objects.requireNonNull(slots.take(), "a free slot");
            }
        });

        assertThat(slots.take()).isNull();
    }

    @Test
    void callsOfTheEngineFindASlotWhenCallersHaveAllOfTheirs() {
        CallSlots slots = new CallSlots(1, 0);
        assertThat(slots.take()).isNotNull();
        assertThat(slots.take()).isNull();
        Call own = slots.takeReserved();
        assertThat(own).isNotNull();
        slots.release(own);
        assertThat(slots.take()).as("stays reserved").isNull();
        for (int i = 0; i < CallSlots.RESERVED; i++) {
            assertThat(slots.takeReserved()).isNotNull();
        }
        assertThat(slots.takeReserved()).isNull();
    }

    @Test
    void noSlotIsHeldByTwoThreads() throws Exception {
        CallSlots slots = new CallSlots(64, 0);
        AtomicIntegerArray holders = new AtomicIntegerArray(64 + CallSlots.RESERVED);
        AtomicIntegerArray failures = new AtomicIntegerArray(1);
        try (var threads = Executors.newFixedThreadPool(4)) {
            for (int t = 0; t < 4; t++) {
                threads.submit(() -> {
                    for (int i = 0; i < 200_000; i++) {
                        Call call = slots.take();
                        if (call != null) {
                            if (holders.incrementAndGet(call.id) != 1) {
                                failures.incrementAndGet(0);
                            }
                            holders.decrementAndGet(call.id);
                            slots.release(call);
                        }
                    }
                });
            }
        }
        assertThat(failures.get(0)).isZero();
    }
}
