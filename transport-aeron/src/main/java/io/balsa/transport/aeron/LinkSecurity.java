package io.balsa.transport.aeron;

import io.aeron.Image;
import io.balsa.config.SecurityConfig.Mode;
import io.balsa.internal.security.Credentials;
import io.balsa.internal.security.TlsFailures.Failure;
import io.balsa.spi.TransportException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * What all links of one transport share for TLS: the credentials in force, the worker threads and the counters. The credentials change only
 * in {@link #maintain}, so all links see a change in the same turn. Loop thread only.
 */
final class LinkSecurity implements AutoCloseable {
    private static final long SWEEP_EVERY_NS = 50_000_000;
    /** A peer's chain is also checked when it expires and when the credentials change. This catches the expiry of an authority. */
    private static final long CHECK_EVERY_MS = 60_000;
    /** Keeps a clock that disagrees with a certificate from causing a check in every turn. */
    private static final long MIN_CHECK_INTERVAL_MS = 10;

    private static final long WORKER_IDLE_SECONDS = 5;

    final Media media;
    final Channels channels;
    final AeronConfig config;
    final StreamGate gate;
    final ErrorLog log;
    final AbandonedImages abandoned;

    long mismatchedFrames;
    long plainTextFrames;
    long sessionsEstablished;

    private final Credentials credentials;
    /** Members have their own, so that they never wait behind clients. */
    private final ThreadPoolExecutor memberWorker = newWorker(new LinkedBlockingQueue<>());

    private final ThreadPoolExecutor clientWorker;
    private final Int2ObjectHashMap<Handshake> awaitingAnswer = new Int2ObjectHashMap<>();
    private final Map<String, Long> failedHandshakes = new HashMap<>();
    private Credentials.View view;
    private Mode mode;
    private long nowMs = System.currentTimeMillis();
    private long sweptAtNs;
    private int lastNonce = ThreadLocalRandom.current().nextInt();

    private LinkSecurity(
            Credentials credentials,
            Media media,
            Channels channels,
            AeronConfig config,
            StreamGate gate,
            ErrorLog log) {
        this.credentials = credentials;
        this.media = media;
        this.channels = channels;
        this.config = config;
        this.gate = gate;
        this.log = log;
        clientWorker =
                newWorker(media.admission == null ? new LinkedBlockingQueue<>() : media.admission.opening.tlsTasks);
        abandoned = new AbandonedImages(media, config.links().fragmentsPerPoll());
        view = credentials.current();
        mode = view.mode();
        sweptAtNs = media.nowNs();
    }

    /**
     * Reads the keys and starts the driver.
     *
     * @throws TransportException if either fails
     */
    static LinkSecurity open(
            Supplier<Credentials> opener,
            AeronConfig config,
            ErrorLog log,
            Function<StreamGate, DriverStarter> starters) {
        Credentials credentials;
        try {
            credentials = opener.get();
        } catch (IllegalArgumentException e) {
            throw new TransportException(String.valueOf(e.getMessage()), e);
        }
        try {
            StreamGate gate = new StreamGate(credentials, config.handshakes(), log);
            DriverStarter starter = starters.apply(gate);
            Media media = Media.open(starter, config, log);
            Channels channels = new Channels(config, starter.buffers(), starter.sources(), starter.narrowPaths());
            return new LinkSecurity(credentials, media, channels, config, gate, log);
        } catch (RuntimeException | Error e) {
            credentials.close();
            throw e;
        }
    }

    /** A platform thread, which exists only while there is work. A virtual one would run on the loop's carrier. */
    private static ThreadPoolExecutor newWorker(BlockingQueue<Runnable> tasks) {
        return new ThreadPoolExecutor(
                0,
                1,
                WORKER_IDLE_SECONDS,
                TimeUnit.SECONDS,
                tasks,
                Thread.ofPlatform().daemon().name("balsa-tls").factory(),
                new ThreadPoolExecutor.DiscardPolicy());
    }

    Credentials.View view() {
        return view;
    }

    Map<String, Object> statusValues() {
        return credentials.statusValues();
    }

    boolean isOff() {
        return mode == Mode.OFF;
    }

    boolean isRequired() {
        return mode == Mode.REQUIRE;
    }

    void maintain(long nowNs) {
        view = credentials.current();
        mode = view.mode();
        if (!isOff()) {
            nowMs = System.currentTimeMillis();
        }
        abandoned.maintain(nowNs);
        if (nowNs - sweptAtNs >= SWEEP_EVERY_NS) {
            sweptAtNs = nowNs;
            gate.removeClosed();
        }
    }

    /** Runs the work on a worker thread, and wakes the loop afterwards. @return false if there is no thread for it */
    boolean compute(boolean isForMember, Runnable work) {
        ThreadPoolExecutor worker = isForMember ? memberWorker : clientWorker;
        Runnable task = () -> {
            work.run();
            media.wake();
        };
        try {
            worker.execute(task);
            return true;
        } catch (OutOfMemoryError e) {
            // The JVM reports so that the operating system has no more threads.
            log.warn("cannot start a thread for TLS: " + e.getMessage());
            // Left in the queue, it would count as a backlog, and no new handshake would come to start the thread.
            worker.remove(task);
            return false;
        }
    }

    /**
     * Ends an established session if the mode is off or its peer's certificate is no longer valid, and requests its renewal if the own
     * certificate was replaced.
     */
    void check(TlsSession session, boolean isForMember) {
        Credentials.View current = view;
        if (isOff()) {
            session.end(LinkEnd.TLS_OFF);
        } else if (session.checkedWith != current || nowMs >= session.checkAtMs) {
            boolean isJustVerified = session.checkedWith == current && session.checkAtMs == 0;
            if (session.hasOldCertificate(current)) {
                session.requestRenewal();
            }
            session.checkedWith = current;
            session.checkAtMs =
                    Math.clamp(session.peerExpiryMs() + 1, nowMs + MIN_CHECK_INTERVAL_MS, nowMs + CHECK_EVERY_MS);
            if (!isJustVerified && !compute(isForMember, () -> session.verifyPeer(current))) {
                session.checkAtMs = nowMs + MIN_CHECK_INTERVAL_MS;
            }
        }
    }

    /** The session id of a new stream from an end that listens at this port; see {@link Channels#replyAddress}. */
    int newSessionId(int replyPort) {
        return Channels.sessionId(replyPort, ++lastNonce);
    }

    /** The answer to a dial has the dial's session id. */
    void awaitAnswer(int sessionId, Handshake dial) {
        awaitingAnswer.put(sessionId, dial);
        gate.expect(sessionId, Channels.ANSWER_STREAM);
    }

    /** For tests: whether a handshake that this end has begun has no answer yet. */
    boolean awaitsAnswer() {
        return !awaitingAnswer.isEmpty();
    }

    void stopAwaitingAnswer(int sessionId) {
        awaitingAnswer.remove(sessionId);
        gate.forget(sessionId, Channels.ANSWER_STREAM);
    }

    /** Called from inside Aeron, so it must not call Aeron. */
    void onAnswerImage(Image image) {
        Handshake dial = awaitingAnswer.get(image.sessionId());
        if (dial == null || gate.onImage(image) != null) {
            abandoned.reject(image, Rejection.UNKNOWN_SESSION, media.nowNs());
        } else {
            stopAwaitingAnswer(image.sessionId());
            dial.onImage(image);
        }
    }

    /** @param peer without a port that changes, so that repeated lines are recognized */
    void report(String peer, @Nullable Failure failure) {
        if (failure != null) {
            log.warn(peer + ": " + failure);
        }
    }

    void onHandshakeFailed(String peer, Failure failure) {
        failedHandshakes.merge(failure.cause().toString(), 1L, Long::sum);
        report(peer, failure);
    }

    Map<String, Long> failedHandshakes() {
        return failedHandshakes;
    }

    /** Also closes the driver. */
    @Override
    public void close() {
        try (credentials) {
            memberWorker.shutdownNow();
            clientWorker.shutdownNow();
            media.close();
        }
    }
}
