package io.balsa.redis.script;

/** What every script finds. */
final class Libraries {
    static final Table OF_STRINGS =
            new Library().value("__index", StringLibrary.ALL).build();

    /** A run has a copy, with its own {@code KEYS}, {@code ARGV} and {@code _G}. */
    static final Table GLOBALS = BaseLibrary.addTo(new Library())
            .value("string", StringLibrary.ALL)
            .value("table", TableLibrary.ALL)
            .value("math", MathLibrary.MATH)
            .value("bit", MathLibrary.BIT)
            .value(
                    "os",
                    new Library()
                            .function("clock", args -> args.budget.elapsedSeconds())
                            .build())
            .value("cjson", JsonEncoder.LIBRARY)
            .value("struct", StructLibrary.ALL)
            .value("redis", RedisLibrary.ALL)
            .value("server", RedisLibrary.ALL)
            .metatable(new Library().function("__index", Libraries::undefined).build())
            .build();

    private Libraries() {}

    private static Object undefined(Args args) {
        if (!Values.isText(args.get(2))) {
            throw args.error("Second argument to luaProtectedTableError must be a string or number");
        }
        throw args.error("Script attempted to access nonexistent global variable '" + args.string(2) + "'");
    }
}
