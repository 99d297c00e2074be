package io.balsa.config;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * {@code balsa.security}: the TLS mode and the files with keys and certificates. {@code reference.conf} explains the keys. A path that is
 * not set is null.
 *
 * @param isModeSet whether the mode is written down. If not, it is {@code require} with any of the files, and otherwise {@code off}
 * @param password empty for none; {@link #toString} leaves it out
 * @param denied the members and clients whose certificates are refused, as written; see {@link #denies}
 * @param feedReaders the clients that may read the feed without the role {@code operate}; only the value at the start counts
 * @param origin the configuration file; null if the values came from a text
 * @hidden Internal, not part of the API.
 */
public record SecurityConfig(
        Mode mode,
        boolean isModeSet,
        @Nullable Path certificate,
        @Nullable Path key,
        @Nullable Path keyStore,
        String password,
        @Nullable Path passwordFile,
        @Nullable Path authorities,
        List<String> denied,
        Set<String> feedReaders,
        long reloadEveryNs,
        @Nullable Origin origin) {
    private static final String PATH = "balsa.security";
    private static final List<String> FILE_KEYS = List.of("certificate", "key", "key-store", "authorities");
    private static final long MS = 1_000_000;
    private static final long DAY = 24 * 3_600_000 * MS;

    /** No TLS, and no file to follow. */
    public static final SecurityConfig OFF = read(SectionReader.ofDefaults("engine", PATH));

    /**
     * Whether links use TLS.
     *
     * @hidden Internal, not part of the API.
     */
    public enum Mode {
        /** Plain text only. */
        OFF,
        /** TLS with every peer that has it, and plain text with the others. */
        PREFER,
        /** TLS only. */
        REQUIRE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * A configuration file that can be read again.
     *
     * @hidden Internal, not part of the API.
     */
    public interface Origin {
        /** The file, and every file that it includes or would include if it existed. */
        List<Path> files();

        /**
         * The section as the file has it now, under the same overrides.
         *
         * @throws ConfigException if the file is invalid
         */
        SecurityConfig reread();

        /** Whether the denied names were written down, as opposed to being the default. */
        boolean setsDenied();

        /** Whether this is the result of {@link #reread}. */
        boolean isReread();

        /** A line for each value of the file that probably has no effect. */
        List<String> warnings();
    }

    /** Reads {@code balsa.security}, whichever section the reader is for. */
    public static SecurityConfig read(SectionReader any) {
        SectionReader in = any.at(PATH);
        boolean isModeSet = !in.text("mode").isEmpty();
        Mode implied = firstFileKey(in) == null ? Mode.OFF : Mode.REQUIRE;
        SecurityConfig config = new SecurityConfig(
                isModeSet ? in.choice("mode", Mode.class) : implied,
                isModeSet,
                path(in, "certificate"),
                path(in, "key"),
                path(in, "key-store"),
                in.secret("password"),
                path(in, "password-file"),
                path(in, "authorities"),
                in.texts("denied", "[member-3, shop]", in.isReread()),
                feedReaders(in),
                in.durationNs("reload-every", 10 * MS, DAY),
                in.origin());
        config.check(in);
        return config;
    }

    private static Set<String> feedReaders(SectionReader in) {
        Set<String> readers = Set.copyOf(in.texts("feed-readers", "[audit, backup]", in.isReread()));
        for (String name : readers) {
            // A mistake here must not keep a running process from reloading its certificates and denied names.
            if (DeniedNames.isNoName(name) && !in.isReread()) {
                in.reject(
                        "feed-readers",
                        Typing.quoted(name)
                                + " is not a name; write only the NAME of balsa://CLUSTER/client/NAME/ROLE");
            }
        }
        return readers;
    }

    /**
     * Refuses a port that other machines could use without TLS, unless a written mode allows that.
     *
     * @param port names it in the message, such as {@code "the admin port"}
     * @param address where it listens. A name that is not resolved counts as a network address
     * @throws IllegalArgumentException with the lines to add
     */
    public void checkListener(String port, InetSocketAddress address) {
        if (isModeSet
                || mode != Mode.OFF
                || !address.isUnresolved() && address.getAddress().isLoopbackAddress()) {
            return;
        }
        throw new IllegalArgumentException(
                """
                %s would listen on %s without TLS. That is not a loopback address, so anyone who reaches it could use the port.
                Either create certificates with "balsa cert --config FILE" (see docs/security.md), and add:
                  balsa.security {
                    certificate = "certs/member-"${balsa.node.id}".pem"
                    key = "certs/member-"${balsa.node.id}".key"
                    authorities = "certs/ca.pem"
                  }
                Or, on a trusted network or to join members that run without TLS, add:
                  balsa.security.mode = off\
                """.formatted(port, new Address(address.getHostString(), address.getPort())));
    }

    private static @Nullable String firstFileKey(SectionReader in) {
        return FILE_KEYS.stream()
                .filter(key -> !in.text(key).isEmpty())
                .findFirst()
                .orElse(null);
    }

    /** Reports what TLS lacks at the key that has turned it on. */
    private void rejectMode(SectionReader in, String need) {
        String implying = isModeSet ? null : firstFileKey(in);
        if (implying == null) {
            in.reject("mode", mode + " needs " + need);
        } else {
            in.reject(implying, "turns TLS on, which needs " + need + ", or write balsa.security.mode = off");
        }
    }

    private static @Nullable Path path(SectionReader in, String key) {
        return in.text(key).isEmpty() ? null : in.path(key);
    }

    private void check(SectionReader in) {
        if (keyStore != null && (certificate != null || key != null)) {
            in.reject("key-store", "is set together with certificate or key; use either PKCS#12 or PEM files");
        }
        if (passwordFile != null && !password.isEmpty()) {
            in.reject("password-file", "is set together with password; remove one of them");
        }
        if (mode != Mode.OFF && keyStore == null && certificate == null && !in.isRejected("certificate")) {
            rejectMode(in, "a certificate; set certificate and key, or key-store (see balsa cert)");
        }
        if (mode != Mode.OFF && authorities == null && !in.isRejected("authorities")) {
            rejectMode(in, "authorities; set it to the file with the certificates to trust");
        }
        if (mode == Mode.OFF && !denied.isEmpty() && !in.isRejected("mode")) {
            in.reject("denied", "has no effect without TLS; set mode = require, or remove this key");
        }
        // A running process applies the other entries, and warns of these.
        if (!in.isReread()) {
            deniedProblems().forEach(problem -> in.reject("denied", problem));
        }
    }

    /** Whether the certificates with this name of an {@code Identity} are refused. */
    public boolean denies(String name) {
        return denied.stream().anyMatch(entry -> DeniedNames.denies(entry, name));
    }

    /** After a reload: a line for each denied entry that a start would refuse. */
    public List<String> warnings() {
        return deniedProblems()
                .map(problem -> PATH + ".denied: " + problem + ". The process will not start again with it")
                .toList();
    }

    private Stream<String> deniedProblems() {
        return denied.stream()
                .distinct()
                .flatMap(entry -> DeniedNames.problem(entry).stream().map(why -> Typing.quoted(entry) + " " + why));
    }

    @Override
    public String toString() {
        return "SecurityConfig[mode=" + mode + ", certificate=" + certificate + ", key=" + key + ", keyStore="
                + keyStore + ", authorities=" + authorities
                + "]";
    }
}
