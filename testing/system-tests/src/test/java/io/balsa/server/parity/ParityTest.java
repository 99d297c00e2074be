package io.balsa.server.parity;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs every suite against three nodes, and against a group on three hosts. The tests of each kind share one cluster. */
@ParameterizedClass
@EnumSource(EmbeddedCluster.Kind.class)
@Timeout(180)
@Tag("thorough")
class ParityTest {
    private static @Nullable EmbeddedCluster shared;

    private final EmbeddedCluster cluster = Objects.requireNonNull(shared);

    ParityTest(EmbeddedCluster.Kind kind) {
        assertThat(cluster.kind).isEqualTo(kind);
    }

    @BeforeParameterizedClassInvocation
    static void start(EmbeddedCluster.Kind kind, @TempDir Path folder) throws IOException {
        shared = new EmbeddedCluster(kind, folder, 3, "");
        shared.startAll();
    }

    @AfterParameterizedClassInvocation
    static void stop() {
        Objects.requireNonNull(shared).close();
        shared = null;
    }

    @BeforeEach
    void reset() {
        cluster.reset();
    }

    @Nested
    class CallsOnTheLeader extends CallSuite {
        CallsOnTheLeader() {
            super(() -> cluster.leader().node());
        }
    }

    @Nested
    class CallsOnAFollower extends CallSuite {
        CallsOnAFollower() {
            super(() -> cluster.follower().node());
        }
    }

    @Nested
    class CallsOfAClient extends CallSuite {
        CallsOfAClient() {
            super(() -> cluster.client(_ -> {}));
        }
    }

    @Nested
    class Replicas extends ReplicaSuite {
        Replicas() {
            super(cluster);
        }
    }

    @Nested
    class Clients extends ClientSuite {
        Clients() {
            super(cluster);
        }
    }

    @Nested
    class Commands extends CommandSuite {
        Commands() {
            super(cluster);
        }
    }
}
