package io.balsa.internal.security;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.balsa.config.BalsaConfig;
import io.balsa.config.ConfigException;
import io.balsa.config.SecurityConfig;
import io.balsa.config.SecurityConfig.Mode;
import io.balsa.internal.security.TlsFailures.Cause;
import io.balsa.internal.security.TlsFailures.Failure;
import io.balsa.internal.security.TlsFailures.Refusal;
import io.balsa.spi.HelperThreads;
import io.balsa.spi.WarmUpAwareLogger;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * The TLS mode, key and authorities in force. A thread follows their files and the configuration file, and publishes each usable change as
 * a new {@link View}. It compares contents, so it also notices a swapped symbolic link. Thread safe.
 *
 * <p>All who open the same configuration share one thread and one view, so the ports of a node change together. There is no thread if
 * the mode is off and there is no configuration file.
 */
public final class Credentials implements AutoCloseable {
    // Names in statusValues().
    public static final String EXPIRY = "tls_certificate_expiry";
    public static final String RELOAD_FAILURE = "tls_reload_failure";

    private static final System.Logger LOG = new WarmUpAwareLogger("io.balsa.security");
    private static final Map<Key, Watcher> OPEN = new HashMap<>();

    private final Watcher watcher;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    private Credentials(Watcher watcher) {
        this.watcher = watcher;
    }

    /**
     * The credentials of a node or host, whose certificate must name it. Reads files.
     *
     * @throws IllegalArgumentException if the files cannot be used; the message says what to do
     */
    public static Credentials open(BalsaConfig config) {
        return open(new Key(config.section(SecurityConfig.class), memberOf(config)));
    }

    /**
     * The credentials of a client, with any certificate. Reads files.
     *
     * @throws IllegalArgumentException if the files cannot be used; the message says what to do
     */
    public static Credentials open(SecurityConfig config) {
        return open(new Key(config, null));
    }

    private static Credentials open(Key key) {
        Watcher watcher;
        boolean isShared;
        synchronized (OPEN) {
            watcher = OPEN.computeIfAbsent(key, Watcher::new);
            isShared = watcher.users++ > 0;
        }
        if (isShared) {
            watcher.reloadKeys();
        } else {
            watcher.start();
        }
        return new Credentials(watcher);
    }

    /** As {@link #open(BalsaConfig)}, but reads the files once and logs nothing. */
    public static View load(BalsaConfig config) {
        return View.of(new KeyFiles(config.section(SecurityConfig.class)), memberOf(config), 1);
    }

    /** As {@link #open(SecurityConfig)}, but reads the files once and logs nothing. */
    public static View load(SecurityConfig config) {
        return View.of(new KeyFiles(config), null, 1);
    }

    private static CertificateName.Member memberOf(BalsaConfig config) {
        return new CertificateName.Member(
                config.cluster().name(), config.cluster().nodeId());
    }

    /** What is in force. One volatile read. */
    public View current() {
        return watcher.view;
    }

    /** Checks the files now, on the calling thread, and returns what is in force afterwards. */
    public View reload() {
        watcher.reload();
        return current();
    }

    /** Why the files are not in force, or null if they are. */
    public @Nullable String reloadFailure() {
        return watcher.failure;
    }

    /** What {@code balsa status} shows of TLS, by name. Does not block. */
    public Map<String, Object> statusValues() {
        View view = current();
        Map<String, Object> values = new LinkedHashMap<>();
        values.put("tls_mode", view.mode());
        String failure = reloadFailure();
        if (failure != null) {
            values.put(RELOAD_FAILURE, failure.replaceAll("\\p{Cc}", " "));
        }
        if (view.mode() != Mode.OFF) {
            values.put(EXPIRY, String.valueOf(view.expiry()));
            values.put("tls_authorities", view.authorities().size());
        }
        return values;
    }

    /** Stops following the files once every user has closed. Does not block. Idempotent. */
    @Override
    public void close() {
        if (isClosed.compareAndSet(false, true)) {
            synchronized (OPEN) {
                if (--watcher.users == 0) {
                    OPEN.remove(watcher.key);
                    watcher.stopped.countDown();
                }
            }
        }
    }

    /** One consistent state of mode, key and authorities. Immutable. */
    public static final class View {
        private final Mode mode;
        private final long generation;
        private final @Nullable KeyMaterial keys;
        private final boolean isMember;
        private final SecurityConfig config;
        private final @Nullable Instant expiry;

        private View(KeyFiles files, long generation, @Nullable KeyMaterial keys, boolean isMember) {
            this.mode = files.mode();
            this.config = files.config();
            this.generation = generation;
            this.keys = keys;
            this.isMember = isMember;
            // Verifies signatures, which the event loop must not do when it reports the status.
            this.expiry = keys == null ? null : keys.authorities().expiry(keys.chain());
        }

        private static View of(KeyFiles files, CertificateName.@Nullable Member member, long generation) {
            KeyMaterial keys = files.mode() == Mode.OFF ? null : files.parse();
            if (keys != null && member != null) {
                try {
                    CertificateName name = CertificateName.of(keys.chain().getFirst());
                    if (!name.equals(member)) {
                        throw files.badCertificate(TlsFailures.wrongId(name, member.toString()));
                    }
                } catch (Refusal e) {
                    throw files.badCertificate(e.failure());
                }
            }
            return new View(files, generation, keys, member != null);
        }

        public Mode mode() {
            return mode;
        }

        /** Starts at 1, and rises with every change of mode, key, authorities or denied names. */
        public long generation() {
            return generation;
        }

        /**
         * Presents the own certificate, and accepts peers whose chain is valid and leads to an authority. It does not look at names: call
         * {@link #verify} after the handshake.
         *
         * @throws IllegalStateException if the mode is off
         */
        public SSLContext context() {
            return keys().context();
        }

        /** An engine for mutual TLS 1.3, which never resumes a session. The mode must not be off. */
        public SSLEngine engine(boolean isClient) {
            SSLEngine engine = context().createSSLEngine();
            engine.setUseClientMode(isClient);
            Tls13.enable(engine);
            engine.setNeedClientAuth(true);
            return engine;
        }

        /**
         * Checks a peer's chain against these authorities, the denied names and the present time, and returns its name. Verifies signatures, so it is not for
         * the event loop. The caller compares the cluster and the id. The mode must not be off.
         */
        public CertificateName verify(Certificate[] chain) throws Refusal {
            X509Certificate[] certificates = Arrays.copyOf(chain, chain.length, X509Certificate[].class);
            keys().authorities().verify(certificates);
            CertificateName name = CertificateName.of(certificates[0]);
            if (config.denies(name.identity().name())) {
                throw new Refusal(Cause.DENIED, name + " is listed in balsa.security.denied", null);
            }
            return name;
        }

        /** The name in the own certificate; null if the mode is off or it has none. */
        public @Nullable CertificateName name() {
            try {
                return keys == null ? null : CertificateName.of(keys.chain().getFirst());
            } catch (Refusal e) {
                return null;
            }
        }

        /** The own certificate and its intermediates; empty if the mode is off. */
        public List<X509Certificate> chain() {
            return keys == null ? List.of() : keys.chain();
        }

        /** The trusted certificates; empty if the mode is off. */
        public List<X509Certificate> authorities() {
            return keys == null ? List.of() : keys.authorities().certificates();
        }

        /** When the own certificate, one of its intermediates or its authority expires; null if the mode is off. */
        public @Nullable Instant expiry() {
            return expiry;
        }

        /** Why a peer with the same authorities would refuse the own certificate now; null if it would not, or the mode is off. */
        public @Nullable Failure problem() {
            try {
                if (keys != null) {
                    X509Certificate[] own = keys.chain().toArray(X509Certificate[]::new);
                    keys.authorities().verify(own);
                    if (isMember) {
                        keys.authorities().checkServerTrusted(own, "UNKNOWN");
                    }
                }
                return null;
            } catch (Refusal e) {
                return e.failure();
            }
        }

        /** As {@link #problem}, but a client's certificate may come from an authority that only the members know. */
        private @Nullable Failure defect() {
            Failure problem = problem();
            return problem != null && !isMember && problem.cause() == Cause.UNKNOWN_AUTHORITY ? null : problem;
        }

        private boolean isOutdated() {
            return keys != null && keys.isOutdated();
        }

        private KeyMaterial keys() {
            if (keys == null) {
                throw new IllegalStateException("balsa.security.mode is off, so there are no keys");
            }
            return keys;
        }

        @Override
        public String toString() {
            return "TLS mode " + mode
                    + (keys == null
                            ? ""
                            : ", certificate of " + name() + " valid until " + expiry() + ", authorities: "
                                    + authorities().size()
                                    + (config.denied().isEmpty() ? "" : ", denied: " + config.denied()));
        }
    }

    private record Key(SecurityConfig config, CertificateName.@Nullable Member member) {}

    /** Follows the files of one configuration. */
    private static final class Watcher {
        /** How long changed files are left alone, so that a writer of several files can finish. */
        private static final long SETTLE_NS = 100_000_000;

        private final Key key;
        private final CountDownLatch stopped = new CountDownLatch(1);
        /** Guarded by {@link #OPEN}. */
        private int users;

        private volatile View view;
        private volatile @Nullable String failure;
        private volatile SecurityConfig config;
        private KeyFiles files;
        private Map<Path, ByteBuffer> configFiles;
        /** False at first, because the configuration file may have changed since it was parsed. */
        private boolean isConfigCurrent;

        Watcher(Key key) {
            this.key = key;
            config = key.config();
            configFiles = readConfigFiles();
            files = new KeyFiles(config);
            view = View.of(files, key.member(), 1);
        }

        void start() {
            if (view.mode() != Mode.OFF || config.origin() != null) {
                // A platform thread: a virtual one would inherit the scheduler of an event loop that opens a link.
                HelperThreads.create("balsa-credentials", HelperThreads.restarting(this::run))
                        .start();
            }
        }

        private void run() {
            if (view.mode() != Mode.OFF) {
                report(key.member() == null ? System.Logger.Level.DEBUG : INFO);
            }
            try {
                while (!stopped.await(config.reloadEveryNs(), TimeUnit.NANOSECONDS)) {
                    if (hasChanged()
                            && !stopped.await(Math.min(SETTLE_NS, config.reloadEveryNs()), TimeUnit.NANOSECONDS)) {
                        reload();
                    }
                }
            } catch (InterruptedException e) {
                throw new IllegalStateException("a log appender or a key provider has interrupted this thread", e);
            }
        }

        private void report(System.Logger.Level level) {
            LOG.log(level, view.toString());
            view.config.warnings().forEach(warning -> LOG.log(WARNING, warning));
            Failure defect = view.defect();
            if (defect != null) {
                LOG.log(WARNING, "peers will refuse our certificate: " + defect);
            }
        }

        private synchronized boolean hasChanged() {
            return failure != null
                    || !isConfigCurrent
                    || view.isOutdated()
                    || !readConfigFiles().equals(configFiles)
                    || !new KeyFiles(config).equals(files);
        }

        private Map<Path, ByteBuffer> readConfigFiles() {
            SecurityConfig.Origin origin = config.origin();
            return origin == null ? Map.of() : KeyFiles.read(origin.files());
        }

        /** A new user must not start with keys that were replaced a moment ago. */
        synchronized void reloadKeys() {
            if (!new KeyFiles(config).equals(files)) {
                reload();
            }
        }

        synchronized void reload() {
            String why = attempt(this::reloadConfig);
            if (why != null) {
                // A mistake in the configuration file must not keep a renewed certificate out.
                String ofKeys = attempt(() -> apply(config));
                why = ofKeys == null || ofKeys.equals(why) ? why : why + "; " + ofKeys;
                if (!why.equals(failure)) {
                    LOG.log(WARNING, "security settings not reloaded, the previous ones stay in force: " + why);
                }
            }
            failure = why;
        }

        /** Returns why the step failed, or null. */
        private static @Nullable String attempt(Runnable step) {
            try {
                step.run();
                return null;
            } catch (ConfigException | IllegalArgumentException e) {
                return String.valueOf(e.getMessage()).replace("\n", "; ");
            } catch (RuntimeException e) {
                return e.toString();
            }
        }

        private void reloadConfig() {
            Map<Path, ByteBuffer> texts = readConfigFiles();
            SecurityConfig.Origin origin = config.origin();
            SecurityConfig wanted =
                    origin == null || isConfigCurrent && texts.equals(configFiles) ? config : origin.reread();
            // A truncated file or a missing include must not weaken TLS, by losing the mode or by uncovering an earlier
            // one.
            if (wanted.mode().compareTo(view.mode()) < 0 && (!wanted.isModeSet() || hasNoNewText(texts))) {
                throw new IllegalArgumentException("the configuration has lost the lines that set TLS to " + view.mode()
                        + "; restore them, or write mode = " + wanted.mode() + " in their place");
            }
            // Nor may it admit the denied names again.
            if (wanted.mode() != Mode.OFF
                    && !wanted.denied().containsAll(config.denied())
                    && wanted.origin() instanceof SecurityConfig.Origin now
                    && (!now.setsDenied() || hasNoNewText(texts))) {
                throw new IllegalArgumentException("the configuration has lost lines of balsa.security.denied; restore"
                        + " them, or write denied = " + wanted.denied() + " in their place");
            }
            apply(wanted);
            if (origin != null && wanted.origin() instanceof SecurityConfig.Origin now && !now.equals(origin)) {
                List<String> known = origin.warnings();
                now.warnings().stream().filter(one -> !known.contains(one)).forEach(one -> LOG.log(WARNING, one));
            }
            config = wanted;
            configFiles = texts;
            isConfigCurrent = true;
        }

        /** Whether each file is a prefix of what it was. */
        private boolean hasNoNewText(Map<Path, ByteBuffer> texts) {
            return texts.entrySet().stream().allMatch(text -> {
                int mismatch =
                        text.getValue().mismatch(configFiles.getOrDefault(text.getKey(), ByteBuffer.allocate(0)));
                return mismatch < 0 || mismatch == text.getValue().remaining();
            });
        }

        private void apply(SecurityConfig wanted) {
            KeyFiles next = new KeyFiles(wanted);
            if (next.equals(files) && !view.isOutdated()) {
                return;
            }
            View candidate = View.of(next, key.member(), view.generation() + 1);
            Failure defect = candidate.defect();
            if (defect != null && view.defect() == null) {
                throw next.badCertificate(defect);
            }
            files = next;
            view = candidate;
            report(INFO);
        }
    }
}
