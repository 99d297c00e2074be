package io.balsa.internal.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.CommandStream;
import io.balsa.api.Outcome;
import io.balsa.api.ResultNotice;
import io.balsa.config.SessionConfig;
import io.balsa.internal.client.SessionMessage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Replicas with different limits on results and messages stay equal. */
class ResultLimitTest {
    private static final int LOW = 128;
    private static final int MIB = 1 << 20;
    private static final String LONG = "x".repeat(LOW + 1);

    private static final class Replica {
        final Echo echo = new Echo();
        final LogFixture log;
        final long session;

        Replica(int limit) {
            var messages = new SessionConfig.Messages(Math.min(limit, MIB), 16 * MIB, 0);
            log = new LogFixture(
                    Service.of(echo, new SessionConfig(1_000_000_000, 8, 1024, MIB, messages, 8 * MIB)), limit);
            log.machine.keepDigest(true);
            session = log.openSession();
        }
    }

    private static String notice(long index, long length) {
        return index + "/1 " + new String(ResultNotice.of(index, length), StandardCharsets.US_ASCII);
    }

    @Test
    void theLimitChangesOnlyWhatTheCallerGets() throws IOException {
        Replica low = new Replica(LOW);
        Replica high = new Replica(MIB);
        String[] commands = {"a", LONG, LONG, "b"};
        List<String> limited = List.of("3/1 a", notice(4, LOW + 1), notice(5, LOW + 1), "6/1 b");
        List<String> whole = List.of("3/1 a", "4/1 " + LONG, "5/1 " + LONG, "6/1 b");

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(low.log.applyOnce(low.session, 1, 1, commands)).isEqualTo(limited);
            assertThat(high.log.applyOnce(high.session, 1, 1, commands)).isEqualTo(whole);
        }
        assertThat(((Outcome.Applied) low.log.settle(low.session, 2)).isResultTooLong())
                .isTrue();
        assertThat(high.log.settle(high.session, 2).asBytes()).hasSize(LOW + 1);

        assertThat(low.echo.applied).containsExactly(commands);
        assertThat(low.log.machine.digest()).isEqualTo(high.log.machine.digest());
        assertThat(low.log.sessionBytes()).isEqualTo(high.log.sessionBytes());
        assertThat(new Replica(MIB).log.restore(low.log).applyOnce(low.session, 1, 1, commands))
                .isEqualTo(whole);
        assertThat(new Replica(LOW).log.restore(high.log).applyOnce(low.session, 1, 1, commands))
                .isEqualTo(limited);
    }

    /** The replica with the high limit holds the whole result, as earlier releases do. */
    @Test
    void theDigestCoversAResultThatIsTooLongToHold() {
        byte[] noise = new byte[ResultLimit.RETAINED_BYTES + 5];
        new Random(1).nextBytes(noise);
        long whole = digestOf(2 * ResultLimit.RETAINED_BYTES, noise, 1);

        assertThat(digestOf(LOW, noise, 1)).isEqualTo(whole);
        assertThat(digestOf(LOW, noise, 7)).isEqualTo(whole);
        noise[noise.length / 2]++;
        assertThat(digestOf(LOW, noise, 1)).isNotEqualTo(whole);
    }

    private static long digestOf(int limit, byte[] noise, int parts) {
        Replica replica = new Replica(limit);
        replica.echo.hook = (command, result) -> {
            if (command.length() == 2) {
                int part = noise.length / parts;
                for (int i = 0; i < parts; i++) {
                    result.putBytes(noise, i * part, i == parts - 1 ? noise.length - i * part : part);
                }
                assertThat(result.length()).isEqualTo(noise.length);
            }
        };
        replica.log.apply(replica.log.once(replica.session, 1, 1, List.of("a", "bb", "c")));
        return replica.log.machine.digest();
    }

    @Test
    void aBurstOfLongResultsDoesNotFillTheHeap() {
        Replica low = new Replica(LOW);
        byte[] padding = new byte[MIB];
        low.echo.hook = (command, result) -> result.putBytes(padding);
        String[] commands = "a".repeat(100).split("");

        List<String> results = low.log.applyOnce(low.session, 1, 1, commands);

        assertThat(results).hasSize(100).endsWith(notice(102, MIB + 1));
        assertThat(low.log.service.retainedBytes()).isLessThan(8 * MIB);
        assertThat(low.log.applyOnce(low.session, 1, 1, commands)).isEqualTo(results);
    }

    @Test
    void aResultLongerThanAnyArrayIsCounted() {
        Replica low = new Replica(LOW);
        byte[] padding = new byte[MIB];
        low.echo.hook = (command, result) -> {
            for (int i = 0; i < 2049; i++) {
                result.putBytes(padding);
            }
        };

        assertThat(low.log.applyOnce(low.session, 1, 1, "")).containsExactly(notice(3, 2049L * MIB));
    }

    @Test
    void aRejectionLosesOnlyItsCause() {
        Replica low = new Replica(LOW);

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(low.log.applyOnce(low.session, 1, 1, CommandStream.REJECTED_BECAUSE + LONG))
                    .containsExactly("3/1 -");
        }
    }

    @Test
    void aStoredNoticeIsAnOrdinaryResultOfALaterCall() {
        byte[] stored = ResultNotice.of(3, 500);

        assertThat(new Outcome.Applied(3, 1, stored).isResultTooLong()).isTrue();
        assertThat(new Outcome.Applied(30, 1, stored).result()).isEqualTo(stored);
    }

    @Test
    void aLongMessageCountsOnEveryReplica() throws IOException {
        Replica low = new Replica(LOW);
        Replica high = new Replica(MIB);

        assertThat(messagesOf(low)).containsExactly("1", "gap 2", "3");
        assertThat(messagesOf(high)).containsExactly("1", "2", "3");
        assertThat(low.log.machine.digest()).isEqualTo(high.log.machine.digest());
        assertThat(low.log.sessionBytes()).isEqualTo(high.log.sessionBytes());
    }

    private static List<String> messagesOf(Replica replica) {
        List<String> heard = new ArrayList<>();
        replica.log.service.sendTo(new Outbox() {
            @Override
            public void send(long session, SessionMessage message, boolean isToCaller) {
                heard.add(Long.toString(message.number()));
            }

            @Override
            public void skip(long session, long number) {
                heard.add("gap " + number);
            }

            @Override
            public void onSessionsChanged() {}
        });
        replica.echo.hook = (command, result) -> {
            var message = new UnsafeBuffer(new byte[command.length()]);
            assertThat(replica.log.service.effects().send(command.session(), message, 0, message.capacity()))
                    .isTrue();
        };
        replica.log.applyOnce(replica.session, 1, 1, "a", LONG, "b");
        return heard;
    }
}
