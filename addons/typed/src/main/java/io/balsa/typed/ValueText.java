package io.balsa.typed;

import io.balsa.typed.internal.model.Records;
import java.lang.reflect.Array;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** Prints a decoded value as {@code toString} does, but with the content of its arrays. */
final class ValueText {
    private ValueText() {}

    static String of(@Nullable Object value) {
        return switch (value) {
            case null -> "null";
            case byte[] bytes -> "0x" + HexFormat.of().formatHex(bytes);
            case Record record -> ofRecord(record);
            case Optional<?> optional when optional.isPresent() -> "Optional[" + of(optional.get()) + "]";
            case Collection<?> items -> ofArray(items.toArray());
            case Map<?, ?> map -> {
                StringJoiner text = new StringJoiner(", ", "{", "}");
                map.forEach((key, item) -> text.add(of(key) + "=" + of(item)));
                yield text.toString();
            }
            default -> value.getClass().isArray() ? ofArray(value) : value.toString();
        };
    }

    private static String ofArray(Object array) {
        StringJoiner text = new StringJoiner(", ", "[", "]");
        for (int i = 0; i < Array.getLength(array); i++) {
            text.add(of(Array.get(array, i)));
        }
        return text.toString();
    }

    private static String ofRecord(Record record) {
        Class<?> type = record.getClass();
        try {
            // The compiler's toString is final. An application's own is kept, because it may hide a secret.
            if (!Modifier.isFinal(type.getMethod("toString").getModifiers())) {
                return record.toString();
            }
            StringJoiner text = new StringJoiner(", ", type.getSimpleName() + "[", "]");
            for (RecordComponent component : type.getRecordComponents()) {
                text.add(component.getName() + "="
                        + of(Records.getterOf(component).invoke(record)));
            }
            return text.toString();
        } catch (IllegalArgumentException inaccessible) {
            return record.toString();
        } catch (Throwable e) {
            throw Records.unchecked(e);
        }
    }
}
