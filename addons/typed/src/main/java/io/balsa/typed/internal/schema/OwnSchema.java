package io.balsa.typed.internal.schema;

import io.balsa.api.StateMachine;
import io.balsa.api.StateMachineSchema;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The schema of the running code, compared with stored ones. Thread safe, and shared by the groups of a host. */
public final class OwnSchema implements StateMachineSchema {
    private final Schema schema;
    private final List<Revision> revisions;
    private final String text;
    private final List<String> readableFormats;
    private final Map<String, Stored> parsed = new ConcurrentHashMap<>();
    private final Map<String, Change> changeByText = new ConcurrentHashMap<>();
    private final Map<String, Boolean> predecessors = new ConcurrentHashMap<>();
    private final Map<List<String>, String> narrowed = new ConcurrentHashMap<>();

    /**
     * A stored schema, and how its commands relate to those of the running code.
     *
     * @param isSame whether both have the same commands
     * @param isRelated whether one evolved safely from the other, so that a command that fits both means the same in both
     * @param hasFewerEvents whether the running code has safely added to its events, or it has none
     */
    public record Stored(
            Schema schema, boolean acceptsBinary, boolean isSame, boolean isRelated, boolean hasFewerEvents) {}

    /**
     * The schema of the running code with the state of one revision.
     *
     * @param classes by the names of the definitions
     */
    public record Revision(Schema schema, Map<String, Class<?>> classes) {}

    /** @param revisions consecutive, and the current one last */
    public OwnSchema(List<Revision> revisions, List<String> readableFormats) {
        this.revisions = revisions;
        this.schema = revisions.getLast().schema;
        this.text = SchemaText.print(schema).intern();
        this.readableFormats = readableFormats;
        stored(text); // now, instead of on the event loop
    }

    public Schema schema() {
        return schema;
    }

    @Override
    public String text() {
        return text;
    }

    @Override
    public Change changeFrom(String storedText) {
        Change known = changeByText.get(storedText);
        return known != null
                ? known
                : changeByText.computeIfAbsent(storedText, _ -> Transitions.between(compared(storedText), schema));
    }

    @Override
    public boolean isSuccessorOf(String other) {
        return predecessors.computeIfAbsent(other, _ -> {
            Schema theirs = SchemaText.parse(other);
            return changeFrom(other) != Change.REPLACES
                    && unsafeChanges(theirs, Schema.Root.COMMANDS).isEmpty()
                    && unsafeChanges(theirs, Schema.Root.STATE).isEmpty()
                    && unsafeChanges(theirs, Schema.Root.EVENTS).isEmpty();
        });
    }

    @Override
    public String withoutRemoved(String storedText, String successor) {
        if (storedText.equals(successor)) {
            return storedText;
        }
        return narrowed.computeIfAbsent(List.of(storedText, successor), _ -> {
            Schema stored = SchemaText.parse(storedText);
            Schema rest = Transitions.withoutRemoved(stored, SchemaText.parse(successor));
            return rest.equals(stored) ? storedText : SchemaText.print(rest).intern();
        });
    }

    @Override
    public String withoutCommands(String storedText) {
        return takesCommands(storedText)
                ? SchemaText.print(
                                Transitions.withoutCommands(stored(storedText).schema()))
                        .intern()
                : storedText;
    }

    @Override
    public boolean takesCommands(String storedText) {
        return stored(storedText).schema().limits().maxDepth() != Limits.NO_COMMANDS;
    }

    public Stored stored(String storedText) {
        return parsed.computeIfAbsent(storedText, this::compared);
    }

    private Stored compared(String storedText) {
        Schema stored = SchemaText.parse(storedText);
        boolean isOlder = Compatibility.unsafeChanges(stored, schema, Schema.Root.COMMANDS)
                .isEmpty();
        boolean isNewer = Compatibility.unsafeChanges(schema, stored, Schema.Root.COMMANDS)
                .isEmpty();
        boolean isSame =
                isOlder && isNewer && Compatibility.differences(stored, schema).isEmpty();
        Compatibility events = Compatibility.compare(stored, schema, Schema.Root.EVENTS);
        boolean hasFewerEvents =
                !stored.has(Schema.Root.EVENTS) || (events.changes.isEmpty() && !events.added.isEmpty());
        return new Stored(stored, stored.formats().contains(Schema.BINARY), isSame, isOlder || isNewer, hasFewerEvents);
    }

    /** The stored schemas that have been read so far. A starting node reads those of its log before it replays any command. */
    public List<Stored> known() {
        return List.copyOf(parsed.values());
    }

    @Override
    public void checkLog(String stored, boolean mayBeNewer) {
        check(stored(stored).schema(), Schema.Root.COMMANDS, mayBeNewer, "replay the commands in the log");
        if (stored(stored).schema().has(Schema.Root.EVENTS)) {
            // Any entry may publish a newer event, so an earlier release cannot go on until it meets one.
            check(stored(stored).schema(), Schema.Root.EVENTS, false, "publish the events of the log");
        }
    }

    @Override
    public void checkSnapshot(String stored, boolean mayBeNewer) {
        check(stored(stored).schema(), Schema.Root.STATE, mayBeNewer, "restore the snapshot");
    }

    private void check(Schema stored, Schema.Root root, boolean mayBeNewer, String action) {
        boolean isSuccessor = mayBeNewer
                && (root != Schema.Root.STATE || stored.stateRevision() == schema.stateRevision())
                && Compatibility.unsafeChanges(schema, stored, root).isEmpty();
        if (!isSuccessor) {
            List<String> changes = new ArrayList<>(unsafeChanges(stored, root));
            // The writer had dropped their old values. checkHistory refuses a reuse unless 0.3.0 put it in force.
            changes.removeAll(reusedNames(List.of(stored), root));
            requireNone(changes, action);
        }
    }

    private static void requireNone(List<String> changes, String action) {
        if (!changes.isEmpty()) {
            throw new IllegalStateException(
                    "the types of this state machine cannot " + action + ": " + String.join("; ", changes)
                            + ". The data is intact: correct the types, or start the release that wrote it");
        }
    }

    @Override
    public void checkHistory(List<String> history, boolean isStarting) {
        boolean wasInForce = history.contains(text);
        if (history.isEmpty() || (wasInForce && !isStarting)) {
            return;
        }
        List<Schema> schemas =
                history.stream().map(each -> stored(each).schema()).toList();
        List<String> changes = new ArrayList<>();
        int newest = schemas.getLast().stateRevision();
        if (isStarting && newest > schema.stateRevision()) {
            changes.add(unknownRevision(newest, schema.stateRevision()));
        }
        // A rollback may bring back any name but a component of the state. Only a new release that sees the whole
        // history is none.
        boolean isNewRelease = isStarting && !wasInForce;
        reused(schemas, Schema.Root.STATE).stream()
                .filter(name -> isNewRelease || name.isComponent())
                .forEach(name -> changes.add(name.reuse()));
        if (isNewRelease) {
            changes.addAll(reusedNames(schemas, Schema.Root.COMMANDS));
            changes.addAll(reusedNames(schemas, Schema.Root.EVENTS));
        }
        requireNone(changes, "follow the schemas in the log");
    }

    /** Describes the members that have a name which one of these schemas removed, and no later one has. */
    public List<String> reusedNames(List<Schema> history, Schema.Root root) {
        return reused(history, root).stream().map(Compatibility.Name::reuse).toList();
    }

    private List<Compatibility.Name> reused(List<Schema> history, Schema.Root root) {
        Map<Integer, Set<Compatibility.Name>> byRevision = new HashMap<>();
        for (Schema stored : history) {
            if (compare(stored, root) instanceof Compatibility comparison) {
                Set<Compatibility.Name> names = byRevision.computeIfAbsent(
                        root == Schema.Root.STATE ? stored.stateRevision() : 0, _ -> new LinkedHashSet<>());
                names.retainAll(comparison.added);
                names.addAll(comparison.reused);
            }
        }
        return byRevision.values().stream().flatMap(Set::stream).toList();
    }

    private static List<String> reusedComponents(Compatibility comparison) {
        return comparison.reused.stream()
                .filter(Compatibility.Name::isComponent)
                .map(Compatibility.Name::reuse)
                .toList();
    }

    /** This schema, also listing the names that an earlier one lists as removed. */
    public Schema withNamesRemovedBy(Schema stored) {
        Map<String, Definition> definitions = new LinkedHashMap<>(schema.definitions());
        for (Schema.Root root : Schema.Root.values()) {
            if ((root != Schema.Root.STATE || stored.stateRevision() == schema.stateRevision())
                    && compare(stored, root) instanceof Compatibility comparison) {
                comparison.retired.forEach((name, retired) -> definitions.computeIfPresent(name, (_, type) -> {
                    Set<String> removed = new TreeSet<>(retired);
                    removed.addAll(type.removed());
                    return new Definition(type.kind(), type.isCustom(), type.members(), List.copyOf(removed));
                }));
            }
        }
        return schema.withDefinitions(definitions);
    }

    @Override
    public boolean isStateReadableBy(@Nullable String storedText) {
        if (storedText == null || storedText.equals(text)) {
            return storedText != null || schema.stateRevision() == 1;
        }
        Schema stored = stored(storedText).schema();
        if (stored.stateRevision() != schema.stateRevision()) {
            return stored.stateRevision() > schema.stateRevision();
        }
        Compatibility forward = Compatibility.compare(stored, schema, Schema.Root.STATE);
        Compatibility backward = Compatibility.compare(schema, stored, Schema.Root.STATE);
        return (forward.changes.isEmpty() && !forward.changesEveryValue)
                || (backward.changes.isEmpty() && reusedComponents(backward).isEmpty());
    }

    @Override
    public boolean changesRepliesOf(String storedText) {
        Schema stored = stored(storedText).schema();
        return Stream.of(Schema.Root.REPLIES, Schema.Root.EVENTS)
                .map(root -> Compatibility.compare(stored, schema, root))
                .anyMatch(outputs -> outputs.changesEveryValue
                        || (outputs.reordersComponents && !stored.formats().equals(List.of(Schema.BINARY))));
    }

    @Override
    public DecodedState decodeState(StateMachine machine, InputStream state) throws IOException {
        AbsentPrimitives absent = new AbsentPrimitives();
        return new DecodedState(
                absent.collect(() -> machine.restore(state)),
                writer -> requireNoNulls(stored(writer).schema(), absent));
    }

    /** A reader of the feed may be older or newer than the writer, so it refuses only what could alter a value unnoticed. */
    public DecodedState decodeForFeed(ScopedValue.CallableOp<Runnable, IOException> decoding) throws IOException {
        AbsentPrimitives absent = new AbsentPrimitives();
        return new DecodedState(absent.collect(decoding), writerText -> {
            Schema writer = SchemaText.parse(writerText);
            if (compare(writer, Schema.Root.STATE) instanceof Compatibility comparison) {
                requireNone(comparison.misreadings, "restore the snapshot");
            }
            requireNoNulls(writer, absent);
        });
    }

    private void requireNoNulls(Schema writer, AbsentPrimitives absent) {
        if (!writer.writesBinary() && revisionOf(writer) instanceof Revision reader) {
            List<String> nulls = Compatibility.compare(writer, reader.schema, Schema.Root.STATE).written.stream()
                    .filter(name ->
                            absent.contains(Objects.requireNonNull(reader.classes.get(name.type())), name.member()))
                    .map(name -> nullInPrimitive(name.type() + "." + name.member()))
                    .toList();
            requireNone(nulls, "restore the snapshot");
        }
    }

    /** Describes a stored null that a component cannot hold. */
    public static String nullInPrimitive(String path) {
        return path + " is stored as null, and is now a primitive" + Compatibility.CONVERT;
    }

    /** Describes a stored state for which the running code has no type. */
    public static String unknownRevision(int stored, int current) {
        return "the state has revision " + stored
                + (stored > current
                        ? ", and this release is too old: its StateType ends at revision " + current
                                + " (upgrade it; after deleting earlier types, use StateType.atRevision)"
                        : ", which the StateType of this release no longer has (keep its type and its conversion)");
    }

    private @Nullable Revision revisionOf(Schema stored) {
        int position = stored.stateRevision() - revisions.getFirst().schema.stateRevision();
        return position >= 0 && position < revisions.size() ? revisions.get(position) : null;
    }

    /** Null for a state of an unknown revision, and for calls from before a breaking change. */
    private @Nullable Compatibility compare(Schema stored, Schema.Root root) {
        if (root == Schema.Root.STATE) {
            Revision reader = revisionOf(stored);
            return reader == null ? null : Compatibility.compare(stored, reader.schema, root);
        }
        return stored.breakingChange() < schema.breakingChange() ? null : Compatibility.compare(stored, schema, root);
    }

    /** The unsafe changes since a stored schema. A breaking change permits those that cannot alter a stored state unnoticed. */
    public List<String> unsafeChanges(Schema stored, Schema.Root root) {
        boolean isState = root == Schema.Root.STATE;
        Compatibility comparison = compare(stored, root);
        if (comparison == null) {
            return isState ? List.of(unknownRevision(stored.stateRevision(), schema.stateRevision())) : List.of();
        }
        boolean isBreaking = stored.breakingChange() < schema.breakingChange();
        List<String> changes = new ArrayList<>(isBreaking ? comparison.misreadings : comparison.changes);
        if (isState) {
            changes.addAll(reusedComponents(comparison));
        }
        String format = stored.formats().getFirst();
        if (!isBreaking && !readableFormats.contains(format)) {
            changes.add("the format was " + format + ", and this protocol reads only "
                    + String.join(" and ", readableFormats)
                    + " (keep the codec; to read JSON, keep tools.jackson.core:jackson-databind, 3.1 or later)");
        }
        return changes;
    }
}
