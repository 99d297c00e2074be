package io.balsa.simulator.run;

import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.api.CommandFeed.CursorLostException;
import io.balsa.api.CommandFeed.FeedException;
import io.balsa.api.CommandFeed.GapException;
import io.balsa.api.CommandFeed.LogChangedException;
import io.balsa.internal.client.feed.FeedCalls;
import io.balsa.simulator.Node;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.SimFeed;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.check.FeedTruth;
import io.balsa.simulator.check.FeedTruth.Progress;
import io.balsa.simulator.check.HistoryRecord;
import io.balsa.simulator.check.HistoryRecords;
import io.balsa.simulator.check.OperatorRecord;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.machine.SimHistory;
import io.balsa.simulator.machine.Sources;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Stage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The readers of plans with {@link Parameter#FEED}, which {@link FeedTruth} judges. They stall, crash, and move between the processes of nodes
 * and remote clients. One resumes from a named cursor, after which its predecessor tries to commit. The other goes back to earlier indexes or
 * to its checkpoint, and so reads from journals and through restarts and recoveries.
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
    private final boolean mayFork;
    private final FeedTruth truth;
    private final HistoryRecords histories;
    private final List<SimClient> remote;
    private final List<Reader> readers = List.of(new Reader(true), new Reader(false));
    /** Closed, but their processes may still have calls about the cursor or about events. */
    private final List<SimFeed> abandoned = new ArrayList<>();

    private boolean isOver;

    /** The feed that last opened the cursor. */
    private @Nullable SimFeed owner;

    private boolean hasFormerOwnerCommitted;

    /** Begins, if the plan has readers. After all remote clients were made. */
    FeedReaders(OperatorRecord record, Parameters parameters, Jury jury, Chance chance, boolean mayFork) {
        this.mayFork = mayFork;
        this.simulation = record.simulation();
        this.parameters = parameters;
        this.chance = chance;
        this.truth = new FeedTruth(record, jury.includes(FeedTruth.NAME));
        this.histories = record.histories();
        // With certificates, the remote clients lack the role. With restarts, their processes do not last.
        this.remote = simulation.clients().stream()
                .filter(client -> client.isRemote()
                        && parameters.get(Parameter.IDENTITIES) == 0
                        && parameters.get(Parameter.CLIENT_RESTARTS) == 0)
                .toList();
        if (parameters.get(Parameter.FEED) != 0) {
            truth.watch();
            simulation.in(TICK, this::tick);
        }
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
        if (truth.followed().hasEventsAt(Long.MAX_VALUE)) {
            checkReaders(stage, true);
        }
    }

    private void checkReaders(Stage stage, boolean withEvents) {
        List<Node> members = new Electorate(stage).members();
        List<Node> up = members.stream().filter(Node::isUp).toList();
        long patienceNs = PROGRESS_WITHIN * stage.slowest().ns(Parameter.ELECTION_MS) + 2 * Liveness.REMOTE_NS;
        for (long from : List.of(readers.getFirst().position(), 1L)) {
            Reader reader = new Reader(false);
            reader.progress = Progress.at(Math.max(1, from));
            reader.hasEvents = withEvents;
            reader.open(up, calls -> calls.tail(reader.position()));
            long last = Math.max(
                    truth.followed().lastCommand(),
                    reader.hasEvents ? truth.followed().lastEvent() : 0);
            long progressNs = simulation.nowNs();
            while (reader.position() <= last && simulation.nowNs() - progressNs < patienceNs) {
                long before = reader.position();
                simulation.advance(TICK);
                reader.poll(members);
                progressNs = reader.position() > before ? simulation.nowNs() : progressNs;
            }
            truth.require(reader.position() > last, "stalls at index " + reader.position() + " of " + last);
            reader.close();
        }
    }

    /** A checkpoint, and what it stands for. */
    private record Stored(Checkpoint checkpoint, Progress progress) {}

    private final class Reader {
        private final boolean hasCursor;
        private @Nullable SimFeed open;
        /** At {@link CommandFeed#END} while the position is not known. */
        private Progress progress = Progress.at(1);

        private boolean hasEvents;
        private long openedNs;
        private long stalledUntilNs;
        /** See {@link FeedTruth#openingsIn}. Null until the position of the cursor is known. */
        private @Nullable Map<HistoryRecord, Long> openings;
        /** As the handler saw it at the first command or event of the last feed. */
        private @Nullable Stored stored;

        /** The furthest one of all its feeds, which a recovery is most likely to lose. */
        private @Nullable Stored furthest;

        Reader(boolean hasCursor) {
            this.hasCursor = hasCursor;
        }

        long position() {
            return progress.position().index();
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
            if (hasCursor) {
                progress = Progress.at(CommandFeed.END);
                open(simulation.nodes(), calls -> calls.tail(CURSOR));
            } else if (furthest != null && histories.hasForked() && chance.below(2) == 0) {
                resume(furthest);
            } else if (stored != null && chance.below(3) == 0) {
                resume(stored);
            } else {
                progress = Progress.at(
                        chance.below(8) == 0
                                ? CommandFeed.END
                                : chance.between(1, truth.followed().lastCommand() + 1));
                open(simulation.nodes(), calls -> calls.tail(position()));
            }
        }

        private void resume(Stored from) {
            progress = from.progress;
            open(simulation.nodes(), calls -> calls.tail(from.checkpoint));
        }

        void open(List<Node> nodes, Function<FeedCalls, CommandFeed> opener) {
            open = !remote.isEmpty() && chance.below(2) == 0
                    ? SimFeed.open(remote.get(chance.below(remote.size())), opener)
                    : SimFeed.open(nodes.get(chance.below(nodes.size())), opener);
            stored = null;
            openings = null;
            openedNs = simulation.nowNs();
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
            Sources sources = reading.sourcesSince(openedNs);
            CommandFeed feed = reading.feed();
            CommandFeed.Handler commands =
                    command -> onHandled(truth.onDelivered(progress, sources, command, hasEvents), feed);
            try {
                if (!hasEvents) {
                    reading.poll(commands);
                } else if (reading.pollWithEvents(
                                commands, event -> onHandled(truth.onDelivered(progress, sources, event), feed))
                        > 0) {
                    truth.onEventsGranted(sources);
                }
                onPosition(feed.position(), sources);
            } catch (GapException gap) {
                onPosition(feed.position(), sources);
                boolean areKept = parameters.get(Parameter.FEED_EVENTS) == UNLIMITED_EVENTS
                        && truth.followed().hasEventsAt(position());
                truth.onGap(position(), !hasEvents || areKept ? reachable : List.of());
                simulation.tell(() -> "a reader is told: " + gap.getMessage());
                progress = Progress.at(gap.firstIndex());
                feed.seek(position());
            } catch (LogChangedException changed) {
                onPosition(feed.position(), sources);
                truth.onLogChanged(progress, sources, String.valueOf(changed.getMessage()));
                close();
            } catch (FeedException refused) {
                onFailure(refused, sources);
                close();
            }
        }

        private void onFailure(FeedException refused, Sources sources) {
            String message = String.valueOf(refused.getMessage());
            if (refused instanceof CursorLostException) {
                truth.onCursorLost(openings == null ? truth.openingsIn(sources) : openings, sources, message);
            } else {
                truth.require(mayFail(refused, sources), "fails: " + message);
            }
        }

        /** The first cursor and the first request for events need all members, and a node that was removed stops. */
        private boolean mayFail(FeedException refused, Sources sources) {
            return position() == CommandFeed.END
                    || (hasEvents && truth.mayBeFirstRequest(sources, openedNs))
                    || String.valueOf(refused.getMessage()).contains("has stopped");
        }

        private void onHandled(Progress reached, CommandFeed feed) {
            progress = reached;
            Stored now = new Stored(feed.checkpoint(), reached);
            truth.require(
                    feed.position() == position()
                            && now.checkpoint.events() == reached.position().events(),
                    "shows its handler another position than the next");
            stored = stored == null ? now : stored;
            furthest = furthest == null || furthest.checkpoint.index() < position() ? now : furthest;
        }

        private void onPosition(long reached, Sources sources) {
            if (reached == position()) {
                return;
            }
            if (position() != CommandFeed.END) {
                progress = truth.onPassed(progress, sources, reached, hasEvents);
                return;
            }
            progress = Progress.at(reached);
            if (hasCursor) {
                openings = truth.openingsIn(sources);
                truth.onResumed(sources, openedNs, reached);
                commitAsFormerOwner(sources.soleReplier());
                if (parameters.get(Parameter.FEED) == UNLIMITED_LAG) {
                    truth.onCursorHolds(sources);
                }
            }
        }

        /** It may still own the cursor of another history than the one in which this reader has taken over. */
        private void commitAsFormerOwner(@Nullable SimHistory takenOver) {
            if (owner != null) {
                long index = owner.feed().position();
                if (mayFork) {
                    truth.onCommitAsked(index);
                }
                commit(
                        owner,
                        index,
                        sources -> hasFormerOwnerCommitted |=
                                takenOver != null && takenOver.equals(sources.soleReplier()));
            }
            owner = open;
        }

        private void commitSometimes() {
            if (hasCursor && open != null && position() != CommandFeed.END && chance.below(40) == 0) {
                long index = position();
                truth.onCommitAsked(index);
                commit(open, index, sources -> truth.onCommitted(sources, index));
            }
        }

        private void commit(SimFeed reading, long index, Consumer<Sources> onSuccess) {
            long askedNs = simulation.nowNs();
            var unused = reading.feed().commit(index).thenRun(() -> onSuccess.accept(reading.sourcesSince(askedNs)));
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
