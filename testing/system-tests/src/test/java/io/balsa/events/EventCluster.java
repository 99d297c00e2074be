package io.balsa.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.RaftClient;
import io.balsa.RaftHostClient;
import io.balsa.api.CommandFeed;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.cli.process.JavaCommand;
import io.balsa.harness.CappedCluster;
import io.balsa.harness.CleanUp;
import io.balsa.harness.Program;
import io.balsa.harness.TestDisk;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.upgrade.Build;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.agrona.collections.MutableLong;
import org.jspecify.annotations.Nullable;

/** Three processes of a {@link PublishingService} with heaps of 256 MiB. They and their clients end with the test. */
final class EventCluster {
    static final Duration TIMEOUT = Duration.ofMinutes(2);
    static final Outcome DISK_FULL = new Outcome.NotAppended(Reason.DISK_FULL);

    private static final List<String> FLAGS = List.of(
            "-Xmx256m", "-XX:-UseSerialGC", "-XX:+UseG1GC", "-XX:TieredStopAtLevel=1", CappedCluster.EXIT_ON_FULL_HEAP);

    final List<Program> members = new ArrayList<>();

    private final LocalCluster files;
    private final boolean isOfHosts;
    private @Nullable RaftHostClient hosts;

    /** Starts nothing yet. */
    EventCluster(boolean isOfHosts, String settings) throws IOException {
        this.isOfHosts = isOfHosts;
        files = CleanUp.later(
                LocalCluster.create("events", 3, "balsa.raft.election-timeout = 2s\n" + settings, List.of()));
    }

    /** Gives each member a file system of its own. */
    EventCluster onDisks(int mib) {
        files.nodes().forEach(node -> TestDisk.inMemory(files.directory(node), mib));
        return this;
    }

    List<Path> directories() {
        return files.nodes().stream().map(files::directory).toList();
    }

    /** Kills the members that run, and starts all with this build. */
    EventCluster start() throws InterruptedException {
        return start(System.getProperty("java.class.path"));
    }

    /** The same with a built checkout of a release. */
    EventCluster startRelease(Path checkout) throws InterruptedException {
        String testClasses = System.getProperty("repository.root") + "/testing/system-tests/target/test-classes";
        return start(Build.jarOf(checkout) + File.pathSeparator + testClasses);
    }

    private EventCluster start(String classPath) throws InterruptedException {
        for (Program member : members) {
            member.kill();
        }
        members.clear();
        for (int id = 1; id <= 3; id++) {
            List<String> arguments =
                    List.of(files.folder().resolve("node" + id + ".conf").toString(), isOfHosts ? "host" : "node");
            Program member = Program.of(JavaCommand.of(classPath, PublishingService.class.getName(), FLAGS, arguments));
            CleanUp.later(member::kill);
            members.add(member.started());
        }
        members.forEach(member -> member.await(
                "its start", () -> !member.isRunning() || member.output().contains("started")));
        return this;
    }

    private RaftClient.Builder builder() {
        return RaftClient.builder(files.peerAddresses())
                .cluster(files.name())
                .transport(AeronClientTransport::open)
                .submitTimeout(TIMEOUT);
    }

    RaftClient client() {
        return isOfHosts ? group("group") : CleanUp.later(builder().start());
    }

    /** Creates it unless it exists. */
    RaftClient group(String name) {
        RaftHostClient client = hosts == null ? CleanUp.later(RaftHostClient.start(builder())) : hosts;
        hosts = client;
        await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .ignoreExceptions()
                .until(() -> client.createGroup(name, "publishing").join() != null);
        return client.group(name).join();
    }

    void assertAllRun() {
        members.forEach(
                member -> assertThat(member.isRunning()).as(member::logTail).isTrue());
    }

    /**
     * Keeps so many commands in flight on the clients in turn, until all are submitted or an outcome is the last.
     *
     * @return the outcomes
     */
    static List<Outcome> submit(
            List<RaftClient> clients, byte[] command, int count, int window, Predicate<Outcome> isLast) {
        List<Outcome> outcomes = new ArrayList<>();
        Queue<CompletableFuture<Outcome>> inFlight = new ArrayDeque<>();
        for (int sent = 0; sent < count && (outcomes.isEmpty() || !isLast.test(outcomes.getLast())); sent++) {
            inFlight.add(clients.get(sent % clients.size()).submit(command));
            if (inFlight.size() == window) {
                outcomes.add(inFlight.remove().join());
            }
        }
        inFlight.forEach(call -> outcomes.add(call.join()));
        return outcomes;
    }

    /** The number of the last event, by a linearizable read. */
    static long published(RaftClient client) {
        return client.query(new byte[1]).join().asLong();
    }

    /** Reads the events from 1 to that number, and fails unless they come once and in order. */
    static void assertDelivers(CommandFeed source, long count) {
        try (CommandFeed feed = source) {
            read(feed, new MutableLong(), count);
        }
    }

    /** The same from the event after {@code last}, which counts on. */
    static void read(CommandFeed feed, MutableLong last, long count) {
        feed.topics(PublishingService.TOPIC);
        while (last.get() < count) {
            int delivered = feed.pollTopics(
                    event -> {
                        if (event.buffer().getLong(event.offset()) != last.incrementAndGet()) {
                            throw new AssertionError("event " + last + " is not the next");
                        }
                    },
                    TIMEOUT);
            assertThat(delivered).as("events after number %s", last).isPositive();
        }
        assertThat(last.get()).isEqualTo(count);
    }

    /** Opens a cursor at the beginning, and never commits it. */
    static void hold(RaftClient client, String cursor) {
        try (CommandFeed feed = client.tail(cursor, 1)) {
            await().atMost(TIMEOUT).until(() -> {
                feed.poll(_ -> {}, Duration.ZERO);
                return client.cursors(TIMEOUT).join().containsKey(cursor);
            });
        }
    }

    static void awaitWrite(RaftClient client) {
        await().atMost(TIMEOUT)
                .until(() ->
                        client.submit(PublishingService.publish(1, 8)).join().isApplied());
    }
}
