package io.balsa.redis;

import io.balsa.internal.security.Credentials;
import io.balsa.internal.security.TlsFailures;
import io.balsa.redis.resp.Arguments;
import io.balsa.redis.resp.ProtocolException;
import io.balsa.redis.resp.ReplyWriter;
import io.balsa.redis.resp.RequestLimits;
import io.balsa.redis.resp.RequestParser;
import io.balsa.redis.resp.TooLarge;
import io.balsa.spi.Loggers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CancellationException;

/** One client: a reader that parses and carries out, and a {@link ReplySender}, each on a virtual thread. */
final class Connection {
    private static final System.Logger LOG = Loggers.getLogger("io.balsa.server");
    private static final byte[] NOTHING = {};

    private final ClientSocket socket;
    private final Node node;
    private final Session session;
    private final RequestParser parser;
    private final ReplyQueue queue;
    private final ReplySender sender;
    private final Subscriber subscriber;
    private final Call call;
    private final Access access;
    private final CommandGate gate;
    private volatile boolean isInHandshake;

    /** Whether the limits for unauthenticated clients applied to the last input. Reader only. */
    private boolean isLimited;

    private boolean hasReceived;
    private ByteBuffer input = ByteBuffer.allocate(0);

    /** @param isLocal whether the client is on this machine */
    Connection(SocketChannel channel, Node node, Session session, boolean isLocal) {
        this.socket = new ClientSocket(channel);
        this.node = node;
        this.session = session;
        ServerConfig config = node.config();
        parser = new RequestParser(
                new RequestLimits(config.maxArguments(), config.maxValueLength(), config.maxRequestLength()));
        queue = new ReplyQueue(config.maxPipeline(), config.outputBufferBytes(), node.memory());
        access = new Access(node.access(), isLocal);
        sender = new ReplySender(socket, queue, node);
        subscriber = new Subscriber(
                node.subscriptions(),
                session,
                queue,
                new SubscriptionMemory(node.memory(), config.memory().maxSubscriptions()),
                this::close,
                access);
        call = new Call(node, session, parser.arguments(), queue, subscriber, access);
        gate = new CommandGate(call);
    }

    /** Starts both threads. If the client has to authenticate, this first waits until there is a place for it. */
    void start() throws InterruptedException {
        if (!isAuthenticated()) {
            isLimited = true;
            node.access().unauthenticated().admit(this);
        }
        Thread.ofVirtual().name("redis-" + session.id + "-reader").start(this::read);
        Thread.ofVirtual().name("redis-" + session.id + "-sender").start(this::send);
    }

    Session session() {
        return session;
    }

    /** One line of CLIENT LIST. */
    String describe(long nowNs) {
        return session.describe(nowNs, subscriber.describe(), access.name());
    }

    /** Whether it is past its handshake and needs no AUTH. Any thread. */
    boolean isAuthenticated() {
        return !isInHandshake && access.isAuthenticated();
    }

    boolean isClosed() {
        return queue.isAbandoned();
    }

    /** Whether the client has sent requests without TLS. Any thread. */
    boolean isPlainText() {
        return access.encryption() == Access.Encryption.PLAIN_TEXT;
    }

    /** Applies changes of the users, the credentials and the membership, even if the client sends nothing. Called now and then. */
    void enforceAccess() {
        int member = access.memberId();
        if (member != 0 && !node.access().acceptsMember(member)
                || !isCertificateValid()
                || subscriber.isSubscribed() && !subscriber.isAllowedBy(access.grant())) {
            close();
        } else if (access.isRevoked()) {
            leave();
        } else if (!isAuthenticated()) {
            node.access().unauthenticated().add(this);
        } else {
            node.access().unauthenticated().remove(this);
        }
    }

    private boolean isCertificateValid() {
        Credentials.View keys = node.access().tls();
        try {
            if (keys != null) {
                socket.verifyAgain(keys);
            }
            return true;
        } catch (TlsFailures.Refusal e) {
            node.access()
                    .failures()
                    .report(
                            AccessFailures.Kind.TLS,
                            e.failure().cause(),
                            session.remoteAddress,
                            e.failure().toString());
            return false;
        }
    }

    /** Reads no more; what is under way is still answered. Any thread. */
    void leave() {
        try {
            socket.shutdownInput();
        } catch (IOException e) {
            close();
        }
    }

    /** Ends it at once. Any thread. */
    void close() {
        queue.abandon();
        try {
            socket.close();
        } catch (IOException e) {
            LOG.log(System.Logger.Level.DEBUG, "closing " + session.remoteAddress, e);
        }
    }

    /** Closes it when it takes too little, or has been silent for too long. Called now and then. */
    void closeIfStuck(long nowNs) {
        ServerConfig config = node.config();
        if (queue.isOverflown() || sender.stuckForNs(nowNs) > config.writeTimeoutNs()) {
            closeForOutput();
        } else if (config.idleTimeoutNs() > 0
                && session.idleNs(nowNs) > config.idleTimeoutNs()
                && queue.underWay() == 0
                && !subscriber.isSubscribed()) {
            close();
        }
    }

    /** What it takes of the memory of all clients. */
    long heldBytes() {
        return queue.heldBytes();
    }

    /** Whether its client lets answers or the rest of a request wait for so long. */
    boolean isStalled(long nowNs, long ns) {
        return sender.stuckForNs(nowNs) > ns || queue.arriving() > 0 && session.idleNs(nowNs) > ns;
    }

    /** Others find no memory, and this one does not use its own. */
    void closeForOthers() {
        node.statistics().closedForOutput.incrementAndGet();
        LOG.log(
                System.Logger.Level.WARNING,
                "closing client {0}: it holds {1} bytes, neither reads nor sends, and there is no memory left for the"
                        + " others (balsa.server.max-memory-clients)",
                session.remoteAddress,
                Long.toString(queue.heldBytes()));
        close();
    }

    private synchronized void closeForOutput() {
        if (queue.isAbandoned()) {
            return;
        }
        node.statistics().closedForOutput.incrementAndGet();
        LOG.log(
                System.Logger.Level.WARNING,
                "closing client {0}: it does not read its replies, and {1} bytes are pending",
                session.remoteAddress,
                Long.toString(queue.heldBytes()));
        close();
    }

    private void read() {
        try {
            while (receive()) {
                if (!carryOut()) {
                    return;
                }
            }
            queue.addLocal(NOTHING, true);
        } catch (ProtocolException e) {
            node.statistics().protocolErrors.incrementAndGet();
            byte[] error = new ReplyWriter().error("ERR " + e.getMessage()).toByteArray();
            queue.addLocal(error, true);
        } catch (IOException | InterruptedException | CancellationException e) {
            if (queue.isOverflown()) {
                closeForOutput();
            }
            close();
        } catch (RuntimeException | Error e) {
            close();
            report(e);
        }
    }

    private boolean receive() throws IOException, InterruptedException, ProtocolException {
        updateLimits();
        requireWithinLimit(parser.pending());
        call.trimBuffers();
        parser.makeRoom();
        queue.arriving(parser.bytes().length - RequestParser.INITIAL_LENGTH + call.transaction.bytes());
        if (input.array() != parser.bytes()) {
            input = ByteBuffer.wrap(parser.bytes());
        }
        input.limit(input.capacity()).position(parser.end());
        int length = socket.read(input);
        if (length > 0 && !hasReceived) {
            hasReceived = true;
            boolean isTls = ClientSocket.isTls(parser.bytes()[0]);
            if (!shakeHands(isTls, length)) {
                return false;
            }
            if (isTls) {
                return true;
            }
        }
        if (length > 0) {
            session.lastReadNs = System.nanoTime();
            node.statistics().bytesReceived.add(length);
            parser.received(length);
        }
        return length >= 0;
    }

    /**
     * @param length of the first input, which is at the start of the parser's buffer
     * @return whether the client is accepted
     */
    private boolean shakeHands(boolean isTls, int length) throws IOException, InterruptedException {
        Handshake handshake = new Handshake(node.access(), access, session.remoteAddress);
        if (isTls) {
            isInHandshake = true;
            isLimited = true;
            node.access().unauthenticated().admit(this);
        }
        String refusal = isTls ? handshake.acceptTls(socket, parser.bytes(), length) : handshake.acceptPlainText();
        if (refusal != null) {
            queue.addLocal(new ReplyWriter().error(refusal).toByteArray(), false);
            return false;
        }
        isInHandshake = false;
        return true;
    }

    private void updateLimits() {
        if (isLimited == isAuthenticated()) {
            isLimited = !isLimited;
            if (isLimited) {
                node.access().unauthenticated().add(this);
            } else {
                node.access().unauthenticated().remove(this);
            }
        }
    }

    /** @param bytes of an incomplete request, or of unread replies */
    private void requireWithinLimit(long bytes) throws ProtocolException {
        if (isLimited && bytes >= node.access().config().maxUnauthenticatedBytes() && !isAuthenticated()) {
            String why =
                    "too much data before authentication (balsa.server.max-unauthenticated-bytes); send AUTH first";
            node.access()
                    .failures()
                    .report(AccessFailures.Kind.LIMIT, UnauthenticatedClients.Limit.BYTES, session.remoteAddress, why);
            throw new ProtocolException(why);
        }
    }

    /** @return whether the connection goes on */
    private boolean carryOut() throws ProtocolException {
        while (parser.next()) {
            node.statistics().commands.increment();
            carryOutOne();
            if (!call.finish()) {
                return false;
            }
            if (isLimited) {
                updateLimits();
                requireWithinLimit(queue.heldBytes());
            }
            if (queue.isOverflown()) {
                closeForOutput();
            }
            // From then on nothing waits for room, and what was read already would be answered without limit.
            if (queue.isAbandoned()) {
                return false;
            }
        }
        return true;
    }

    private void carryOutOne() {
        Arguments arguments = parser.arguments();
        TooLarge tooLarge = parser.tooLarge();
        if (tooLarge != null) {
            call.refuse(ErrorText.tooLarge(tooLarge));
            return;
        }
        CommandSpec spec = node.commands().find(arguments);
        if (spec != null && spec.takes(arguments.count())) {
            session.lastCommand = spec.name();
            if (gate.admits(spec, arguments)
                    && !PublishCommands.isRefused(call, spec)
                    && !TransactionCommands.isQueued(call, spec)) {
                spec.action().carryOut(call);
            }
        } else if (HttpRequest.isLineOf(arguments)) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "closing client {0}: it speaks HTTP, and this port speaks the Redis protocol",
                    session.remoteAddress);
            node.statistics().protocolErrors.incrementAndGet();
            call.leave();
        } else if (spec != null) {
            call.refuse(ErrorText.arity(spec.name()));
        } else {
            call.transaction.spoil();
            Unsupported.refuse(call);
        }
    }

    private void send() {
        try {
            sender.run();
            if (queue.isOverflown()) {
                closeForOutput();
            }
        } catch (IOException e) {
            LOG.log(System.Logger.Level.DEBUG, "client " + session.remoteAddress + " disconnected", e);
        } catch (RuntimeException | Error e) {
            report(e);
        } finally {
            close();
            subscriber.end();
            queue.end();
            node.clients().remove(this);
            node.access().unauthenticated().remove(this);
        }
    }

    /** Without memory the whole process has to end, and whoever started it sees to that. */
    private void report(Throwable e) {
        if (e instanceof OutOfMemoryError error) {
            throw error;
        }
        LOG.log(System.Logger.Level.ERROR, "closing client " + session.remoteAddress, e);
    }
}
