package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Identity;
import io.balsa.api.Membership;
import io.balsa.codec.MessageHeaderEncoder;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.security.Credentials;
import io.balsa.internal.security.TestCertificates;
import io.balsa.internal.security.TestCertificates.Issued;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.TransportHandler;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Members and clients with configuration files, all turned by the test's thread. In every turn each of them tries to send a numbered frame
 * on each of its links, and members echo their clients.
 */
final class TlsNetwork implements AutoCloseable {
    static final String CLUSTER = "test";
    static final int ENVELOPE_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH;
    /** In every frame. */
    static final String SECRET = "nobody else may read this";

    static final String SETTINGS = """
        balsa.transport {
          driver { conduct-every = 100us, close-timeout = 1s }
          udp { loopback-mtu = 8KiB, receive-window = 256KiB }
          links { term-length = 1MiB, liveness-timeout = 1s }
        }
        """;
    /** For tests in which a link must not break, however long the machine stalls. */
    static final String PATIENT = "balsa.transport { links.liveness-timeout = 1m, handshakes.timeout = 1m }\n";

    private static final int NUMBER_AT = ENVELOPE_LENGTH;
    private static final int SECRET_AT = NUMBER_AT + Long.BYTES;
    private static final int LIMIT = 64;

    final TestCertificates authority;
    final Membership membership = new AeronFixture(Configs.fast()).membership();

    int maxClients = 8;

    private final Path directory;
    private String settings;
    private final List<End> ends = new ArrayList<>();
    private final List<Runnable> others = new ArrayList<>();
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final Logger logger = Logger.getLogger("io.balsa.transport.aeron");
    private final Handler recorder = new Handler() {
        @Override
        public void publish(LogRecord line) {
            lines.add(line.getMessage());
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };
    private int files;

    TlsNetwork(Path directory, String settings) {
        this.directory = directory;
        this.settings = settings;
        authority = new TestCertificates(directory, CLUSTER);
        logger.addHandler(recorder);
    }

    static void writeEnvelope(MutableDirectBuffer frame, String cluster, int sender) {
        new MessageHeaderEncoder()
                .wrap(frame, 0)
                .clusterId(new NodeIdentity(cluster, 0, 0).clusterId())
                .sender(sender);
    }

    static UnsafeBuffer frame(int sender, long number) {
        UnsafeBuffer frame = new UnsafeBuffer(new byte[SECRET_AT + SECRET.length()]);
        writeEnvelope(frame, CLUSTER, sender);
        frame.putLong(NUMBER_AT, number);
        frame.putBytes(SECRET_AT, SECRET.getBytes(StandardCharsets.US_ASCII));
        return frame;
    }

    Node node(int id, String mode) {
        return node(id, mode, authority.member(id), membership);
    }

    /** @param members at the addresses that this node sends to */
    Node node(int id, String mode, Issued keys, Membership members) {
        Node node = new Node(id, mode, keys, members);
        ends.add(node);
        return node;
    }

    Client client(String mode) {
        return client(mode, authority.client("alice", Identity.Role.WRITE), address(1));
    }

    Client client(String mode, Issued keys, String address) {
        Client client = new Client(mode, keys, address);
        ends.add(client);
        return client;
    }

    /** For the members and clients that are added from now on. */
    void settings(String changed) {
        settings = changed;
    }

    String address(int id) {
        return membership.all().get(id - 1).address();
    }

    int port(int id) {
        return Channels.port(address(id));
    }

    void alsoTurn(Runnable other) {
        others.add(other);
    }

    /** Whether a line of the log begins with the name of an end, such as "node 1" or "client", and contains all these texts. */
    boolean hasLogged(String who, String... texts) {
        return lines.stream()
                .anyMatch(line -> line.startsWith(who) && Arrays.stream(texts).allMatch(line::contains));
    }

    /** Each session counts at both of its ends. */
    long sessionsEstablished() {
        return ends.stream()
                .mapToLong(end -> end.security().sessionsEstablished)
                .sum();
    }

    List<String> log() {
        return lines;
    }

    void until(BooleanSupplier condition) {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(40);
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime() - deadlineNs)
                    .as("waited too long; the log: %s", lines)
                    .isNegative();
            ends.forEach(End::turn);
            others.forEach(Runnable::run);
            LockSupport.parkNanos(200_000);
        }
    }

    /** Waits until more frames have arrived on each of these. */
    void untilFlowing(Arrivals... all) {
        for (Arrivals arrivals : all) {
            long before = arrivals.count;
            until(() -> arrivals.count > before + 10);
        }
    }

    @Override
    public void close() {
        List.copyOf(ends).forEach(End::close);
        logger.removeHandler(recorder);
    }

    /** The numbered frames from one sender. Fails on one that is altered, repeated or out of order. */
    static final class Arrivals {
        long count;
        long lost;
        private long last;

        private void add(int sender, DirectBuffer buffer, int offset, int length) {
            long number = buffer.getLong(offset + NUMBER_AT);
            assertThat(new UnsafeBuffer(buffer, offset, length)).isEqualByComparingTo(frame(sender, number));
            assertThat(number).isGreaterThan(last);
            // A node cannot reply for a moment after its client has connected.
            lost += count == 0 ? 0 : number - last - 1;
            last = number;
            count++;
        }
    }

    abstract class End {
        final Issued keys;
        private final Path file = directory.resolve(++files + ".conf");

        End(Issued keys) {
            this.keys = keys;
        }

        /** Rewrites the file. The change takes effect a little later. */
        final void mode(String mode) {
            String node = "balsa { node.id = 1, cluster { name = a, members = [{ id = 1, address = \"a:1\" }] } }\n";
            TestCertificates.write(file, node + SETTINGS + settings + keys.hocon(mode));
        }

        final AeronConfig load(String mode) {
            mode(mode);
            return BalsaConfig.load(file).section(AeronConfig.class);
        }

        abstract void turn();

        abstract LinkSecurity security();

        final Credentials.View view() {
            return security().view();
        }

        void close() {
            ends.remove(this);
        }
    }

    final class Node extends End implements TransportHandler {
        final AeronTransport transport;
        final List<Long> goneClients = new ArrayList<>();
        /** The identity of each client frame, without repetitions. */
        final List<@Nullable Identity> callers = new ArrayList<>();

        int progressReports;
        int longFrames;
        long clientLink;
        long turnEveryNs;
        private long turnedAtNs = System.nanoTime();

        private final int id;
        private final Map<Integer, Arrivals> arrivals = new HashMap<>();
        private final long[] sent = new long[4];

        private Node(int id, String mode, Issued keys, Membership members) {
            super(keys);
            this.id = id;
            transport = AeronTransport.open(new NodeIdentity(CLUSTER, 0, id), membership, maxClients, load(mode));
            transport.connect(members);
        }

        @Override
        LinkSecurity security() {
            return transport.linkSecurity();
        }

        Arrivals from(int sender) {
            return arrivals.computeIfAbsent(sender, _ -> new Arrivals());
        }

        boolean isIn(String mode) {
            return transport.security().mode().equals(mode);
        }

        boolean hasOnlyTls() {
            return transport.security().plainTextMembers().isEmpty()
                    && transport.security().plainTextClients().isEmpty();
        }

        @Override
        void turn() {
            if (System.nanoTime() - turnedAtNs < turnEveryNs) {
                return;
            }
            turnedAtNs = System.nanoTime();
            transport.poll(this, LIMIT);
            for (int to = 1; to < sent.length; to++) {
                UnsafeBuffer frame = frame(id, sent[to] + 1);
                sent[to] += transport.send(to, frame, 0, frame.capacity()) ? 1 : 0;
            }
            transport.flush();
        }

        @Override
        public void onPeerFrame(DirectBuffer frame, int offset, int length) {
            int sender = frame.getInt(offset + MessageHeaderEncoder.senderEncodingOffset());
            if (length > SECRET_AT + SECRET.length()) {
                longFrames++;
            } else {
                from(sender).add(sender, frame, offset, length);
            }
        }

        @Override
        public void onPeerProgress(DirectBuffer frame, int offset, int length) {
            progressReports++;
        }

        @Override
        public void onClientFrame(long link, DirectBuffer frame, int offset, int length) {
            clientLink = link;
            Identity caller = transport.identityOf(link);
            if (!callers.contains(caller)) {
                callers.add(caller);
            }
            transport.reply(link, frame, offset, length);
        }

        @Override
        public void onClientGone(long link) {
            goneClients.add(link);
        }

        @Override
        void close() {
            super.close();
            transport.close();
        }
    }

    final class Client extends End {
        /** Few enough that every echo finds room. */
        private static final int IN_FLIGHT = 100;

        final AeronClientTransport transport;
        final Arrivals echoes = new Arrivals();
        private long sent;
        private long sentBeforeConnect;

        private Client(String mode, Issued keys, String address) {
            super(keys);
            transport = AeronClientTransport.open(load(mode));
            transport.connect(address);
        }

        @Override
        LinkSecurity security() {
            return transport.linkSecurity();
        }

        @Override
        void turn() {
            transport.poll((frame, offset, length) -> echoes.add(0, frame, offset, length), LIMIT);
            sentBeforeConnect = transport.isConnected() ? sentBeforeConnect : sent;
            UnsafeBuffer frame = frame(0, sent + 1);
            boolean hasRoom = sent - Math.max(echoes.last, sentBeforeConnect) < IN_FLIGHT;
            sent += hasRoom && transport.send(frame, 0, frame.capacity()) ? 1 : 0;
            transport.flush();
        }

        @Override
        void close() {
            super.close();
            transport.close();
        }
    }
}
