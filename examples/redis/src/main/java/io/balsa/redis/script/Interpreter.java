package io.balsa.redis.script;

import static io.balsa.redis.script.Values.NIL;
import static org.luaj.vm2.Lua.GETARG_A;
import static org.luaj.vm2.Lua.GETARG_B;
import static org.luaj.vm2.Lua.GETARG_Bx;
import static org.luaj.vm2.Lua.GETARG_C;
import static org.luaj.vm2.Lua.GETARG_sBx;
import static org.luaj.vm2.Lua.GET_OPCODE;

import io.balsa.redis.script.Closure.Upvalue;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.luaj.vm2.Lua;

/**
 * Executes {@link Code} for one run. Calls between Lua functions take no Java stack. An error leaves the calls in progress as they are, so that
 * whoever catches it can see where it happened.
 */
final class Interpreter extends HeapObject {
    /** Calls in progress, as in Lua 5.1. */
    private static final int MAX_DEPTH = 20_000;
    /** Those of them that go through Java: metamethods, {@code pcall}, callbacks of libraries. */
    private static final int MAX_JAVA_DEPTH = 200;

    final Budget budget;
    final Commands commands;
    final Table globals = Libraries.GLOBALS.copy();
    final Operators operators;
    /** Of the protocol, for the replies that the script sees: {@code redis.setresp}. */
    int protocol = 2;
    /** Of {@code math.random}. */
    long randomState = ThreadLocalRandom.current().nextLong();

    private Activation top;
    private int javaDepth;

    Interpreter(Budget budget, Commands commands) {
        this.budget = budget;
        this.commands = commands;
        this.operators = new Operators(this);
        this.top = new Args(null, this, Values.NONE);
    }

    /** The innermost call in progress. Outside of all calls it is an {@link Args} without arguments. */
    Activation top() {
        return top;
    }

    Bytes string(String text) {
        budget.charge(Bytes.OVERHEAD + (long) text.length());
        return Bytes.of(text);
    }

    Bytes string(byte[] source, int offset, int length) {
        return new Bytes(copy(source, offset, length));
    }

    /** A charged copy that is to become a string. */
    byte[] copy(byte[] source, int offset, int length) {
        budget.charge(Bytes.OVERHEAD + (long) length);
        return Arrays.copyOfRange(source, offset, offset + length);
    }

    /** An error at the current instruction. */
    LuaError error(String message) {
        return new LuaError(string(top.position() + message));
    }

    /** Calls a function from Java. */
    Object[] call(Object function, Object... arguments) {
        if (++javaDepth >= MAX_JAVA_DEPTH) {
            throw error("C stack overflow");
        }
        Object[] results = begin(function, arguments, Operators.UNNAMED);
        if (results == null) {
            ((Frame) top).isEntry = true;
            results = execute();
        }
        javaDepth--;
        return results;
    }

    /** Calls a function, and ends the calls that an error interrupts before it passes the error on. */
    Object[] callAndUnwind(Object function, Object[] arguments) {
        Activation caller = top;
        int callersDepth = javaDepth;
        try {
            return call(function, arguments);
        } catch (LuaError e) {
            while (top != caller) {
                pop();
            }
            javaDepth = callersDepth;
            throw e;
        }
    }

    /** @return the results of a native function; null for a Lua function, whose frame is on top now */
    private Object @Nullable [] begin(Object function, Object[] arguments, int register) {
        if (top.depth >= MAX_DEPTH) {
            throw error("stack overflow");
        }
        if (function instanceof Closure closure) {
            top = new Frame(top, closure, arguments);
            budget.charge(top.size());
            return null;
        }
        if (function instanceof Native callee) {
            for (Object argument : arguments) {
                budget.touch(argument);
            }
            top = new Args(top, this, arguments);
            Object result = callee.body.call((Args) top);
            pop();
            Object[] results = result instanceof Object[] many ? many : new Object[] {result};
            budget.scan(16L * (arguments.length + results.length));
            return results;
        }
        Object handler = Operators.metamethod(function, Operators.CALL);
        if (!Values.isFunction(handler)) {
            throw operators.typeError("call", function, register);
        }
        return begin(handler, prepend(function, arguments), register);
    }

    static Object[] prepend(Object first, Object[] rest) {
        Object[] all = new Object[rest.length + 1];
        all[0] = first;
        System.arraycopy(rest, 0, all, 1, rest.length);
        return all;
    }

    private void pop() {
        if (top instanceof Frame frame) {
            frame.close(0);
            budget.refund(frame.size());
        }
        top = Objects.requireNonNull(top.caller);
    }

    private Object[] execute() {
        while (true) {
            Frame frame = (Frame) top;
            int instruction = frame.code.instructions()[frame.pc++];
            budget.step();
            if (GET_OPCODE(instruction) < Lua.OP_JMP) {
                compute(frame, instruction);
            } else if (GET_OPCODE(instruction) != Lua.OP_RETURN) {
                control(frame, instruction);
            } else {
                pop();
                Object[] results = frame.take(GETARG_A(instruction), GETARG_B(instruction) - 1);
                if (frame.isEntry) {
                    return results;
                }
                ((Frame) top).receive(results);
            }
        }
    }

    private void compute(Frame frame, int instruction) {
        Object[] r = frame.registers;
        Upvalue[] upvalues = frame.closure.upvalues;
        int a = GETARG_A(instruction);
        int b = GETARG_B(instruction);
        int c = GETARG_C(instruction);
        switch (GET_OPCODE(instruction)) {
            case Lua.OP_MOVE -> r[a] = r[b];
            case Lua.OP_LOADK -> r[a] = frame.code.constants()[GETARG_Bx(instruction)];
            case Lua.OP_LOADKX ->
                r[a] = frame.code.constants()[Lua.GETARG_Ax(frame.code.instructions()[frame.pc++])];
            case Lua.OP_LOADBOOL -> {
                r[a] = b != 0;
                frame.pc += c == 0 ? 0 : 1;
            }
            case Lua.OP_LOADNIL -> Arrays.fill(r, a, a + b + 1, NIL);
            case Lua.OP_GETUPVAL -> r[a] = upvalues[b].get();
            case Lua.OP_SETUPVAL -> upvalues[b].set(r[a]);
            case Lua.OP_GETTABUP -> r[a] = operators.get(upvalues[b].get(), frame.operand(c), Operators.upvalue(b));
            case Lua.OP_GETTABLE -> r[a] = operators.get(r[b], frame.operand(c), b);
            case Lua.OP_SETTABUP ->
                operators.set(upvalues[a].get(), frame.operand(b), frame.operand(c), Operators.upvalue(a));
            case Lua.OP_SETTABLE -> operators.set(r[a], frame.operand(b), frame.operand(c), a);
            case Lua.OP_NEWTABLE -> r[a] = Table.create(sizeHint(b), sizeHint(c), budget);
            case Lua.OP_SELF -> {
                Object self = r[b];
                r[a] = operators.get(self, frame.operand(c), b);
                r[a + 1] = self;
            }
            case Lua.OP_UNM -> r[a] = operators.arithmetic(Lua.OP_UNM, frame, b, b);
            case Lua.OP_NOT -> r[a] = !Values.isTrue(r[b]);
            case Lua.OP_LEN -> r[a] = operators.length(r[b], b);
            case Lua.OP_CONCAT -> r[a] = operators.concat(r, b, c);
            default -> r[a] = operators.arithmetic(GET_OPCODE(instruction), frame, b, c);
        }
    }

    /** Decodes a byte with five bits of exponent and three of mantissa. */
    private static int sizeHint(int encoded) {
        return encoded < 8 ? encoded : (8 + (encoded & 7)) << ((encoded >> 3) - 1);
    }

    private void control(Frame frame, int instruction) {
        Object[] r = frame.registers;
        int a = GETARG_A(instruction);
        int b = GETARG_B(instruction);
        int c = GETARG_C(instruction);
        switch (GET_OPCODE(instruction)) {
            case Lua.OP_JMP -> jump(frame, a, GETARG_sBx(instruction));
            case Lua.OP_EQ -> skipUnless(frame, operators.equal(frame.operand(b), frame.operand(c)), a);
            case Lua.OP_LT -> skipUnless(frame, operators.less(frame.operand(b), frame.operand(c)), a);
            case Lua.OP_LE -> skipUnless(frame, operators.lessOrEqual(frame.operand(b), frame.operand(c)), a);
            case Lua.OP_TEST -> skipUnless(frame, Values.isTrue(r[a]), c);
            case Lua.OP_TESTSET -> r[a] = skipUnless(frame, Values.isTrue(r[b]), c) ? r[b] : r[a];
            case Lua.OP_CALL -> invoke(frame, a, frame.take(a + 1, b - 1), a, c - 1);
            case Lua.OP_TAILCALL -> tailCall(frame, a, frame.take(a + 1, b - 1));
            case Lua.OP_FORPREP -> prepareLoop(frame, a, GETARG_sBx(instruction));
            case Lua.OP_FORLOOP -> loop(frame, a, GETARG_sBx(instruction));
            case Lua.OP_TFORCALL -> iterate(frame, a, c);
            case Lua.OP_TFORLOOP -> {
                r[a] = r[a + 1];
                frame.pc += r[a] == NIL ? 0 : GETARG_sBx(instruction);
            }
            case Lua.OP_SETLIST -> setList(frame, a, b, c == 0 ? frame.code.instructions()[frame.pc++] : c);
            case Lua.OP_CLOSURE -> r[a] = closure(frame, frame.code.functions().get(GETARG_Bx(instruction)));
            case Lua.OP_VARARG -> {
                frame.expect(a, b - 1);
                frame.receive(frame.varargs);
            }
            default -> throw new IllegalStateException("opcode " + GET_OPCODE(instruction));
        }
    }

    private static void jump(Frame frame, int closeFromPlusOne, int distance) {
        if (closeFromPlusOne > 0) {
            frame.close(closeFromPlusOne - 1);
        }
        frame.pc += distance;
    }

    /** @return whether the condition is as expected, so that the next instruction, a jump, is executed */
    private static boolean skipUnless(Frame frame, boolean condition, int expected) {
        boolean isExpected = condition == (expected != 0);
        frame.pc += isExpected ? 0 : 1;
        return isExpected;
    }

    private void invoke(Frame frame, int function, Object[] arguments, int results, int resultCount) {
        frame.expect(results, resultCount);
        Object[] values = begin(frame.registers[function], arguments, function);
        if (values != null) {
            frame.receive(values);
        }
    }

    private void iterate(Frame frame, int base, int variables) {
        Object[] r = frame.registers;
        if (!Values.isFunction(r[base]) && Operators.metamethod(r[base], Operators.CALL) == NIL) {
            throw operators.typeError("call", r[base], Operators.UNNAMED);
        }
        invoke(frame, base, new Object[] {r[base + 1], r[base + 2]}, base + 3, variables);
    }

    private void tailCall(Frame frame, int register, Object[] arguments) {
        Object function = frame.registers[register];
        boolean isLua =
                function instanceof Closure || Operators.metamethod(function, Operators.CALL) instanceof Closure;
        if (!isLua) {
            // The next instruction returns the results.
            invoke(frame, register, arguments, register, Frame.ALL);
            return;
        }
        pop();
        begin(function, arguments, Operators.UNNAMED);
        Frame callee = (Frame) top;
        callee.isEntry = frame.isEntry;
        callee.tailCalls = Math.min(frame.tailCalls + 1, MAX_DEPTH);
    }

    private void prepareLoop(Frame frame, int base, int distance) {
        Object[] r = frame.registers;
        double start = loopNumber(r[base], "initial value");
        r[base + 1] = loopNumber(r[base + 1], "limit");
        double step = loopNumber(r[base + 2], "step");
        r[base + 2] = step;
        r[base] = start - step;
        frame.pc += distance;
    }

    private double loopNumber(Object value, String role) {
        budget.touch(value);
        Double number = Values.number(value);
        if (number == null) {
            throw error("'for' " + role + " must be a number");
        }
        return number;
    }

    private static void loop(Frame frame, int base, int distance) {
        Object[] r = frame.registers;
        double step = (Double) r[base + 2];
        double limit = (Double) r[base + 1];
        double next = (Double) r[base] + step;
        if (step > 0 ? next <= limit : limit <= next) {
            r[base] = next;
            r[base + 3] = r[base];
            frame.pc += distance;
        }
    }

    private void setList(Frame frame, int register, int count, int batch) {
        Table table = (Table) frame.registers[register];
        int before = (batch - 1) * Lua.LFIELDS_PER_FLUSH;
        table.reserve(before + (count == 0 ? frame.countFrom(register + 1) : count), budget);
        Object[] values = frame.take(register + 1, count == 0 ? Frame.ALL : count);
        budget.scan(16L * values.length);
        for (int i = 0; i < values.length; i++) {
            table.put(before + i + 1, values[i], budget);
        }
    }

    private Closure closure(Frame frame, Code code) {
        Upvalue[] upvalues = new Upvalue[code.captures().size()];
        budget.charge(Closure.size(upvalues.length));
        for (int i = 0; i < upvalues.length; i++) {
            Code.Capture capture = code.captures().get(i);
            upvalues[i] =
                    capture.isRegister() ? frame.capture(capture.index()) : frame.closure.upvalues[capture.index()];
        }
        return new Closure(code, upvalues);
    }

    @Override
    long size() {
        return 0;
    }

    @Override
    void trace(Census census) {
        census.add(globals);
        census.add(top);
    }
}
