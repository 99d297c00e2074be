package io.balsa.internal.runtime;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.MembershipChange;
import io.balsa.api.Outcome;
import io.balsa.config.SecurityConfig.Mode;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.security.CertificateName;
import io.balsa.testing.CertifiedClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Three nodes whose transport reports a security mode and the certificates of its clients. */
final class SecuredCluster {
    static final Duration TIMEOUT = Duration.ofSeconds(10);

    final TurnedCluster nodes = new TurnedCluster(3);
    final List<CertifiedClient> clients = new ArrayList<>();

    SecuredCluster(Mode mode) {
        nodes.network.security(mode);
    }

    CertifiedClient client(@Nullable CertificateName certificate) {
        return client(certificate, Long.MAX_VALUE - clients.size());
    }

    CertifiedClient client(@Nullable CertificateName certificate, long process) {
        CertifiedClient client = new CertifiedClient(nodes.network, "test", 0, nodes.clock::nowNs, process);
        clients.add(client.as(certificate));
        return client;
    }

    /** One whose frames name that wire version. */
    CertifiedClient clientOfVersion(int version) {
        clients.add(new CertifiedClient(
                nodes.network,
                "test",
                0,
                nodes.clock::nowNs,
                Long.MAX_VALUE - clients.size(),
                transport -> EarlierRelease.asking(version, transport)));
        return clients.getLast();
    }

    Outcome add(CertifiedClient client, long number) {
        return await(client.call(CallForms.SUBMIT, Adder.add(number)));
    }

    Outcome sum(CertifiedClient client) {
        return await(client.call(CallForms.QUERY));
    }

    /** A change of the present members that changes nothing yet. */
    MembershipChange change() {
        return MembershipChange.from(nodes.leader().loop.raft().members().configurationIndex());
    }

    ClusterOutcome remove(int id) {
        MembershipChange change = change().remove(id);
        return await(nodes.leader().cluster.change(change, TIMEOUT));
    }

    <T> T await(CompletableFuture<T> future) {
        until("an outcome", future::isDone);
        return future.join();
    }

    void until(String what, BooleanSupplier condition) {
        nodes.until(what, () -> {
            clients.forEach(CertifiedClient::turn);
            return condition.getAsBoolean();
        });
    }

    void pass(int ms) {
        for (int i = 0; i < ms; i++) {
            clients.forEach(CertifiedClient::turn);
            nodes.turn();
        }
    }
}
