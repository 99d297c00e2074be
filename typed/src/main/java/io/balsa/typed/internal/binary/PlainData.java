package io.balsa.typed.internal.binary;

import io.balsa.typed.internal.schema.Scalar;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.Instruction;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.reflect.AccessFlag;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the types that are encoded without running the application's code, which could block, or submit another command: scalars, enums, and
 * arrays, sealed interfaces and records of those. Collections, big numbers and accessors with logic can be the application's.
 */
final class PlainData {
    private final Map<Class<?>, Boolean> known = new HashMap<>();

    private PlainData() {}

    /** Those among a type and its permitted subtypes, and perhaps their parts. Reads class files. */
    static Set<Class<?>> within(Class<?> root) {
        PlainData types = new PlainData();
        types.isPlain(root);
        return types.known.keySet().stream().filter(types.known::get).collect(Collectors.toUnmodifiableSet());
    }

    private boolean isPlain(Class<?> type) {
        // A type that contains itself finds this false.
        Boolean isPlain = known.putIfAbsent(type, false);
        if (isPlain == null) {
            isPlain = examine(type);
            known.put(type, isPlain);
        }
        return isPlain;
    }

    private boolean examine(Class<?> type) {
        if (type.isArray()) {
            return isPlain(type.getComponentType());
        }
        if (type.isRecord()) {
            return Arrays.stream(type.getRecordComponents()).allMatch(component -> isPlain(component.getType()))
                    && hasPlainAccessors(type);
        }
        if (type.isInterface() && type.isSealed()) {
            boolean areAllPlain = true;
            for (Class<?> variant : type.getPermittedSubclasses()) {
                areAllPlain &= isPlain(variant);
            }
            return areAllPlain;
        }
        return type.isEnum() || (Scalar.of(type) != null && Modifier.isFinal(type.getModifiers()));
    }

    /** Reflection cannot tell a generated accessor from a written one. */
    private static boolean hasPlainAccessors(Class<?> type) {
        List<String> names = Arrays.stream(type.getRecordComponents())
                .map(RecordComponent::getName)
                .toList();
        try (InputStream file = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            return file != null
                    && ClassFile.of().parse(file.readAllBytes()).methods().stream()
                            .filter(method -> names.contains(method.methodName().stringValue())
                                    && method.methodTypeSymbol().parameterCount() == 0
                                    && !method.flags().has(AccessFlag.BRIDGE))
                            .allMatch(PlainData::onlyReturnsField);
        } catch (IOException | IllegalArgumentException unreadable) {
            return false;
        }
    }

    private static boolean onlyReturnsField(MethodModel method) {
        return !method.flags().has(AccessFlag.SYNCHRONIZED)
                && method.code().orElseThrow().elementStream().allMatch(element -> switch (element) {
                    case LoadInstruction _, ReturnInstruction _ -> true;
                    case Instruction other -> other.opcode() == Opcode.GETFIELD;
                    default -> true;
                });
    }
}
