package io.balsa.simulator;

import io.balsa.simulator.machine.Message;
import io.balsa.simulator.trace.Json;
import io.balsa.simulator.trace.MessageJson;
import io.balsa.spi.Recovered;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * Writes down what the core of every node does, a line of JSON for each turn in which it did anything, so that it can be
 * held against the specification; {@code architecture/spec/traces.md} describes the lines. A wiped or damaged disk is beyond the
 * specification.
 *
 * @hidden Internal, not part of the API.
 */
public final class ProtocolTrace implements StepObserver, NodeObserver {
    private final Consumer<String> lines;
    private final MessageJson messages = new MessageJson();

    /** By what a message says: where it was said first. A copy of a message says the same. */
    private final TreeMap<String, Place> places = new TreeMap<>();

    private final TreeMap<Integer, String> states = new TreeMap<>();

    /** By node: where in its journal the newest term and vote end, as long as it does not know them to be durable. */
    private final TreeMap<Integer, Long> votes = new TreeMap<>();

    private long written;

    /** A line of the trace and a position among the messages sent in it, both from 1. */
    private record Place(long line, int position) {}

    private ProtocolTrace(Consumer<String> lines) {
        this.lines = lines;
    }

    /**
     * Begins, before the simulation's first step.
     *
     * @param lines told each line, without its end
     */
    public static ProtocolTrace begin(Simulation simulation, Consumer<String> lines) {
        ProtocolTrace trace = new ProtocolTrace(lines);
        trace.write(json -> {
            json.writeStringProperty("step", "begin").writeArrayPropertyStart("nodes");
            simulation.nodes().forEach(node -> json.writeNumber(node.id()));
            json.writeEndArray();
        });
        simulation.observe((StepObserver) trace);
        simulation.observe((NodeObserver) trace);
        return trace;
    }

    /** Number of lines so far. */
    public long written() {
        return written;
    }

    @Override
    public void onStart(Node node, Recovered recovered) {
        states.remove(node.id());
        votes.remove(node.id());
        write(json -> {
            writeStep(json, "start", node);
            json.writeNumberProperty("term", recovered.term()).writeNumberProperty("vote", recovered.votedFor());
            writeKept(json, recovered.firstIndex(), node);
            json.writeArrayPropertyStart("log");
            recovered.runs().forEach(run -> writePair(json, run.firstIndex(), run.term()));
            json.writeEndArray().writeNumberProperty("last", recovered.lastIndex());
            if (recovered.floor() != null) {
                json.writeBooleanProperty("damaged", true);
            }
        });
    }

    @Override
    public void onVote(Node node, long term, int votedFor, long position) {
        votes.put(node.id(), position);
    }

    @Override
    public void onDurable(Node node, long position) {
        if (position >= votes.getOrDefault(node.id(), 0L)) {
            votes.remove(node.id());
        }
    }

    @Override
    public void afterStep(Simulation simulation, Step step) {
        Node node = step.turned();
        if (node == null) {
            return;
        }
        List<Place> got = got(step.taken());
        List<String> sent = sent(step.sent());
        if (!node.isUp()) {
            write(json -> {
                writeStep(json, "fail", node);
                json.writeNumberProperty("last", node.lastIndex());
                writeMessages(json, got, sent);
            });
            return;
        }
        String state = Json.object(json -> writeState(json, node));
        boolean changed = !state.equals(states.put(node.id(), state));
        if (changed || !got.isEmpty() || !sent.isEmpty()) {
            write(json -> {
                writeState(json, node);
                writeMessages(json, got, sent);
            });
        }
    }

    private static void writeStep(JsonGenerator json, String step, Node node) {
        json.writeStringProperty("step", step).writeNumberProperty("node", node.id());
    }

    private void writeState(JsonGenerator json, Node node) {
        writeStep(json, "turn", node);
        json.writeStringProperty("role", node.role().name())
                .writeNumberProperty("term", node.term())
                .writeNumberProperty("vote", node.votedFor())
                .writeBooleanProperty("settled", !votes.containsKey(node.id()))
                .writeNumberProperty("leader", node.leaderId());
        writeKept(json, node.firstIndex(), node);
        writeLog(json, node);
        json.writeNumberProperty("last", node.lastIndex())
                .writeNumberProperty("durable", node.durableIndex())
                .writeNumberProperty("commit", node.commitIndex());
    }

    /** What a node has of snapshots and has no more of its log; nothing as long as it keeps all of it and no snapshot. */
    private static void writeKept(JsonGenerator json, long firstIndex, Node node) {
        if (firstIndex > 1 || !node.snapshots().isEmpty()) {
            json.writeNumberProperty("first", firstIndex).writeArrayPropertyStart("snapshots");
            node.snapshots().forEach(head -> json.writeNumber(head.index()));
            json.writeEndArray();
        }
    }

    /** First index and term of each run of entries. */
    private static void writeLog(JsonGenerator json, Node node) {
        json.writeArrayPropertyStart("log");
        long term = 0;
        for (long index = node.firstIndex(); index <= node.lastIndex(); index++) {
            if (node.termAt(index) != term) {
                term = node.termAt(index);
                writePair(json, index, term);
            }
        }
        json.writeEndArray();
    }

    private static void writeMessages(JsonGenerator json, List<Place> got, List<String> sent) {
        json.writeArrayPropertyStart("got");
        got.forEach(place -> writePair(json, place.line(), place.position()));
        json.writeEndArray().writeArrayPropertyStart("sent");
        sent.forEach(json::writeRawValue);
        json.writeEndArray();
    }

    private static void writePair(JsonGenerator json, long first, long second) {
        json.writeStartArray().writeNumber(first).writeNumber(second).writeEndArray();
    }

    /** Where each message that the turn took was sent. */
    private List<Place> got(List<Message> taken) {
        List<Place> got = new ArrayList<>();
        for (Message message : taken) {
            String json = json(message);
            Place place = json == null ? null : places.get(json);
            if (place != null) {
                got.add(place);
            }
        }
        return got;
    }

    private List<String> sent(List<Message> sent) {
        List<String> said = new ArrayList<>();
        for (Message message : sent) {
            String json = json(message);
            if (json != null) {
                said.add(json);
                places.putIfAbsent(json, new Place(written + 1, said.size()));
            }
        }
        return said;
    }

    private @Nullable String json(Message message) {
        return message.from() == 0 || message.to() == 0 ? null : messages.of(message.frame(), message.length());
    }

    private void write(Consumer<JsonGenerator> line) {
        written++;
        lines.accept(Json.object(line));
    }
}
