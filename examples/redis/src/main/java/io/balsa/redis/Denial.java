package io.balsa.redis;

import io.balsa.api.Identity.Role;

/**
 * Why a connection may not run a command, as the error that the client gets in each situation. The wording is that of Redis 7.0.
 *
 * @param reply for a command that is sent or queued
 * @param atExec for a queued command that was still allowed when it was queued
 * @param inScript for {@code redis.call}
 */
record Denial(String reply, String atExec, String inScript) {
    static final Denial KEY = ofUser(
            "access one of the keys used as arguments",
            "touch the specified keys",
            "access at least one of the keys mentioned in the command arguments");

    static final Denial CHANNEL = ofUser(
            "access one of the channels used as arguments",
            "access one of the channels used as arguments",
            "publish to the channel mentioned in the command");

    static final Denial UNAUTHENTICATED = of("NOAUTH Authentication required.");

    static final Denial PROTECTED = of("DENIED this node is in protected mode: a client on another machine needs a"
        + " password or a certificate. Send AUTH if you have a password. To set one, connect on the node's own machine"
        + " or in its container, and send ACL SETUSER default >PASSWORD. To let everyone who reaches this port read"
        + " and write all data, add balsa.server.protected-mode = off to the node's file, and restart it. See"
        + " docs/redis/redis.md");

    /** The connection is closed after it. */
    static final Denial REVOKED = of("NOAUTH the user of this connection was deleted or disabled");

    /** The connection is closed after it. */
    static final Denial PLAIN_TEXT =
            of("ERR plain text refused: this node requires TLS (balsa.security.mode = require)."
                    + " Connect with TLS, for example with redis-cli --tls --cacert FILE");

    static Denial of(String error) {
        return new Denial(error, error, error);
    }

    static Denial ofCommand(String name) {
        return ofUser(
                "run the '" + name + "' command",
                "execute the command or subcommand",
                "run this command or subcommand");
    }

    static Denial ofRole(Role role, String command, Role needed) {
        return of("NOPERM the client certificate has the role " + role + ", and the '" + command
                + "' command needs the role " + needed);
    }

    private static Denial ofUser(String reply, String atExec, String inScript) {
        return new Denial(
                "NOPERM this user has no permissions to " + reply,
                "NOPERM ACLs rules changed between the moment the transaction was accumulated and the EXEC call. This"
                        + " command is no longer allowed for the following reason: no permission to " + atExec,
                "ERR The user executing the script can't " + inScript);
    }

    boolean endsConnection() {
        return equals(REVOKED) || equals(PLAIN_TEXT);
    }
}
