package io.balsa.rollback;

import io.balsa.RaftHost;
import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.NodeStatus;
import io.balsa.api.StateMachine;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronTransport;
import io.balsa.typed.EventType;
import io.balsa.typed.Protocol;
import io.balsa.typed.Table;
import io.balsa.typed.TypedStateMachine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;

/** A card service that lacks a null check: it throws at the end of reversing a hold that does not exist. */
class CardService extends TypedStateMachine<CardService.Request, String, String, CardService.State> {
    static final Protocol<Request, String, String> PROTOCOL =
            Protocol.binary(Request.class, String.class, String.class).withEvents(String.class);
    static final EventType<String> EVENTS = PROTOCOL.events(String.class);
    static final String TOPIC = "cards";
    static final String GROUP = "cards";

    sealed interface Request {}

    record Hold(long id) implements Request {}

    /** Sets a timer that refunds it. */
    record Reverse(long id) implements Request {}

    /** Publishes so many events of about 1 KiB, and then reverses that hold. */
    record Sweep(int events, long id) implements Request {}

    /** @param journal has a row for each event, apart from those of a sweep */
    record State(Table<Long, Long> holds, Table<String, Boolean> journal, long notes) {}

    CardService() {
        super(PROTOCOL, State.class, new State(new Table<>(), new Table<>(), 0));
    }

    @Override
    protected String apply(Request request, Command entry) {
        return switch (request) {
            case Hold(long id) -> {
                state.holds.put(id, 100L);
                yield note("held " + id);
            }
            case Reverse(long id) -> reverse(id, entry);
            case Sweep(int events, long id) -> {
                String filling = " ".repeat(1000);
                for (int i = 0; i < events; i++) {
                    publish(EVENTS, TOPIC, i + filling);
                }
                yield reverse(id, entry);
            }
        };
    }

    @SuppressWarnings("NullAway") // the bug
    String reverse(long id, Command entry) {
        String reply = note("reversed " + id);
        effects().schedule(id, entry.clusterTimeMs() + 20);
        send(entry.session(), reply);
        long cents = state.holds.remove(id);
        return cents > 0 ? reply : "";
    }

    @Override
    public void onTimer(long timer, long index, long clusterTimeMs) {
        note("refunded " + timer);
    }

    final String note(String event) {
        state.journal.put(event, true);
        state = new State(state.holds, state.journal, state.notes + 1);
        publish(EVENTS, TOPIC, event);
        return event;
    }

    @Override
    protected String query(String query) {
        return state.holds.size() + " holds, " + state.journal.size() + " rows, " + state.notes + " notes";
    }

    /** The fix, as the manual releases it. */
    static final class Fixed extends CardService {
        @Override
        public int highestVersion() {
            return 1;
        }

        @Override
        String reverse(long id, Command entry) {
            if (effects().versionInForce() >= 1 && !state.holds.containsKey(id)) {
                return note("declined " + id);
            }
            return super.reverse(id, entry);
        }
    }

    /** The fix without a new version, which would apply the commands that were rolled back. */
    static final class Hasty extends CardService {
        @Override
        String reverse(long id, Command entry) {
            return state.holds.containsKey(id) ? super.reverse(id, entry) : note("declined " + id);
        }
    }

    static RaftNode startNode(BalsaConfig config, StateMachine machine) {
        return RaftNode.builder(config)
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(machine)
                .start();
    }

    static RaftHost startHost(BalsaConfig config, Supplier<StateMachine> machines) {
        return RaftHost.builder(config)
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachines(_ -> machines.get())
                .start();
    }

    /** Arguments: the configuration file, and {@code buggy}, {@code fixed} or {@code host}. A node answers each line of its input with one. */
    public static void main(String[] arguments) {
        BalsaConfig config = BalsaConfig.load(Path.of(arguments[0]));
        if (arguments[1].equals("host")) {
            startHost(config, CardService::new);
            IO.readln();
            System.exit(0);
        }
        RaftNode node = startNode(config, arguments[1].equals("fixed") ? new Fixed() : new CardService());
        for (String line = IO.readln(); line != null && !node.isStopped(); line = IO.readln()) {
            IO.println("answer to " + line + ": " + answer(node, line.split(" ", -1)[0]) + ";");
        }
        System.exit(0);
    }

    private static long answer(RaftNode node, String question) {
        NodeStatus status = node.status();
        return switch (question) {
            case "leader" -> status.leaderId();
            case "applied" -> status.appliedIndex();
            case "checked" -> status.divergence().checkedIndex();
            case "divergence" -> status.divergence().state() == NodeStatus.Divergence.State.NONE ? 0 : 1;
            case "rollbacks" -> (long) node.metrics().value("balsa.rollbacks");
            case "snapshot" -> node.takeSnapshot(Duration.ofMinutes(1)).join();
            default -> throw new IllegalArgumentException(question);
        };
    }
}
