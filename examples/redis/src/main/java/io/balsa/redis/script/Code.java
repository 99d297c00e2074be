package io.balsa.redis.script;

import java.util.List;

/**
 * A compiled function, in the instructions of Lua 5.2 that LuaJ emits. Immutable.
 *
 * @param lines of each instruction
 */
record Code(
        Chunk chunk,
        int[] instructions,
        int[] lines,
        Object[] constants,
        List<Code> functions,
        List<Capture> captures,
        List<Local> locals,
        int parameters,
        boolean isVararg,
        int registers) {

    /** Where an upvalue comes from: a register of the enclosing function, or one of that function's upvalues. */
    record Capture(String name, boolean isRegister, int index) {}

    /** A local variable and the instructions during which it exists. */
    record Local(String name, int from, int to) {}

    /** The source that functions were compiled from. It stands for the memory of them all. */
    static final class Chunk extends HeapObject {
        /** Bytes of compiled code for each byte of source. */
        static final long PER_BYTE = 16;

        private static final int OVERHEAD = 512;
        /** Lua's room for a name in the message of a runtime error, and of a syntax error. */
        private static final int RUNTIME_ROOM = 60;

        private static final int SYNTAX_ROOM = 80;
        private static final int QUOTE_MARGIN = 17;

        /** As in {@code @user_script}. */
        final String name;

        private final int sourceLength;

        Chunk(String name, int sourceLength) {
            this.name = name;
            this.sourceLength = sourceLength;
        }

        String nameInRuntimeError() {
            return shortName(RUNTIME_ROOM);
        }

        String nameInSyntaxError() {
            return shortName(SYNTAX_ROOM);
        }

        private String shortName(int room) {
            if (name.startsWith("@") || name.startsWith("=")) {
                return name.substring(1, Math.min(name.length(), room));
            }
            String start = name.substring(0, Math.min(name.length(), room - QUOTE_MARGIN));
            String line = start.lines().findFirst().orElse("");
            return "[string \"" + line + (line.length() < name.length() ? "..." : "") + "\"]";
        }

        @Override
        long size() {
            return OVERHEAD + PER_BYTE * sourceLength + name.length();
        }
    }
}
