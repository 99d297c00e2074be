package io.balsa.redis.script;

import static io.balsa.redis.script.Values.NIL;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A Lua table, without metamethods. Scripts can observe the layout: it decides the order of {@code pairs} and {@code cjson.encode}, and the length
 * of a table with holes. So this follows "The Implementation of Lua 5.0", section 4: an array that is more than half full, and a chained scatter
 * table with Brent's variation that is resized only when it has no free node.
 */
final class Table extends HeapObject {
    private static final int OVERHEAD = 96;
    private static final int ARRAY_SLOT = 20;
    private static final int NODE = 32;
    /** Integer keys up to two to this power may be in the array. */
    private static final int ARRAY_BITS = 26;

    /** A shorter string is kept when its key is removed: a traversal may go on from an equal string that is another object. */
    private static final int LONG_KEY = 1024;

    private static final int[] NO_LINKS = {};
    private static final int END = -1;

    @Nullable
    Table metatable;

    private Object[] array = Values.NONE;
    /** Null in a node that was never used. A removed key stays, with a nil value, so that a traversal can go on from it. */
    private Object[] keys = Values.NONE;

    private Object[] values = Values.NONE;
    private int[] links = NO_LINKS;
    /** No node from here on is free. */
    private int lastFree;

    private boolean isReadOnly;

    private Table() {}

    static Table create(int arraySize, int nodes, Budget budget) {
        budget.charge(OVERHEAD);
        Table table = new Table();
        if (arraySize > 0 || nodes > 0) {
            table.resize(arraySize, nodes, budget);
        }
        return table;
    }

    /** A table with one field, such as {@code {ok = "OK"}}. */
    static Table of(Bytes key, Object value, Budget budget) {
        Table table = create(0, 1, budget);
        table.put(key, value, budget);
        return table;
    }

    /** A writable copy of a small table. */
    Table copy() {
        Table copy = new Table();
        copy.array = array.clone();
        copy.keys = keys.clone();
        copy.values = values.clone();
        copy.links = links.clone();
        copy.lastFree = lastFree;
        copy.metatable = metatable;
        return copy;
    }

    Table readOnly() {
        isReadOnly = true;
        return this;
    }

    boolean isReadOnly() {
        return isReadOnly;
    }

    Object get(int index) {
        return index >= 1 && index <= array.length ? array[index - 1] : get((Object) (double) index);
    }

    Object get(Object key) {
        int index = arrayIndex(key);
        if (index >= 1 && index <= array.length) {
            return array[index - 1];
        }
        int node = find(key);
        return node == END ? NIL : values[node];
    }

    void put(int index, Object value, Budget budget) {
        if (index >= 1 && index <= array.length) {
            array[index - 1] = value;
        } else {
            put((Object) (double) index, value, budget);
        }
    }

    /** @param key neither nil nor NaN */
    void put(Object key, Object value, Budget budget) {
        int index = arrayIndex(key);
        if (index >= 1 && index <= array.length) {
            array[index - 1] = value;
            return;
        }
        int node = find(key);
        if (node == END) {
            node = claim(key);
        }
        if (node == END) {
            rehash(key, budget);
            put(key, value, budget);
        } else {
            values[node] = value;
        }
    }

    /** Makes the array at least so long. */
    void reserve(int arraySize, Budget budget) {
        if (arraySize > array.length) {
            resize(arraySize, keys.length, budget);
        }
    }

    /** {@code #}: an index whose value is not nil while the next one's is. */
    int length() {
        int present = 0;
        int absent = array.length;
        if (absent == 0 || array[absent - 1] != NIL) {
            present = absent++;
            while (get(absent) != NIL) {
                if (absent > Integer.MAX_VALUE / 2) {
                    return firstGap() - 1;
                }
                present = absent;
                absent *= 2;
            }
        }
        while (absent - present > 1) {
            int middle = (present + absent) >>> 1;
            if (get(middle) == NIL) {
                absent = middle;
            } else {
                present = middle;
            }
        }
        return present;
    }

    /** The first positive index whose value is nil. */
    int firstGap() {
        int index = 1;
        while (get(index) != NIL) {
            index++;
        }
        return index;
    }

    /** The first position of a traversal from {@code position} on that has a value; -1 for none. */
    int next(int position, Budget budget) {
        for (int at = position; at < array.length + keys.length; at++) {
            budget.step();
            if (valueAt(at) != NIL) {
                return at;
            }
        }
        return END;
    }

    /** Where a traversal meets a key; -1 when it does not. */
    int positionOf(Object key) {
        int index = arrayIndex(key);
        if (index >= 1 && index <= array.length) {
            return index - 1;
        }
        int node = find(key);
        return node == END ? END : array.length + node;
    }

    Object keyAt(int position) {
        return position < array.length ? (Object) (position + 1.0) : keys[position - array.length];
    }

    Object valueAt(int position) {
        return position < array.length ? array[position] : values[position - array.length];
    }

    private static int arrayIndex(Object key) {
        return key instanceof Double number && number.intValue() == number ? number.intValue() : 0;
    }

    private int find(Object key) {
        int node = keys.length == 0 || key == NIL ? END : home(key);
        while (node != END && (keys[node] == null || !Values.rawEquals(key, keys[node]))) {
            node = links[node];
        }
        return node;
    }

    /** The node at which the chain of a key begins. */
    private int home(Object key) {
        int mask = keys.length - 1;
        if (key instanceof Double number) {
            long bits = number == 0 ? 0 : Double.doubleToRawLongBits(number);
            return Integer.remainderUnsigned((int) bits + (int) (bits >>> 32), mask | 1);
        }
        return (key instanceof Boolean bool ? (bool ? 1 : 0) : key.hashCode()) & mask;
    }

    /** Gives a new key a node; -1 when there is none left. */
    private int claim(Object key) {
        if (keys.length == 0) {
            return END;
        }
        int node = home(key);
        if (values[node] != NIL) {
            int free = takeFree();
            if (free == END) {
                return END;
            }
            int occupantsHome = home(keys[node]);
            if (occupantsHome == node) {
                links[free] = links[node];
                links[node] = free;
                node = free;
            } else {
                evict(node, occupantsHome, free);
            }
        }
        keys[node] = key;
        return node;
    }

    private void evict(int node, int chain, int free) {
        int previous = chain;
        while (links[previous] != node) {
            previous = links[previous];
        }
        links[previous] = free;
        keys[free] = keys[node];
        values[free] = values[node];
        links[free] = links[node];
        links[node] = END;
        values[node] = NIL;
    }

    private int takeFree() {
        while (lastFree > 0) {
            if (keys[--lastFree] == null) {
                return lastFree;
            }
        }
        return END;
    }

    /** Chooses the longest array, a power of two, that would be more than half full. */
    private void rehash(Object newKey, Budget budget) {
        int[] byMagnitude = new int[ARRAY_BITS + 1];
        int total = 1;
        count(arrayIndex(newKey), byMagnitude);
        for (int at = next(0, budget); at != END; at = next(at + 1, budget)) {
            count(at < array.length ? at + 1 : arrayIndex(keyAt(at)), byMagnitude);
            total++;
        }
        int arraySize = 0;
        int inArray = 0;
        int upToHere = 0;
        for (int bits = 0; bits <= ARRAY_BITS; bits++) {
            upToHere += byMagnitude[bits];
            if (upToHere > (1 << bits) / 2) {
                arraySize = 1 << bits;
                inArray = upToHere;
            }
        }
        resize(arraySize, total - inArray, budget);
    }

    private static void count(int index, int[] byMagnitude) {
        if (index >= 1 && index <= 1 << ARRAY_BITS) {
            byMagnitude[log2Ceiling(index)]++;
        }
    }

    private static int log2Ceiling(int value) {
        return Integer.SIZE - Integer.numberOfLeadingZeros(value - 1);
    }

    private void resize(int arraySize, int minNodes, Budget budget) {
        int nodes = minNodes == 0 ? 0 : 1 << log2Ceiling(minNodes);
        budget.charge(Math.max(0, size(arraySize, nodes) - size()));
        Object[] oldArray = array;
        Object[] oldKeys = keys;
        Object[] oldValues = values;
        if (arraySize != oldArray.length) {
            array = Arrays.copyOf(oldArray, arraySize);
            Arrays.fill(array, Math.min(oldArray.length, arraySize), arraySize, NIL);
        }
        keys = nodes == 0 ? Values.NONE : new Object[nodes];
        values = nodes == 0 ? Values.NONE : new Object[nodes];
        links = nodes == 0 ? NO_LINKS : new int[nodes];
        Arrays.fill(values, NIL);
        Arrays.fill(links, END);
        lastFree = nodes;
        for (int i = arraySize; i < oldArray.length; i++) {
            budget.step();
            if (oldArray[i] != NIL) {
                put(i + 1, oldArray[i], budget);
            }
        }
        for (int i = oldKeys.length - 1; i >= 0; i--) {
            budget.step();
            if (oldValues[i] != NIL) {
                put(oldKeys[i], oldValues[i], budget);
            }
        }
    }

    private static long size(int arraySize, int nodes) {
        return OVERHEAD + (long) ARRAY_SLOT * arraySize + (long) NODE * nodes;
    }

    @Override
    long size() {
        return size(array.length, keys.length);
    }

    @Override
    void trace(Census census) {
        census.add(metatable);
        census.addAll(array);
        boolean hasRemovedKeys = false;
        for (int node = 0; node < keys.length; node++) {
            if (values[node] != NIL || keys[node] instanceof Bytes text && text.length() < LONG_KEY) {
                census.add(keys[node]);
                census.add(values[node]);
            } else {
                hasRemovedKeys |= keys[node] instanceof HeapObject;
            }
        }
        if (hasRemovedKeys) {
            census.afterwards(() -> dropRemovedKeys(census));
        }
    }

    /** A removed key that nothing else reaches is garbage. Its node stays in its chain. */
    private void dropRemovedKeys(Census census) {
        for (int node = 0; node < keys.length; node++) {
            if (keys[node] instanceof HeapObject key && !census.isReachable(key)) {
                keys[node] = NIL;
            }
        }
    }
}
