package io.balsa.redis.script;

import static org.luaj.vm2.Lua.GETARG_A;
import static org.luaj.vm2.Lua.GETARG_B;
import static org.luaj.vm2.Lua.GETARG_C;
import static org.luaj.vm2.Lua.GET_OPCODE;

import org.jspecify.annotations.Nullable;
import org.luaj.vm2.Lua;

/**
 * Where a value came from, for error messages.
 *
 * @param kind local, upvalue, global, field or method
 */
record Variable(String kind, String name) {
    /** The function that the frame's current instruction calls; null when it has no name. */
    static @Nullable Variable called(Frame frame, Budget budget) {
        int instruction = frame.code.instructions()[frame.pc - 1];
        return switch (GET_OPCODE(instruction)) {
            case Lua.OP_CALL, Lua.OP_TAILCALL, Lua.OP_TFORCALL -> in(frame, GETARG_A(instruction), budget);
            default -> null;
        };
    }

    /** What a register holds at the frame's current instruction; null when it has no name. */
    static @Nullable Variable in(Frame frame, int register, Budget budget) {
        budget.scan(16L * frame.pc);
        return Lua.ISK(register) ? null : in(frame.code, frame.pc - 1, register);
    }

    private static @Nullable Variable in(Code code, int pc, int register) {
        int index = 0;
        for (Code.Local local : code.locals()) {
            if (local.from() <= pc && pc < local.to() && index++ == register) {
                return new Variable("local", local.name());
            }
        }
        int writer = lastWriter(code, pc, register);
        if (writer < 0) {
            return null;
        }
        int instruction = code.instructions()[writer];
        int b = GETARG_B(instruction);
        return switch (GET_OPCODE(instruction)) {
            case Lua.OP_MOVE -> b < GETARG_A(instruction) ? in(code, pc, b) : null;
            case Lua.OP_GETUPVAL ->
                new Variable("upvalue", code.captures().get(b).name());
            case Lua.OP_GETTABUP ->
                new Variable(code.captures().get(b).name().equals("_ENV") ? "global" : "field", key(code, instruction));
            case Lua.OP_GETTABLE -> new Variable("field", key(code, instruction));
            case Lua.OP_SELF -> new Variable("method", key(code, instruction));
            default -> null;
        };
    }

    private static String key(Code code, int instruction) {
        int c = GETARG_C(instruction);
        return Lua.ISK(c) && code.constants()[Lua.INDEXK(c)] instanceof Bytes name ? name.toString() : "?";
    }

    /** The last instruction before {@code end} that sets the register, when every forward jump is taken; -1 for none. */
    private static int lastWriter(Code code, int end, int register) {
        int last = -1;
        for (int pc = 0; pc < end; pc++) {
            int instruction = code.instructions()[pc];
            int a = GETARG_A(instruction);
            int opcode = GET_OPCODE(instruction);
            boolean writes = switch (opcode) {
                case Lua.OP_LOADNIL -> a <= register && register <= a + GETARG_B(instruction);
                case Lua.OP_CALL, Lua.OP_TAILCALL -> register >= a;
                case Lua.OP_TFORCALL -> register >= a + 3;
                case Lua.OP_TEST -> register == a;
                default -> register == a && Lua.testAMode(opcode);
            };
            last = writes ? pc : last;
            int jump = opcode == Lua.OP_JMP ? Lua.GETARG_sBx(instruction) : 0;
            if (jump > 0 && pc + 1 + jump <= end) {
                pc += jump;
            } else if (opcode == Lua.OP_SETLIST && GETARG_C(instruction) == 0) {
                pc++;
            }
        }
        return last;
    }

    @Override
    public String toString() {
        return kind + " '" + name + "'";
    }
}
