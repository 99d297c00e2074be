package io.balsa.internal.security;

import io.balsa.config.SavedText;
import io.balsa.config.SecurityConfig;
import io.balsa.config.SecurityConfig.Mode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The contents of the files that a configuration names, at one moment. Equal contents under equal settings give equal credentials. */
final class KeyFiles {
    private final SecurityConfig config;
    private final List<Path> paths;
    private final Map<Path, ByteBuffer> contents;

    KeyFiles(SecurityConfig config) {
        this.config = config;
        paths = config.mode() == Mode.OFF
                ? List.of()
                : Stream.of(
                                config.certificate(),
                                config.key(),
                                config.keyStore(),
                                config.passwordFile(),
                                config.authorities())
                        .filter(Objects::nonNull)
                        .toList();
        contents = read(paths);
    }

    /** The contents of those files that can be read. */
    static Map<Path, ByteBuffer> read(List<Path> files) {
        Map<Path, ByteBuffer> contents = new HashMap<>();
        for (Path file : files) {
            try {
                if (Files.isRegularFile(file)) {
                    contents.put(file, ByteBuffer.wrap(Files.readAllBytes(file)));
                }
            } catch (IOException e) {
                // Reported when the file is parsed.
            }
        }
        return contents;
    }

    Mode mode() {
        return config.mode();
    }

    SecurityConfig config() {
        return config;
    }

    /** @throws IllegalArgumentException with the key, the file, what is wrong and what to do */
    KeyMaterial parse() {
        String password = config.passwordFile() == null
                ? config.password()
                : parse("password-file", config.passwordFile(), KeyFiles::firstLine);
        Authorities authorities =
                parse("authorities", config.authorities(), bytes -> new Authorities(authorities(bytes, password)));
        if (config.keyStore() != null) {
            return parse("key-store", config.keyStore(), bytes -> fromStore(bytes, password, authorities));
        }
        List<X509Certificate> all = parse("certificate", config.certificate(), bytes -> new Pem(bytes).certificates());
        return parse(
                config.key() == null ? "certificate" : "key",
                config.key() == null ? config.certificate() : config.key(),
                bytes -> new KeyMaterial(
                        new Pem(bytes).privateKey(KeyMaterial.leafOf(all).getPublicKey(), password), all, authorities));
    }

    /** An error about the own certificate. */
    IllegalArgumentException badCertificate(TlsFailures.Failure failure) {
        String where =
                config.keyStore() == null ? "certificate: " + config.certificate() : "key-store: " + config.keyStore();
        return new IllegalArgumentException("balsa.security." + where + ": " + failure);
    }

    private <T> T parse(String key, @Nullable Path file, Parser<T> parser) {
        if (file == null) {
            throw new IllegalArgumentException("balsa.security." + key + " is not set");
        }
        String where = "balsa.security." + key + ": " + file + " ";
        ByteBuffer bytes = contents.get(file);
        if (bytes == null) {
            throw new IllegalArgumentException(
                    where + whyUnreadable(file),
                    Files.notExists(file) ? new NoSuchFileException(file.toString()) : null);
        }
        try {
            byte[] copy = new byte[bytes.remaining()];
            bytes.get(0, copy);
            return parser.parse(copy);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(where + e.getMessage(), e);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException(where + "cannot be used: " + e.getMessage(), e);
        }
    }

    private static String whyUnreadable(Path file) {
        if (Files.notExists(file)) {
            return "does not exist; correct the path, or create the file with balsa cert";
        }
        return Files.exists(file) && !Files.isRegularFile(file)
                ? "is not a regular file; name the file itself"
                : "cannot be read; give this user permission to read it";
    }

    private static String firstLine(byte[] bytes) {
        String line = SavedText.decode(bytes).lines().findFirst().orElse("");
        if (SavedText.isUndecoded(line)) {
            throw new IllegalArgumentException("has a password in another encoding; save it as UTF-8");
        }
        return line;
    }

    private static KeyMaterial fromStore(byte[] bytes, String password, Authorities authorities)
            throws GeneralSecurityException {
        KeyStore store = store(bytes, password, "is not a PKCS#12 file; name PEM files as certificate and key");
        List<String> aliases = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            if (store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
                aliases.add(alias);
            }
        }
        if (aliases.size() != 1 || store.getCertificateChain(aliases.getFirst()) == null) {
            throw new IllegalArgumentException(
                    "has " + aliases.size() + " private keys; export exactly one, with its certificate");
        }
        PrivateKey key = (PrivateKey) store.getKey(aliases.getFirst(), password.toCharArray());
        List<X509Certificate> all = x509(store.getCertificateChain(aliases.getFirst()));
        Pem.requirePair(key, KeyMaterial.leafOf(all).getPublicKey());
        return new KeyMaterial(key, all, authorities);
    }

    /** All certificates of a PEM file. Of a PKCS#12 file, the trusted certificates and the issuers of its keys. */
    private static List<X509Certificate> authorities(byte[] bytes, String password) throws GeneralSecurityException {
        Pem pem = new Pem(bytes);
        if (!pem.isEmpty()) {
            return pem.certificates();
        }
        KeyStore store = store(bytes, password, "is neither PEM nor PKCS#12; name the authority's certificate");
        List<X509Certificate> found = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            Certificate[] chain = store.getCertificateChain(alias);
            if (store.isCertificateEntry(alias)) {
                found.addAll(x509(store.getCertificate(alias)));
            } else if (chain != null) {
                found.addAll(x509(chain).subList(1, chain.length));
            }
        }
        if (found.isEmpty()) {
            throw new IllegalArgumentException("has no certificate that is marked as trusted; name a PEM file instead");
        }
        return found;
    }

    private static KeyStore store(byte[] bytes, String password, String otherwise) throws GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        try {
            store.load(new ByteArrayInputStream(bytes), password.toCharArray());
            return store;
        } catch (IOException e) {

            throw new IllegalArgumentException(
                    e.getCause() instanceof UnrecoverableKeyException
                            ? "cannot be decrypted; check password or password-file"
                            : otherwise,
                    e);
        }
    }

    private static List<X509Certificate> x509(Certificate... certificates) {
        return Stream.of(certificates).map(X509Certificate.class::cast).toList();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof KeyFiles files
                && mode() == files.mode()
                && config.denied().equals(files.config.denied())
                && config.password().equals(files.config.password())
                && paths.equals(files.paths)
                && contents.equals(files.contents);
    }

    @Override
    public int hashCode() {
        return paths.hashCode();
    }

    private interface Parser<T> {
        T parse(byte[] bytes) throws GeneralSecurityException, IOException;
    }
}
