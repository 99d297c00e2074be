package io.balsa.typed.internal.schema;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The types of a state machine, and everything else that decides which bytes are a command.
 *
 * @param formats in which commands are accepted; messages and snapshots are written in the first
 * @param breakingChange the number of the last change that the application declared as incompatible; 0 for none
 * @param stateRevision 1, and one more for each conversion of the state
 * @param keepsReplyOrder whether binary replies hold sorted collections in the order of their comparator. Release 0.3.0 wrote the natural
 *     order, and replicas compare their results
 * @param marksReplyOrder whether replies of any format mark the comparators that their keys do not show. Release 0.4.0 wrote no marks
 * @param definitions by the name of their {@link Shape.Named}
 */
public record Schema(
        List<String> formats,
        Limits limits,
        int breakingChange,
        int stateRevision,
        boolean keepsReplyOrder,
        boolean marksReplyOrder,
        Map<Root, Shape> roots,
        Map<String, Definition> definitions) {
    public static final String BINARY = "binary";
    public static final String JSON = "json";

    /** The types of a state machine. Only the events are optional. */
    public enum Root {
        COMMANDS,
        QUERIES,
        REPLIES,
        STATE,
        EVENTS
    }

    public boolean has(Root root) {
        return roots.containsKey(root);
    }

    public Shape shapeOf(Root root) {
        return Objects.requireNonNull(roots.get(root));
    }

    public Definition definitionOf(Shape.Named shape) {
        Definition definition = definitions.get(shape.name());
        if (definition == null) {
            throw new IllegalArgumentException("the schema does not define " + shape.name());
        }
        return definition;
    }

    public boolean writesBinary() {
        return formats.getFirst().equals(BINARY);
    }

    /** As if no Jackson annotation changed the structure of the JSON. */
    public Schema withPlainJson() {
        Map<String, Definition> plain = new HashMap<>(definitions);
        plain.replaceAll((_, type) ->
                type.isCustom() ? new Definition(type.kind(), false, type.members(), type.removed()) : type);
        return withDefinitions(plain);
    }

    Schema withDefinitions(Map<String, Definition> others) {
        return new Schema(
                formats, limits, breakingChange, stateRevision, keepsReplyOrder, marksReplyOrder, roots, others);
    }

    Schema withState(Shape state) {
        Map<Root, Shape> others = new EnumMap<>(roots);
        others.put(Root.STATE, state);
        return new Schema(
                formats, limits, breakingChange, stateRevision, keepsReplyOrder, marksReplyOrder, others, definitions);
    }

    public Schema withLimits(Limits others) {
        return new Schema(
                formats, others, breakingChange, stateRevision, keepsReplyOrder, marksReplyOrder, roots, definitions);
    }
}
