package io.balsa.simulator;

import io.balsa.api.Identity;
import io.balsa.internal.security.CertificateName;
import io.balsa.simulator.machine.SimClientTransport;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The security modes of the nodes, and the certificates of the remote clients.
 *
 * @hidden Internal, not part of the API.
 */
public final class Certificates {
    static final String CURSOR_OWNER = "cursor-owner";
    static final String CURSOR_STRANGER = "cursor-stranger";

    /** The names in the {@code feed-readers} of every simulated node. */
    public static final Set<String> FEED_READERS = Set.of(CURSOR_OWNER, CURSOR_STRANGER);

    private final Simulation simulation;
    /** By the id of the client. */
    private final Map<Long, Holder> holders = new TreeMap<>();

    private boolean isInUse;
    /** Operations with a higher id began while TLS was required. */
    private long requiredAfter = Long.MAX_VALUE;

    private static final class Holder {
        private final SimClientTransport transport;
        private final Set<Identity> everPresented = new LinkedHashSet<>();
        private @Nullable CertificateName certificate;

        Holder(SimClientTransport transport) {
            this.transport = transport;
        }

        void present(CertificateName name) {
            certificate = name;
            everPresented.add(name.identity());
            transport.present(name);
        }
    }

    Certificates(Simulation simulation) {
        this.simulation = simulation;
    }

    void onRemoteClient(long id, SimClientTransport transport) {
        Holder holder = new Holder(transport);
        holders.put(id, holder);
        if (isRequired()) {
            holder.present(usual(id));
        }
    }

    /** Whether any node has another mode than {@code off}. */
    public boolean isInUse() {
        return isInUse;
    }

    /** That node has the mode {@code prefer} from now on. */
    public void prefer(int nodeId) {
        isInUse = true;
        simulation.wires().tls().prefer(nodeId);
    }

    /** Every node has the mode {@code require} from now on. Clients in plain text reconnect, by default with their {@link #usual} certificate. */
    public void require() {
        if (isRequired()) {
            return;
        }
        isInUse = true;
        requiredAfter = simulation.lastOperationId();
        simulation.wires().tls().require();
        holders.forEach((id, holder) -> {
            if (holder.transport.linkedAs() == null) {
                holder.present(holder.certificate == null ? usual(id) : holder.certificate);
            }
        });
    }

    boolean isRequired() {
        return requiredAfter != Long.MAX_VALUE;
    }

    /** The certificate of a remote client that was given no other. */
    public CertificateName usual(long clientId) {
        return ofClient(new Identity("client-" + clientId, Identity.Role.WRITE));
    }

    public CertificateName ofClient(Identity identity) {
        return new CertificateName.Client(simulation.options().cluster(), identity);
    }

    public CertificateName ofMember(int nodeId) {
        return new CertificateName.Member(simulation.options().cluster(), nodeId);
    }

    /** A remote client reconnects with that certificate. */
    public void present(SimClient client, CertificateName name) {
        simulation.note("client %d presents the certificate of %s", client.id(), name);
        Objects.requireNonNull(holders.get(client.id()), "the client is not remote")
                .present(name);
    }

    /** Whether a state machine may see that caller with the command of that operation. */
    public boolean mayComeFrom(Operation operation, @Nullable Identity caller) {
        if (caller == null) {
            return operation.id() <= requiredAfter;
        }
        if (operation.nodeId() != 0) {
            return caller.equals(ofMember(operation.nodeId()).identity());
        }
        Holder holder = holders.get(operation.client().id());
        return holder != null && holder.everPresented.contains(caller);
    }

    /** The identity by which a remote client receives messages now; null for plain text, and for the process of a node. */
    public @Nullable Identity listeningAs(Hearer hearer) {
        for (SimClient client : simulation.clients()) {
            Holder holder = client.isRemote() && hearer.equals(client.hearer()) ? holders.get(client.id()) : null;
            CertificateName certificate = holder == null ? null : holder.transport.linkedAs();
            if (certificate != null) {
                return certificate.identity();
            }
        }
        return null;
    }
}
