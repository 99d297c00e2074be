package io.balsa.redis.script;

/** A function written in Lua, with the variables that it captured. */
final class Closure extends HeapObject {
    final Code code;
    final Upvalue[] upvalues;

    Closure(Code code, Upvalue[] upvalues) {
        this.code = code;
        this.upvalues = upvalues;
    }

    /** The function of a whole chunk, whose only upvalue is the table of globals. */
    static Closure ofChunk(Code code, Table globals) {
        return new Closure(code, new Upvalue[] {new Upvalue(new Object[] {globals}, 0)});
    }

    /** Its upvalues are charged with it, although closures can share them. */
    static long size(int upvalues) {
        return 48 + 64L * upvalues;
    }

    @Override
    long size() {
        return size(upvalues.length);
    }

    @Override
    void trace(Census census) {
        census.add(code.chunk());
        for (Upvalue upvalue : upvalues) {
            census.add(upvalue.get());
        }
    }

    /** A captured variable: a register while its scope lasts, and a cell of its own afterwards. */
    static final class Upvalue {
        private Object[] cells;
        private int index;

        Upvalue(Object[] cells, int index) {
            this.cells = cells;
            this.index = index;
        }

        Object get() {
            return cells[index];
        }

        void set(Object value) {
            cells[index] = value;
        }

        void close() {
            cells = new Object[] {get()};
            index = 0;
        }
    }
}
