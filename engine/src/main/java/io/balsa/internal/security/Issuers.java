package io.balsa.internal.security;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.stream.Stream;

/**
 * Chooses among the certificates of an issuer that was renewed or cross-signed. Of those that are valid now, the one that expires last is best.
 * It only chooses: the JDK validates the result.
 */
final class Issuers {
    private final Instant now = Instant.now();

    /** From a certificate upwards. @param until the lowest rank on it */
    private record Path(List<X509Certificate> chain, Instant until, boolean isTrusted) {}

    private Instant rank(X509Certificate certificate) {
        Instant until = certificate.getNotAfter().toInstant();
        return now.isBefore(certificate.getNotBefore().toInstant()) ? Instant.MIN : until;
    }

    /** The best of the candidates that have signed a certificate. */
    Optional<X509Certificate> of(X509Certificate signed, List<X509Certificate> candidates) {
        return candidates.stream().filter(issuer -> hasSigned(issuer, signed)).max(Comparator.comparing(this::rank));
    }

    /**
     * The chain from a certificate to an authority, without that authority, that stays valid longest; empty if there is none. Each intermediate
     * is visited once, so a peer cannot make the search expensive.
     */
    List<X509Certificate> path(
            X509Certificate leaf, List<X509Certificate> intermediates, List<X509Certificate> authorities) {
        List<X509Certificate> unvisited = new ArrayList<>(intermediates);
        unvisited.remove(leaf);
        PriorityQueue<Path> paths = new PriorityQueue<>(
                Comparator.comparing(Path::until).thenComparing(Path::isTrusted).reversed());
        Path best = new Path(List.of(leaf), Instant.MAX, false);
        while (best != null && !best.isTrusted()) {
            Path from = best;
            X509Certificate last = from.chain().getLast();
            of(last, authorities).ifPresent(root -> paths.add(new Path(from.chain(), until(from, root), true)));
            for (X509Certificate issuer : List.copyOf(unvisited)) {
                if (hasSigned(issuer, last)) {
                    unvisited.remove(issuer);
                    List<X509Certificate> longer = Stream.concat(from.chain().stream(), Stream.of(issuer))
                            .toList();
                    paths.add(new Path(longer, until(from, issuer), false));
                }
            }
            best = paths.poll();
        }
        return best == null ? List.of() : best.chain();
    }

    private Instant until(Path path, X509Certificate next) {
        return rank(next).isBefore(path.until()) ? rank(next) : path.until();
    }

    /** When the first of these certificates becomes valid that is not yet, so that the choice may change; else {@link Instant#MAX}. */
    Instant nextChange(Stream<X509Certificate> certificates) {
        return certificates
                .map(certificate -> certificate.getNotBefore().toInstant())
                .filter(now::isBefore)
                .min(Comparator.naturalOrder())
                .orElse(Instant.MAX);
    }

    private static boolean hasSigned(X509Certificate issuer, X509Certificate certificate) {
        if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }
}
