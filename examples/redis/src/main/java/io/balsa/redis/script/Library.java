package io.balsa.redis.script;

/** Builds a table that all runs share, so that none may change it. */
final class Library {
    private final Budget budget = Budget.unlimited();
    private final Table table = Table.create(0, 0, budget);

    Library function(String name, Native.Body body) {
        return value(name, Native.shared(body));
    }

    /** @param value one that is shared too */
    Library value(String name, Object value) {
        table.put(Bytes.constant(name), value, budget);
        return this;
    }

    Library metatable(Table metatable) {
        table.metatable = metatable;
        return this;
    }

    Table build() {
        table.mark = HeapObject.SHARED;
        return table.readOnly();
    }
}
