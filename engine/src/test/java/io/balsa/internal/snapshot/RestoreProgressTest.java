package io.balsa.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RestoreProgressTest {
    private final RestoreProgress progress = new RestoreProgress();

    @Test
    void aReadThatHangsCountsOnceAndTheWorkAfterItAlways() throws IOException {
        List<Boolean> duringRead = new ArrayList<>();
        InputStream disk = new InputStream() {
            @Override
            public int read() {
                throw new UnsupportedOperationException();
            }

            @Override
            public int read(byte[] bytes, int offset, int count) {
                duringRead.addAll(List.of(progress.take(), progress.take(), progress.take()));
                return count;
            }
        };

        assertThat(progress.watch(new StateOnly(disk)).state().read(new byte[8]))
                .isEqualTo(8);

        assertThat(duringRead).containsExactly(true, false, false);
        assertThat(List.of(progress.take(), progress.take())).containsOnly(true);
    }

    private record StateOnly(InputStream state) implements SnapshotStore.Content {
        @Override
        public byte[] sessions() {
            return new byte[0];
        }

        @Override
        public byte[] timers() {
            return new byte[0];
        }

        @Override
        public void close() {}
    }
}
