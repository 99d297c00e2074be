package io.balsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.testing.SilentClientTransport;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An application learns that its client has stopped, and why. */
@Timeout(60)
class ClientStopTest {
    private final OutOfMemoryError error = new OutOfMemoryError("Java heap space");
    private volatile boolean isHeapFull;
    private final RaftClient.Builder builder = RaftClient.builder(List.of("node:1"))
            .cluster("test")
            .transport(() -> new SilentClientTransport() {
                @Override
                public int poll(FrameHandler handler, int limit) {
                    if (isHeapFull) {
                        throw error;
                    }
                    return 0;
                }
            });

    @Test
    void aClientOfNodesReportsItsFailure() throws InterruptedException {
        try (RaftClient client = builder.start()) {
            assertThat(client.isStopped()).isFalse();
            isHeapFull = true;

            assertThat(client.awaitStop()).isSameAs(error);
            assertThat(client.isStopped()).isTrue();
            assertThat(client.submit(new byte[1]).join()).isEqualTo(new Outcome.NotAppended(Reason.CLOSED));
        }
    }

    @Test
    void aClientOfHostsAndItsGroupsReportTheirFailure() throws InterruptedException {
        try (RaftHostClient client = RaftHostClient.start(builder)) {
            assertThat(client.isStopped()).isFalse();
            isHeapFull = true;
            client.groups();

            assertThat(client.catalogueClient().awaitStop()).isSameAs(error);
            assertThat(client.awaitStop()).isSameAs(error);
            assertThat(client.isStopped()).isTrue();
        }
    }

    @Test
    void aPolledClientReportsItsFailureButDoesNotWaitForItself() throws InterruptedException {
        try (RaftClient client = builder.polled().start()) {
            client.poll();
            assertThatIllegalStateException().isThrownBy(client::awaitStop).withMessageContaining("another thread");
            isHeapFull = true;

            assertThatThrownBy(client::poll).isSameAs(error);
            assertThat(client.awaitStop()).isSameAs(error);
        }
    }

    @Test
    void aClosedClientReportsNone() throws InterruptedException {
        RaftClient ofNodes = builder.start();
        RaftHostClient ofHosts = RaftHostClient.start(builder);
        ofNodes.close();
        ofHosts.close();

        assertThat(ofNodes.awaitStop()).isNull();
        assertThat(ofHosts.awaitStop()).isNull();
        assertThat(ofHosts.catalogueClient().awaitStop()).isNull();
    }
}
