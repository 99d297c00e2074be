package io.balsa.typed.internal.table;

/**
 * A place in a tree as one number: the slots of the branches on the way down, and a row of the leaf. Unlike a {@link Cursor}, it outlasts
 * the copying of pages. Only an insertion or a removal makes it stale.
 */
final class Position {
    static final long NONE = -1;

    private static final int ROW_BITS = Byte.SIZE;
    private static final int SLOT_BITS = 10;
    private static final int SLOT_MASK = (1 << SLOT_BITS) - 1;
    /** Leaves room for four levels above the bottom branches, which is more than an {@code int} of rows needs. */
    private static final int BRANCHES_SHIFT = ROW_BITS + SLOT_BITS;

    private Position() {}

    /** Adds the slot in a branch above the bottom. Begin with a position of 0, and the root's level of 0. */
    static long withBranch(long position, int level, int slot) {
        return position | (long) slot << (BRANCHES_SHIFT + level * SLOT_BITS);
    }

    /** Adds the slot of the leaf. */
    static long withSlot(long position, int slot) {
        return position | (long) slot << ROW_BITS;
    }

    /** Replaces the row, which may be a complement as in {@link Cursor#at}. */
    static long withRow(long position, int row) {
        return (position & (-1L << ROW_BITS)) | (row & 0xFF);
    }

    /** The parent of the leaf. */
    static Branch parent(Branch root, long position) {
        Branch branch = root;
        for (long slots = position >>> BRANCHES_SHIFT; !branch.isBottom; slots >>>= SLOT_BITS) {
            branch = branch.branch((int) slots & SLOT_MASK);
        }
        return branch;
    }

    static int slot(long position) {
        return (int) (position >>> ROW_BITS) & SLOT_MASK;
    }

    static int row(long position) {
        return (byte) position;
    }
}
