package io.balsa;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.RaftListener;
import io.balsa.internal.runtime.ListenerThread;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ListenerThreadTest {
    @Test
    void aListenerThatFellBehindStillHearsWhyTheNodeStopped() {
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        CompletableFuture<String> heard = new CompletableFuture<>();
        RaftListener slow = new RaftListener() {
            @Override
            public void onLeader(int leaderId, long term) {
                release.join();
            }

            @Override
            public void onStopped(@Nullable Throwable cause) {
                heard.complete(String.valueOf(cause));
            }
        };
        ListenerThread events = new ListenerThread(slow, Thread.ofVirtual().factory(), 1);
        for (int term = 1; term <= 3; term++) {
            events.onLeader(1, term);
        }

        events.onStopped(new IllegalStateException("the disk is full"));
        events.end();
        release.complete(true);

        assertThat(heard.join()).endsWith("the disk is full");
    }
}
