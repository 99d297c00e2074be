package io.balsa.upgrade;

import static io.balsa.upgrade.TicketMember.TIMEOUT;

import io.balsa.RaftClient;
import io.balsa.RaftHostClient;
import io.balsa.api.CommandFeed;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronConfig;
import io.balsa.typed.TypedClient;
import io.balsa.typed.TypedOutcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Sends {@link Tickets} in small batches, in one session for each group, and reads their events under a cursor. The arguments are its name,
 * the cluster's name, the addresses, the transport's settings and, for hosts, the groups.
 */
final class TicketClient {
    /** Stands for the group in a cluster of nodes. */
    static final String NO_GROUP = "-";

    private static final int IN_FLIGHT = 8;
    private static final int PROGRESS = 2 * IN_FLIGHT;
    private static final Duration PAUSE = Duration.ofMillis(200);
    /** Short, so that some outcomes have to be asked for. */
    private static final Duration CALL_TIMEOUT = Duration.ofMillis(500);

    private static final int MAX_RESTORES = 3;

    private final String name;
    private final RaftClient client;
    private final TypedClient<Tickets.Ticket, String, String> tickets;
    private final RaftClient.Session session;
    private final Thread thread = new Thread(this::write);
    private volatile int acknowledged;
    private volatile boolean isStopped;

    private TicketClient(String name, RaftClient client) {
        this.name = name;
        this.client = client;
        tickets = Tickets.PROTOCOL.client(client);
        session = client.session(TIMEOUT).join();
    }

    public static void main(String[] args) {
        AeronConfig transport = AeronConfig.of(args[3]);
        RaftClient.Builder settings = RaftClient.builder(List.of(args[2].split(",")))
                .cluster(args[1])
                .submitTimeout(TIMEOUT)
                .linkTimeouts(Duration.ofSeconds(2), Duration.ofMillis(100), Duration.ZERO)
                .transport(() -> AeronClientTransport.open(transport));
        Map<String, TicketClient> writers = new TreeMap<>();
        List<String> groups = List.of(args).subList(4, args.length);
        if (groups.isEmpty()) {
            writers.put(
                    NO_GROUP,
                    new TicketClient(args[0], settings.sessionTimeout(TIMEOUT).start()));
        } else {
            RaftHostClient hosts = RaftHostClient.start(settings);
            for (String group : groups) {
                RaftClient client =
                        hosts.group(group, each -> each.sessionTimeout(TIMEOUT)).join();
                writers.put(group, new TicketClient(args[0], client));
            }
        }
        writers.values().forEach(writer -> writer.thread.start());
        Console.serve(words -> {
            TicketClient writer = Objects.requireNonNull(writers.get(words[1]));
            return switch (words[0]) {
                case "stop" -> writer.stop();
                case "restore" -> writer.restore();
                case "checkpoint" -> writer.checkpointAndNextIndex();
                case "resume" -> writer.indexAfter(words[2]);
                default -> writer.awaitProgress();
            };
        });
    }

    private void write() {
        try (CommandFeed events = client.tail(name).topics(Tickets.TOPIC)) {
            write(events);
        }
    }

    private void write(CommandFeed events) {
        for (int first = 0; !isStopped; first += IN_FLIGHT) {
            List<Tickets.Ticket> batch = IntStream.range(first, first + IN_FLIGHT)
                    .mapToObj(number -> new Tickets.Ticket(name, number))
                    .toList();
            var calls = batch.subList(0, IN_FLIGHT - 1).stream()
                    .map(ticket -> tickets.submit(ticket, CALL_TIMEOUT))
                    .toList();
            // A command and a query that outwait a restart must never fail.
            var patient = tickets.submit(batch.getLast(), TIMEOUT);
            for (int i = 0; i < calls.size(); i++) {
                settle(batch.get(i), calls.get(i).join());
            }
            requireAppliedOnce(batch.getLast(), patient.join(), patient.join());
            String summary = tickets.queryAndWait(name, TIMEOUT).result();
            if (!summary.equals(Tickets.summaryOf(first + IN_FLIGHT))) {
                throw new IllegalStateException("after ticket " + batch.getLast() + ", a query says " + summary);
            }
            requireEventsOf(batch, events);
            acknowledged = first + IN_FLIGHT;
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    private void requireEventsOf(List<Tickets.Ticket> batch, CommandFeed events) {
        List<Tickets.Ticket> read = new ArrayList<>();
        while (read.size() < batch.size()) {
            if (events.pollTopics(event -> read.add(Tickets.EVENTS.decode(event)), TIMEOUT) == 0) {
                throw new IllegalStateException("the events of " + batch + " end after " + read);
            }
            read.removeIf(ticket -> !ticket.writer().equals(name));
        }
        if (read.size() > batch.size() || !read.containsAll(batch)) {
            throw new IllegalStateException("the events of " + batch + " are " + read);
        }
        events.commit().join();
    }

    /** Sends a ticket again only if the cluster says that it was not applied. */
    private void settle(Tickets.Ticket ticket, TypedOutcome<String> first) {
        TypedOutcome<String> outcome = first;
        if (outcome instanceof TypedOutcome.Unknown<String> unknown) {
            outcome = tickets.whatBecameOf(unknown, TIMEOUT).join();
        }
        if (outcome instanceof TypedOutcome.NotAppended) {
            outcome = tickets.submitAndWait(ticket, TIMEOUT);
        }
        requireAppliedOnce(ticket, first, outcome);
    }

    private static void requireAppliedOnce(
            Tickets.Ticket ticket, TypedOutcome<String> first, TypedOutcome<String> outcome) {
        if (!(outcome instanceof TypedOutcome.Applied<String> applied
                && applied.result().equals("1"))) {
            throw new IllegalStateException(ticket + " was not applied exactly once: " + first + ", then " + outcome);
        }
    }

    /** Returns the number of the initial rows in a member's newest snapshot. */
    private long restore() {
        List<Tickets.State> states = new ArrayList<>();
        for (int attempt = 1; states.isEmpty(); attempt++) {
            try (CommandFeed feed = client.tail(CommandFeed.END)) {
                feed.restore(Tickets.PROTOCOL.snapshotReader(Tickets.State.class, states::add), TIMEOUT);
            } catch (IOException e) {
                // Hosts move leaders after a restart, which ends a transfer.
                if (attempt == MAX_RESTORES || !e.toString().contains("another member serves this reader")) {
                    throw new UncheckedIOException(e);
                }
            }
        }
        return states.getFirst().times().keySet().stream()
                .filter(ticket -> ticket.writer().equals("first"))
                .count();
    }

    private String checkpointAndNextIndex() {
        try (CommandFeed feed = client.tail(CommandFeed.END)) {
            List<Read> read = read(feed, 2);
            return read.getFirst().checkpoint() + " " + read.get(1).index();
        }
    }

    private long indexAfter(String checkpoint) {
        try (CommandFeed feed = client.tail(CommandFeed.Checkpoint.parse(checkpoint))) {
            return read(feed, 1).getFirst().index();
        }
    }

    private record Read(long index, CommandFeed.Checkpoint checkpoint) {}

    private static List<Read> read(CommandFeed feed, int atLeast) {
        List<Read> read = new ArrayList<>();
        while (read.size() < atLeast) {
            feed.poll(command -> read.add(new Read(command.index(), feed.checkpoint())), PAUSE);
        }
        return read;
    }

    private int awaitProgress() {
        int goal = acknowledged + PROGRESS;
        while (acknowledged < goal) {
            LockSupport.parkNanos(PAUSE.toNanos());
        }
        return acknowledged;
    }

    /** Returns the number of acknowledged tickets. */
    private int stop() {
        isStopped = true;
        while (thread.isAlive()) {
            LockSupport.parkNanos(PAUSE.toNanos());
        }
        if (!client.session(TIMEOUT).join().equals(session)) {
            throw new IllegalStateException("the session " + session + " has ended");
        }
        return acknowledged;
    }
}
