package io.balsa.typed.internal.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.zip.CRC32C;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/** A record with its components, a sealed interface with its permitted types, or an enum with its constants. Immutable. */
public final class Definition {
    /** What is defined. */
    public enum Kind {
        RECORD,
        SEALED,
        ENUM
    }

    /**
     * A component, permitted type or constant.
     *
     * @param name as it is stored
     * @param shape of its value; null for a constant
     * @param defaultValue null if it is required; empty for an empty container
     */
    public record Member(
            String name, @Nullable Shape shape, @Nullable String defaultValue) {
        /** The shape of a member that is not a constant. */
        public Shape valueShape() {
            return Objects.requireNonNull(shape);
        }
    }

    private final Kind kind;
    private final boolean isCustom;
    private final List<Member> members;
    private final List<String> removed;
    private final Map<String, Member> byName = new HashMap<>();
    private final Int2ObjectHashMap<Member> byKey = new Int2ObjectHashMap<>();

    public Definition(Kind kind, boolean isCustom, List<Member> members, List<String> removed) {
        this.kind = kind;
        this.isCustom = isCustom;
        this.members = List.copyOf(members);
        this.removed = List.copyOf(removed);
        for (Member member : members) {
            byName.put(member.name(), member);
            byKey.put(keyOf(member.name()), member);
        }
    }

    /** What stands for a name in the binary format. It is odd, so its first byte differs from the zero that ends a record. */
    public static int keyOf(String name) {
        CRC32C checksum = new CRC32C();
        checksum.update(name.getBytes(UTF_8));
        return (int) checksum.getValue() | 1;
    }

    public Kind kind() {
        return kind;
    }

    /** Whether Jackson annotations may give its JSON another structure than the members describe. */
    public boolean isCustom() {
        return isCustom;
    }

    public List<Member> members() {
        return members;
    }

    /** The names of members that were removed on purpose. */
    public List<String> removed() {
        return removed;
    }

    public @Nullable Member member(String name) {
        return byName.get(name);
    }

    public @Nullable Member member(int key) {
        return byKey.get(key);
    }

    /** @throws IllegalArgumentException if a component without a default is not among these names */
    public void requireComplete(Set<String> present) {
        for (Member member : members) {
            if (member.defaultValue() == null && !present.contains(member.name())) {
                throw new IllegalArgumentException("the component " + member.name() + " is missing");
            }
        }
    }
}
