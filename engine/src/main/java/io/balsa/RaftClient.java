package io.balsa;

import io.balsa.api.MessageListener;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.config.LimitsConfig;
import io.balsa.config.LoopConfig;
import io.balsa.config.SessionConfig;
import io.balsa.config.WarmUpConfig;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.CallMethods;
import io.balsa.internal.client.SessionCalls;
import io.balsa.internal.client.SessionTerms;
import io.balsa.internal.client.remote.Client;
import io.balsa.internal.client.remote.ClientHandle;
import io.balsa.internal.client.remote.ClientSettings;
import io.balsa.internal.client.remote.SeenLog;
import io.balsa.internal.platform.Interrupts;
import io.balsa.internal.platform.JvmFlags;
import io.balsa.internal.platform.Libraries;
import io.balsa.spi.ClientTransport;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client of a cluster, in another process. It finds the leader, sends it the calls of all threads in batches, and fails over to
 * another node, to which it keeps a {@linkplain Builder#spareLinks spare link}.
 *
 * <p>Retries are automatic and idempotent: until its deadline a command is resent after any failure, and the cluster deduplicates it by the
 * client's session. If the deadline passes without a reply, the outcome is {@link Outcome.Unknown}, and {@link io.balsa.api.StateMachineCalls#whatBecameOf} can resolve
 * it later. Queries change nothing, and are retried too.
 */
public final class RaftClient extends CallMethods implements ReplicatedStateMachine, AutoCloseable {
    private final ClientHandle client;
    private final CallForms forms;

    RaftClient(ClientHandle client) {
        super(client.pendingCalls().forms());
        this.client = client;
        this.forms = client.pendingCalls().forms();
    }

    /**
     * Creates a builder for a client.
     *
     * @param addresses {@code host:port} of at least one member; the client discovers the others
     * @throws IllegalStateException if required JVM flags are missing; the message names each
     */
    public static Builder builder(List<String> addresses) {
        JvmFlags.checkForClient();
        return new Builder(addresses);
    }

    /**
     * Runs one iteration of the event loop of a {@linkplain Builder#polled polled} client: receives replies, calls outcome handlers, and
     * sends submitted calls. Call it repeatedly, always on the same thread, and at least once a second. A node takes a client for dead if its
     * link is silent for {@code balsa.transport.links.liveness-timeout} (2 s by default).
     *
     * @return the amount of work done; 0 if there was none, and after {@link #close}
     * @throws IllegalStateException if the client has its own thread, or this is called on another thread than before or inside a handler
     * @throws RuntimeException the failure of the client; it is then closed, and every call has ended with the outcome known so far
     */
    public int poll() {
        return client.poll();
    }

    /**
     * As {@link #poll()}, but if there is no work it sleeps until data arrives, another thread makes a call, or the time is up, and then
     * polls once more. Sleeping frees a shared processor; spinning on {@link #poll()} first gives lower latency. It does not sleep on an
     * interrupted thread, or with a media driver that has its own threads ({@code balsa.transport.driver.mode}), which cannot signal
     * arrivals. Deadlines and keep-alives are still handled while it sleeps.
     *
     * @param longest the longest sleep, which may be exceeded by a millisecond; zero for none
     */
    public int poll(Duration longest) {
        return client.poll(longest.toNanos());
    }

    /**
     * Closes the client and its session. It rejects new calls, gives calls in flight up to the close timeout to finish, and ends the rest with the outcome
     * known so far and {@link Reason#CLOSED}. Returns when that is done, or after a few such timeouts if something hangs. Idempotent.
     * Inside an outcome handler it does not wait. A polled client is closed by the polling thread.
     */
    @Override
    public void close() {
        client.close();
    }

    /**
     * Blocks until the client has stopped. After a failure, such as an {@link OutOfMemoryError} on its event loop, every call ends with
     * {@link io.balsa.api.Reason#CLOSED}: start a new client, or end the process.
     *
     * @return the failure that stopped it, or null if it was closed
     * @throws IllegalStateException on the client's event loop
     */
    public @Nullable Throwable awaitStop() throws InterruptedException {
        return client.awaitStop();
    }

    /** Whether the client has stopped, by {@link #close} or by a failure. */
    public boolean isStopped() {
        return client.isStopped();
    }

    /** As {@link #close}, but leaves the session open, for a later process to {@linkplain Builder#resume resume} within its timeout. */
    public void closeKeepingSession() {
        forms.session().stayOpen();
        client.close();
    }

    /**
     * This client's session; opens one if there is none. It changes when a session has expired, and differs from the one given to
     * {@link Builder#resume} if that could not be resumed.
     *
     * @return fails with a {@link java.util.concurrent.TimeoutException} if none opens in time, and with an {@link IllegalStateException}
     *     if this client is closed or fenced, or its certificate lacks the role {@code write}
     */
    public CompletableFuture<Session> session(Duration timeout) {
        return forms.session().name(timeout.toNanos()).thenApply(name -> new Session(name.id(), name.check()));
    }

    /**
     * Identifies a session. Store its {@linkplain #toString text} to {@linkplain Builder#resume resume} it. It is no secret: only TLS keeps
     * other clients from using it.
     *
     * @param id as the state machine sees it in {@link io.balsa.api.Command#session()}
     * @param check a random value, so that it matches no session of another cluster or group
     */
    public record Session(long id, int check) {

        /** @throws IllegalArgumentException if the id is not positive */
        public Session {
            if (id < 1) {
                throw new IllegalArgumentException("the id of a session is positive, not " + id);
            }
        }

        /**
         * Reads the text that {@link #toString} returns.
         *
         * @throws IllegalArgumentException if it is not such a text
         */
        public static Session parse(String text) {
            SessionCalls.Name name = SessionCalls.Name.parse(text);
            return new Session(name.id(), name.check());
        }

        /** The text form, such as {@code 1042-9f3a12c4}. It is the same in all releases. */
        @Override
        public String toString() {
            return new SessionCalls.Name(id, check).toString();
        }
    }

    /**
     * A recovery or a restore has lost entries that this client has seen: as the result of a command or a query, as a message, or as a change of
     * its session.
     *
     * @param seenIndex the highest index that the client had seen
     * @param seenTerm a bound: lost results have at most this term, and those of the recovered cluster a higher one
     * @param lastIndex of the last entry up to there that has survived; 0 if the cluster cannot tell, so that any result may be lost
     * @param lastTerm of that entry, or 0
     */
    public record LostResults(long seenIndex, long seenTerm, long lastIndex, long lastTerm) {
        /**
         * Whether this recovery has lost a result, such as an {@code Outcome.Applied} or a {@code TypedOutcome.Applied}. It is false for the
         * results of the recovered cluster, although they reuse the lost indexes.
         *
         * <p>It can be true for a read that has survived, because a read carries the term of its node, which may be above {@link #lastTerm}.
         */
        public boolean includes(Outcome.Position result) {
            return result.term() <= seenTerm && (result.index() > lastIndex || result.term() > lastTerm);
        }
    }

    /** Builds a client. Every setting except cluster and transport has a default. */
    public static final class Builder {
        private static final int MIB = 1 << 20;
        private static final int PENDING_CALLS = 65536;
        private static final Duration LEAST_SESSION_TIMEOUT = Duration.ofMillis(100);
        private static final Duration PARK_MAX = Duration.ofMillis(1);
        private static final Duration PARK_IDLE = Duration.ofMillis(10);

        private final List<String> addresses;
        private @Nullable String clusterName;
        private int groupId;
        private @Nullable Supplier<? extends ClientTransport> transport;
        private int maxCommandLength = MIB;
        private int queueBytes = 16 * MIB;
        private int maxPendingCalls = PENDING_CALLS;
        private Duration submitTimeout = Duration.ofSeconds(5);
        private Duration closeTimeout = Duration.ofSeconds(5);
        private ClientSettings.Times times = ClientSettings.Times.DEFAULT;
        private LoopConfig.Profile profile = LoopConfig.Profile.BALANCED;
        private Duration warmUpDuration = Duration.ZERO;
        private WarmUp warmUp = WarmUp.DEFAULT;
        private boolean keepsSpares = true;
        private boolean isPolled;
        private boolean isOrdered;
        private boolean readsFromFollowers;
        private @Nullable Duration sessionTimeout;
        private SessionCalls.@Nullable Name resumed;
        private long lastMessage;
        private @Nullable MessageListener messages;
        private SeenLog.@Nullable Listener losses;
        private int messageQueueBytes = SessionConfig.Messages.DEFAULT.queueBytes();

        private Builder(List<String> addresses) {
            this.addresses = List.copyOf(addresses);
        }

        /** {@code balsa.cluster.name} of the nodes. Required. */
        public Builder cluster(String name) {
            clusterName = name;
            return this;
        }

        /** {@code balsa.cluster.group-id} of the nodes; 0 unless set. */
        public Builder group(int id) {
            groupId = id;
            return this;
        }

        /** Creates the transport, which the client then owns. Required. Called once, by {@link #start}. */
        public Builder transport(Supplier<? extends ClientTransport> factory) {
            transport = factory;
            return this;
        }

        /** Longest command or query, in bytes; 1 MiB unless set. */
        public Builder maxCommandLength(int bytes) {
            maxCommandLength = bytes;
            return this;
        }

        /**
         * Size in bytes of the queue of calls that the event loop has not taken yet: a power of two, 16 MiB unless set. Twice as many bytes
         * may wait for replies. Beyond that, callers get back-pressure.
         */
        public Builder queueBytes(int bytes) {
            queueBytes = bytes;
            return this;
        }

        /** The maximum number of calls in flight; 65536 unless set. */
        public Builder maxPendingCalls(int calls) {
            maxPendingCalls = calls;
            return this;
        }

        /** The default timeout of a call; 5 s unless set. */
        public Builder submitTimeout(Duration timeout) {
            submitTimeout = timeout;
            return this;
        }

        /** How long {@code close} waits for each of its steps; 5 s unless set. */
        public Builder closeTimeout(Duration timeout) {
            closeTimeout = timeout;
            return this;
        }

        /**
         * When the client fails over to another node. It resends unanswered calls to that node.
         *
         * @param connect the connection timeout; 500 ms unless set. A node that has answered gets four times as long, and more if that
         *     was too short
         * @param keepAlive the keep-alive interval of a client with recent calls or a listener; 100 ms unless set
         * @param answer how long a node may be silent; longer than keepAlive. 0, the default, means four fifths of the node's election
         *     timeout, and at least twice keepAlive. It grows for a while if an abandoned node was only slow
         */
        public Builder linkTimeouts(Duration connect, Duration keepAlive, Duration answer) {
            times = new ClientSettings.Times(connect.toNanos(), keepAlive.toNanos(), answer.toNanos());
            return this;
        }

        /**
         * Whether the client keeps an idle link to each other voter, so that a change of leader needs no new link and no TLS handshake; true
         * unless set. Spare links come up after the first call. A transport other than {@code AeronClientTransport} has none.
         */
        public Builder spareLinks(boolean keeps) {
            keepsSpares = keeps;
            return this;
        }

        /** Where the loop runs and how it idles; balanced unless set. */
        public Builder profile(LoopConfig.Profile wanted) {
            profile = wanted;
            return this;
        }

        /** Receives the messages that the state machine sends to this client's session. None by default; {@link MessageListener#all} joins several. */
        public Builder messages(MessageListener heard) {
            messages = heard;
            return this;
        }

        /**
         * Is called when the cluster has lost results that this client has seen, for example because a standby site was promoted. It runs on
         * the event loop, before any call is sent to the new cluster, and must not block. The client also logs a warning.
         */
        public Builder onLostResults(Consumer<LostResults> listener) {
            Objects.requireNonNull(listener);
            losses = (seen, seenTerm, last, lastTerm) ->
                    listener.accept(new LostResults(seen, seenTerm, last, lastTerm));
            return this;
        }

        /**
         * Delivers results and messages on the event loop, in log order; on a {@linkplain #polled polled} client inside {@link RaftClient#poll}.
         * A command's messages come before its result. The {@link MessageListener}, and the dependent stages of the futures of commands and
         * queries, then run there as outcome handlers do, and must not block. A result can wait beyond its timeout for other calls in flight.
         */
        public Builder orderedDelivery() {
            isOrdered = true;
            return this;
        }

        /**
         * Size in bytes of the queue of messages for the listener: a power of two, 1 MiB unless set. While it is full, further messages
         * wait on the nodes, within their {@code balsa.sessions.max-total-message-bytes}.
         */
        public Builder messageQueueBytes(int bytes) {
            messageQueueBytes = bytes;
            return this;
        }

        /**
         * Opens the session at once and keeps it alive, so that it {@linkplain io.balsa.api.StateMachine#onSessionEnded ends} this long after
         * the client has crashed or lost the cluster. Each keep-alive is a log entry, four in a timeout. Commands wait for the session, and
         * are never sent without one. Unless set, a session opens with the first command and lasts for {@code balsa.sessions.timeout}.
         *
         * @param timeout at least 100 ms, and best several election timeouts; the cluster grants at most {@code balsa.sessions.timeout}
         */
        public Builder sessionTimeout(Duration timeout) {
            if (timeout.compareTo(LEAST_SESSION_TIMEOUT) < 0) {
                throw new IllegalArgumentException("sessionTimeout is " + timeout + ", and must be at least 100 ms");
            }
            sessionTimeout = timeout;
            return this;
        }

        /**
         * Continues the session of an earlier process, whose commands end with {@link Reason#FENCED} from then on. Both need a
         * {@link #sessionTimeout}, and with TLS the same name. If the session has ended, the client opens a new one and calls
         * {@link MessageListener#onMissed}; {@link RaftClient#session} says which it has. It also calls that if the cluster was
         * recovered after {@code lastMessage}.
         *
         * @param lastMessage number of the last message that the earlier process handled, or 0; delivery continues after it
         */
        public Builder resume(Session session, long lastMessage) {
            if (lastMessage < 0) {
                throw new IllegalArgumentException("lastMessage is " + lastMessage + "; pass 0 for none");
            }
            this.resumed = new SessionCalls.Name(session.id(), session.check());
            this.lastMessage = lastMessage;
            return this;
        }

        /**
         * Sends reads to the first of the addresses that answers, even if that member does not lead. Linearizable reads stay linearizable.
         * The client has one connection, which moves to the leader for any other call and returns a second or two after the last one, so use
         * another client for frequent commands.
         */
        public Builder readFromFollowers() {
            readsFromFollowers = true;
            return this;
        }

        /**
         * Starts no thread: the event loop runs inside {@link RaftClient#poll}. This is fastest for a program with its own event loop,
         * because no call is handed to another thread. The blocking forms, and waiting for a future, then work only on other threads than
         * the polling one, and only once polling has started; otherwise they throw {@link IllegalStateException} at once, since they would
         * never finish. The profile is ignored.
         */
        public Builder polled() {
            isPolled = true;
            return this;
        }

        /** As {@link #warmUp(Duration, WarmUp)}, with a counter as the state machine. */
        public Builder warmUp(Duration duration) {
            return warmUp(duration, WarmUp.DEFAULT);
        }

        /**
         * Makes the start first call throwaway clusters in this process, until the JIT compiler is idle. That needs {@code balsa-journal}
         * and the JVM flags of a node. The transport's factory is called once more, to see whether it uses TLS.
         *
         * @param duration the longest warm-up, at most an hour; zero, the default, for none
         */
        public Builder warmUp(Duration duration, WarmUp workload) {
            if (duration.isNegative() || duration.compareTo(WarmUpConfig.MAX_DURATION) > 0) {
                throw new IllegalArgumentException("warmUp is " + duration + ", and must be between zero and an hour");
            }
            warmUpDuration = duration;
            warmUp = workload;
            return this;
        }

        void runWarmUp(WarmUpParticipants.Kind kind) {
            if (!warmUpDuration.isZero()) {
                WarmUpParticipants.warmClient(
                        kind, warmUpDuration, warmUp, settings().loop().profile(), transports());
            }
        }

        /**
         * Starts the client, and returns at once, or after its warm-up. Calls wait for the first connection, until their deadline.
         *
         * @throws IllegalArgumentException if a setting is missing or invalid; the message says which
         */
        public RaftClient start() {
            return Libraries.explaining(this::warmUpAndOpen);
        }

        private RaftClient warmUpAndOpen() {
            Supplier<? extends ClientTransport> opener = transports();
            ClientSettings settings = settings();
            runWarmUp(WarmUpParticipants.Kind.NODES);
            return Interrupts.without(() -> {
                ClientTransport made = opener.get();
                return new RaftClient(isPolled ? Client.polled(settings, made) : Client.start(settings, made));
            });
        }

        void requireShareable() {
            if (isPolled) {
                throw new IllegalArgumentException("a client of hosts has a thread of its own; leave out .polled()");
            }
            if (losses != null) {
                throw new IllegalArgumentException(
                        "each group has its own log; set .onLostResults(...) in RaftHostClient.group(name, settings)");
            }
            if (messages != null || resumed != null) {
                throw new IllegalArgumentException(
                        "each group has its own session; set .messages(...) and .resume(...) in"
                                + " RaftHostClient.group(name, settings)");
            }
        }

        /** Copies what {@link #requireShareable} allows. */
        Builder copy() {
            Builder copy = new Builder(addresses);
            copy.clusterName = clusterName;
            copy.groupId = groupId;
            copy.transport = transport;
            copy.maxCommandLength = maxCommandLength;
            copy.queueBytes = queueBytes;
            copy.maxPendingCalls = maxPendingCalls;
            copy.submitTimeout = submitTimeout;
            copy.closeTimeout = closeTimeout;
            copy.times = times;
            copy.keepsSpares = keepsSpares;
            copy.profile = profile;
            copy.isOrdered = isOrdered;
            copy.readsFromFollowers = readsFromFollowers;
            copy.sessionTimeout = sessionTimeout;
            copy.messageQueueBytes = messageQueueBytes;
            return copy;
        }

        /** The settings of one group of a client of hosts. */
        ClientSettings settingsWith(Consumer<Builder> changes) {
            Builder own = copy();
            changes.accept(own);
            if (own.isPolled
                    || !own.warmUpDuration.isZero()
                    || own.profile != profile
                    || own.keepsSpares != keepsSpares
                    || own.groupId != groupId
                    || own.transport != transport
                    || !Objects.equals(own.clusterName, clusterName)) {
                throw new IllegalArgumentException(
                        "all groups share one thread and its links; leave out .cluster, .group, .transport, .profile,"
                                + " .spareLinks, .polled and .warmUp for a single group");
            }
            return own.settings();
        }

        Supplier<? extends ClientTransport> transports() {
            return required(transport);
        }

        private static <T> T required(@Nullable T setting) {
            if (setting == null) {
                throw new IllegalArgumentException("a client needs .cluster(name) and .transport(factory)");
            }
            return setting;
        }

        ClientSettings settings() {
            LoopConfig loop = LoopConfig.builder()
                    .profile(profile)
                    .parkMaxNs(PARK_MAX.toNanos())
                    .parkIdleNs(PARK_IDLE.toNanos())
                    .build();
            ClientSettings.Messages heard =
                    messages == null ? null : new ClientSettings.Messages(messages, messageQueueBytes);
            SessionTerms kept = SessionTerms.of(sessionTimeout, resumed, lastMessage);
            return new ClientSettings(
                    required(clusterName),
                    groupId,
                    addresses,
                    limits(),
                    loop,
                    times,
                    heard,
                    kept,
                    readsFromFollowers,
                    isOrdered,
                    losses,
                    keepsSpares);
        }

        /** Of a node's limits a client needs only some; it has no clients, results or reads of its own to limit. */
        private LimitsConfig limits() {
            return LimitsConfig.builder()
                    .maxCommandLength(maxCommandLength)
                    .maxResultLength(1)
                    .submitRingBytes(queueBytes)
                    .maxPendingCalls(maxPendingCalls)
                    .submitTimeoutNs(submitTimeout.toNanos())
                    .closeTimeoutNs(closeTimeout.toNanos())
                    .backlogs(LimitsConfig.Backlogs.behind(queueBytes))
                    .build();
        }
    }
}
