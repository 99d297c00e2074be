package io.balsa.internal.platform;

import java.lang.foreign.Arena;
import java.lang.foreign.SymbolLookup;
import java.nio.file.Path;
import java.util.List;
import org.agrona.UnsafeApi;

/**
 * Turns off HotSpot's preallocated exceptions. They have no message, and only compiled code throws them, so a result that quotes an exception
 * would differ between replicas, and in a replay.
 *
 * <p>A manifest cannot carry the flag, and no management bean may set it. So this clears it in the JVM's memory, which HotSpot describes to its
 * debuggers in an exported table.
 */
public final class FastThrow {
    private static final String NAME = "OmitStackTraceInFastThrow";
    private static final String FLAG = "-XX:-" + NAME;

    private static boolean isOff;

    private FastThrow() {}

    /**
     * Affects only code that is compiled from now on, so it comes before the first call of a state machine.
     *
     * @throws IllegalStateException if the JVM has to be started with the flag
     */
    public static synchronized void turnOff() {
        if (!isOff && System.getProperty("java.vm.name", "").contains("Server VM") && !isOffByArgument()) {
            try {
                UnsafeApi.putByteVolatile(null, findFlag(), (byte) 0);
            } catch (RuntimeException e) {
                throw new IllegalStateException(
                        "the JVM lacks " + FLAG
                                + ", without which replicas can compute different results: start it with"
                                + " java @jvm.args, or add this flag and --enable-native-access=ALL-UNNAMED",
                        e);
            }
        }
        isOff = true;
    }

    private static boolean isOffByArgument() {
        try {
            // The management bean would cost the start some 100 ms.
            String[] arguments = (String[]) Class.forName("jdk.internal.misc.VM")
                    .getMethod("getRuntimeArguments")
                    .invoke(null);
            List<String> all = arguments == null ? List.of() : List.of(arguments);
            return all.lastIndexOf(FLAG) > all.lastIndexOf("-XX:+" + NAME);
        } catch (ReflectiveOperationException e) {
            return false;
        }
    }

    /** The address of the flag's value. */
    @SuppressWarnings("restricted") // a node needs native access anyway
    private static long findFlag() {
        SymbolLookup jvm = SymbolLookup.libraryLookup(
                Path.of(System.getProperty("java.home"), "lib", "server", System.mapLibraryName("jvm")),
                Arena.global());
        long flags = UnsafeApi.getLong(describe(jvm, "Struct", "flags", "Address"));
        long count = UnsafeApi.getLong(describe(jvm, "Struct", "numFlags", "Address"));
        long size = describe(jvm, "Type", "", "Size");
        long name = describe(jvm, "Struct", "_name", "Offset");
        for (long flag = flags; flag < flags + count * size; flag += size) {
            if (hasText(flag + name, NAME)) {
                return UnsafeApi.getLong(flag + describe(jvm, "Struct", "_addr", "Offset"));
            }
        }
        throw new IllegalStateException("HotSpot has no flag " + NAME);
    }

    /** Reads a column in the row of the C++ type {@code JVMFlag}, or of one of its fields, from the table of types or of fields. */
    private static long describe(SymbolLookup jvm, String table, String field, String column) {
        String prefix = "gHotSpotVM" + table;
        long stride = read(jvm, prefix + "EntryArrayStride");
        long type = read(jvm, prefix + "EntryTypeNameOffset");
        for (long row = read(jvm, prefix + "s"); UnsafeApi.getLong(row + type) != 0; row += stride) {
            if (hasText(row + type, "JVMFlag")
                    && (field.isEmpty() || hasText(row + read(jvm, prefix + "EntryFieldNameOffset"), field))) {
                return UnsafeApi.getLong(row + read(jvm, prefix + "Entry" + column + "Offset"));
            }
        }
        throw new IllegalStateException("HotSpot does not describe JVMFlag " + field);
    }

    private static long read(SymbolLookup jvm, String variable) {
        return UnsafeApi.getLong(jvm.findOrThrow(variable).address());
    }

    /** Whether the pointer at that address leads to this C string. */
    private static boolean hasText(long pointer, String text) {
        long start = UnsafeApi.getLong(pointer);
        int same = 0;
        while (start != 0 && same < text.length() && UnsafeApi.getByte(start + same) == text.charAt(same)) {
            same++;
        }
        return same == text.length() && UnsafeApi.getByte(start + same) == 0;
    }
}
