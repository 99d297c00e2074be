package io.balsa.internal.host.server;

import static io.balsa.internal.host.server.TurnedHosts.PUBLISH;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.spi.EventStore.Span;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The groups of a host share one memory for events, and one budget on the disk with their logs. */
class HostEventsTest {
    private static final int GROUPS = 20;
    private static final int KIB = 1024;

    private TurnedHosts hosts = new TurnedHosts(0, "");

    private void start(String settings) {
        hosts = new TurnedHosts(3, settings, true);
        hosts.create(GROUPS);
    }

    private void publishInEachGroup() {
        IntStream.rangeClosed(1, GROUPS)
                .mapToObj(group -> hosts.host(1).submit(group, PUBLISH))
                .toList()
                .forEach(call -> assertThat(hosts.await(call)).isInstanceOf(Outcome.Applied.class));
        hosts.pass(20);
    }

    private long storedBytes() {
        return IntStream.rangeClosed(1, GROUPS)
                .flatMap(group ->
                        hosts.store(1).ofGroup(group).events().list().stream().mapToInt(Span::length))
                .sum();
    }

    @Test
    void whatIsNotOnTheDiskStaysWithinOneLimit() {
        start("balsa.limits.max-feed-event-bytes = 256KiB");

        for (int round = 1; round <= 10; round++) {
            publishInEachGroup();
            assertThat((long) round * GROUPS * TurnedHosts.PUBLISHED_BYTES - storedBytes())
                    .isLessThan(128 * KIB);
        }
    }

    @Test
    void theirFilesStayWithinTheBudgetOfTheJournal() {
        start("""
            balsa.limits.max-feed-event-bytes = 256KiB
            balsa.host { retained-bytes = 2MiB, snapshot-bytes = 16KiB }
            """);

        for (int round = 1; round <= 100; round++) {
            publishInEachGroup();
            hosts.pass(100);
            assertThat(storedBytes()).isLessThan(2048 * KIB);
        }
    }
}
