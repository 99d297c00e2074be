package io.balsa.testing;

import io.balsa.api.Identity;
import io.balsa.api.Outcome;
import io.balsa.config.LimitsConfig;
import io.balsa.config.LoopConfig;
import io.balsa.internal.client.CallEvents;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.ClusterCalls;
import io.balsa.internal.client.MessageTaker;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.SessionMessage;
import io.balsa.internal.client.remote.ClientLoop;
import io.balsa.internal.client.remote.ClientSettings;
import io.balsa.internal.security.CertificateName;
import io.balsa.spi.ClientTransport;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** A real client on a {@link MemoryNetwork}, with a certificate that can be exchanged. The test turns it. */
public final class CertifiedClient implements MessageTaker {
    private static final long MS = 1_000_000;

    public final MemoryClientTransport transport;
    public final CallForms calls;
    public final ClusterCalls cluster;
    /** The numbers of the messages that it received. */
    public final List<Long> messages = new ArrayList<>();

    private final PendingCalls pending;
    private final ClientLoop loop;

    /** @param process what stands for the session in commands that have none */
    public CertifiedClient(MemoryNetwork network, String clusterName, int groupId, NanoClock clock, long process) {
        this(network, clusterName, groupId, clock, process, UnaryOperator.identity());
    }

    /** @param around wraps its transport */
    public CertifiedClient(
            MemoryNetwork network,
            String clusterName,
            int groupId,
            NanoClock clock,
            long process,
            UnaryOperator<ClientTransport> around) {
        LimitsConfig limits = LimitsConfig.builder().build();
        ClientSettings settings = new ClientSettings(
                clusterName,
                groupId,
                List.of(MemoryNetwork.address(1), MemoryNetwork.address(2), MemoryNetwork.address(3)),
                limits,
                LoopConfig.builder().build(),
                new ClientSettings.Times(100 * MS, 50 * MS, 200 * MS));
        transport = network.client();
        pending = new PendingCalls(limits, clock, (int) process, CallEvents.logged());
        loop = new ClientLoop(settings, around.apply(transport), pending, clock, process);
        calls = pending.forms();
        cluster = new ClusterCalls(calls);
        loop.deliverTo(this);
    }

    public static CertificateName client(String name, Identity.Role role) {
        return new CertificateName.Client("test", new Identity(name, role));
    }

    public static CertificateName member(int id) {
        return new CertificateName.Member("test", id);
    }

    /** Reconnects with that certificate; with null, in plain text. */
    public CertifiedClient as(@Nullable CertificateName certificate) {
        transport.present(certificate);
        return this;
    }

    /** @param kind one of {@link CallForms} */
    public CompletableFuture<Outcome> call(int kind, byte... payload) {
        return calls.call(kind, new UnsafeBuffer(payload), 0, payload.length);
    }

    public void turn() {
        loop.turn();
        pending.completions().drain();
    }

    @Override
    public boolean message(SessionMessage message) {
        return messages.add(message.number());
    }

    @Override
    public boolean missed() {
        return true;
    }
}
