package io.balsa.redis.script;

/** A Lua function written in Java. */
final class Native extends HeapObject {
    static final int SIZE = 128;

    @FunctionalInterface
    interface Body {
        /** @return one value, or an {@code Object[]} of any number of them */
        Object call(Args args);
    }

    final Body body;
    private final Object[] captured;

    /** @param captured the Lua values that the body keeps alive */
    Native(Body body, Object... captured) {
        this.body = body;
        this.captured = captured;
    }

    static Native shared(Body body) {
        Native function = new Native(body);
        function.mark = SHARED;
        return function;
    }

    @Override
    long size() {
        return SIZE;
    }

    @Override
    void trace(Census census) {
        census.addAll(captured);
    }
}
