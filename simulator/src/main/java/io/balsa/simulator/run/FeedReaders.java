package io.balsa.simulator.run;

import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.api.CommandFeed.CursorLostException;
import io.balsa.api.CommandFeed.FeedException;
import io.balsa.api.CommandFeed.GapException;
import io.balsa.api.CommandFeed.LogChangedException;
import io.balsa.internal.client.feed.FeedCalls;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.SimEvent;
import io.balsa.simulator.SimFeed;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.check.EventTruth;
import io.balsa.simulator.check.EventTruth.Position;
import io.balsa.simulator.check.FeedTruth;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Stage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The readers of plans with {@link Parameter#FEED}, which {@link FeedTruth} judges. They stall, crash, and move between the processes of nodes
 * and remote clients. One resumes from a named cursor, after which its predecessor tries to commit. The other goes back to earlier indexes or
 * to its checkpoint, and so reads from journals and through restarts.
 * With {@link Parameter#FEED_EVENTS}, most feeds are read with events.
 */
final class FeedReaders {
    private static final String CURSOR = "reader";
    private static final int UNLIMITED_LAG = 1;
    private static final int UNLIMITED_EVENTS = 1;
    private static final Duration TICK = Duration.ofMillis(50);
    private static final long LONGEST_STALL_MS = 12_000;
    /** Election timeouts without progress: a member that is down is waited for before a gap is reported. */
    private static final int PROGRESS_WITHIN = 60;

    private final Simulation simulation;
    private final Parameters parameters;
    private final Chance chance;
    private final FeedTruth truth;
    private final EventTruth eventTruth;
    private final List<SimClient> remote;
    private final List<Reader> readers = List.of(new Reader(true), new Reader(false));
    /** Closed, but their processes may still have calls about the cursor or about events. */
    private final List<SimFeed> abandoned = new ArrayList<>();

    private boolean isOver;
    private int recoveries;
    private long confirmed = 1;
    /** The request for events is at or before this index. */
    private long eventsRequestedAt = Long.MAX_VALUE;
    /** The feed that last opened the cursor. */
    private @Nullable CommandFeed owner;

    private boolean hasFormerOwnerCommitted;

    /** Begins, if the plan has readers. After all remote clients were made. */
    FeedReaders(Simulation simulation, Parameters parameters, Jury jury, Chance chance) {
        this.simulation = simulation;
        this.parameters = parameters;
        this.chance = chance;
        this.truth = new FeedTruth(simulation, jury.includes(FeedTruth.NAME));
        this.eventTruth = new EventTruth(truth);
        // With certificates, the remote clients lack the role. With restarts, their processes do not last.
        this.remote = simulation.clients().stream()
                .filter(client -> client.isRemote()
                        && parameters.get(Parameter.IDENTITIES) == 0
                        && parameters.get(Parameter.CLIENT_RESTARTS) == 0)
                .toList();
        if (parameters.get(Parameter.FEED) != 0) {
            truth.watch();
            simulation.observe(eventTruth);
            simulation.observe(new NodeObserver() {
                @Override
                public void onRecovery(long sharedIndex) {
                    beginAgain(sharedIndex);
                }
            });
            simulation.in(TICK, this::tick);
        }
    }

    /** The operator restarts the readers of a recovered cluster, in its own nodes. Its cursor and its request for events may be lost. */
    private void beginAgain(long sharedIndex) {
        for (Reader reader : readers) {
            reader.close();
            reader.stored = null;
            reader.position = Math.min(reader.position, sharedIndex + 1);
        }
        recoveries++;
        owner = null;
        confirmed = 1;
        eventsRequestedAt = eventsRequestedAt > sharedIndex ? Long.MAX_VALUE : eventsRequestedAt;
    }

    /** The outcome of a call from before a recovery may be of either history. */
    private Runnable unlessRecovered(Runnable onOutcome) {
        int before = recoveries;
        return () -> {
            if (recoveries == before) {
                onOutcome.run();
            }
        };
    }

    private List<Node> ownNodes() {
        return simulation.nodes().stream().filter(node -> !node.isApart()).toList();
    }

    private void tick() {
        abandoned.removeIf(feed -> !feed.completeCalls());
        truth.require(!hasFormerOwnerCommitted, "commits a cursor that another reader has taken over");
        if (!isOver) {
            readers.forEach(Reader::act);
        }
        simulation.in(TICK, this::tick);
    }

    /** The faults end. */
    void end() {
        isOver = true;
        readers.forEach(Reader::close);
    }

    /** All is healed and equal: a reader goes on from where it was, and another reads all that is left, up to the last command. */
    void check(Stage stage) {
        if (parameters.get(Parameter.FEED) == 0) {
            return;
        }
        checkReaders(stage, false);
        if (eventsRequestedAt != Long.MAX_VALUE) {
            checkReaders(stage, true);
        }
    }

    private void checkReaders(Stage stage, boolean withEvents) {
        List<Node> members = new Electorate(stage).members();
        List<Node> up = members.stream().filter(Node::isUp).toList();
        long patienceNs = PROGRESS_WITHIN * stage.slowest().ns(Parameter.ELECTION_MS) + 2 * Liveness.REMOTE_NS;
        for (long from : List.of(readers.getFirst().position, 1L)) {
            Reader reader = new Reader(false);
            reader.position = Math.max(1, from);
            reader.hasEvents = withEvents;
            reader.open(up, calls -> calls.tail(reader.position));
            long last = Math.max(truth.lastCommand(), reader.hasEvents ? eventTruth.lastIndex() : 0);
            long progressNs = simulation.nowNs();
            while (reader.position <= last && simulation.nowNs() - progressNs < patienceNs) {
                long before = reader.position;
                simulation.advance(TICK);
                reader.poll(members);
                progressNs = reader.position > before ? simulation.nowNs() : progressNs;
            }
            truth.require(reader.position > last, "stalls at index " + reader.position + " of " + last);
            reader.close();
        }
    }

    private final class Reader {
        private final boolean hasCursor;
        private @Nullable SimFeed open;
        /** {@link CommandFeed#END} while it is not known. */
        private long position = 1;
        /** Delivered at the position. */
        private int events;

        private boolean hasEvents;
        private long confirmedAtOpening;
        private long eventsRequestedAtOpening;
        private long stalledUntilNs;
        /** As the handler saw it at the first command or event of the last feed. */
        private @Nullable Checkpoint stored;

        Reader(boolean hasCursor) {
            this.hasCursor = hasCursor;
        }

        void act() {
            if (open != null && (!open.completeCalls() || chance.below(hasCursor ? 120 : 40) == 0)) {
                close();
            }
            if (open == null) {
                reopen();
            } else if (chance.below(150) == 0) {
                stalledUntilNs = simulation.nowNs() + chance.between(0, LONGEST_STALL_MS) * Stage.MS;
            } else if (simulation.nowNs() >= stalledUntilNs) {
                poll(List.of());
                commitSometimes();
            }
        }

        private void reopen() {
            hasEvents = parameters.get(Parameter.FEED_EVENTS) != 0 && chance.below(4) != 0;
            events = 0;
            if (hasCursor) {
                position = CommandFeed.END;
                confirmedAtOpening = confirmed;
                open(ownNodes(), calls -> calls.tail(CURSOR));
            } else if (stored != null && chance.below(3) == 0) {
                Checkpoint from = stored;
                position = from.index();
                events = from.events();
                open(ownNodes(), calls -> calls.tail(from));
            } else {
                position = chance.below(8) == 0 ? CommandFeed.END : chance.between(1, truth.lastCommand() + 1);
                open(ownNodes(), calls -> calls.tail(position));
            }
        }

        void open(List<Node> nodes, Function<FeedCalls, CommandFeed> opener) {
            open = !remote.isEmpty() && (recoveries == 0 || isOver) && chance.below(2) == 0
                    ? SimFeed.open(remote.get(chance.below(remote.size())), opener)
                    : SimFeed.open(nodes.get(chance.below(nodes.size())), opener);
            stored = null;
            eventsRequestedAtOpening = eventsRequestedAt;
            if (open != null) {
                // Faults may last longer than the default.
                open.feed().leaderTimeout(Duration.ofDays(1));
            }
        }

        /** @param reachable members that a gap is checked against */
        void poll(List<Node> reachable) {
            SimFeed reading = open;
            if (reading == null || !reading.completeCalls()) {
                return;
            }
            CommandFeed feed = reading.feed();
            try {
                if (!hasEvents) {
                    reading.poll(command -> onCommand(command, feed));
                } else if (reading.pollWithEvents(command -> onCommand(command, feed), event -> onEvent(event, feed))
                        > 0) {
                    eventsRequestedAt = Math.min(eventsRequestedAt, truth.lastIndex());
                }
                onPosition(feed.position());
            } catch (GapException gap) {
                onPosition(feed.position());
                boolean areKept =
                        parameters.get(Parameter.FEED_EVENTS) == UNLIMITED_EVENTS && position > eventsRequestedAt;
                truth.onGap(position, !hasEvents || areKept ? reachable : List.of());
                simulation.tell(() -> "a reader is told: " + gap.getMessage());
                position = gap.firstIndex();
                events = 0;
                feed.seek(position);
            } catch (LogChangedException | CursorLostException mistaken) {
                truth.require(false, "fails: " + mistaken.getMessage());
                close();
            } catch (FeedException refused) {
                // The first cursor and the first request for events need all members, and a node that was removed
                // stops.
                truth.require(
                        position == CommandFeed.END
                                || (hasEvents && eventsRequestedAtOpening == Long.MAX_VALUE)
                                || String.valueOf(refused.getMessage()).contains("has stopped"),
                        "fails: " + refused.getMessage());
                close();
            }
        }

        private void onCommand(Command command, CommandFeed feed) {
            truth.onDelivered(position, command);
            passTo(command.index() + 1);
            onHandled(feed);
        }

        private void onEvent(SimEvent event, CommandFeed feed) {
            Position before = new Position(position, events);
            eventTruth.onDelivered(before, event);
            position = event.index();
            events = before.after(event).events();
            onHandled(feed);
        }

        private void onHandled(CommandFeed feed) {
            truth.require(
                    feed.position() == position && feed.checkpoint().events() == events,
                    "shows its handler another position than the next");
            stored = stored == null ? feed.checkpoint() : stored;
        }

        private void passTo(long index) {
            if (hasEvents && position != CommandFeed.END) {
                eventTruth.onPassed(new Position(position, events), index);
            }
            events = index == position ? events : 0;
            position = index;
        }

        private void onPosition(long reached) {
            if (position != CommandFeed.END) {
                truth.require(reached >= position, "goes back from index " + position + " to " + reached);
                truth.onPassed(position, reached);
            } else if (hasCursor && reached != CommandFeed.END) {
                truth.onResumed(reached, confirmedAtOpening);
                commitAsFormerOwner();
                if (parameters.get(Parameter.FEED) == UNLIMITED_LAG) {
                    truth.onCursorHolds();
                }
            }
            passTo(reached);
        }

        private void commitAsFormerOwner() {
            if (owner != null) {
                var unused =
                        owner.commit(owner.position()).thenRun(unlessRecovered(() -> hasFormerOwnerCommitted = true));
            }
            owner = open == null ? null : open.feed();
        }

        private void commitSometimes() {
            if (hasCursor && open != null && position != CommandFeed.END && chance.below(40) == 0) {
                long index = position;
                truth.onCommitAsked(index);
                var unused = open.feed()
                        .commit(index)
                        .thenRun(unlessRecovered(() -> confirmed = Math.max(confirmed, index)));
            }
        }

        void close() {
            if (open != null) {
                open.feed().close();
                if (hasCursor || hasEvents) {
                    abandoned.add(open);
                }
                open = null;
            }
        }
    }
}
