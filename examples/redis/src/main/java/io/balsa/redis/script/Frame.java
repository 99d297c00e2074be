package io.balsa.redis.script;

import static io.balsa.redis.script.Values.NIL;

import io.balsa.redis.script.Closure.Upvalue;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.luaj.vm2.Lua;

/** The state of one call of a Lua function. */
final class Frame extends Activation {
    /** A count of values that means: all that there are. */
    static final int ALL = -1;

    private static final Upvalue[] NO_UPVALUES = {};

    final Closure closure;
    final Code code;
    final Object[] registers;
    final Object[] varargs;
    /** The next instruction. */
    int pc;
    /** How many frames it replaced by tail calls. */
    int tailCalls;
    /** Whether Java called it, and waits for its results. */
    boolean isEntry;

    private int resultRegister;
    private int resultCount;
    /** An open list of values, which follows the registers below {@link #resultRegister}. */
    private Object[] open = Values.NONE;

    private Upvalue[] captured = NO_UPVALUES;

    Frame(@Nullable Activation caller, Closure closure, Object[] arguments) {
        super(caller);
        this.closure = closure;
        this.code = closure.code;
        int named = Math.min(arguments.length, code.parameters());
        registers = new Object[code.registers()];
        System.arraycopy(arguments, 0, registers, 0, named);
        Arrays.fill(registers, named, registers.length, NIL);
        varargs = code.isVararg() ? Arrays.copyOfRange(arguments, named, arguments.length) : Values.NONE;
    }

    /** The register or constant that an operand names. */
    Object operand(int operand) {
        return Lua.ISK(operand) ? code.constants()[Lua.INDEXK(operand)] : registers[operand];
    }

    /** Moves values out of temporary registers, so that they do not keep garbage alive. */
    Object[] take(int from, int count) {
        int fixed = count == ALL ? resultRegister - from : count;
        Object[] values = Arrays.copyOfRange(registers, from, from + fixed + (count == ALL ? open.length : 0));
        Arrays.fill(registers, from, from + fixed, NIL);
        if (count == ALL) {
            System.arraycopy(open, 0, values, fixed, open.length);
            open = Values.NONE;
        }
        return values;
    }

    /** How many values {@link #take} finds for {@link #ALL}. */
    int countFrom(int from) {
        return resultRegister - from + open.length;
    }

    /** Says where {@link #receive} puts values. */
    void expect(int register, int count) {
        resultRegister = register;
        resultCount = count;
    }

    void receive(Object[] values) {
        if (resultCount == ALL) {
            open = values;
        }
        for (int i = 0; i < resultCount; i++) {
            registers[resultRegister + i] = i < values.length ? values[i] : NIL;
        }
    }

    Upvalue capture(int register) {
        if (captured.length == 0) {
            captured = new Upvalue[registers.length];
        }
        if (captured[register] == null) {
            captured[register] = new Upvalue(registers, register);
        }
        return captured[register];
    }

    /** Ends the scope of the variables from that register on. */
    void close(int from) {
        for (int register = from; register < captured.length; register++) {
            if (captured[register] != null) {
                captured[register].close();
                captured[register] = null;
            }
        }
    }

    int line() {
        return code.lines()[Math.max(0, pc - 1)];
    }

    @Override
    String position() {
        return code.chunk().nameInRuntimeError() + ":" + line() + ": ";
    }

    @Override
    long size() {
        return 96 + 20L * (registers.length + varargs.length);
    }

    @Override
    void trace(Census census) {
        census.add(caller);
        census.add(closure);
        census.addAll(registers);
        census.addAll(varargs);
        census.addAll(open);
    }
}
