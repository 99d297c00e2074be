package io.balsa.server.host;

import io.balsa.RaftHost;
import io.balsa.WarmUp;
import io.balsa.api.StateMachine;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronTransport;
import java.util.List;

/** A host of key-value groups. */
public final class KvHost {
    private KvHost() {}

    public static RaftHost.Builder builder(BalsaConfig config) {
        return RaftHost.builder(config)
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachines(KvHost::stateMachineOf)
                .warmUp(warmUp());
    }

    private static WarmUp warmUp() {
        byte[] value = new byte[16];
        List<byte[]> commands = List.of(
                KvRequests.put("a", value), KvRequests.compareAndSet("a", value, null), KvRequests.put("b", value));
        return WarmUp.of(KvStateMachine::new, commands).withQueries(List.of(KvRequests.get("a"), KvRequests.get("b")));
    }

    private static StateMachine stateMachineOf(RaftHost.Group group) {
        if (!group.type().equals(KvStateMachine.TYPE)) {
            throw new IllegalArgumentException("balsa host runs only groups of the type " + KvStateMachine.TYPE
                    + ", and " + group.name() + " has the type " + group.type() + "; delete that group");
        }
        return new KvStateMachine();
    }
}
