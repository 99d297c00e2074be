package io.balsa.internal.host.server;

import static io.balsa.testing.MemoryDisk.Kind.SHIPPED;
import static io.balsa.testing.MemoryDisk.Kind.WITHOUT_BATCHES;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.internal.client.CallForms;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Journal;
import io.balsa.testing.MemoryDisk.Kind;
import java.lang.reflect.Proxy;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Rule 37 on hosts: a group that is founded while a host is absent. */
class FoundingBatchesTest {
    private static final int BURSTS = 20;
    private static final int BURST = 25;

    private final TurnedHosts hosts = new TurnedHosts(3, "");
    private final Set<Long> commandEntries = new HashSet<>();

    @Test
    void burstsAreBatchedAlthoughAHostHasNeverRun() {
        startWith(SHIPPED, SHIPPED);

        assertThat(entriesOfBurstsInANewGroup()).isEqualTo(BURSTS);
    }

    @Test
    void aNewGroupWaitsForAnAbsentHostWhileTheCatalogueHasNoBatches() {
        startWith(SHIPPED, SHIPPED, WITHOUT_BATCHES);
        hosts.kill(3);
        hosts.pass(3_000);

        assertThat(entriesOfBurstsInANewGroup()).isEqualTo(BURSTS * BURST);
    }

    private void startWith(Kind... kinds) {
        IntStream.rangeClosed(1, 3).forEach(hosts::wipe);
        for (int id = 1; id <= kinds.length; id++) {
            hosts.openJournal(id).disk().kind = kinds[id - 1];
            hosts.start(id, kinds.length < 3 ? "balsa.raft.bootstrap-wait = 5s" : "");
        }
        hosts.until("the catalogue has begun", () -> hosts.host(1).shard.clusterVersion() > 0);
        hosts.pass(200);
    }

    private int entriesOfBurstsInANewGroup() {
        hosts.aroundJournals = (_, journal) -> recording(journal);
        TurnedHosts.Host host = hosts.host(1);
        int group = hosts.await(host.catalogue().create("g", "count", 1_000_000, 3, List.of(1, 2, 3)))
                .spec()
                .id();
        hosts.await(host.submit(group, TurnedHosts.ADD));
        hosts.pass(100);
        CallForms calls = hosts.await(host.shard.handle(group)).calls();
        commandEntries.clear();
        for (int burst = 0; burst < BURSTS; burst++) {
            var outcomes = IntStream.range(0, BURST)
                    .mapToObj(_ -> calls.call(CallForms.SUBMIT, new UnsafeBuffer(new byte[] {TurnedHosts.ADD}), 0, 1))
                    .toList();
            assertThat(outcomes.stream().map(hosts::await)).allMatch(Outcome::isApplied);
        }
        return commandEntries.size();
    }

    private Journal recording(Journal journal) {
        return (Journal) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Journal.class}, (_, method, arguments) -> {
                    if (method.getName().equals("append")) {
                        record((DirectBuffer) arguments[0], (Integer) arguments[1], (Integer) arguments[2]);
                    }
                    return method.invoke(journal, arguments);
                });
    }

    private void record(DirectBuffer frames, int offset, int length) {
        EntryFrame entry = new EntryFrame();
        for (int at = offset; at < offset + length; at += entry.frameLength()) {
            entry.wrap(frames, at);
            if (entry.isOnce()) {
                commandEntries.add(entry.index());
            }
        }
    }
}
