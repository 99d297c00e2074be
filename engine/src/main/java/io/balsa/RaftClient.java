package io.balsa;

import static io.balsa.internal.client.CallForms.QUERY;
import static io.balsa.internal.client.CallForms.SUBMIT;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.CommandClaim;
import io.balsa.api.MembershipChange;
import io.balsa.api.MessageListener;
import io.balsa.api.Outcome;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.config.LimitsConfig;
import io.balsa.config.LoopConfig;
import io.balsa.config.SessionConfig;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.Client;
import io.balsa.internal.client.ClientSettings;
import io.balsa.internal.client.ClusterCalls;
import io.balsa.internal.client.PlainCalls;
import io.balsa.internal.platform.Interrupts;
import io.balsa.internal.platform.JvmFlags;
import io.balsa.spi.ClientTransport;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Talks to a cluster from another process: finds the leader, keeps one link to it, sends what all threads submit in one frame
 * a turn, and goes to another node when this one fails.
 *
 * <p>Until its deadline a command is sent again after any failure, and takes effect once: the cluster remembers the commands of each
 * client. One whose deadline passes while nobody answers is {@link Outcome.Unknown}, and {@link #whatBecameOf} finds out later. Queries change
 * nothing, and are asked again.
 */
public final class RaftClient implements ReplicatedStateMachine, AutoCloseable {
    private final Client client;
    private final CallForms forms;
    private final ClusterCalls cluster;

    private RaftClient(Client client) {
        this.client = client;
        this.forms = client.desk().forms();
        this.cluster = new ClusterCalls(forms);
    }

    /**
     * Begins to describe a client.
     *
     * @param addresses {@code host:port} of at least one member; the others are learned
     * @throws IllegalStateException when flags of the JVM are missing; it names each
     */
    public static Builder builder(List<String> addresses) {
        JvmFlags.checkForClient();
        return new Builder(addresses);
    }

    @Override
    public CompletableFuture<Outcome> submit(DirectBuffer command, int offset, int length) {
        return forms.call(SUBMIT, command, offset, length);
    }

    @Override
    public CompletableFuture<Outcome> submit(DirectBuffer command, int offset, int length, Duration timeout) {
        return forms.call(SUBMIT, command, offset, length, timeout.toNanos());
    }

    @Override
    public Outcome submitAndWait(DirectBuffer command, int offset, int length, Duration timeout) {
        return forms.callAndWait(SUBMIT, command, offset, length, timeout.toNanos());
    }

    @Override
    public boolean submit(DirectBuffer command, int offset, int length, long correlationId, OutcomeHandler handler) {
        return forms.call(SUBMIT, command, offset, length, correlationId, handler);
    }

    @Override
    public boolean submit(
            DirectBuffer command,
            int offset,
            int length,
            Duration timeout,
            long correlationId,
            OutcomeHandler handler) {
        return forms.call(SUBMIT, command, offset, length, timeout.toNanos(), correlationId, handler);
    }

    @Override
    public boolean submitAll(
            DirectBuffer commands, int offset, int length, long firstCorrelationId, OutcomeHandler handler) {
        return forms.commands(SUBMIT)
                .submitAll(commands, offset, length, forms.defaultTimeoutNs(), firstCorrelationId, handler);
    }

    @Override
    public boolean submitAll(
            DirectBuffer commands,
            int offset,
            int length,
            Duration timeout,
            long firstCorrelationId,
            OutcomeHandler handler) {
        return forms.commands(SUBMIT)
                .submitAll(commands, offset, length, timeout.toNanos(), firstCorrelationId, handler);
    }

    @Override
    public boolean tryClaim(int length, long correlationId, OutcomeHandler handler, CommandClaim claim) {
        return forms.commands(SUBMIT).tryClaim(length, forms.defaultTimeoutNs(), correlationId, handler, claim);
    }

    @Override
    public boolean tryClaim(
            int length, Duration timeout, long correlationId, OutcomeHandler handler, CommandClaim claim) {
        return forms.commands(SUBMIT).tryClaim(length, timeout.toNanos(), correlationId, handler, claim);
    }

    @Override
    public CompletableFuture<Outcome> whatBecameOf(Outcome.Unknown outcome, Duration timeout) {
        return forms.whatBecameOf(outcome, timeout.toNanos());
    }

    @Override
    public ReplicatedStateMachine withoutSession() {
        return new PlainCalls(this, forms);
    }

    @Override
    public CompletableFuture<Outcome> query(DirectBuffer query, int offset, int length) {
        return forms.call(QUERY, query, offset, length);
    }

    @Override
    public CompletableFuture<Outcome> query(DirectBuffer query, int offset, int length, Duration timeout) {
        return forms.call(QUERY, query, offset, length, timeout.toNanos());
    }

    @Override
    public Outcome queryAndWait(DirectBuffer query, int offset, int length, Duration timeout) {
        return forms.callAndWait(QUERY, query, offset, length, timeout.toNanos());
    }

    @Override
    public boolean query(DirectBuffer query, int offset, int length, long correlationId, OutcomeHandler handler) {
        return forms.call(QUERY, query, offset, length, correlationId, handler);
    }

    @Override
    public boolean query(
            DirectBuffer query, int offset, int length, Duration timeout, long correlationId, OutcomeHandler handler) {
        return forms.call(QUERY, query, offset, length, timeout.toNanos(), correlationId, handler);
    }

    @Override
    public CompletableFuture<ClusterOutcome> members(Duration timeout) {
        return cluster.members(timeout);
    }

    @Override
    public CompletableFuture<ClusterOutcome> changeMembers(MembershipChange change, Duration timeout) {
        return cluster.change(change, timeout);
    }

    @Override
    public CompletableFuture<ClusterOutcome> transferLeadership(int nodeId, Duration timeout) {
        return cluster.transfer(nodeId, timeout);
    }

    @Override
    public CompletableFuture<ClusterOutcome> readmit(int nodeId, Duration timeout) {
        return cluster.readmit(nodeId, timeout);
    }

    @Override
    public CompletableFuture<ClusterOutcome> resetClusterTime(boolean keepDeadlines, Duration timeout) {
        return cluster.resetTime(keepDeadlines, timeout);
    }

    /**
     * Turns the loop of a client that was built with {@link Builder#polled}: hears the cluster, calls outcome handlers, sends
     * what was submitted. Call it again and again, always on the same thread; a client that is not polled for
     * {@link Builder#linkTimeouts} seems dead to its node.
     *
     * @return how much there was to do; 0 when nothing, and after {@link #close}
     * @throws IllegalStateException when the client has a thread of its own, on another thread than before, or in a handler
     * @throws RuntimeException      what made the client fail; it is closed then, and each call was told what is known of it
     */
    public int poll() {
        return client.poll();
    }

    /**
     * As {@link #poll()}, but where there is nothing to do this sleeps until something arrives, another thread places a call,
     * or the time is over, and looks once more. A caller that shares its processor with others leaves it to them so; one that
     * polls many times in vain before it sleeps hears an answer sooner. With a media driver that has threads of its own
     * ({@code balsa.transport.driver.mode}) nothing can tell of what arrives, and this does not sleep, nor does it in a thread
     * that is interrupted. Deadlines, and all that keeps the link alive, go on meanwhile.
     *
     * @param longest how long to wait, up to a millisecond more; zero not to
     */
    public int poll(Duration longest) {
        return client.poll(longest.toNanos());
    }

    /**
     * Ends the client: takes no more calls, gives those under way up to the close timeout to end, and tells the rest what is
     * known of them, with {@link Reason#CLOSED}. Returns when that is done, or after a few of these timeouts when something
     * hangs. Idempotent. Called by an outcome handler, it does not wait. One that is polled is closed by the thread that
     * polls.
     */
    @Override
    public void close() {
        client.close();
    }

    /** Describes a client; each setting but cluster and transport has a default. */
    public static final class Builder {
        private static final int MIB = 1 << 20;
        private static final int PENDING_CALLS = 65536;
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
        private boolean isPolled;
        private @Nullable MessageListener messages;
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

        /** Makes the transport, which the client then owns. Required; called once, by {@link #start}. */
        public Builder transport(Supplier<? extends ClientTransport> factory) {
            transport = factory;
            return this;
        }

        /** Longest command or query, in bytes; 1 MiB unless set. */
        public Builder maxCommandLength(int bytes) {
            maxCommandLength = bytes;
            return this;
        }

        /** Bytes of calls that wait to be taken by the loop: a power of two, 16 MiB unless set. Twice as many wait for answers. */
        public Builder queueBytes(int bytes) {
            queueBytes = bytes;
            return this;
        }

        /** Most calls that wait for their outcome; 65536 unless set. */
        public Builder maxPendingCalls(int calls) {
            maxPendingCalls = calls;
            return this;
        }

        /** Patience of a call that does not name its own; 5 s unless set. */
        public Builder submitTimeout(Duration timeout) {
            submitTimeout = timeout;
            return this;
        }

        /** Most that close waits for each of its steps; 5 s unless set. */
        public Builder closeTimeout(Duration timeout) {
            closeTimeout = timeout;
            return this;
        }

        /**
         * When a node is given up for another one. What was sent to it and not answered is then sent to that one.
         *
         * @param connect   a link that is not up after so long; 500 ms unless set
         * @param keepAlive how often an open link is tested; 100 ms unless set
         * @param answer    a node that said nothing for so long, more than keepAlive; 0, as unless set, for four fifths of the
         *     election timeout that the node tells, and at least twice keepAlive
         */
        public Builder linkTimeouts(Duration connect, Duration keepAlive, Duration answer) {
            times = new ClientSettings.Times(connect.toNanos(), keepAlive.toNanos(), answer.toNanos());
            return this;
        }

        /** Where the loop runs and how it idles; balanced unless set. */
        public Builder profile(LoopConfig.Profile wanted) {
            profile = wanted;
            return this;
        }

        /** Hears what the state machine sends to the session of this client, on a thread of its own. Nobody does unless set. */
        public Builder messages(MessageListener heard) {
            messages = heard;
            return this;
        }

        /**
         * Bytes of messages that wait for the listener: a power of two, 1 MiB unless set. Further ones are missed, and each that is longer than an
         * eighth of this.
         */
        public Builder messageQueueBytes(int bytes) {
            messageQueueBytes = bytes;
            return this;
        }

        /**
         * Gives the loop no thread: it turns when {@link RaftClient#poll} is called. The fastest way for a program that has a
         * loop of its own, for no call is handed over to another thread. The blocking forms, and waiting for a future, are
         * then for other threads than the one that polls, once it has begun to: elsewhere they throw
         * {@link IllegalStateException} at once, since nobody would turn the loop. The profile does not matter.
         */
        public Builder polled() {
            isPolled = true;
            return this;
        }

        /**
         * Starts the client. Returns at once; calls wait for the first node, until their deadline.
         *
         * @throws IllegalArgumentException when a setting is missing or does not fit; the message says which
         */
        public RaftClient start() {
            Supplier<? extends ClientTransport> opener = transport;
            if (clusterName == null || opener == null) {
                throw new IllegalArgumentException("a client needs .cluster(name) and .transport(factory)");
            }
            LoopConfig loop = LoopConfig.builder()
                    .profile(profile)
                    .parkMaxNs(PARK_MAX.toNanos())
                    .parkIdleNs(PARK_IDLE.toNanos())
                    .build();
            ClientSettings.Messages heard =
                    messages == null ? null : new ClientSettings.Messages(messages, messageQueueBytes);
            ClientSettings settings = new ClientSettings(clusterName, groupId, addresses, limits(), loop, times, heard);
            return Interrupts.without(() -> {
                ClientTransport made = opener.get();
                return new RaftClient(isPolled ? Client.polled(settings, made) : Client.start(settings, made));
            });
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
