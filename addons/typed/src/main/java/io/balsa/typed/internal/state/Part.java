package io.balsa.typed.internal.state;

import io.balsa.typed.internal.model.ClassCache;
import io.balsa.typed.internal.model.Container;
import io.balsa.typed.internal.model.DeclaredType;
import io.balsa.typed.internal.model.DefaultValue;
import io.balsa.typed.internal.model.Records;
import io.balsa.typed.internal.model.StoredNames;
import io.balsa.typed.internal.schema.Scalar;
import io.balsa.typed.internal.table.RowType;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A node in the graph of a declared type. It presents every value as a sequence of items: the components of a record, the elements of a
 * collection, or the alternating keys and values of a map. Immutable once {@link #of} returns.
 */
public final class Part {
    private static final ClassValue<Part> ROOTS = new ClassCache<>() {
        @Override
        protected Part computeValue(Class<?> type) {
            Part root = create(DeclaredType.of(type), type.getSimpleName(), new HashMap<>());
            for (Part part : root.reachable()) {
                part.hasImmutableItems = part.isTable()
                        || part.children.stream()
                                .flatMap(child -> child.reachable().stream())
                                .noneMatch(Part::mayBeMutable);
                part.isImmutable = part.hasImmutableItems && !part.mayBeMutable();
            }
            return root;
        }
    };

    /** A {@code LEAF} is a scalar, an enum or a byte array. */
    public enum Kind {
        LEAF,
        RECORD,
        SEALED,
        OPTIONAL,
        ARRAY,
        COLLECTION,
        MAP
    }

    /**
     * A component of a record.
     *
     * @param isIgnored whether JSON leaves it out, so that replicas may differ in it
     */
    record Slot(MethodHandle getter, @Nullable DefaultValue absent, boolean isIgnored) {}

    public final DeclaredType type;
    public final Kind kind;
    /** For messages, such as {@code Bank.accounts}. */
    final String path;

    final @Nullable Container container;
    final List<Slot> slots = new ArrayList<>();
    /** Whether the types alone guarantee that nothing in a value ever changes. */
    boolean isImmutable;

    boolean hasImmutableItems;

    private final List<Part> children = new ArrayList<>();
    private final List<String> names = new ArrayList<>();

    private Part(DeclaredType type, String path) {
        this.type = type;
        this.path = path;
        this.container = Container.of(type.raw());
        if (container != null) {
            this.kind = container.kind().isMap() ? Kind.MAP : Kind.COLLECTION;
        } else if (type.raw().isEnum() || Scalar.of(type.raw()) != null) {
            this.kind = Kind.LEAF;
        } else if (type.raw().isRecord()) {
            this.kind = Kind.RECORD;
        } else if (type.isSealedInterface()) {
            this.kind = Kind.SEALED;
        } else {
            this.kind = type.raw().isArray() ? Kind.ARRAY : Kind.OPTIONAL;
        }
    }

    /** The graph of a type that the built-in codecs support. */
    public static Part of(Class<?> type) {
        return ROOTS.get(type);
    }

    private static Part create(DeclaredType type, String path, Map<DeclaredType, Part> records) {
        if (records.get(type) instanceof Part known) {
            return known;
        }
        Part part = new Part(type, path);
        switch (part.kind) {
            case LEAF -> part.names.addAll(type.raw().isEnum() ? StoredNames.ofConstants(type.raw()) : List.of());
            case RECORD -> {
                records.put(type, part);
                for (DeclaredType.Component component : type.components()) {
                    part.names.add(component.name());
                    part.slots.add(new Slot(
                            Records.getterOf(component.source()).asType(MethodType.genericMethodType(1)),
                            component.defaultValue(),
                            StoredNames.isIgnored(component.source())));
                    part.children.add(create(
                            component.type(),
                            type.raw().getSimpleName() + "."
                                    + component.source().getName(),
                            records));
                }
            }
            case SEALED -> {
                for (DeclaredType variant : type.variants()) {
                    part.names.add(StoredNames.of(variant.raw()));
                    part.children.add(create(variant, path, records));
                }
            }
            default -> type.arguments().forEach(argument -> part.children.add(create(argument, path + "[]", records)));
        }
        return part;
    }

    /** This part and all below it, in an order that depends only on the types. */
    List<Part> reachable() {
        return reachable(_ -> true);
    }

    private List<Part> reachable(Predicate<Part> isEntered) {
        List<Part> found = new ArrayList<>(List.of(this));
        Set<Part> seen = new HashSet<>(found);
        for (int i = 0; i < found.size(); i++) {
            if (isEntered.test(found.get(i))) {
                found.get(i).children.stream().filter(seen::add).forEach(found::add);
            }
        }
        return found;
    }

    /** Describes a part outside the tables whose type allows changes in place; null if there is none. */
    public @Nullable String findMutableBesideTables() {
        return reachable(part -> !part.isTable()).stream()
                .filter(part -> part.mayBeMutable() && !part.isTable())
                .map(part -> part.path + " is a mutable " + part.type.raw().getSimpleName())
                .findFirst()
                .orElse(null);
    }

    /** Describes everything about the types that a hash depends on. */
    String layout() {
        List<Part> parts = reachable();
        StringBuilder text = new StringBuilder();
        for (Part part : parts) {
            text.append(part.container == null ? part.kind : part.container.kind())
                    .append(Scalar.of(part.type.raw()))
                    .append(part.names)
                    .append(part.slots.stream().map(Slot::isIgnored).toList())
                    .append(part.children.stream().map(parts::indexOf).toList());
            if (part.isTable()) {
                text.append(part.reachable().stream()
                        .map(each -> RowType.seedOf(each.type.raw()))
                        .toList());
            }
        }
        return text.toString();
    }

    boolean isTable() {
        return container == Container.TABLE;
    }

    /** Whether the value itself may change, whatever its items are. */
    boolean mayBeMutable() {
        return container == null ? type.raw().isArray() : !container.isPersistent();
    }

    /** The stored names of the components, permitted types or constants. */
    public List<String> names() {
        return Collections.unmodifiableList(names);
    }

    /** The part of the item at a position, or of the permitted type with that number. */
    public Part child(int position) {
        return children.get(kind == Kind.RECORD || kind == Kind.SEALED ? position : position & (children.size() - 1));
    }

    boolean ignores(int position) {
        return kind == Kind.RECORD && slots.get(position).isIgnored;
    }

    /** For a sealed interface: the number of a value's type. */
    int variantOf(Object value) {
        int variant = 0;
        while (!children.get(variant).type.raw().isInstance(value)) {
            variant++;
        }
        return variant;
    }

    @Nullable
    Object component(Object record, int position) {
        try {
            return (Object) slots.get(position).getter.invokeExact(record);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    int itemCount(Object value) {
        return switch (kind) {
            case LEAF, SEALED -> 0;
            case RECORD -> slots.size();
            case OPTIONAL -> ((Optional<?>) value).isPresent() ? 1 : 0;
            case ARRAY -> Array.getLength(value);
            case COLLECTION -> ((Collection<?>) value).size();
            case MAP -> 2 * ((Map<?, ?>) value).size();
        };
    }

    Iterator<?> items(Object value) {
        return switch (kind) {
            case COLLECTION -> ((Collection<?>) value).iterator();
            case MAP -> new KeysAndValues(((Map<?, ?>) value).entrySet().iterator());
            default -> new Indexed(value);
        };
    }

    private final class Indexed implements Iterator<@Nullable Object> {
        private final Object value;
        private final int count;
        private int position;

        Indexed(Object value) {
            this.value = value;
            this.count = itemCount(value);
        }

        @Override
        public boolean hasNext() {
            return position < count;
        }

        @Override
        public @Nullable Object next() {
            int at = position++;
            return switch (value) {
                case Record _ -> component(value, at);
                case Optional<?> optional -> optional.orElseThrow();
                case Object[] array -> array[at];
                case long[] array -> Long.valueOf(array[at]);
                case int[] array -> Integer.valueOf(array[at]);
                default -> Array.get(value, at);
            };
        }
    }

    private static final class KeysAndValues implements Iterator<@Nullable Object> {
        private final Iterator<? extends Map.Entry<?, ?>> entries;
        private Map.@Nullable Entry<?, ?> entry;

        KeysAndValues(Iterator<? extends Map.Entry<?, ?>> entries) {
            this.entries = entries;
        }

        @Override
        public boolean hasNext() {
            return entry != null || entries.hasNext();
        }

        @Override
        public @Nullable Object next() {
            if (entry == null) {
                entry = entries.next();
                return entry.getKey();
            }
            Object value = entry.getValue();
            entry = null;
            return value;
        }
    }
}
