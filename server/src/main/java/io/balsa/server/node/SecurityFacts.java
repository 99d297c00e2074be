package io.balsa.server.node;

import io.balsa.RaftNode;
import io.balsa.api.NodeStatus;
import io.balsa.config.SecurityConfig;
import io.balsa.internal.security.Credentials;
import java.util.Map;
import java.util.stream.Collectors;

/** The lines of {@code INFO raft} from which {@code balsa status} reports on TLS. */
final class SecurityFacts {
    private SecurityFacts() {}

    static void add(Map<String, Object> facts, Credentials credentials, RaftNode node) {
        Credentials.View keys = credentials.current();
        facts.put("tls_mode", keys.mode());
        String failure = credentials.reloadFailure();
        if (failure != null) {
            facts.put("tls_reload_failure", failure.replaceAll("\\p{Cc}", " "));
        }
        if (keys.mode() == SecurityConfig.Mode.OFF) {
            return;
        }
        NodeStatus.Security links = node.status().security();
        facts.put("tls_certificate_expiry", String.valueOf(keys.expiry()));
        facts.put("tls_authorities", keys.authorities().size());
        facts.put(
                "plain_text_members",
                links.plainTextMembers().stream().map(String::valueOf).collect(Collectors.joining(",")));
        facts.put("raft_plain_text_clients", String.join(",", links.plainTextClients()));
    }
}
