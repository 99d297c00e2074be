package io.balsa.redis.script;

import static io.balsa.redis.script.Values.NIL;

/** {@code table}, and {@code unpack}. None of them uses metamethods, except for the order of {@code sort}. */
final class TableLibrary {
    static final Table ALL = new Library()
            .function("concat", TableLibrary::concat)
            .function("insert", TableLibrary::insert)
            .function("remove", TableLibrary::remove)
            .function("sort", args -> new Sort(args).all())
            .function("getn", args -> (double) args.table(1).length())
            .function("setn", args -> {
                args.table(1);
                throw args.error("'setn' is obsolete");
            })
            .function("maxn", TableLibrary::greatest)
            .function("foreach", TableLibrary::forEach)
            .function("foreachi", TableLibrary::forEachIndex)
            .function("unpack", TableLibrary::unpack)
            .build();

    private TableLibrary() {}

    private static Object concat(Args args) {
        byte[] between = args.isNil(2) ? Bytes.EMPTY.array : args.bytes(2);
        Table table = args.table(1);
        int first = args.intValue(3, 1);
        int last = args.intValue(4, table.length());
        Buffer out = args.buffer();
        for (long i = first; i <= last; i++) {
            Object value = table.get((int) i);
            if (!Values.isText(value)) {
                throw args.error(
                        "invalid value (" + Values.typeName(value) + ") at index " + i + " in table for 'concat'");
            }
            out.add(Values.text(value).array);
            if (i < last) {
                out.add(between);
            }
        }
        return out.finish();
    }

    private static Object insert(Args args) {
        Table table = args.table(1);
        if (args.count() != 2 && args.count() != 3) {
            throw args.error("wrong number of arguments to 'insert'");
        }
        int end = table.length() + 1;
        int place = args.count() == 2 ? end : args.intValue(2);
        for (int i = end; i > place; i--) {
            put(args, table, i, table.get(i - 1));
        }
        put(args, table, place, args.get(args.count()));
        return Values.NONE;
    }

    private static Object remove(Args args) {
        Table table = args.table(1);
        int length = table.length();
        int place = args.intValue(2, length);
        if (place < 1 || place > length) {
            return Values.NONE;
        }
        Object removed = table.get(place);
        for (int i = place; i < length; i++) {
            put(args, table, i, table.get(i + 1));
        }
        put(args, table, length, NIL);
        return removed;
    }

    private static void put(Args args, Table table, int index, Object value) {
        args.budget.step();
        args.lua.operators.requireWritable(table);
        table.put(index, value, args.budget);
    }

    private static Object greatest(Args args) {
        Table table = args.table(1);
        double greatest = 0;
        for (int at = table.next(0, args.budget); at >= 0; at = table.next(at + 1, args.budget)) {
            greatest = table.keyAt(at) instanceof Double key ? Math.max(greatest, key) : greatest;
        }
        return greatest;
    }

    private static Object forEach(Args args) {
        Table table = args.table(1);
        Object function = args.function(2);
        for (int at = table.next(0, args.budget); at >= 0; at = table.next(at + 1, args.budget)) {
            Object result = Values.first(args.lua.call(function, table.keyAt(at), table.valueAt(at)));
            if (result != NIL) {
                return result;
            }
        }
        return Values.NONE;
    }

    private static Object forEachIndex(Args args) {
        Table table = args.table(1);
        Object function = args.function(2);
        for (int i = 1, length = table.length(); i <= length; i++) {
            Object result = Values.first(args.lua.call(function, (double) i, table.get(i)));
            if (result != NIL) {
                return result;
            }
        }
        return Values.NONE;
    }

    static Object unpack(Args args) {
        Table table = args.table(1);
        int first = args.intValue(2, 1);
        long count = Math.max(0, 1L + args.intValue(3, table.length()) - first);
        if (count + args.count() > Args.MAX_RESULTS) {
            throw args.error("too many results to unpack");
        }
        Object[] values = new Object[(int) count];
        for (int i = 0; i < values.length; i++) {
            values[i] = table.get(first + i);
        }
        return values;
    }

    /** Quicksort with the median of three. It is not stable, and leaves equal elements in the same order as Lua 5.1. */
    private static final class Sort {
        private final Args args;
        private final Table table;
        private final Object order;

        Sort(Args args) {
            this.args = args;
            this.table = args.table(1);
            this.order = args.isNil(2) ? NIL : args.function(2);
        }

        Object all() {
            sort(1, table.length());
            return Values.NONE;
        }

        private void sort(int first, int last) {
            int low = first;
            int high = last;
            while (low < high && !sortsEndsAndMiddle(low, high)) {
                int pivot = partition(low, high);
                // Only the smaller part takes stack.
                if (pivot - low < high - pivot) {
                    sort(low, pivot - 1);
                    low = pivot + 1;
                } else {
                    sort(pivot + 1, high);
                    high = pivot - 1;
                }
            }
        }

        /** @return whether there are no other elements */
        private boolean sortsEndsAndMiddle(int low, int high) {
            if (less(table.get(high), table.get(low))) {
                swap(low, high);
            }
            int middle = (low + high) >>> 1;
            if (middle > low && less(table.get(middle), table.get(low))) {
                swap(middle, low);
            } else if (middle > low && less(table.get(high), table.get(middle))) {
                swap(middle, high);
            }
            return high - low <= 2;
        }

        private int partition(int low, int high) {
            int middle = (low + high) >>> 1;
            Object pivot = table.get(middle);
            swap(middle, high - 1);
            int up = low;
            int down = high - 1;
            while (true) {
                while (less(table.get(++up), pivot)) {
                    requireConsistent(up <= high);
                }
                while (less(pivot, table.get(--down))) {
                    requireConsistent(down >= low);
                }
                if (down < up) {
                    swap(high - 1, up);
                    return up;
                }
                swap(up, down);
            }
        }

        private void requireConsistent(boolean isInRange) {
            if (!isInRange) {
                throw args.error("invalid order function for sorting");
            }
        }

        private boolean less(Object a, Object b) {
            args.budget.step();
            return order == NIL
                    ? args.lua.operators.less(a, b)
                    : Values.isTrue(Values.first(args.lua.call(order, a, b)));
        }

        private void swap(int i, int j) {
            Object first = table.get(i);
            put(args, table, i, table.get(j));
            put(args, table, j, first);
        }
    }
}
