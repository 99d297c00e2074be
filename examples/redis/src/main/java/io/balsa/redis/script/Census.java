package io.balsa.redis.script;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Adds up the memory that a script can still reach, so that its garbage does not count against its limit. */
final class Census {
    private final int mark;
    private final Budget budget;
    private final ArrayDeque<HeapObject> untraced = new ArrayDeque<>();
    private final List<Runnable> sweeps = new ArrayList<>();
    private long bytes;

    /** @param mark differs from that of every earlier census of the same run */
    Census(int mark, Budget budget) {
        this.mark = mark;
        this.budget = budget;
    }

    long measure(HeapObject root) {
        add(root);
        while (!untraced.isEmpty()) {
            untraced.pop().trace(this);
        }
        sweeps.forEach(Runnable::run);
        return bytes;
    }

    void add(@Nullable Object value) {
        budget.step();
        if (value instanceof HeapObject object && object.mark != mark && object.mark != HeapObject.SHARED) {
            object.mark = mark;
            bytes += object.size();
            if (!(object instanceof Bytes)) {
                untraced.push(object);
            }
        }
    }

    /** Runs an action when everything reachable has been added. */
    void afterwards(Runnable sweep) {
        sweeps.add(sweep);
    }

    boolean isReachable(HeapObject object) {
        return object.mark == mark || object.mark == HeapObject.SHARED;
    }

    void addAll(Object[] values) {
        for (Object value : values) {
            add(value);
        }
    }
}
