package io.balsa.typed.internal.table;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The keys that one state machine has announced for its next commands, by table. A table does not know its state machine, so it finds this
 * object through the thread that runs the hints. One thread at a time.
 */
public final class Hints {
    /** Hints for further tables are ignored. */
    private static final int MAX_TABLES = 16;
    /** A table has cache misses worth overlapping from this multiple of {@link Tree#smallSize}. */
    private static final int LARGE = 8;

    /** In previews. Far fewer than it takes the collector to promote an array. */
    private static final int ARRAY_LIFE = 1024;

    private static final ThreadLocal<@Nullable Hints> RUNNING = new ThreadLocal<>();

    private final @Nullable Lookahead[] tables = new Lookahead[MAX_TABLES];
    private int count;
    private int command;
    private int previews;

    /**
     * Whether arrays of references are due to be replaced, so that they stay in the young generation. G1 follows each store into an old array
     * with a memory fence, which also keeps cache misses from overlapping.
     */
    public boolean renewsArrays() {
        return previews == ARRAY_LIFE - 1;
    }

    /** Until {@link #end}, this thread's tables take hints and refuse writes. Follows {@link #clear}. */
    public void begin() {
        ReadOnlyScope.open("prefetch");
        RUNNING.set(this);
    }

    /** Names the command that gives its hints now, or later the one that is applied. The numbers rise in both phases. */
    public void select(int number) {
        command = number;
    }

    /** Finds the rows. */
    public void end() {
        RUNNING.set(null);
        ReadOnlyScope.closeCurrent();
        command = 0;
        for (int i = 0; i < count; i++) {
            table(i).descend();
        }
        previews = (previews + 1) % ARRAY_LIFE;
    }

    /** Forgets the keys and their tables. */
    public void clear() {
        for (int i = 0; i < count; i++) {
            table(i).detach();
        }
        count = 0;
    }

    static void add(Tree tree, Object key) {
        Lookahead lookahead = lookaheadOf(tree);
        if (lookahead == null) {
            return;
        }
        // Unboxed here, so that the JIT can leave out the caller's box.
        if (tree.layout.hasNumericKeys) {
            lookahead.addNumber(tree.layout.toNumber(key));
        } else {
            lookahead.addObject(key);
        }
    }

    int command() {
        return command;
    }

    private static @Nullable Lookahead lookaheadOf(Tree tree) {
        return tree.size / LARGE >= tree.smallSize && tree.size > 0 && RUNNING.get() instanceof Hints hints
                ? hints.of(tree)
                : null;
    }

    private @Nullable Lookahead of(Tree tree) {
        for (int i = 0; i < count; i++) {
            if (table(i).isFor(tree)) {
                return table(i);
            }
        }
        return count == MAX_TABLES ? null : attach(tree);
    }

    private Lookahead attach(Tree tree) {
        if (tables[count] == null) {
            tables[count] = new Lookahead(this);
        }
        table(count).attach(tree);
        return table(count++);
    }

    private Lookahead table(int position) {
        return Objects.requireNonNull(tables[position]);
    }
}
