package io.balsa.cli.cert;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.balsa.internal.security.CertificateName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Issues certificates into PEM files. It writes either all files of a request or none, and never replaces one.
 *
 * @param directory holds the authority
 * @param out receives the certificates and keys of members and clients
 */
public record CertificateFiles(Path directory, Path out) {
    private static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1", "::1");
    private static final String KEY_SUFFIX = ".key";

    /** @param hosts the names and addresses at which clients reach a member, besides loopback */
    public record Request(CertificateName holder, List<String> hosts) {
        List<String> allHosts() {
            return holder instanceof CertificateName.Member
                    ? Stream.concat(hosts.stream(), LOOPBACK.stream())
                            .distinct()
                            .toList()
                    : List.of();
        }
    }

    /** A certificate that was written. */
    public record Written(String holder, Path certificate, Path key, Instant expiry, List<String> hosts) {}

    public Path authority() {
        return directory.resolve("ca.pem");
    }

    public Path authorityKey() {
        return directory.resolve("ca" + KEY_SUFFIX);
    }

    public boolean hasAuthority() {
        return Files.exists(authority(), NOFOLLOW_LINKS) || Files.exists(authorityKey(), NOFOLLOW_LINKS);
    }

    public Path certificate(CertificateName holder) {
        return out.resolve(holder.identity().name() + ".pem");
    }

    public Path key(CertificateName holder) {
        return out.resolve(holder.identity().name() + KEY_SUFFIX);
    }

    /** The lines of a configuration with these files. */
    public String settings(CertificateName holder, String mode) {
        return """
            balsa.security {
              mode = %s
              certificate = %s
              key = %s
              authorities = %s
            }
            """.formatted(mode, quoted(certificate(holder)), quoted(key(holder)), quoted(authority()));
    }

    /** The options with which balsa, curl and redis-cli use these files, quoted for a shell. */
    public String options(CertificateName holder) {
        return "--cacert " + word(authority()) + " --cert " + word(certificate(holder)) + " --key " + word(key(holder));
    }

    private static String word(Path file) {
        String text = file.toString();
        return text.matches("[\\w./@-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    private static String quoted(Path file) {
        return '"'
                + file.toAbsolutePath()
                        .normalize()
                        .toString()
                        .replace("\\", "\\\\")
                        .replace("\"", "\\\"")
                + '"';
    }

    /**
     * Issues certificates of one cluster, after creating the authority if there is none.
     *
     * @throws IllegalArgumentException if a file exists, or the authority or a name cannot be used
     */
    public List<Written> issue(List<Request> requests, Duration validity, Duration authorityValidity)
            throws IOException {
        Map<Path, String> files = new LinkedHashMap<>();
        List<Written> written = new ArrayList<>();
        try {
            boolean isNew = !hasAuthority();
            Authority authority =
                    isNew ? Authority.create(requests.getFirst().holder().cluster(), authorityValidity) : load();
            if (isNew) {
                Authority.Pair own = authority.own();
                written.add(new Written("authority", authority(), authorityKey(), own.expiry(), List.of()));
                add(files, written.getLast(), own);
            }
            for (Request request : requests) {
                CertificateName holder = request.holder();
                Authority.Pair pair = authority.issue(holder, request.allHosts(), validity);
                written.add(new Written(
                        holder.toString(), certificate(holder), key(holder), pair.expiry(), request.allHosts()));
                add(files, written.getLast(), pair);
            }
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("cannot issue the certificates: " + e.getMessage(), e);
        }
        write(files);
        return written;
    }

    private Authority load() throws IOException {
        for (Path file : List.of(authority(), authorityKey())) {
            if (!Files.isRegularFile(file)) {
                throw new IllegalArgumentException(file + " is missing, and issuing needs both files of the authority;"
                        + " put it back, or create a new authority in another directory");
            }
        }
        return Authority.load(authority(), authorityKey());
    }

    private static void add(Map<Path, String> files, Written names, Authority.Pair pair)
            throws GeneralSecurityException, IOException {
        add(files, names.certificate(), pair.certificatePem());
        add(files, names.key(), pair.keyPem());
    }

    private static void add(Map<Path, String> files, Path file, String text) {
        if (Files.exists(file, NOFOLLOW_LINKS)) {
            throw new IllegalArgumentException(file + " exists, so nothing was written; name what to add with --member"
                    + " or --client, or renew into another directory with --out");
        }
        if (files.put(file.toAbsolutePath().normalize(), text) != null) {
            throw new IllegalArgumentException(file + " would be written twice; give each client its own name");
        }
    }

    private static void write(Map<Path, String> files) throws IOException {
        List<Path> created = new ArrayList<>();
        try {
            for (Map.Entry<Path, String> entry : files.entrySet()) {
                Path file = entry.getKey();
                Files.createDirectories(file.resolve("..").normalize());
                String permissions = file.toString().endsWith(KEY_SUFFIX) ? "rw-------" : "rw-r--r--";
                created.add(
                        file.getFileSystem().supportedFileAttributeViews().contains("posix")
                                ? Files.createFile(
                                        file,
                                        PosixFilePermissions.asFileAttribute(
                                                PosixFilePermissions.fromString(permissions)))
                                : Files.createFile(file));
                Files.writeString(file, entry.getValue());
            }
        } catch (IOException e) {
            for (Path file : created) {
                Files.deleteIfExists(file);
            }
            throw e;
        }
    }
}
