package io.balsa.internal.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimersTest {
    private final Timers timers = new Timers();

    /** In the order of the stored bytes. */
    private final List<Stored> model = new ArrayList<>();

    private record Stored(long id, long atMs, long number) {}

    @Test
    void snapshotsKeepTheirTimersWhileOthersAreScheduledCancelledAndFired() throws IOException {
        Random random = new Random(1);
        Map<Timers.Frozen, byte[]> snapshots = new LinkedHashMap<>();
        long number = 0;
        for (int step = 0; step < 10_000; step++) {
            long id = random.nextInt(1_000);
            long atMs = 1 + random.nextInt(100);
            int choice = random.nextInt(5);
            if (choice == 0) {
                assertThat(timers.cancel(id)).isEqualTo(model.removeIf(timer -> timer.id == id));
            } else if (choice == 1 && !model.isEmpty()) {
                assertThat(timers.takeFirst()).isEqualTo(model.removeFirst().id);
            } else {
                timers.schedule(id, atMs);
                model.removeIf(timer -> timer.id == id);
                model.add(countUntil(atMs), new Stored(id, atMs, ++number));
            }
            assertThat(timers.countUntil(atMs)).isEqualTo(countUntil(atMs));
            assertThat(timers.nextAtMs()).isEqualTo(atMsAfter(0));
            assertThat(timers.atMsAfter((int) id)).isEqualTo(atMsAfter((int) id));
            if (random.nextInt(100) == 0) {
                snapshots.put(timers.freeze(), bytesOfModel());
            }
        }
        for (Map.Entry<Timers.Frozen, byte[]> snapshot : snapshots.entrySet()) {
            assertThat(bytesOf(snapshot.getKey())).isEqualTo(snapshot.getValue());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 255, 256, 257, 100_000})
    void restoredTimersHaveTheSameBytesAndHash(int count) throws IOException {
        for (int id = 0; id < count; id++) {
            timers.schedule(id, 1 + id / 3);
        }
        timers.onClockStep(-7);
        byte[] bytes = bytesOf(timers.freeze());

        Timers restored = Objects.requireNonNull(Timers.read(new ByteArrayInputStream(bytes)));

        assertThat(restored.hash()).isEqualTo(timers.hash());
        assertThat(restored.setBackMs()).isEqualTo(-7);
        assertThat(bytesOf(restored.freeze())).hasSize(24 * count + 8).isEqualTo(bytes);
        assertThat(Timers.read(new ByteArrayInputStream(bytes, 0, bytes.length - 1)))
                .isNull();
    }

    private int countUntil(long timeMs) {
        return (int) model.stream().filter(timer -> timer.atMs <= timeMs).count();
    }

    private long atMsAfter(int others) {
        return others < model.size() ? model.get(others).atMs : Timers.NEVER;
    }

    private byte[] bytesOfModel() {
        ByteBuffer bytes = ByteBuffer.allocate(24 * model.size()).order(ByteOrder.LITTLE_ENDIAN);
        model.forEach(timer -> bytes.putLong(timer.id).putLong(timer.atMs).putLong(timer.number));
        return bytes.array();
    }

    static byte[] bytesOf(Timers.Frozen frozen) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        frozen.writeTo(out);
        assertThat((long) out.size()).isEqualTo(frozen.length());
        return out.toByteArray();
    }
}
