package io.balsa.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.codec.ClientHelloDecoder;
import io.balsa.codec.ClientHelloEncoder;
import io.balsa.config.SessionConfig;
import io.balsa.internal.client.SessionMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MessageStoreTest {
    private static final int LIMIT = 256 * 1024;
    private static final int MAX_LENGTH = 8 * 1024;

    private final MessageBudget budget = new MessageBudget(new SessionConfig.Messages(MAX_LENGTH, 1024, LIMIT));
    private final Map<Long, Session> byId = new HashMap<>();
    private final MessageStore.Counts counts = new MessageStore.Counts() {
        @Override
        public long newest(long session) {
            return Objects.requireNonNull(byId.get(session)).indexes.size();
        }

        @Override
        public long openRun(long session) {
            return Objects.requireNonNull(byId.get(session)).openRun;
        }
    };
    private final MessageStore store = new MessageStore(budget, 1, counts);
    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[MAX_LENGTH]);
    private long index;

    /** A session with its listener. Each message holds its own index. */
    private final class Session {
        final Subscriber listener;
        final List<Long> indexes = new ArrayList<>();
        long openRun;

        Session(long id, MessageStore in) {
            listener = new Subscriber(id, in);
            listener.publicId = id;
            byId.put(id, this);
        }

        Session listening() {
            budget.add(listener);
            return this;
        }

        void send(int length) {
            if (openRun > 0) {
                listener.store.addRun(listener.session, indexes.size(), openRun);
                openRun = 0;
            }
            payload.putLong(0, ++index);
            indexes.add(index);
            var message = new SessionMessage().to(listener.session, indexes.size());
            listener.store.add(listener.session, message.at(index).payload(payload, 0, length), 1);
            assertThat(budget.bytes()).isLessThanOrEqualTo(LIMIT);
        }

        /** @return how many it has missed */
        long readAll() {
            long missed = indexes.size() - listener.heard;
            for (; listener.after(listener.heard, indexes.size()) instanceof SessionMessage next; missed--) {
                assertThat(next.index()).isEqualTo(indexes.get((int) next.number() - 1));
                assertThat(next.buffer().getLong(next.offset())).isEqualTo(next.index());
                listener.heard = next.number();
            }
            listener.heard = indexes.size();
            listener.sent = listener.heard;
            return missed;
        }
    }

    @Test
    void aBroadcastTakesNoMemoryForItsSessions() {
        List<Session> sessions = LongStream.rangeClosed(1, 2_000)
                .mapToObj(id -> new Session(id, store))
                .toList();

        broadcast(sessions, Long.BYTES);

        assertThat(sessions).allMatch(session -> session.readAll() == 0);
        assertThat(budget.bytes()).isLessThan(1024);
    }

    @Test
    void aListenerHoldsItsBroadcastsUntilItIsBeyondTheBudget() {
        Session slow = new Session(1, store).listening();
        Session elsewhere = new Session(2, store);
        List<Session> both = List.of(slow, elsewhere);
        IntStream.range(0, 1_000).forEach(_ -> broadcast(both, 64));
        IntStream.range(0, 5_000).forEach(_ -> elsewhere.send(64));
        assertThat(slow.readAll()).isZero();

        IntStream.range(0, 5_000).forEach(_ -> broadcast(both, 64));

        assertThat(slow.readAll()).isBetween(1L, 4_999L);
        assertThat(budget.gaps()).isOne();
    }

    @Test
    void aHelloThatHasHeardTooMuchHoldsNoMessages() {
        RemoteSubscriber client = new RemoteSubscriber(1, 7, store);
        client.publicId = 1;
        UnsafeBuffer hello = new UnsafeBuffer(new byte[ClientHelloEncoder.BLOCK_LENGTH]);
        new ClientHelloEncoder().wrap(hello, 0).session(1).heard(Long.MAX_VALUE);

        client.onHello(new ClientHelloDecoder().wrap(hello, 0, hello.capacity(), ClientHelloDecoder.SCHEMA_VERSION));

        // Otherwise the number after it overflows, and the budget waits for ever for that backlog to shrink.
        assertThat(client.sent + 1).isPositive();
    }

    private void broadcast(List<Session> sessions, int length) {
        payload.putLong(0, ++index);
        store.addBroadcast(new SessionMessage().at(index).payload(payload, 0, length), 1);
        assertThat(budget.bytes()).isLessThanOrEqualTo(LIMIT);
        for (Session session : sessions) {
            session.indexes.add(index);
            session.openRun++;
        }
    }

    @Test
    void aBroadcastIsStoredOnce() {
        List<Session> sessions = IntStream.rangeClosed(1, 100)
                .mapToObj(id -> new Session(id, store))
                .toList();
        for (int i = 0; i < 1_000; i++) {
            broadcast(sessions, 64);
        }
        assertThat(sessions).allMatch(session -> session.readAll() == 0);
        assertThat(budget.bytes()).isLessThan(LIMIT * 2 / 3);
    }

    @Test
    void theNewestMessagesStayForAListenerThatIsElsewhere() {
        Session stalled = new Session(1, store).listening();
        Session elsewhere = new Session(2, store);
        for (int i = 0; i < 10_000; i++) {
            stalled.send(100);
            elsewhere.send(8);
            if (i % 200 == 0) {
                assertThat(elsewhere.readAll()).isZero();
            }
        }
        assertThat(stalled.readAll()).isPositive();
    }

    @Test
    void theGroupsOfAHostShareTheBudget() {
        Session light = new Session(1, store).listening();
        MessageStore other = new MessageStore(budget, 2, counts);
        Session heavy = new Session(1, other).listening();
        IntStream.range(0, 500).forEach(_ -> light.send(64));
        IntStream.range(0, 5_000).forEach(_ -> heavy.send(64));

        assertThat(light.readAll()).isZero();
        assertThat(heavy.readAll()).isPositive();
        assertThat(budget.gaps()).isOne();

        budget.remove(heavy.listener);
        other.clear();
        IntStream.range(0, 1_800).forEach(_ -> light.send(64));
        assertThat(light.readAll()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aListenerThatKeepsReadingFindsEveryMessageAmongAnyOthers(int seed) {
        Random random = new Random(seed);
        List<Session> sessions = IntStream.rangeClosed(1, 8)
                .mapToObj(id -> id <= 4 ? new Session(id, store).listening() : new Session(id, store))
                .toList();
        for (int i = 1; i <= 10_000; i++) {
            int length = Long.BYTES + random.nextInt(random.nextInt(100) == 0 ? MAX_LENGTH - Long.BYTES : 100);
            if (random.nextInt(3) == 0) {
                broadcast(sessions, length);
            } else {
                sessions.get(random.nextInt(sessions.size())).send(length);
            }
            if (i % 100 == 0) {
                assertThat(sessions.get(0).readAll()).isZero();
                assertThat(sessions.get(1).readAll()).isZero();
            }
        }
        assertThat(sessions.subList(2, 8)).allMatch(session -> session.readAll() > 0);
    }
}
