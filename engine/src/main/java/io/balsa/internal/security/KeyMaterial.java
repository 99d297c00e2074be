package io.balsa.internal.security;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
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

    KeyMaterial(PrivateKey key, List<X509Certificate> chain, Authorities authorities) throws GeneralSecurityException {
        this.key = key;
        this.chain = List.copyOf(chain);
        this.authorities = authorities;
        context = SSLContext.getInstance("TLS");
        context.init(new KeyManager[] {this}, new TrustManager[] {authorities}, null);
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
