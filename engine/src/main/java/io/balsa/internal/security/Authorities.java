package io.balsa.internal.security;

import io.balsa.internal.security.TlsFailures.Cause;
import io.balsa.internal.security.TlsFailures.Refusal;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/** The trusted certificates. The JDK's PKIX trust manager decides; this adds the expiry of the authority, and names the cause of a refusal. */
final class Authorities extends X509ExtendedTrustManager {
    private final List<X509Certificate> certificates;
    private final X509ExtendedTrustManager pkix;

    Authorities(List<X509Certificate> certificates) throws GeneralSecurityException, IOException {
        this.certificates = List.copyOf(certificates);
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        for (int i = 0; i < certificates.size(); i++) {
            store.setCertificateEntry("authority-" + i, certificates.get(i));
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(store);
        pkix = (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }

    List<X509Certificate> certificates() {
        return certificates;
    }

    /** The first expiry in a chain and of its authority. */
    Instant expiry(List<X509Certificate> chain) {
        return Stream.concat(chain.stream(), authorityOf(chain).stream())
                .map(certificate -> certificate.getNotAfter().toInstant())
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    /** The authority that a chain leads to. If it was renewed with the same name and key, the valid certificate that expires last. */
    private Optional<X509Certificate> authorityOf(List<X509Certificate> chain) {
        Issuers issuers = new Issuers();
        List<X509Certificate> path = issuers.path(chain.getFirst(), chain, certificates);
        return path.isEmpty() ? Optional.empty() : issuers.of(path.getLast(), certificates);
    }

    void verify(X509Certificate[] chain) throws Refusal {
        checkClientTrusted(chain, "UNKNOWN");
    }

    /** OpenSSL presents all certificates of its file, also superseded ones. Only the best path among them is validated. */
    private void check(X509Certificate[] presented, Check check) throws Refusal {
        if (presented.length == 0) {
            throw new Refusal(Cause.NO_CERTIFICATE, "the peer sent no certificate; give it one", null);
        }
        Issuers issuers = new Issuers();
        List<X509Certificate> path = issuers.path(presented[0], List.of(presented), certificates);
        X509Certificate[] chain = path.isEmpty() ? presented : path.toArray(X509Certificate[]::new);
        checkTime(chain[0], "the certificate of " + holder(chain[0]));
        try {
            check.run(chain);
        } catch (CertificateException e) {
            for (X509Certificate issuer : chain) {
                checkTime(issuer, "the intermediate authority of " + holder(chain[0]));
            }
            throw refusal(chain, e);
        }
        Optional<X509Certificate> authority =
                path.isEmpty() ? Optional.empty() : issuers.of(path.getLast(), certificates);
        if (authority.isPresent()) {
            checkTime(authority.get(), "the authority of " + holder(chain[0]));
        }
    }

    private Refusal refusal(X509Certificate[] chain, CertificateException e) {
        String what = "the certificate of " + holder(chain[0]);
        boolean isPath =
                e.getCause() instanceof CertPathBuilderException || e.getCause() instanceof CertPathValidatorException;
        if (isPath && authorityOf(List.of(chain)).isEmpty()) {
            return new Refusal(
                    Cause.UNKNOWN_AUTHORITY,
                    what + " was issued by "
                            + TlsFailures.printable(chain[chain.length - 1].getIssuerX500Principal())
                            + ", which is not in balsa.security.authorities; add that authority, or append the missing"
                            + " intermediates to the certificate's file",
                    e);
        }
        if (e.getCause() instanceof CertPathValidatorException path
                && path.getReason() == CertPathValidatorException.BasicReason.UNDETERMINED_REVOCATION_STATUS) {
            return new Refusal(
                    Cause.OTHER,
                    "this JVM cannot find out whether " + what + " is revoked; make its authority's revocation list"
                            + " available, or unset com.sun.net.ssl.checkRevocation and use balsa.security.denied",
                    e);
        }
        String message = TlsFailures.printable(e.getMessage());
        String advice = message.contains("key usage")
                ? "; issue it for client authentication and, for a member, also for server authentication"
                : "";
        return new Refusal(Cause.OTHER, what + " is not acceptable: " + message + advice, e);
    }

    private static void checkTime(X509Certificate certificate, String what) throws Refusal {
        Instant now = Instant.now();
        Instant from = certificate.getNotBefore().toInstant();
        Instant until = certificate.getNotAfter().toInstant();
        if (now.isAfter(until)) {
            throw new Refusal(Cause.EXPIRED, what + " expired at " + until + "; renew it", null);
        }
        if (now.isBefore(from)) {
            throw new Refusal(Cause.EXPIRED, what + " is not valid before " + from + "; check the clocks", null);
        }
    }

    private static String holder(X509Certificate certificate) {
        try {
            return TlsFailures.printable(CertificateName.of(certificate));
        } catch (Refusal e) {
            return TlsFailures.printable(certificate.getSubjectX500Principal());
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws Refusal {
        check(chain, path -> pkix.checkClientTrusted(path, type));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws Refusal {
        check(chain, path -> pkix.checkClientTrusted(path, type, socket));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws Refusal {
        check(chain, path -> pkix.checkClientTrusted(path, type, engine));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws Refusal {
        check(chain, path -> pkix.checkServerTrusted(path, type));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws Refusal {
        check(chain, path -> pkix.checkServerTrusted(path, type, socket));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws Refusal {
        check(chain, path -> pkix.checkServerTrusted(path, type, engine));
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return certificates.toArray(X509Certificate[]::new);
    }

    private interface Check {
        void run(X509Certificate[] chain) throws CertificateException;
    }
}
