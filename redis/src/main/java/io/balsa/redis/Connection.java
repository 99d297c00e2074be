package io.balsa.redis;

import io.balsa.redis.resp.Arguments;
import io.balsa.redis.resp.ProtocolException;
import io.balsa.redis.resp.ReplyWriter;
import io.balsa.redis.resp.RequestLimits;
import io.balsa.redis.resp.RequestParser;
import io.balsa.redis.resp.TooLarge;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/** One client: a reader that parses and carries out, and a {@link ReplySender}, each on a virtual thread. */
final class Connection {
    private static final System.Logger LOG = System.getLogger("io.balsa.server");
    private static final byte[] NOTHING = {};

    private final SocketChannel channel;
    private final Node node;
    private final Session session;
    private final RequestParser parser;
    private final ReplyQueue queue;
    private final ReplySender sender;
    private final Subscriber subscriber;
    private final Call call;
    private ByteBuffer input = ByteBuffer.allocate(0);

    Connection(SocketChannel channel, Node node, Session session) {
        this.channel = channel;
        this.node = node;
        this.session = session;
        ServerConfig config = node.config();
        parser = new RequestParser(
                new RequestLimits(config.maxArguments(), config.maxValueLength(), config.maxRequestLength()));
        queue = new ReplyQueue(config.maxPipeline(), config.outputBufferBytes(), node.memory());
        sender = new ReplySender(channel, queue, node.redirection());
        subscriber = new Subscriber(
                node.subscriptions(),
                session,
                queue,
                new SubscriptionMemory(node.memory(), config.memory().maxSubscriptions()),
                this::close);
        call = new Call(node, session, parser.arguments(), queue, subscriber);
    }

    /** Starts both threads. */
    void start() {
        Thread.ofVirtual().name("redis-" + session.id + "-reader").start(this::read);
        Thread.ofVirtual().name("redis-" + session.id + "-sender").start(this::send);
    }

    Session session() {
        return session;
    }

    /** One line of CLIENT LIST. */
    String describe(long nowNs) {
        return session.describe(nowNs, subscriber.describe());
    }

    /** Reads no more; what is under way is still answered. Any thread. */
    void leave() {
        try {
            channel.shutdownInput();
        } catch (IOException e) {
            close();
        }
    }

    /** Ends it at once. Any thread. */
    void close() {
        queue.abandon();
        try {
            channel.close();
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
                "closing client {0}: it does not read its answers, and {1} bytes of them wait",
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
        } catch (IOException e) {
            close();
        } catch (RuntimeException | Error e) {
            close();
            report(e);
        }
    }

    private boolean receive() throws IOException {
        parser.makeRoom();
        queue.arriving(parser.bytes().length - RequestParser.INITIAL_LENGTH + call.transaction.bytes());
        if (input.array() != parser.bytes()) {
            input = ByteBuffer.wrap(parser.bytes());
        }
        input.limit(input.capacity()).position(parser.end());
        int length = channel.read(input);
        if (length > 0) {
            session.lastReadNs = System.nanoTime();
            node.statistics().bytesReceived.add(length);
            parser.received(length);
        }
        return length >= 0;
    }

    /** @return whether the connection goes on */
    private boolean carryOut() throws ProtocolException {
        while (parser.next()) {
            node.statistics().commands.increment();
            carryOutOne();
            if (!call.finish()) {
                return false;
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
            String instead = node.redirection().answer(spec, arguments);
            if (instead != null) {
                call.refuse(instead);
            } else if (!PublishCommands.isRefused(call, spec) && !TransactionCommands.isQueued(call, spec)) {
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
            LOG.log(System.Logger.Level.DEBUG, "client " + session.remoteAddress + " went away", e);
        } catch (RuntimeException | Error e) {
            report(e);
        } finally {
            close();
            subscriber.end();
            queue.end();
            node.clients().remove(this);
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
