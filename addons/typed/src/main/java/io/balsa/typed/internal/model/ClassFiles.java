package io.balsa.typed.internal.model;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.Instruction;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.invoke.MethodType;
import java.lang.reflect.AccessFlag;
import java.lang.reflect.RecordComponent;
import java.net.URL;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads class files, because reflection cannot tell a record's generated members from written ones. Where a file is not at hand, as for a
 * class from an AOT cache, no member counts as plain. So replicas may get different answers: use one only to skip work whose result is known.
 */
public final class ClassFiles {
    private ClassFiles() {}

    /** The file of a class of this library. */
    public static byte[] ofOwnClass(Class<?> type) {
        try {
            return read(type);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether the canonical constructor only assigns its arguments. */
    public static boolean hasPlainConstructor(Class<?> record) {
        List<String> expected = new ArrayList<>(List.of("load 0", "INVOKESPECIAL java/lang/Record"));
        int slot = 1;
        for (RecordComponent component : record.getRecordComponents()) {
            expected.addAll(List.of("load 0", "load " + slot, "PUTFIELD " + component.getName()));
            slot += component.getType() == long.class || component.getType() == double.class ? 2 : 1;
        }
        expected.add("return");
        List<Class<?>> parameters = Arrays.stream(record.getRecordComponents())
                .<Class<?>>map(RecordComponent::getType)
                .toList();
        return hasCode(methodsOf(record), "<init>", MethodType.methodType(void.class, parameters), expected);
    }

    /** Whether each accessor only returns its field. */
    public static boolean hasPlainAccessors(Class<?> record) {
        List<MethodModel> methods = methodsOf(record);
        return Arrays.stream(record.getRecordComponents())
                .allMatch(each -> hasCode(
                        methods,
                        each.getName(),
                        MethodType.methodType(each.getType()),
                        List.of("load 0", "GETFIELD " + each.getName(), "return")));
    }

    /** Whether {@code equals} is the one that the compiler generates. */
    public static boolean hasPlainEquals(Class<?> record) {
        return hasCode(
                methodsOf(record),
                "equals",
                MethodType.methodType(boolean.class, Object.class),
                List.of("load 0", "load 1", "INVOKEDYNAMIC", "return"));
    }

    private static boolean hasCode(List<MethodModel> methods, String name, MethodType type, List<String> expected) {
        return methods.stream()
                .filter(method -> method.methodName().equalsString(name)
                        && method.methodType().equalsString(type.descriptorString()))
                .filter(method -> !method.flags().has(AccessFlag.SYNCHRONIZED))
                .flatMap(method -> method.code().stream())
                .map(code -> code.elementStream()
                        .filter(Instruction.class::isInstance)
                        .map(each -> describe((Instruction) each))
                        .toList())
                .anyMatch(expected::equals);
    }

    private static String describe(Instruction instruction) {
        return switch (instruction) {
            case LoadInstruction load -> "load " + load.slot();
            case FieldInstruction field -> field.opcode() + " " + field.name().stringValue();
            case InvokeInstruction call -> call.opcode() + " " + call.owner().asInternalName();
            case ReturnInstruction _ -> "return";
            default -> instruction.opcode().name();
        };
    }

    private static List<MethodModel> methodsOf(Class<?> type) {
        // A class loader may find the file of another release of the class, in its parent.
        URL file = type.getResource(nameOf(type));
        CodeSource source = type.getProtectionDomain().getCodeSource();
        if (file == null
                || source == null
                || source.getLocation() == null
                || !file.toString().contains(source.getLocation().getPath())) {
            return List.of();
        }
        try {
            return ClassFile.of().parse(read(type)).methods();
        } catch (IOException | IllegalArgumentException unreadable) {
            return List.of();
        }
    }

    private static byte[] read(Class<?> type) throws IOException {
        try (InputStream in = type.getResourceAsStream(nameOf(type))) {
            if (in == null) {
                throw new IOException("the class file of " + type.getName() + " is missing");
            }
            return in.readAllBytes();
        }
    }

    private static String nameOf(Class<?> type) {
        return "/" + type.getName().replace('.', '/') + ".class";
    }
}
