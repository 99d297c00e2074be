package io.balsa.redis;

/**
 * The settings of {@code balsa.server} for TLS and users.
 *
 * @param isProtected whether a client on another machine always needs a password or a certificate
 * @param maxUnauthenticated connections at a time that have yet to complete their handshake or to authenticate
 * @param maxUnauthenticatedBytes of an incomplete request, and of unread replies, of one such connection
 * @param authenticationTimeoutNs after which such a connection is closed
 * @param maxUserStalenessNs how old a node's knowledge of the users may be when it accepts a command
 * @param passwordIterations of PBKDF2, for new passwords
 */
public record AccessConfig(
        ClientCertificates clientCertificates,
        boolean isProtected,
        int maxUnauthenticated,
        int maxUnauthenticatedBytes,
        long authenticationTimeoutNs,
        long maxUserStalenessNs,
        int passwordIterations) {
    /** Whether a TLS client must present a certificate. */
    public enum ClientCertificates {
        OPTIONAL,
        REQUIRED
    }
}
