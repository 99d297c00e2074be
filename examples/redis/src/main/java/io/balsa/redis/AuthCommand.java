package io.balsa.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.balsa.api.Reason;
import io.balsa.internal.security.TlsFailures;
import io.balsa.redis.resp.Arguments;
import io.balsa.redis.store.User;
import io.balsa.redis.store.Users;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** AUTH [user] password, and the same option of HELLO. */
final class AuthCommand {
    private static final String HELLO_NEEDS_AUTH =
            "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO AUTH <user> <pass>"
                    + " option can be used to authenticate the client and select the RESP protocol version at the same"
                    + " time";

    private static final String WRONG_PASSWORD = "WRONGPASS invalid username-password pair or user is disabled.";
    private static final String NO_PASSWORD = "ERR AUTH <password> called without any password configured for the"
            + " default user. Are you sure your configuration is correct?";

    /** Why a login failed. Only the log tells these apart. */
    private enum Cause {
        UNKNOWN_USER,
        DISABLED,
        NO_PASSWORD_UNDER_TLS,
        PROTECTED_MODE,
        WRONG_PASSWORD
    }

    private AuthCommand() {}

    static void auth(Call call) {
        Arguments words = call.arguments;
        if (words.count() > 3) {
            call.error(ErrorText.SYNTAX);
            return;
        }
        String error = authenticate(call, words.count() == 3 ? words.copy(1) : null, words.copy(words.count() - 1));
        if (error == null) {
            call.reply().status("OK");
        } else {
            call.error(error);
        }
    }

    /**
     * Logs the connection in. After a failure it stays who it was.
     *
     * @param name null if the client gave only a password
     * @return the error; null on success
     */
    static @Nullable String authenticate(Call call, byte @Nullable [] name, byte[] password) {
        AccessControl control = call.node.access();
        // A password that was just set or removed on another node must count here too.
        Reason reason = control.lease().renew(call);
        if (reason != null && !control.lease().covers(call.session.lastReadNs)) {
            return call.node.redirection().notApplied(reason, false);
        }
        User user = control.users().find(name == null ? Users.DEFAULT : new String(name, ISO_8859_1));
        if (name == null && user != null && user.acceptsAnyPassword()) {
            return call.access.needsPassword() ? keepOut(call) : NO_PASSWORD;
        }
        Cause cause = logIn(call, user, password);
        if (cause == null) {
            return null;
        }
        report(call, cause, user);
        return cause == Cause.PROTECTED_MODE ? Denial.PROTECTED.reply() : WRONG_PASSWORD;
    }

    /** The error for a HELLO that neither has authenticated nor does so. Most clients send it first. */
    static String refuseHello(Call call) {
        return call.access.isKeptOut() ? keepOut(call) : HELLO_NEEDS_AUTH;
    }

    /** Logs that protected mode has refused the client. @return the error */
    static String keepOut(Call call) {
        report(call, Cause.PROTECTED_MODE, null);
        return Denial.PROTECTED.reply();
    }

    private static void report(Call call, Cause cause, @Nullable User user) {
        call.node
                .access()
                .failures()
                .report(AccessFailures.Kind.PASSWORD, cause, call.session.remoteAddress, explain(cause, user));
    }

    private static @Nullable Cause logIn(Call call, @Nullable User user, byte[] password) {
        AccessControl control = call.node.access();
        if (user != null && user.isEnabled() && user.acceptsAnyPassword()) {
            boolean isDefault = user.name().equals(Users.DEFAULT);
            if (isDefault && control.requiresTls()) {
                return Cause.NO_PASSWORD_UNDER_TLS;
            }
            if (call.access.needsPassword()) {
                return Cause.PROTECTED_MODE;
            }
            // That proves nothing, so the connection must not keep its access when the default user gets a password.
            call.access.logIn(isDefault ? null : user);
            return null;
        }
        List<String> stored = user == null || !user.isEnabled() ? List.of() : user.passwords();
        String hash = control.passwords().verify(PasswordHash.digest(password), stored, call.queue::isAbandoned);
        if (user == null) {
            return Cause.UNKNOWN_USER;
        }
        // Hashing takes time, in which the user may have changed.
        User now = control.users().find(user.name());
        if (now == null || !now.isEnabled()) {
            return Cause.DISABLED;
        }
        if (hash == null || !now.passwords().contains(hash)) {
            return Cause.WRONG_PASSWORD;
        }
        call.access.logIn(now);
        return null;
    }

    /** An unknown name is left out, because it may be a password in the wrong place. */
    private static String explain(Cause cause, @Nullable User user) {
        String name = user == null ? "" : TlsFailures.printable(user.name());
        return switch (cause) {
            case UNKNOWN_USER -> "unknown user; create it with ACL SETUSER";
            case DISABLED -> "user " + name + " is disabled; enable it with ACL SETUSER " + name + " on";
            case NO_PASSWORD_UNDER_TLS ->
                "user default has no password, so it is closed while balsa.security.mode is require; give it one, or"
                        + " use another user or a client certificate";
            case PROTECTED_MODE ->
                "it is on another machine, and has neither a password nor a certificate; give it one (see"
                        + " docs/redis/redis.md), or let everyone in with balsa.server.protected-mode = off";
            case WRONG_PASSWORD -> "wrong password for user " + name;
        };
    }
}
