package io.balsa.server.node;

import io.balsa.RaftNode;
import io.balsa.config.SecurityConfig;
import io.balsa.internal.runtime.StatusValues;
import io.balsa.internal.security.Credentials;
import java.util.Map;

/** The lines of {@code INFO raft} from which {@code balsa status} reports on TLS. */
final class SecurityFacts {
    private SecurityFacts() {}

    static void add(Map<String, Object> facts, Credentials credentials, RaftNode node) {
        facts.putAll(credentials.statusValues());
        if (credentials.current().mode() != SecurityConfig.Mode.OFF) {
            StatusValues.addPlainText(facts, node.status().security());
        }
    }
}
