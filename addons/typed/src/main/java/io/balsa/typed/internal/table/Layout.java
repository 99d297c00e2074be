package io.balsa.typed.internal.table;

import io.balsa.typed.internal.model.ClassCache;
import io.balsa.typed.internal.model.KeyComparator;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** How the pages of a tree hold their keys and rows. It is chosen by the first row, and affects neither behaviour nor hash. Immutable. */
final class Layout {
    /** The tag of the rows that packed leaves hold. */
    static final int PACKED_TAG = Forms.FIRST_CLASS;

    static final int USUAL_KEY_LENGTH = 36;

    private static final int MAX_PACKED_LENGTH = 128;

    /** By the class of the keys, or for numeric keys by that of the first value. */
    private static final ClassValue<Layout> OF_KEYS = cache(type -> new Layout(type, null));

    private static final ClassValue<Layout> OF_LONGS = cache(type -> new Layout(Long.class, type));
    private static final ClassValue<Layout> OF_INTEGERS = cache(type -> new Layout(Integer.class, type));

    final Class<?> keyType;
    final Form keys;
    /** Whether a key is its own head, and has no bytes. */
    final boolean hasNumericKeys;
    /** Whether leaves are packed while all their rows have the class of the first. */
    final boolean packs;
    /** That class; null if no leaf is packed. */
    final @Nullable Class<?> packedType;

    final Form packed;
    /** The length of a slot in such a leaf, or else in any other. */
    final int stride;
    /** The classes that a new tree begins with. */
    final Forms forms;

    private final boolean isOpaque;

    Layout(Class<?> keyType, @Nullable Class<?> valueType) {
        this.keyType = keyType;
        keys = Forms.of(keyType);
        isOpaque = keys.equals(Forms.OPAQUE);
        hasNumericKeys = keyType == Long.class || keyType == Integer.class;
        int length = valueType == null ? 0 : Forms.of(valueType).packedLength();
        packs = hasNumericKeys && length > 0 && length <= MAX_PACKED_LENGTH;
        packedType = packs ? valueType : null;
        packed = packedType == null ? Forms.OPAQUE : Forms.of(packedType);
        stride = packs ? Long.BYTES + length : Leaf.SLOT;
        forms = packedType == null ? Forms.NONE : Forms.NONE.with(packedType);
    }

    /** @throws ClassCastException if the key has no order */
    static Layout of(Object key, @Nullable Object value) {
        var _ = KeyComparator.INSTANCE.compare(key, key);
        return ofClasses(Forms.classOf(key), value == null ? null : Forms.classOf(value));
    }

    /** @param packedType the class of the rows to pack, if that is possible; null for none */
    static Layout ofClasses(Class<?> keyType, @Nullable Class<?> packedType) {
        return packedType != null && (keyType == Long.class || keyType == Integer.class)
                ? (keyType == Long.class ? OF_LONGS : OF_INTEGERS).get(packedType)
                : OF_KEYS.get(keyType);
    }

    private static ClassValue<Layout> cache(Function<Class<?>, Layout> factory) {
        return new ClassCache<>() {
            @Override
            protected Layout computeValue(Class<?> type) {
                return factory.apply(type);
            }
        };
    }

    /** @throws ClassCastException if the key cannot be compared with those of the tree */
    Key encode(Object key) {
        return hasNumericKeys ? new Key(toNumber(key)) : toBytes(key);
    }

    private Key toBytes(Object key) {
        Key encoded = new Key(key, USUAL_KEY_LENGTH);
        write(key, encoded);
        return encoded;
    }

    /** As {@link #encode}, for keys that are not numeric, without a new object. */
    void encodeInto(Key reused, Object key) {
        reused.begin(0);
        reused.object = key;
        write(key, reused);
    }

    private void write(Object key, Key encoded) {
        if (isOpaque) {
            encoded.stop();
        } else {
            keys.write(keyType.cast(key), encoded);
        }
    }

    long toNumber(Object key) {
        return keyType == Long.class ? ((Long) key).longValue() : ((Integer) key).longValue();
    }

    Object toKey(long number) {
        if (keyType == Long.class) {
            return number;
        }
        return (int) number;
    }
}
