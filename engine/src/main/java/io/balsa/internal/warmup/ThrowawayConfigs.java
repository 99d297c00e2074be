package io.balsa.internal.warmup;

import com.typesafe.config.ConfigUtil;
import io.balsa.config.Address;
import io.balsa.config.BalsaConfig;
import io.balsa.config.DivergenceConfig;
import io.balsa.config.LoopConfig;
import io.balsa.config.SecurityConfig;
import io.balsa.internal.security.CertificateName;
import io.balsa.internal.security.ThrowawayCertificates;
import io.balsa.internal.warmup.provider.WarmUpJournal;
import io.balsa.internal.warmup.provider.WarmUpTransport;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.BitUtil;
import org.jspecify.annotations.Nullable;

/**
 * Derives the configurations of a throwaway cluster from the real one. Name, ids, addresses, directories and keys are replaced. Sizes and
 * timeouts shrink, so that buffers wrap and leaders fail within seconds. Everything that selects a code path stays, such as the durability.
 */
public final class ThrowawayConfigs {
    /** Unusual ids, which set the throwaway members apart in the log. */
    static final List<Integer> IDS = List.of(901, 902, 903);

    static final Duration ELECTION_TIMEOUT = Duration.ofMillis(300);

    private static final String CLUSTER = "warm-up";
    private static final String LOOPBACK = "127.0.0.1";
    private static final int MIN_ENTRY_LIMIT = 512 * 1024;
    private static final int ENTRIES_PER_TAIL = 8;
    /** Idle turns would take processor time from the compiler. */
    private static final int MAX_IDLE_TURNS = 2;

    private final WarmUpJournal journal = journal();
    private final WarmUpTransport transport = transport();
    private final BalsaConfig real;
    private final int entryLimit;
    private @Nullable Path certificates;

    ThrowawayConfigs(BalsaConfig real, int longestSample) {
        if (longestSample > real.limits().maxCommandLength()) {
            throw new IllegalArgumentException(
                    "a sample of the warm-up has " + longestSample + " bytes, and the longest command may have "
                            + real.limits().maxCommandLength() + "; use shorter samples, or raise that limit");
        }
        this.real = real.resolved();
        entryLimit = BitUtil.findNextPositivePowerOfTwo(Math.max(MIN_ENTRY_LIMIT, longestSample));
    }

    public static WarmUpJournal journal() {
        return provider(WarmUpJournal.class, "balsa-journal");
    }

    public static WarmUpTransport transport() {
        return provider(WarmUpTransport.class, "balsa-transport-aeron");
    }

    private static <T> T provider(Class<T> type, String module) {
        return ServiceLoader.load(type, type.getClassLoader())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("the warm-up runs a cluster in this process and needs "
                        + module + " on the class path; add it, or turn the warm-up off"));
    }

    /** Stands in for the real configuration in a client's process, which has none. It omits the application's sections, which may require keys. */
    public static BalsaConfig ofClient(Duration duration, LoopConfig.Profile profile) {
        return BalsaConfig.parseSections(
                """
                balsa {
                  cluster { name = %s, members = [{ id = 1, address = "%s:1" }] }
                  node.id = 1
                  journal.durability = page-cache
                  loop.profile = %s
                  warm-up.duration = %sns
                }
                """.formatted(
                                CLUSTER,
                                LOOPBACK,
                                profile == LoopConfig.Profile.LOW_LATENCY ? "low-latency" : "balanced",
                                duration.toNanos()),
                CLUSTER,
                List.of("balsa.journal", "balsa.scrub", "balsa.transport"));
    }

    /** Turns TLS on, with new certificates in this directory. */
    void issueCertificates(Path directory) throws GeneralSecurityException, IOException {
        ThrowawayCertificates authority = new ThrowawayCertificates();
        Files.writeString(directory.resolve("ca.pem"), authority.authority());
        for (int id : IDS) {
            Files.writeString(directory.resolve(id + ".pem"), authority.issue(new CertificateName.Member(CLUSTER, id)));
        }
        certificates = directory;
    }

    /** The members of a new cluster on free ports, in the order of {@link #IDS}. */
    List<BalsaConfig> members(Path directory) throws IOException {
        List<Integer> ports = freePorts();
        String members = IntStream.range(0, IDS.size())
                .mapToObj(i -> "{ id = %s, address = \"%s:%s\" }".formatted(IDS.get(i), LOOPBACK, ports.get(i)))
                .collect(Collectors.joining(", "));
        return IDS.stream()
                .map(id -> real.with(String.join(
                        "\n",
                        "balsa.cluster { name = %s, members = [%s] }".formatted(CLUSTER, members),
                        "balsa.node { id = %s, address = \"\" }".formatted(id),
                        engine(),
                        security(id),
                        journal.settings(directory.resolve("node-" + id), entryLimit),
                        transport.settings(real, id.equals(IDS.getLast())))))
                .toList();
    }

    private String engine() {
        return """
            balsa {
              warm-up.duration = 0s
              raft { election-timeout = %sms, heartbeat-interval = 30ms }
              raft { tail-bytes = %s, tail-entries = 4096, max-append-bytes = %s }
              limits { max-command-length = %s, max-clients = 8, submit-timeout = 2s }
              loop { cpu = -1, idle-spins = %s, idle-yields = %s }
              divergence.check-interval = %s
              snapshots { min-log-bytes = 4MiB, max-cursor-lag = 1MiB }
              host { replicas = 3, retained-bytes = 16MiB }
            }
            """.formatted(
                        ELECTION_TIMEOUT.toMillis(),
                        ENTRIES_PER_TAIL * entryLimit,
                        Math.min(real.raft().maxAppendBytes(), entryLimit),
                        Math.min(real.limits().maxCommandLength(), entryLimit),
                        Math.min(real.loop().idleSpins(), MAX_IDLE_TURNS),
                        Math.min(real.loop().idleYields(), MAX_IDLE_TURNS),
                        real.section(DivergenceConfig.class).checkIntervalNs() == 0 ? "0s" : "100ms");
    }

    private String security(int id) {
        if (certificates == null) {
            return "";
        }
        return """
            balsa.security { mode = %s, certificate = %s, authorities = %s }
            balsa.security { key = "", key-store = "", password = "", password-file = "", denied = [] }
            """.formatted(
                        SecurityConfig.Mode.REQUIRE,
                        ConfigUtil.quoteString(certificates.resolve(id + ".pem").toString()),
                        ConfigUtil.quoteString(certificates.resolve("ca.pem").toString()));
    }

    /** The real members' ports may be free at this time, and in the range that the system picks from. */
    private List<Integer> freePorts() throws IOException {
        Set<Integer> taken = real.cluster().initialMembers().all().stream()
                .map(member -> Address.parse(member.address()).port())
                .collect(Collectors.toCollection(HashSet::new));
        List<Integer> ports = new ArrayList<>();
        while (ports.size() < IDS.size()) {
            try (DatagramSocket socket = new DatagramSocket(new InetSocketAddress(LOOPBACK, 0))) {
                if (taken.add(socket.getLocalPort())) {
                    ports.add(socket.getLocalPort());
                }
            }
        }
        return ports;
    }
}
