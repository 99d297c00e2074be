package io.balsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.runtime.RingNetwork;
import io.balsa.testing.MemoryJournal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The log has the index and the stack of a call to the state machine that never returns. */
@Timeout(120)
class EndlessCallTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final byte[] ENDLESS = {1};
    private static final byte[] TIMER = {2};

    private final CapturedLog log = new CapturedLog("io.balsa");
    private final List<AutoCloseable> started = new ArrayList<>();
    private final CompletableFuture<String> position = new CompletableFuture<>();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();

    private final class Endless implements StateMachine {
        private final boolean parks;
        private @Nullable Effects effects;

        Endless(boolean parks) {
            this.parks = parks;
        }

        @Override
        public void attach(Effects attached) {
            effects = attached;
        }

        @Override
        public void apply(Command command, ResultWriter result) {
            if (command.buffer().getByte(command.offset()) == TIMER[0]) {
                Objects.requireNonNull(effects).schedule(1, command.clusterTimeMs() + 1);
            } else {
                hang("at index " + command.index());
            }
        }

        @Override
        public void onTimer(long timer, long index, long clusterTimeMs) {
            hang("at index " + index);
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            hang("after index");
        }

        private void hang(String where) {
            position.complete(where);
            while (!released.isDone()) {
                if (parks) {
                    released.join();
                }
            }
        }
    }

    @AfterEach
    void close() {
        released.complete(true);
        CloseHelper.closeAll(started);
        log.close();
    }

    private RaftNode start(String kind, boolean parks) {
        BalsaConfig config =
                new ThreadedCluster("balsa.limits { submit-timeout = 30s, close-timeout = 200ms }").config(1, 1);
        if (kind.equals("node")) {
            RaftNode node = RaftNode.builder(config)
                    .journal((_, _) -> new MemoryJournal())
                    .transport((_, _) -> new RingNetwork().open(1))
                    .stateMachine(new Endless(parks))
                    .start();
            started.add(node);
            return node;
        }
        RaftHost host = RaftHost.builder(config)
                .journal((_, _) -> new MemoryJournal())
                .transport((_, _) -> new RingNetwork().open(1))
                .stateMachines(_ -> new Endless(parks))
                .start();
        started.add(host);
        host.createGroup("a", "endless").join();
        return host.node("a").join();
    }

    @ParameterizedTest
    @CsvSource({
        "node, false, apply",
        "node, false, query",
        "node, false, onTimer",
        "node, true, apply",
        "host, false, apply",
        "host, false, query",
        "host, true, apply",
        "host, true, onTimer"
    })
    void isLoggedAfterSomeSecondsAndAgainAtTheClose(String kind, boolean parks, String method) {
        RaftNode node = start(kind, parks);
        var _ = method.equals("query") ? node.query(ENDLESS) : node.submit(method.equals("apply") ? ENDLESS : TIMER);
        String where = (kind.equals("host") ? "in group a " : "") + position.join();

        await().atMost(PATIENCE)
                .untilAsserted(() ->
                        assertThat(log.methodsThrownWith("is stalled " + where)).contains("hang", method));

        CloseHelper.closeAll(started);
        assertThat(log.methodsThrownWith("does not stop: it is stalled " + where))
                .contains("hang", method);
    }
}
