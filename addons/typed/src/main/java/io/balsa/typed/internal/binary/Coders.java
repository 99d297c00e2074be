package io.balsa.typed.internal.binary;

import io.balsa.typed.internal.model.Container;
import io.balsa.typed.internal.model.DeclaredType;
import io.balsa.typed.internal.model.OrderMarks;
import io.balsa.typed.internal.model.SortOrder;
import io.balsa.typed.internal.model.StoredNames;
import io.balsa.typed.internal.schema.Definition;
import io.balsa.typed.internal.schema.Scalar;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Builds the coders of types that {@link DeclaredTypes} has accepted. */
final class Coders {
    /** Records and sealed interfaces, which may contain themselves. */
    private final Map<DeclaredType, Coder> started = new HashMap<>();

    private final boolean keepsOrder;
    private final boolean marksOrder;

    Coders() {
        this(true, false);
    }

    /**
     * @param keepsOrder false to ignore the comparators in calls, as release 0.3.0 did
     * @param marksOrder whether records have {@link OrderMarks}
     */
    Coders(boolean keepsOrder, boolean marksOrder) {
        this.marksOrder = marksOrder;
        this.keepsOrder = keepsOrder;
    }

    Coder of(DeclaredType type) {
        Class<?> raw = type.raw();
        if (started.get(type) instanceof Coder coder) {
            return coder;
        }
        if (Scalar.of(raw) instanceof Scalar scalar) {
            return ScalarCoder.of(scalar);
        }
        if (Container.of(raw) == Container.TABLE) {
            return new TableCoder(type, of(type.arguments().getFirst()), of(type.content()));
        }
        if (Container.of(raw) instanceof Container container) {
            Coder plain = ofContainer(container, type);
            Container linked = container.kind().isMap() ? Container.LINKED_MAP : Container.LINKED_SET;
            return keepsOrder && SortOrder.appliesTo(container)
                    ? new SortedCoder(container, plain, ofContainer(linked, type))
                    : plain;
        }
        if (raw.isArray()) {
            return ArrayCoder.of(raw, of(type.content()));
        }
        if (raw == Optional.class) {
            return new OptionalCoder(of(type.content()));
        }
        if (raw.isEnum()) {
            return new EnumCoder(raw, keysOf(raw, StoredNames.ofConstants(raw)));
        }
        return raw.isRecord() ? ofRecord(type) : ofSealed(type);
    }

    private Coder ofContainer(Container container, DeclaredType type) {
        DeclaredType first = type.arguments().getFirst();
        KeyOrder order = KeyOrder.of(container.kind(), first.raw());
        return container.kind().isMap()
                ? new MapCoder(container, order, of(first), of(type.content()))
                : new CollectionCoder(container, order, of(first));
    }

    private Coder ofRecord(DeclaredType type) {
        RecordCoder coder = new RecordCoder(type.raw());
        started.put(type, coder);
        List<DeclaredType.Component> components = type.components();
        int[] keys = keysOf(
                type.raw(),
                components.stream().map(DeclaredType.Component::name).toList());
        List<RecordCoder.Slot> slots = new ArrayList<>();
        for (int i = 0; i < keys.length; i++) {
            DeclaredType.Component component = components.get(i);
            slots.add(new RecordCoder.Slot(
                    coder, component.source(), keys[i], ofComponent(component.type()), component.defaultValue()));
        }
        coder.link(slots);
        return coder;
    }

    private Coder ofComponent(DeclaredType type) {
        return marksOrder && OrderMarks.applyTo(type) ? new MarkedCoder(type, of(type)) : of(type);
    }

    private Coder ofSealed(DeclaredType type) {
        SealedCoder coder = new SealedCoder(type.raw());
        started.put(type, coder);
        List<DeclaredType> variants = type.variants();
        int[] keys = keysOf(
                type.raw(),
                variants.stream().map(variant -> StoredNames.of(variant.raw())).toList());
        for (int i = 0; i < keys.length; i++) {
            coder.permit(variants.get(i).raw(), keys[i], of(variants.get(i)));
        }
        return coder;
    }

    private static int[] keysOf(Class<?> type, List<String> names) {
        Map<Integer, String> taken = new HashMap<>();
        StoredNames.removedFrom(type).forEach(name -> taken.put(Definition.keyOf(name), name));
        for (String name : names) {
            String other = taken.put(Definition.keyOf(name), name);
            if (other != null && !other.equals(name)) {
                throw new IllegalArgumentException(
                        "the names %s and %s in %s have the same key in the binary format: rename the newer one"
                                .formatted(other, name, type.getName()));
            }
        }
        return names.stream().mapToInt(Definition::keyOf).toArray();
    }
}
