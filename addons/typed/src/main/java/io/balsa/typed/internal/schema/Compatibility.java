package io.balsa.typed.internal.schema;

import io.balsa.typed.internal.schema.Definition.Member;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** Finds the changes that keep one schema from reading the values of another unchanged. A pure function of the two. */
public final class Compatibility {
    static final String CONVERT = " (keep the old type, or convert it with StateType.convertedTo)";

    private final Schema stored;
    private final Schema current;
    /** JSON reads a missing component of a reply or the state as zero or null, and applications rely on that. */
    private final boolean hasImplicitDefaults;

    private final boolean comparesJsonCommands;
    private final Set<List<Shape>> compared = new HashSet<>();
    private final Set<List<Shape>> comparedKeys = new HashSet<>();
    private final Set<List<Shape>> comparedSorted = new HashSet<>();
    private final boolean isState;

    final List<String> changes = new ArrayList<>();
    /** The unsafe changes with which stored bytes may decode without an error, but to another value. */
    final List<String> misreadings = new ArrayList<>();
    /** Members that only the current schema has. */
    final Set<Name> added = new HashSet<>();
    /** Those of them that the stored schema lists as removed. */
    final Set<Name> reused = new LinkedHashSet<>();
    /** Components that the stored schema always writes, unless they are null. */
    final Set<Name> written = new LinkedHashSet<>();
    /** The names that the stored schema lists as removed, by the current name of their type. */
    final Map<String, Set<String>> retired = new HashMap<>();
    /** Whether a record lost a component or gained a required one, so that the stored schema cannot read even its old values. */
    boolean changesEveryValue;
    /** Whether the components of a record have another order, in which JSON writes them. */
    boolean reordersComponents;

    /** Members that the current schema lacks, even on purpose, or cannot read. */
    private final Set<String> differing = new TreeSet<>();

    /** A member of a type of the current schema. */
    record Name(String type, String member, boolean isComponent) {
        String reuse() {
            return type + "." + member
                    + " was removed by an earlier release, and stored data may still hold its old values"
                    + " (give it another name)";
        }
    }

    private Compatibility(Schema stored, Schema current, Schema.Root root) {
        this.stored = stored;
        this.current = current;
        this.isState = root == Schema.Root.STATE;
        this.comparesJsonCommands =
                root == Schema.Root.COMMANDS && !stored.formats().equals(List.of(Schema.BINARY));
        this.hasImplicitDefaults = (root == Schema.Root.STATE || root == Schema.Root.REPLIES)
                && !stored.writesBinary()
                && !current.writesBinary();
    }

    /** Describes each unsafe change below a root, with its remedy. Empty if {@code current} reads every value of {@code stored}. */
    public static List<String> unsafeChanges(Schema stored, Schema current, Schema.Root root) {
        return compare(stored, current, root).changes;
    }

    /** The members in which the commands of two schemas differ, safely or not. */
    public static Set<String> differences(Schema first, Schema second) {
        Set<String> paths = compare(first, second, Schema.Root.COMMANDS).differing;
        paths.addAll(compare(second, first, Schema.Root.COMMANDS).differing);
        return paths;
    }

    static Compatibility compare(Schema stored, Schema current, Schema.Root root) {
        Compatibility comparison = new Compatibility(stored, current, root);
        if (stored.has(root) && current.has(root)) {
            comparison.compareShapes(
                    "the type of the " + SchemaText.word(root), stored.shapeOf(root), current.shapeOf(root));
        } else if (stored.has(root)) {
            comparison.changes.add("the protocol lacks the type of the events (keep its withEvents)");
        }
        return comparison;
    }

    private void compareShapes(String path, Shape before, Shape after) {
        if (!matches(before, after)) {
            differing.add(path);
            changes.add(path + " changed from " + describe(stored, before) + " to " + describe(current, after)
                    + (isState ? CONVERT : " (keep the old type, and add a new component or command)"));
            String change = changes.getLast();
            if (isState && !keepsValues(before, after)) {
                misreadings.add(change);
            }
        }
    }

    /** Whether whatever decodes as the new shape has the values and the order that it had. */
    private boolean keepsValues(Shape before, Shape after) {
        if (before instanceof Shape.Generic from && after instanceof Shape.Generic to) {
            boolean keepsOrder = from.kind() == to.kind()
                    || switch (to.kind()) {
                        case LIST, ARRAY -> !from.kind().isMap() && from.kind() != Shape.Kind.OPTIONAL;
                        case LINKED_SET -> from.kind() == Shape.Kind.SORTED_SET;
                        case LINKED_MAP -> from.kind() == Shape.Kind.SORTED_MAP;
                        default -> false;
                    };
            return keepsOrder && keepsValues(from.item(0), to.item(0)) && keepsValues(from.item(1), to.item(1));
        }
        return matches(before, after) || (after instanceof Scalar narrow && narrow.widensTo(before));
    }

    private static String describe(Schema schema, Shape shape) {
        String kind = shape instanceof Shape.Named named
                ? SchemaText.word(schema.definitionOf(named).kind()) + " "
                : "";
        return kind + SchemaText.print(shape);
    }

    /** Changes inside a definition are reported there, and count as a match here. */
    private boolean matches(Shape before, Shape after) {
        return switch (before) {
            case Scalar scalar -> after.equals(scalar) || scalar.widensTo(after);
            case Shape.Generic generic -> after instanceof Shape.Generic other && containersMatch(generic, other);
            case Shape.Named named -> after instanceof Shape.Named other && definitionsMatch(named, other);
        };
    }

    private boolean containersMatch(Shape.Generic before, Shape.Generic after) {
        if (before.kind().isMap() && after.kind().isMap()) {
            compareKeys(before.item(0), after.item(0));
        }
        if (after.kind().isSorted()) {
            compareSortedConstants(before.item(0), after.item(0));
        }
        // Keys are not widened, because JSON stores them as names.
        return before.kind() == after.kind()
                && (before.kind().isMap() && before.item(0) instanceof Scalar key
                        ? after.item(0).equals(key)
                        : matches(before.item(0), after.item(0)))
                && (!before.kind().isMap() || matches(before.item(1), after.item(1)));
    }

    /** The components of a table's key decide the order of its rows, and which of them are distinct. */
    private void compareKeys(Shape before, Shape after) {
        if (!(before instanceof Shape.Named oldName && after instanceof Shape.Named newName)
                || !comparedKeys.add(List.of(before, after))) {
            return;
        }
        Definition oldKey = stored.definitionOf(oldName);
        Definition newKey = current.definitionOf(newName);
        if (oldKey.kind() != Definition.Kind.RECORD || newKey.kind() != Definition.Kind.RECORD) {
            return;
        }
        if (!oldKey.members().stream().map(Member::name).toList().equals(shared(newKey, oldKey))) {
            changes.add("components of the key " + newName.name()
                    + " were reordered or removed, which changes how a Table sorts"
                    + (isState ? CONVERT : " (keep them as they were)"));
            misreadings.add(changes.getLast());
        }
        for (Member member : oldKey.members()) {
            if (newKey.member(member.name()) instanceof Member kept) {
                compareKeys(member.valueShape(), kept.valueShape());
            }
        }
    }

    /** The order of an enum's constants is also the order of the collections that are sorted by it, or by a record that holds it. */
    private void compareSortedConstants(Shape before, Shape after) {
        if (!(before instanceof Shape.Named oldName && after instanceof Shape.Named newName)
                || !comparedSorted.add(List.of(before, after))) {
            return;
        }
        Definition oldType = stored.definitionOf(oldName);
        Definition newType = current.definitionOf(newName);
        if (oldType.kind() != newType.kind()) {
            return;
        }
        if (newType.kind() != Definition.Kind.ENUM) {
            for (Member member : oldType.members()) {
                if (newType.member(member.name()) instanceof Member kept) {
                    compareSortedConstants(member.valueShape(), kept.valueShape());
                }
            }
        } else if (!shared(oldType, newType).equals(shared(newType, oldType))) {
            misreadings.add("the constants of " + newName.name()
                    + " were reordered, which changes how a Table, map or set sorts" + CONVERT);
        }
    }

    private boolean definitionsMatch(Shape.Named oldName, Shape.Named newName) {
        Definition before = stored.definitionOf(oldName);
        Definition after = current.definitionOf(newName);
        if (before.kind() != after.kind()) {
            return false;
        }
        if (compared.add(List.of(oldName, newName))) {
            before.members().forEach(member -> compareMember(newName.name(), member, after));
            compareNames(newName.name(), before, after);
            if (after.kind() == Definition.Kind.RECORD && !hasImplicitDefaults) {
                after.members().stream()
                        .filter(member -> member.defaultValue() == null && before.member(member.name()) == null)
                        .forEach(member -> changes.add(newName.name() + "." + member.name()
                                + " was added without a default (annotate it with @Default, or make it an Optional)"));
            }
            if (comparesJsonCommands
                    && before.isCustom() != after.isCustom()
                    && before.removed().equals(after.removed())) {
                changes.add(newName.name()
                        + " gained or lost Jackson annotations that can change its JSON (keep them as they were)");
            }
            if (after.kind() == Definition.Kind.ENUM && !shared(before, after).equals(shared(after, before))) {
                changes.add("the constants of " + newName.name()
                        + " were reordered, which changes how they sort (keep their order)");
            }
        }
        return true;
    }

    private void compareNames(String typeName, Definition before, Definition after) {
        boolean isRecord = after.kind() == Definition.Kind.RECORD;
        reordersComponents |= isRecord && !shared(before, after).equals(shared(after, before));
        for (Member member : after.members()) {
            Name name = new Name(typeName, member.name(), isRecord);
            Member earlier = before.member(member.name());
            if (earlier == null) {
                added.add(name);
                changesEveryValue |= isRecord && member.defaultValue() == null;
                // A type lists one of its own components only if Jackson ignores it.
                if (before.removed().contains(member.name()) && !after.removed().contains(member.name())) {
                    reused.add(name);
                }
            } else if (isRecord && earlier.defaultValue() == null && (!before.isCustom() || after.isCustom())) {
                written.add(name);
            }
        }
        before.removed().stream()
                .filter(name -> after.member(name) == null)
                .forEach(name ->
                        retired.computeIfAbsent(typeName, _ -> new HashSet<>()).add(name));
    }

    private void compareMember(String typeName, Member before, Definition type) {
        String path = typeName + "." + before.name();
        Member after = type.member(before.name());
        if (after == null) {
            differing.add(path);
            changesEveryValue |= type.kind() == Definition.Kind.RECORD;
            if (!type.removed().contains(before.name())) {
                changes.add("%s was renamed or removed (put @Alias(\"%s\") on its new name, or @Removed(\"%s\") on %s)"
                        .formatted(path, before.name(), before.name(), typeName));
            }
        } else if (before.shape() != null) {
            compareShapes(path, before.valueShape(), after.valueShape());
            if (!Objects.equals(before.defaultValue(), after.defaultValue())) {
                changes.add("the default of " + path + " changed from " + defaultOf(before) + " to " + defaultOf(after)
                        + (isState ? CONVERT : " (keep it as it was)"));
                // Both formats leave out a default, and JSON also a null.
                if (before.defaultValue() != null || !stored.writesBinary()) {
                    misreadings.add(changes.getLast());
                }
            }
        }
    }

    private static String defaultOf(Member member) {
        return member.defaultValue() == null ? "none" : "\"" + member.defaultValue() + "\"";
    }

    /** The names that both have, in the order of the first. */
    private static List<String> shared(Definition first, Definition second) {
        return first.members().stream()
                .map(Member::name)
                .filter(name -> second.member(name) != null)
                .toList();
    }
}
