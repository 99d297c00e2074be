package io.balsa.typed.internal.schema;

import io.balsa.api.StateMachineSchema.Change;
import io.balsa.typed.internal.schema.Definition.Member;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Finds the schemas that can be in force while members have different types. Pure functions. */
final class Transitions {
    private final Schema stored;
    private final Schema successor;
    private final Map<String, Definition> kept;
    private final Set<List<Shape>> visited = new HashSet<>();

    private Transitions(Schema stored, Schema successor) {
        this.stored = stored;
        this.successor = successor;
        this.kept = new LinkedHashMap<>(stored.definitions());
    }

    static Change between(OwnSchema.Stored stored, Schema own) {
        if (!stored.isRelated()) {
            return Change.REPLACES;
        }
        Schema theirs = stored.schema();
        return readsAll(theirs, own)
                        && reads(theirs, own, Schema.Root.EVENTS)
                        && !readsAll(own, theirs)
                        && !dropsState(own, theirs)
                ? Change.NARROWS
                : Change.EXTENDS;
    }

    /** Whether the reader has every format, command and part of the state that the writer has. */
    private static boolean readsAll(Schema reader, Schema writer) {
        return reader.stateRevision() == writer.stateRevision()
                && reader.formats().containsAll(writer.formats())
                && reads(forgettingRemovals(reader), writer, Schema.Root.COMMANDS)
                && reads(forgettingRemovals(reader), writer, Schema.Root.STATE);
    }

    /** Unlike a rollback, a release that removes a part of the state names it. */
    private static boolean dropsState(Schema own, Schema stored) {
        return reads(own, stored, Schema.Root.STATE) && !reads(forgettingRemovals(own), stored, Schema.Root.STATE);
    }

    private static boolean reads(Schema reader, Schema writer, Schema.Root root) {
        return Compatibility.unsafeChanges(writer, reader, root).isEmpty();
    }

    private static Schema forgettingRemovals(Schema schema) {
        Map<String, Definition> definitions = new LinkedHashMap<>(schema.definitions());
        definitions.replaceAll((_, type) -> new Definition(type.kind(), type.isCustom(), type.members(), List.of()));
        return schema.withDefinitions(definitions);
    }

    /** A command that loses a required component is dropped whole, because neither release can read the other's form of it. */
    static Schema withoutRemoved(Schema stored, Schema successor) {
        if (!reads(successor, stored, Schema.Root.COMMANDS)) {
            return stored;
        }
        Transitions walk = new Transitions(stored, successor);
        Shape before = stored.shapeOf(Schema.Root.COMMANDS);
        Shape after = successor.shapeOf(Schema.Root.COMMANDS);
        if (walk.losesRequiredComponent(before, after, new HashSet<>())) {
            return withoutCommands(stored);
        }
        walk.visit(before, after);
        Schema rest = stored.withDefinitions(walk.kept);
        if (reads(rest, stored, Schema.Root.STATE)) {
            return rest;
        }
        Shape state = walk.copy(stored.shapeOf(Schema.Root.STATE));
        return stored.withDefinitions(walk.kept).withState(state);
    }

    static Schema withoutCommands(Schema stored) {
        return stored.withLimits(new Limits(Limits.NO_COMMANDS, stored.limits().maxDigits()));
    }

    /** Keeps the stored definitions under other names. The state must lose nothing with the commands, or no rollback could restore it. */
    private Shape copy(Shape shape) {
        if (shape instanceof Shape.Generic generic) {
            return new Shape.Generic(
                    generic.kind(), generic.arguments().stream().map(this::copy).toList());
        }
        if (!(shape instanceof Shape.Named named)) {
            return shape;
        }
        String name = named.name() + "-in-state";
        Definition type = stored.definitionOf(named);
        if (kept.putIfAbsent(name, type) == null) {
            List<Member> members = type.members().stream()
                    .map(member -> member.shape() == null
                            ? member
                            : new Member(member.name(), copy(member.valueShape()), member.defaultValue()))
                    .toList();
            kept.put(name, new Definition(type.kind(), type.isCustom(), members, type.removed()));
        }
        return new Shape.Named(name);
    }

    private void visit(Shape before, Shape after) {
        if (before instanceof Shape.Generic old && after instanceof Shape.Generic next) {
            for (int i = 0; i < old.arguments().size(); i++) {
                visit(old.item(i), next.item(i));
            }
        } else if (before instanceof Shape.Named old
                && after instanceof Shape.Named next
                && visited.add(List.of(old, next))) {
            visitMembers(old, successor.definitionOf(next));
        }
    }

    private void visitMembers(Shape.Named name, Definition next) {
        for (Member member : stored.definitionOf(name).members()) {
            Member successorMember = next.member(member.name());
            if (isLost(member, successorMember, new HashSet<>())) {
                kept.computeIfPresent(name.name(), (_, type) -> without(type, member));
            } else if (successorMember != null && member.shape() != null) {
                visit(member.valueShape(), successorMember.valueShape());
            }
        }
    }

    private boolean isLost(Member before, @Nullable Member after, Set<List<Shape>> seen) {
        return after == null
                || (before.shape() != null && losesRequiredComponent(before.valueShape(), after.valueShape(), seen));
    }

    /** Stops at permitted types and at components with a default, which can be dropped on their own. */
    private boolean losesRequiredComponent(Shape before, Shape after, Set<List<Shape>> seen) {
        if (before instanceof Shape.Generic old && after instanceof Shape.Generic next) {
            return IntStream.range(0, old.arguments().size())
                    .anyMatch(i -> losesRequiredComponent(old.item(i), next.item(i), seen));
        }
        if (before instanceof Shape.Named old && after instanceof Shape.Named next && seen.add(List.of(old, next))) {
            Definition type = successor.definitionOf(next);
            return type.kind() == Definition.Kind.RECORD
                    && stored.definitionOf(old).members().stream()
                            .anyMatch(member ->
                                    member.defaultValue() == null && isLost(member, type.member(member.name()), seen));
        }
        return false;
    }

    private static Definition without(Definition type, Member removed) {
        List<Member> members = type.members().stream()
                .filter(member -> !member.equals(removed))
                .toList();
        return new Definition(type.kind(), type.isCustom(), members, type.removed());
    }
}
