package io.balsa.simulator.run;

import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.api.CommandFeed.CursorLostException;
import io.balsa.api.CommandFeed.FeedException;
import io.balsa.api.CommandFeed.GapException;
import io.balsa.api.CommandFeed.LogChangedException;
import io.balsa.internal.client.feed.FeedCalls;
import io.balsa.simulator.FeedSelection;
import io.balsa.simulator.FeedSelection.Poll;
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
import io.balsa.simulator.plan.Publisher;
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
 * With {@link Parameter#FEED_EVENTS}, most feeds are read with events, or only for some {@link Parameter#TOPICS}.
 */
final class FeedReaders {
    private static final String CURSOR = "reader";
    private static final int UNLIMITED_LAG = 1;
    private static final int AMPLE_MEMORY = 1;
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
    /** Closed, but their processes may still have calls about the cursor or the events. */
    private final List<SimFeed> abandoned = new ArrayList<>();

    /** From then on, the cursor stays where it is, as if its reader were down. */
    private final long commitsUntilNs;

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
        boolean stopsCommitting = parameters.get(Parameter.TOPICS) != 0 && chance.happens(0.6);
        this.commitsUntilNs =
                stopsCommitting ? chance.between(0, parameters.ns(Parameter.SAFETY_MS) / 2) : Long.MAX_VALUE;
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
        checkReaders(stage, FeedSelection.COMMANDS);
        if (parameters.get(Parameter.FEED_EVENTS) != 0) {
            checkReaders(stage, new FeedSelection(Poll.WITH_EVENTS, topics()));
        }
        if (!topics().isEmpty()) {
            checkReaders(stage, new FeedSelection(Poll.TOPICS, drawTopics()));
        }
        new HeldEvents(simulation, truth, runningMembers(stage)).awaitCopies(patienceNs(stage));
    }

    private static List<Node> runningMembers(Stage stage) {
        return new Electorate(stage).members().stream().filter(Node::isUp).toList();
    }

    private static long patienceNs(Stage stage) {
        return PROGRESS_WITHIN * stage.slowest().ns(Parameter.ELECTION_MS) + 2 * Liveness.REMOTE_NS;
    }

    /** A journal without snapshots stores no events, so that only their memory is left. */
    private boolean hasRoomForEvents() {
        return parameters.get(Parameter.FEED_EVENTS) == AMPLE_MEMORY
                || simulation.options().node().snapshots() != null;
    }

    private List<String> topics() {
        return Publisher.TOPICS.subList(0, parameters.get(Parameter.TOPICS));
    }

    /** At least one, which may be without events. */
    private List<String> drawTopics() {
        String one = Publisher.TOPICS.get(chance.below(Math.min(topics().size() + 1, Publisher.TOPICS.size())));
        return Publisher.TOPICS.stream()
                .filter(topic -> topic.equals(one) || chance.below(3) == 0)
                .toList();
    }

    private FeedSelection drawSelection() {
        if (parameters.get(Parameter.FEED_EVENTS) == 0 || chance.below(4) == 0) {
            return FeedSelection.COMMANDS;
        }
        return topics().isEmpty() || chance.below(6) == 0
                ? new FeedSelection(Poll.WITH_EVENTS, List.of())
                : new FeedSelection(chance.below(2) == 0 ? Poll.TOPICS : Poll.WITH_EVENTS, drawTopics());
    }

    private void checkReaders(Stage stage, FeedSelection selection) {
        List<Node> members = new Electorate(stage).members();
        List<Node> up = runningMembers(stage);
        for (long from : List.of(readers.getFirst().position(), 1L)) {
            Reader reader = new Reader(false);
            reader.progress = Progress.at(Math.max(1, from));
            reader.selection = selection;
            reader.open(up, calls -> calls.tail(reader.position()));
            long last = Math.max(
                    truth.followed().lastCommand(),
                    selection.hasEvents() ? truth.followed().lastEvent() : 0);
            reader.readBeyond(last, patienceNs(stage), members);
            truth.require(reader.position() > last, "stalls at index " + reader.position() + " of " + last);
            reader.close();
        }
    }

    /** A checkpoint, and what it stands for. */
    private record Stored(Checkpoint checkpoint, Progress progress, FeedSelection selection) {}

    private final class Reader {
        private final boolean hasCursor;
        private @Nullable SimFeed open;
        /** At {@link CommandFeed#END} while the position is not known. */
        private Progress progress = Progress.at(1);

        private FeedSelection selection = FeedSelection.COMMANDS;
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

        /** Gives up after so long without progress. */
        void readBeyond(long last, long patienceNs, List<Node> reachable) {
            long progressNs = simulation.nowNs();
            while (position() <= last && simulation.nowNs() - progressNs < patienceNs) {
                Progress before = progress;
                simulation.advance(TICK);
                poll(reachable);
                progressNs = progress.position().equals(before.position()) ? progressNs : simulation.nowNs();
            }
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
            selection = drawSelection();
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
            if (from.checkpoint.events() > 0
                    && from.selection.topics().isEmpty() != selection.topics().isEmpty()) {
                // The two count the events of an index differently.
                selection = from.selection;
            }
            open(simulation.nodes(), calls -> calls.tail(from.checkpoint));
        }

        void open(List<Node> nodes, Function<FeedCalls, CommandFeed> opener) {
            open = !remote.isEmpty() && chance.below(2) == 0
                    ? SimFeed.open(remote.get(chance.below(remote.size())), opener)
                    : openOn(nodes.get(chance.below(nodes.size())), opener);
            stored = null;
            openings = null;
            openedNs = simulation.nowNs();
            if (open != null) {
                // Faults may last longer than the default.
                open.feed().leaderTimeout(Duration.ofDays(1));
                if (!selection.topics().isEmpty()) {
                    open.feed().topics(selection.topics().toArray(String[]::new));
                }
            }
        }

        /** The process of an earlier release has no API for topics. Its imitation would relay requests without them. */
        private @Nullable SimFeed openOn(Node node, Function<FeedCalls, CommandFeed> opener) {
            return node.isImitating() && !selection.topics().isEmpty() ? null : SimFeed.open(node, opener);
        }

        /** @param reachable members that a gap is checked against */
        void poll(List<Node> reachable) {
            SimFeed reading = open;
            if (reading == null || !reading.completeCalls()) {
                return;
            }
            Sources sources = reading.sourcesSince(openedNs);
            CommandFeed feed = reading.feed();
            try {
                reading.poll(
                        selection.poll(),
                        commandHandler(sources, feed),
                        event -> onHandled(truth.onDelivered(progress, sources, event, selection), feed));
                onPosition(feed.position(), sources);
            } catch (GapException gap) {
                onPosition(feed.position(), sources);
                simulation.tell(() -> "a reader is told: " + gap.getMessage());
                if (selection.hasEvents()) {
                    truth.onGapInEvents(position(), gap.firstIndex(), hasRoomForEvents() ? reachable : List.of());
                } else {
                    truth.onGap(position(), reachable);
                }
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

        private CommandFeed.Handler commandHandler(Sources sources, CommandFeed feed) {
            return new CommandFeed.Handler() {
                @Override
                public void onCommand(Command command) {
                    onHandled(truth.onDelivered(progress, sources, command, false, selection), feed);
                }

                @Override
                public void onRejected(Command command) {
                    onHandled(truth.onDelivered(progress, sources, command, true, selection), feed);
                }
            };
        }

        private void onFailure(FeedException refused, Sources sources) {
            String message = String.valueOf(refused.getMessage());
            if (refused instanceof CursorLostException) {
                truth.onCursorLost(openings == null ? truth.openingsIn(sources) : openings, sources, message);
            } else {
                truth.require(mayFail(refused), "fails: " + message);
            }
        }

        /** The first cursor needs all members, an earlier release has no topics, and a node that was removed stops. */
        private boolean mayFail(FeedException refused) {
            boolean mayLackTopics = parameters.get(Parameter.FIRST_VERSION) != 0
                    && !selection.topics().isEmpty();
            return position() == CommandFeed.END
                    || (mayLackTopics && String.valueOf(refused.getMessage()).contains("has no topics"))
                    || String.valueOf(refused.getMessage()).contains("has stopped");
        }

        private void onHandled(Progress reached, CommandFeed feed) {
            progress = reached;
            Stored now = new Stored(feed.checkpoint(), reached, selection);
            // A feed without topics does not count the published events.
            boolean countsAll = topics().isEmpty() || !selection.topics().isEmpty();
            int events = reached.position().events();
            truth.require(
                    feed.position() == position()
                            && (now.checkpoint.events() == events
                                    || (!countsAll && now.checkpoint.events() > 0 && now.checkpoint.events() < events)),
                    "shows its handler another position than the next");
            stored = stored == null ? now : stored;
            furthest = furthest == null || furthest.checkpoint.index() < position() ? now : furthest;
        }

        private void onPosition(long reached, Sources sources) {
            if (reached == position()) {
                return;
            }
            if (position() != CommandFeed.END) {
                progress = truth.onPassed(progress, sources, reached, selection);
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
            boolean commits = hasCursor && simulation.nowNs() < commitsUntilNs;
            if (commits && open != null && position() != CommandFeed.END && chance.below(40) == 0) {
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
                abandoned.add(open);
                open = null;
            }
        }
    }
}
