package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internal.core.Raft;
import io.balsa.spi.Transport;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TurnOrderTest {
    private final TurnedCluster cluster = new TurnedCluster(3);
    private Runnable onFlush = () -> {};

    private Transport watched(Transport transport) {
        return (Transport) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Transport.class}, (proxy, method, arguments) -> {
                    if (method.getName().startsWith("flush")) {
                        onFlush.run();
                    }
                    return method.invoke(transport, arguments);
                });
    }

    /** A transport may hold back what it was given until it is flushed. */
    @Test
    void entriesLeaveBeforeTheLeaderWritesThem() {
        cluster.aroundTransports = this::watched;
        for (TurnedCluster.Node node : List.copyOf(cluster.nodes.values())) {
            cluster.kill(node);
            cluster.start(node.id);
        }
        TurnedCluster.Node leader = cluster.leader();
        cluster.openSession(leader);
        Raft raft = leader.loop.raft();
        List<Long> unwritten = new ArrayList<>();
        onFlush = () -> unwritten.add(raft.lastIndex() - raft.writtenIndex());

        leader.add(1);
        leader.turn();

        assertThat(unwritten).containsExactly(1L, 0L);
    }
}
