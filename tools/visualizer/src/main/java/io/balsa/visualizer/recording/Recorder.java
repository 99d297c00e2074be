package io.balsa.visualizer.recording;

import io.balsa.internal.core.Raft;
import io.balsa.simulator.ClusterCall;
import io.balsa.simulator.InFlight;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.Step;
import io.balsa.simulator.StepObserver;
import io.balsa.simulator.machine.Message;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ObjIntConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Turns what happens in a cluster into events. Each has only what changed; an event in which nothing changed is none. */
final class Recorder implements StepObserver, NodeObserver {
    /** How the story tells what was done to the cluster. */
    private static final String DONE = "--- ";

    private static final Pattern CANDIDATE = Pattern.compile("node (\\d+) is CANDIDATE in term \\d+");
    /** Calls have records of their own, and a node that knows no voters is no learner yet, whatever its file says. */
    private static final Pattern UNTOLD =
            Pattern.compile("client \\d+ (asks|learns|never learns) |node \\d+ knows the voters \\[]");

    private final Reel reel;
    /** What was done to the cluster, in words. */
    private final List<String> done = new ArrayList<>();

    /** Is shown each event, with its number, before anything else happens. */
    private final ObjIntConsumer<Scene> onlooker;

    private final Map<Integer, NodeRecord> nodes = new TreeMap<>();
    private final MessageRecord messages = new MessageRecord();
    private Moment moment = new Moment();
    private ActionRecord actions = new ActionRecord();
    private @Nullable Scene scene;
    private long beganNs;
    private long recordedStep;
    private boolean isDisturbed;

    Recorder(ObjIntConsumer<Scene> onlooker, Reel reel) {
        this.onlooker = onlooker;
        this.reel = reel;
    }

    /** When the present cluster began, in the time of the film. */
    long beganNs() {
        return beganNs;
    }

    long nowNs() {
        return scene == null ? 0 : beganNs + scene.simulation().nowNs();
    }

    /** A cluster begins; the one before is gone. */
    void begin(Simulation begun) {
        flush();
        beganNs = nowNs();
        scene = new Scene(begun);
        actions = new ActionRecord();
        recordedStep = 0;
        nodes.clear();
        messages.begin(begun.network());
        moment.begins();
        // Lines come with their time, which the event has too.
        begun.tell(line -> onTold(namingPreVotes(begun, line.stripLeading().replaceFirst("^\\S+ ", ""))), false);
        begun.observe((StepObserver) this);
        begun.observe((NodeObserver) this);
        lookAround(begun);
        flush();
    }

    /** The engine is a candidate in both rounds. In the second it has just voted for itself, in a term that is not on its disk yet. */
    private static String namingPreVotes(Simulation simulation, String line) {
        Matcher candidate = CANDIDATE.matcher(line);
        if (!candidate.matches()) {
            return line;
        }
        Node node = simulation.node(Integer.parseInt(candidate.group(1)));
        Raft raft = node.raft();
        boolean isElection = raft != null && node.votedFor() == node.id() && !raft.isTermDurable();
        return isElection ? line : node + " asks for pre-votes, and stays in term " + node.term();
    }

    private void onTold(String line) {
        if (line.startsWith(DONE)) {
            actions.onPlanned(moment, line.substring(DONE.length()));
        }
        say(line);
    }

    /** Tells something in the present event. */
    void say(String line) {
        if (!UNTOLD.matcher(line).lookingAt()) {
            moment.say(line);
        }
        if (line.startsWith(DONE)) {
            done.add(line);
        }
        isDisturbed = true;
    }

    private Scene scene() {
        return Objects.requireNonNull(scene, "no cluster has begun");
    }

    /** Somebody did something to the cluster, between two steps or in one. {@code printed} is what the command itself said. */
    void onCommand(String text, List<String> printed) {
        actions.onCommand(moment, text, printed);
        actions.look(moment);
        lookAround(scene().simulation());
        flush();
    }

    private void lookAround(Simulation present) {
        present.nodes().forEach(this::look);
        messages.lookAround(moment);
        isDisturbed = false;
    }

    private void look(Node node) {
        recordOf(node).look(moment, nowNs());
        scene().look(node);
    }

    private NodeRecord recordOf(Node node) {
        return nodes.computeIfAbsent(node.id(), id -> new NodeRecord(node));
    }

    @Override
    public void afterStep(Simulation present, Step step) {
        recordedStep = step.number();
        for (Message message : step.sent()) {
            InFlight content = present.network().read(message);
            messages.onSent(moment, message, content);
            scene().ballots().onSent(present, content);
        }
        for (Message message : step.arrived()) {
            messages.onArrived(moment, message);
        }
        Node turned = step.turned();
        if (isDisturbed) {
            lookAround(present);
        } else if (turned != null) {
            look(turned);
        }
        for (Operation operation : step.invoked()) {
            moment.call(CallRecord.of(operation));
        }
        for (Operation operation : step.ended()) {
            moment.call(CallRecord.of(operation));
            actions.onEnded(moment, operation);
        }
        actions.look(moment);
        flush();
    }

    /** The last event of a film that fails is the failure, with all that its step had done by then. */
    @Override
    public void onFailure(Simulation present, Step step) {
        say("the run fails in this step");
        if (step.number() == recordedStep) {
            lookAround(present);
            flush();
        } else {
            afterStep(present, step);
        }
    }

    @Override
    public boolean watchesAllHistories() {
        return true;
    }

    @Override
    public void onRequest(Node node, String what, ClusterCall call) {
        actions.onRequest(moment, node, what, call);
    }

    @Override
    public void onVote(Node node, long term, int votedFor, long position) {
        scene().ballots().onVote(node, term, votedFor);
    }

    @Override
    public void onStart(Node node, Recovered recovered) {
        recordOf(node).onStart(moment, recovered);
    }

    @Override
    public void onAppend(Node node, EntryFrame entry, long position) {
        recordOf(node).log().append(moment, entry);
    }

    @Override
    public void onTruncate(Node node, long fromIndex, long position) {
        recordOf(node).log().replaceFrom(moment, fromIndex);
    }

    @Override
    public void onBeginAfter(Node node, SnapshotHead head, long position) {
        recordOf(node)
                .log()
                .install(moment, head.index(), index -> scene().commits().termAt(node, index));
    }

    @Override
    public void onWipe(Node node) {
        recordOf(node).onWipe(moment);
    }

    /** Ends the present event. */
    void flush() {
        if (moment.isEmpty() || scene == null) {
            return;
        }
        reel.requireRoom();
        scene.lookAtMembers(moment);
        onlooker.accept(scene, reel.count());
        reel.add(moment.end(nowNs()), this::state);
        moment = new Moment();
    }

    /** All that is so now, as an event. */
    private String state() {
        Moment all = new Moment();
        all.begins();
        nodes.values().forEach(node -> node.tellAll(all));
        scene().standings().tellAll(all);
        messages.tellAll(all);
        done.forEach(line -> all.say(line.replaceFirst(DONE, DONE + "earlier: ")));
        return all.end(nowNs());
    }
}
