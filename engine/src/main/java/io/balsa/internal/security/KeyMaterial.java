package io.balsa.internal.security;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.Security;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * A key, its certificate chain and the authorities, as a TLS context. It presents the certificate whichever authorities the peer asks
 * for. The JDK's key managers would send none then, and the peer could not report an unknown authority.
 */
final class KeyMaterial extends X509ExtendedKeyManager {
    private static final String ALIAS = "balsa";

    private final PrivateKey key;
    private final List<X509Certificate> chain;
    private final Authorities authorities;
    private final SSLContext context;
    private final Instant outdatedAt;

    /** @param all the holder's certificate and its issuers, in any order */
    KeyMaterial(PrivateKey key, List<X509Certificate> all, Authorities authorities) throws GeneralSecurityException {
        this.key = key;
        Issuers issuers = new Issuers();
        this.chain = chainOf(all, authorities, issuers);
        this.outdatedAt = issuers.nextChange(Stream.concat(all.stream(), authorities.certificates().stream()));
        this.authorities = authorities;
        // The ports rely on the JDK's sockets and engines, whichever provider the application prefers.
        Provider jdk = Security.getProvider("SunJSSE");
        context = jdk == null ? SSLContext.getInstance("TLS") : SSLContext.getInstance("TLS", jdk);
        context.init(new KeyManager[] {this}, new TrustManager[] {authorities}, null);
    }

    static X509Certificate leafOf(List<X509Certificate> all) {
        return all.stream()
                .filter(certificate -> certificate.getBasicConstraints() < 0 && !isRoot(certificate))
                .findFirst()
                .orElse(all.getFirst());
    }

    private static boolean isRoot(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().equals(certificate.getIssuerX500Principal());
    }

    /** The holder's certificate, then each issuer in turn. Peers have the root already. */
    private static List<X509Certificate> chainOf(List<X509Certificate> all, Authorities authorities, Issuers issuers) {
        X509Certificate leaf = leafOf(all);
        List<X509Certificate> rest = new ArrayList<>(all);
        rest.removeIf(KeyMaterial::isRoot);
        List<X509Certificate> path = issuers.path(leaf, rest, authorities.certificates());
        List<X509Certificate> chain = new ArrayList<>(path.isEmpty() ? List.of(leaf) : path);
        // Peers may trust an authority further up, or one that this process does not.
        while (rest.removeAll(chain)) {
            issuers.of(chain.getLast(), rest).ifPresent(chain::add);
        }
        return List.copyOf(chain);
    }

    /** Whether a certificate in the files has become valid since the chain was chosen. */
    boolean isOutdated() {
        return !Instant.now().isBefore(outdatedAt);
    }

    List<X509Certificate> chain() {
        return chain;
    }

    Authorities authorities() {
        return authorities;
    }

    SSLContext context() {
        return context;
    }

    private @Nullable String alias(String... keyTypes) {
        return Arrays.asList(keyTypes).contains(chain.getFirst().getPublicKey().getAlgorithm()) ? ALIAS : null;
    }

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal[] issuers) {
        return getServerAliases(keyType, issuers);
    }

    @Override
    public String @Nullable [] getServerAliases(String keyType, Principal[] issuers) {
        return alias(keyType) == null ? null : new String[] {ALIAS};
    }

    @Override
    public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return alias(keyTypes);
    }

    @Override
    public @Nullable String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        return alias(keyTypes);
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return alias(keyType);
    }

    @Override
    public @Nullable String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        return alias(keyType);
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return chain.toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return key;
    }
}
