package io.balsa.visualizer.recording;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** What changed in one event, as JSON. {@code film.js} of the page reads it, and names each part. */
final class Moment {
    private final Map<Integer, ObjectNode> nodes = new TreeMap<>();
    private final Map<Integer, ArrayNode> logs = new TreeMap<>();
    private final Map<String, ArrayNode> lists = new TreeMap<>();
    private boolean begins;

    /** Nothing from before counts any more. */
    void begins() {
        begins = true;
    }

    /** What changed of a node. */
    ObjectNode node(int id) {
        return nodes.computeIfAbsent(id, node -> Json.object());
    }

    /** An entry was added to a node's log. */
    void appended(int node, long index, long term, String words) {
        log(node).addArray().add(index).add(term).add(words);
    }

    /** The entries from an index on were removed from a node's log. */
    void truncated(int node, long fromIndex) {
        log(node).addArray().add(fromIndex);
    }

    private ArrayNode log(int node) {
        return logs.computeIfAbsent(node, id -> Json.array());
    }

    /** A message that was sent. */
    void sent(JsonNode message) {
        list("sent").add(message);
    }

    /** A message that is under way no more: its number, and whether it arrived. */
    void gone(long message, boolean arrived) {
        list("gone").addArray().add(message).add(arrived);
    }

    /** A message that waits, or goes on. */
    void held(long message, boolean isHeld) {
        list("held").addArray().add(message).add(isHeld);
    }

    /** Every link that is cut. */
    void cuts(List<JsonNode> links) {
        lists.put("cuts", Json.array().addAll(links));
    }

    void call(JsonNode call) {
        list("calls").add(call);
    }

    /** Something that was done to the cluster, or its outcome. */
    void action(JsonNode action) {
        list("actions").add(action);
    }

    void say(String line) {
        list("said").add(line);
    }

    private ArrayNode list(String name) {
        return lists.computeIfAbsent(name, absent -> Json.array());
    }

    boolean isEmpty() {
        return !begins
                && logs.isEmpty()
                && lists.isEmpty()
                && nodes.values().stream().allMatch(ObjectNode::isEmpty);
    }

    String end(long nowNs) {
        ObjectNode event = Json.object().put("t", Json.seconds(nowNs));
        if (begins) {
            event.put("begins", true);
        }
        nodes.forEach((id, node) -> {
            if (!node.isEmpty()) {
                event.withObjectProperty("nodes").set(id.toString(), node);
            }
        });
        logs.forEach((id, log) -> event.withObjectProperty("logs").set(id.toString(), log));
        return event.setAll(lists).toString();
    }
}
