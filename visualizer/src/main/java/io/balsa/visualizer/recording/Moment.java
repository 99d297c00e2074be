package io.balsa.visualizer.recording;

import io.balsa.simulator.trace.JsonLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What changed in one event, as JSON. {@code film.js} of the page reads it, and names each part. */
final class Moment {
    private final Map<Integer, JsonLine> nodes = new TreeMap<>();
    private final Map<Integer, List<String>> logs = new TreeMap<>();
    private final Map<String, List<String>> lists = new TreeMap<>();
    private boolean begins;

    /** Nothing from before counts any more. */
    void begins() {
        begins = true;
    }

    /** What changed of a node. */
    JsonLine node(int id) {
        return nodes.computeIfAbsent(id, node -> new JsonLine());
    }

    /** A change of a node's log: {@code [index, term, words]}, or {@code [index]} for all from there on being removed. */
    void log(int node, String change) {
        logs.computeIfAbsent(node, id -> new ArrayList<>()).add(change);
    }

    /** A message that was sent. */
    void sent(String message) {
        add("sent", message);
    }

    /** A message that is under way no more: its number, and whether it arrived. */
    void gone(long message, boolean arrived) {
        add("gone", "[" + message + "," + arrived + "]");
    }

    /** A message that waits, or goes on. */
    void held(long message, boolean isHeld) {
        add("held", "[" + message + "," + isHeld + "]");
    }

    /** Every link that is cut. */
    void cuts(List<String> links) {
        lists.put("cuts", new ArrayList<>(links));
    }

    void call(String call) {
        add("calls", call);
    }

    void say(String line) {
        add("said", JsonLine.quote(line));
    }

    private void add(String list, String json) {
        lists.computeIfAbsent(list, name -> new ArrayList<>()).add(json);
    }

    boolean isEmpty() {
        return !begins
                && logs.isEmpty()
                && lists.isEmpty()
                && nodes.values().stream().allMatch(JsonLine::isEmpty);
    }

    String end(long nowNs) {
        JsonLine line = new JsonLine().addRaw("t", Film.seconds(nowNs));
        if (begins) {
            line.addRaw("begins", "true");
        }
        JsonLine changed = new JsonLine();
        nodes.forEach((id, node) -> {
            if (!node.isEmpty()) {
                changed.addRaw(String.valueOf(id), node.end());
            }
        });
        if (!changed.isEmpty()) {
            line.addRaw("nodes", changed.end());
        }
        if (!logs.isEmpty()) {
            JsonLine changes = new JsonLine();
            logs.forEach((id, log) -> changes.addRaw(String.valueOf(id), "[" + String.join(",", log) + "]"));
            line.addRaw("logs", changes.end());
        }
        lists.forEach((name, list) -> line.addRaw(name, "[" + String.join(",", list) + "]"));
        return line.end();
    }
}
