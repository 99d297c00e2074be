package io.balsa.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.api.Identity.Role;
import io.balsa.internal.security.CertificateName;
import io.balsa.redis.resp.Arguments;
import io.balsa.redis.store.User;
import io.balsa.redis.store.Users;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Who a connection is, and what it may do under the present users and security mode. Its reader changes the login; any thread may ask.
 *
 * <p>A connection is the user that it authenticated as, otherwise the holder of its client certificate, otherwise the default user if
 * that needs no password, TLS is not required, and protected mode does not apply. The role of a certificate limits every user.
 */
final class Access {
    /** No rule applies to these commands. */
    private static final Set<String> ALWAYS_ALLOWED = Set.of("auth", "hello", "quit", "reset");

    /** Saves each connection to a cluster without users from compiling the same rules. */
    private static final Permissions EVERYTHING = new Permissions(Users.INITIAL.defaultUser(), Role.OPERATE);

    private final AccessControl control;

    /** Whether the client is on another machine, and protected mode is on. */
    private final boolean isStranger;

    private volatile Login login = new Login(Encryption.UNDECIDED, null, null);
    private volatile Grant grant;

    /** What the connection speaks. */
    enum Encryption {
        /** The client has sent nothing yet, or its handshake is not complete. */
        UNDECIDED,
        PLAIN_TEXT,
        TLS
    }

    /** @param user as it was when the connection authenticated */
    private record Login(
            Encryption encryption,
            @Nullable CertificateName certificate,
            @Nullable User user) {}

    /**
     * The outcome for one login, one state of the users and one mode.
     *
     * @param denial of all commands; null if the permissions decide
     */
    record Grant(
            Login login,
            Users users,
            boolean requiresTls,
            Permissions permissions,
            @Nullable Denial denial) {}

    Access(AccessControl control, boolean isLocal) {
        this.control = control;
        this.isStranger = !isLocal && control.config().isProtected();
        this.grant = decide(login, control.users(), control.requiresTls(), EVERYTHING);
    }

    void connected(Encryption encryption, @Nullable CertificateName certificate) {
        login = new Login(encryption, certificate, null);
    }

    /** @param user null to go back to the state of a new connection */
    void logIn(@Nullable User user) {
        Login before = login;
        login = new Login(before.encryption, before.certificate, user);
    }

    /** The member whose certificate the client presented; 0 for none. */
    int memberId() {
        return login.certificate instanceof CertificateName.Member member ? member.id() : 0;
    }

    Encryption encryption() {
        return login.encryption;
    }

    /** For ACL WHOAMI and CLIENT LIST, with one character per byte. */
    String name() {
        Login present = login;
        if (present.user != null) {
            return present.user.name();
        }
        return present.certificate == null
                ? Users.DEFAULT
                : new String(present.certificate.identity().name().getBytes(UTF_8), ISO_8859_1);
    }

    boolean isAuthenticated() {
        return grant().denial == null;
    }

    /** Whether protected mode keeps the connection from being a user without a password. */
    boolean needsPassword() {
        return isStranger && login.certificate == null && !control.requiresTls();
    }

    /** Whether protected mode is why the connection is not authenticated. */
    boolean isKeptOut() {
        return Denial.PROTECTED.equals(grant().denial);
    }

    /** Whether a change of the users can change what the connection may do. */
    boolean dependsOnUsers() {
        Login present = login;
        return present.user != null || present.certificate == null;
    }

    /** Whether the connection has to be closed. */
    boolean isRevoked() {
        Denial denial = grant().denial;
        return denial != null && denial.endsConnection();
    }

    /** Why the connection may not run this command now; null if it may. */
    @Nullable
    Denial check(CommandSpec spec, Arguments words) {
        Grant present = grant();
        Denial denial = present.denial;
        if (denial != null) {
            return denial.endsConnection() || !ALWAYS_ALLOWED.contains(spec.name()) ? denial : null;
        }
        return present.permissions.isUnrestricted() || ALWAYS_ALLOWED.contains(spec.name())
                ? null
                : present.permissions.check(spec, words);
    }

    /** The same object until the login, the users or the mode change. */
    @SuppressWarnings("ReferenceEquality") // Both are replaced on every change, and this runs for every command.
    Grant grant() {
        Grant known = grant;
        Login present = login;
        Users users = control.users();
        boolean requiresTls = control.requiresTls();
        if (known.login != present || known.users != users || known.requiresTls != requiresTls) {
            // Threads may overwrite each other's result, but each use checks what it was derived from.
            known = decide(present, users, requiresTls, known.permissions);
            grant = known;
        }
        return known;
    }

    private Grant decide(Login login, Users users, boolean requiresTls, Permissions before) {
        User user;
        Denial denial = null;
        if (login.user != null) {
            user = users.find(login.user.name());
            if (user == null || user.epoch() != login.user.epoch()) {
                return new Grant(login, users, requiresTls, before, Denial.REVOKED);
            }
        } else if (login.certificate != null) {
            user = Users.INITIAL.defaultUser();
        } else {
            user = users.defaultUser();
            if (requiresTls || !user.isEnabled() || !user.acceptsAnyPassword()) {
                denial = Denial.UNAUTHENTICATED;
            } else if (isStranger) {
                denial = Denial.PROTECTED;
            }
        }
        if (requiresTls && login.encryption == Encryption.PLAIN_TEXT) {
            denial = Denial.PLAIN_TEXT;
        }
        Role role = login.certificate == null
                ? Role.OPERATE
                : login.certificate.identity().role();
        Permissions permissions = before.areOf(user, role) ? before : new Permissions(user, role);
        return new Grant(login, users, requiresTls, permissions, denial);
    }
}
