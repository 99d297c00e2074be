package io.balsa.typed.internal.schema;

import io.balsa.api.StateMachineSchema.Change;
import io.balsa.typed.internal.schema.Definition.Member;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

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
        return readsAll(theirs, own) && !readsAll(own, theirs) && !dropsState(own, theirs)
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

    /** Keeps a component without a default, because the earlier release could not read a command that lacks it. */
    static Schema withoutRemoved(Schema stored, Schema successor) {
        if (!reads(successor, stored, Schema.Root.COMMANDS)) {
            return stored;
        }
        Transitions walk = new Transitions(stored, successor);
        walk.visit(stored.shapeOf(Schema.Root.COMMANDS), successor.shapeOf(Schema.Root.COMMANDS));
        return stored.withDefinitions(walk.kept);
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
            if (successorMember != null && member.shape() != null) {
                visit(member.valueShape(), successorMember.valueShape());
            } else if (successorMember == null
                    && (next.kind() != Definition.Kind.RECORD || member.defaultValue() != null)) {
                kept.computeIfPresent(name.name(), (_, type) -> without(type, member));
            }
        }
    }

    private static Definition without(Definition type, Member removed) {
        List<Member> members = type.members().stream()
                .filter(member -> !member.equals(removed))
                .toList();
        return new Definition(type.kind(), type.isCustom(), members, type.removed());
    }
}
