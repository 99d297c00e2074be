package io.balsa.redis;

import io.balsa.api.NodeStatus;
import io.balsa.config.SecurityConfig.Mode;
import io.balsa.internal.security.Credentials;
import io.balsa.redis.store.Users;
import org.jspecify.annotations.Nullable;

/** What all connections of a server share for TLS, authentication and permissions. Any thread. */
final class AccessControl {
    private final Replicated replicated;
    private final @Nullable Credentials credentials;
    private final AccessConfig config;
    private final UsersLease lease;
    private final Passwords passwords;
    private final AccessFailures failures = new AccessFailures();
    private final UnauthenticatedClients unauthenticated;

    AccessControl(Replicated replicated, AccessConfig config) {
        this.replicated = replicated;
        this.credentials = replicated.credentials();
        this.config = config;
        this.lease = new UsersLease(replicated, config.maxUserStalenessNs());
        this.passwords = new Passwords(config.passwordIterations());
        this.unauthenticated = new UnauthenticatedClients(config, failures);
    }

    Users users() {
        return replicated.users();
    }

    /** The keys for a new connection; null if TLS is off. */
    Credentials.@Nullable View tls() {
        Credentials.View view = credentials == null ? null : credentials.current();
        return view == null || view.mode() == Mode.OFF ? null : view;
    }

    boolean requiresTls() {
        return credentials != null && credentials.current().mode() == Mode.REQUIRE;
    }

    /** Whether the certificate of this member may be used as a client's. A node always accepts its own, for {@code status}. */
    boolean acceptsMember(int id) {
        NodeStatus status = replicated.status();
        return id == status.nodeId() || status.membership().find(id) != null;
    }

    AccessConfig config() {
        return config;
    }

    UsersLease lease() {
        return lease;
    }

    Passwords passwords() {
        return passwords;
    }

    AccessFailures failures() {
        return failures;
    }

    UnauthenticatedClients unauthenticated() {
        return unauthenticated;
    }
}
