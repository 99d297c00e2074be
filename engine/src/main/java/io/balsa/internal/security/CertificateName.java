package io.balsa.internal.security;

import io.balsa.api.Identity;
import io.balsa.internal.security.TlsFailures.Cause;
import io.balsa.internal.security.TlsFailures.Refusal;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;

/**
 * The holder of a certificate, from its URI subject alternative name: {@code balsa://CLUSTER/member/ID} or
 * {@code balsa://CLUSTER/client/NAME/ROLE}, with percent-encoded parts. URIs of other schemes are ignored.
 */
public sealed interface CertificateName {
    String SCHEME = "balsa://";

    String cluster();

    /** The holder as a caller. A member may operate. */
    Identity identity();

    String uri();

    /** A node or a host. */
    record Member(String cluster, int id) implements CertificateName {
        @Override
        public Identity identity() {
            return new Identity("member-" + id, Identity.Role.OPERATE);
        }

        @Override
        public String uri() {
            return SCHEME + encode(cluster) + "/member/" + id;
        }

        @Override
        public String toString() {
            return "member " + id + " of cluster " + cluster;
        }
    }

    /** A program or a person that calls the cluster. */
    record Client(String cluster, Identity identity) implements CertificateName {
        /** @throws IllegalArgumentException for a member's name: a state machine could not distinguish the two */
        public Client {
            if (identity.name().matches("member-[0-9]+")) {
                throw new IllegalArgumentException(
                        "the name " + identity.name() + " is reserved for a member; give the client another");
            }
        }

        @Override
        public String uri() {
            return SCHEME + encode(cluster) + "/client/" + encode(identity.name()) + "/" + identity.role();
        }

        @Override
        public String toString() {
            return "client " + identity.name() + " (" + identity.role() + ") of cluster " + cluster;
        }
    }

    /**
     * Reads the name. Does not verify the certificate.
     *
     * @throws Refusal unless the certificate has exactly one well-formed name
     */
    static CertificateName of(X509Certificate certificate) throws Refusal {
        try {
            List<String> uris = uris(certificate);
            if (uris.size() != 1) {
                throw new IllegalArgumentException(uris.isEmpty() ? "it has none" : "it has " + uris.size());
            }
            return parse(uris.getFirst());
        } catch (CertificateParsingException | IllegalArgumentException e) {
            throw new Refusal(
                    Cause.WRONG_ID,
                    "the certificate " + TlsFailures.printable(certificate.getSubjectX500Principal())
                            + " needs one URI subject alternative name, balsa://CLUSTER/member/ID or"
                            + " balsa://CLUSTER/client/NAME/ROLE, but " + TlsFailures.printable(e.getMessage())
                            + "; issue it again with such a name",
                    e);
        }
    }

    private static List<String> uris(X509Certificate certificate) throws CertificateParsingException {
        Integer uriType = 6;
        Collection<List<?>> names = certificate.getSubjectAlternativeNames();
        return names == null
                ? List.of()
                : names.stream()
                        .filter(name -> uriType.equals(name.get(0)))
                        .map(name -> String.valueOf(name.get(1)))
                        .filter(uri -> uri.regionMatches(true, 0, SCHEME, 0, SCHEME.length()))
                        .toList();
    }

    private static CertificateName parse(String uri) {
        String[] parts = uri.substring(SCHEME.length()).split("/", -1);
        String cluster = decode(parts[0]);
        if (cluster.isEmpty() || cluster.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(uri + " names no cluster");
        }
        if (parts.length == 3 && parts[1].equals("member") && parts[2].matches("[1-9][0-9]{0,9}")) {
            return new Member(cluster, Integer.parseInt(parts[2]));
        }
        if (parts.length == 4 && parts[1].equals("client")) {
            for (Identity.Role role : Identity.Role.values()) {
                if (role.toString().equals(parts[3])) {
                    return new Client(cluster, new Identity(decode(parts[2]), role));
                }
            }
            throw new IllegalArgumentException("the role in " + uri + " is not read, write or operate");
        }
        throw new IllegalArgumentException("it has " + uri);
    }

    private static String encode(String part) {
        return URLEncoder.encode(part, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private static String decode(String part) {
        return URLDecoder.decode(part.replace("+", "%2B"), StandardCharsets.UTF_8);
    }
}
