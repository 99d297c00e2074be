package io.balsa.typed.internal.table;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A B+tree with copy-on-write by epoch. Sharing its pages begins a new epoch, and a write first copies the pages on its path that are of
 * another epoch. So shared pages never change, each is copied at most once, and the ancestors of a writable page are writable.
 *
 * <p>An operation descends once, to {@link #leafOf} its key. It walks the path again only to copy, split or merge pages.
 */
@SuppressWarnings("ReferenceEquality") // epochs and pages have only identity
final class Tree {
    static final int FIRST_CAPACITY = 4;
    /** Less than half, so that a page that was just split is not merged by the next removal. Pages on the right edge may be smaller. */
    static final int MIN_SIZE = Page.MAX_SIZE * 3 / 8;

    /** The root of every empty tree. No other leaf is empty. */
    private static final Page EMPTY = Page.leaf(new Object(), new Layout("", null), 0);

    private static final long[] NO_CELLS = {};

    Page root = EMPTY;
    Object epoch = new Object();
    int size;
    /** The sum of the hashes of the rows, which does not depend on the shape of the tree. */
    long hash;
    /** Counts insertions and removals. */
    int modifications;
    /** Counts the times that a leaf was replaced by its copy. */
    int copies;

    /** The value that is being written, if it can be packed. */
    private long[] packed = NO_CELLS;

    /** Replaces the rows by those of another tree, in constant time. */
    void share(Tree source) {
        source.epoch = new Object();
        epoch = new Object();
        root = source.root;
        size = source.size;
        hash = source.hash;
        modifications++;
    }

    void clear() {
        root = EMPTY;
        size = 0;
        hash = 0;
        modifications++;
    }

    Page leafOf(Object key) {
        Objects.requireNonNull(key, "the key of a Table must not be null");
        Page page = root;
        while (!page.isLeaf) {
            page = page.child(page.floor(key));
        }
        return page;
    }

    /** As {@link Page#search}. */
    int search(Page leaf, Object key) {
        return size == 0 ? ~0 : leaf.search(key);
    }

    /** Inserts or replaces the row at the result of a search. Returns the value as it is stored. No row changes if the value is refused. */
    @Nullable
    Object store(Page found, int position, Object key, @Nullable Object value) {
        Page leaf = size == 0 ? Page.leaf(epoch, new Layout(key, value), FIRST_CAPACITY) : writable(found, key);
        Object stored = prepare(leaf, value);
        if (position >= 0) {
            long keyHash = leaf.keyHash(position); // an equal key may have another scale
            hash += RowType.hashOfRow(keyHash, hashOfPrepared(leaf, stored))
                    - RowType.hashOfRow(keyHash, leaf.valueHash(position));
            leaf.setValue(position, stored, packed);
        } else {
            insert(leaf, ~position, key, stored);
        }
        return stored;
    }

    /** Adds a row to the end of a leaf that has room, and that the caller links into the tree. */
    void append(Page leaf, Object key, @Nullable Object value) {
        Object stored = prepare(leaf, value);
        count(leaf, key, stored);
        insertRow(leaf, leaf.size, key, stored);
    }

    /** Packs a value, or else makes it immutable and the leaf able to hold it. */
    private @Nullable Object prepare(Page leaf, @Nullable Object value) {
        if (leaf.isPacked()) {
            Packing packing = leaf.layout.packing;
            if (packed.length < 2 * packing.width) {
                packed = new long[2 * packing.width];
            }
            if (packing.pack(value, packed)) {
                return value;
            }
            leaf.unpack();
        }
        return ImmutableValues.of(value);
    }

    private long hashOfPrepared(Page leaf, @Nullable Object value) {
        return leaf.isPacked() ? leaf.layout.packing.hash(packed, 0) : RowType.hashOf(value);
    }

    private void count(Page leaf, Object key, @Nullable Object value) {
        hash += RowType.hashOfRow(RowType.hashOf(key), hashOfPrepared(leaf, value));
        size++;
        modifications++;
    }

    private void insert(Page leaf, int at, Object key, @Nullable Object value) {
        count(leaf, key, value);
        if (leaf.capacity < Page.MAX_SIZE) {
            root = leaf.size < leaf.capacity ? leaf : leaf.copy(epoch, 2 * leaf.capacity);
            insertRow(root, at, key, value);
        } else if (leaf.size < Page.MAX_SIZE) {
            insertRow(leaf, at, key, value);
        } else if (insertSplitting(root, key, value, true) instanceof Page right) {
            root = Page.branch(epoch, List.of(root, right));
        }
    }

    private void insertRow(Page leaf, int at, Object key, @Nullable Object value) {
        leaf.insertKey(at, key);
        leaf.setValue(at, value, packed);
    }

    /** Inserts a row whose leaf is full, and returns the page's new right sibling, if any. Ascending keys leave full pages behind. */
    private @Nullable Page insertSplitting(Page page, Object key, @Nullable Object value, boolean isRightEdge) {
        int at = page.isLeaf ? ~page.search(key) : page.floor(key) + 1;
        boolean isAppend = isRightEdge && at == page.size;
        if (page.isLeaf) {
            int kept = isAppend ? page.size : page.size / 2;
            Page right = page.split(kept);
            insertRow(at < kept ? page : right, at < kept ? at : at - kept, key, value);
            return right;
        }
        Page child = insertSplitting(page.child(at - 1), key, value, isAppend);
        if (child == null) {
            return null;
        }
        if (page.size < Page.MAX_SIZE) {
            page.insertChild(at, child);
            return null;
        }
        int kept = isAppend ? page.size - 1 : page.size / 2; // every child needs a sibling to merge with
        Page right = page.split(kept);
        (at < kept ? page : right).insertChild(at < kept ? at : at - kept, child);
        return right;
    }

    /** Removes the row that a search has found. */
    void remove(Page found, int at, Object key) {
        if (size == 1) {
            clear();
            return;
        }
        Page leaf = writable(found, key);
        hash -= RowType.hashOfRow(leaf.keyHash(at), leaf.valueHash(at));
        leaf.remove(at, 1);
        size--;
        modifications++;
        if (leaf != root && leaf.size < MIN_SIZE) {
            rebalance(root, key);
            root = root.size == 1 ? root.child(0) : root;
        } else if (leaf == root && leaf.capacity > FIRST_CAPACITY && size <= leaf.capacity / 4) {
            root = leaf.copy(epoch, leaf.capacity / 2);
        }
    }

    /** Merges each small page on the path to a key with a sibling, or shares their rows evenly. */
    private void rebalance(Page branch, Object key) {
        int at = branch.floor(key);
        Page child = branch.child(at);
        if (!child.isLeaf) {
            rebalance(child, key);
        }
        if (child.size >= MIN_SIZE) {
            return;
        }
        int rightAt = Math.max(at, 1);
        Page left = writableChild(branch, rightAt - 1);
        Page right = writableChild(branch, rightAt);
        int total = left.size + right.size;
        if (total < Page.MAX_SIZE) {
            left.resize(total, right);
            branch.remove(rightAt, 1);
        } else {
            left.resize(total / 2, right);
            branch.setKey(rightAt, right.key(0));
        }
    }

    private Page writable(Page leaf, Object key) {
        return leaf.epoch == epoch ? leaf : copyPath(key);
    }

    private Page copyPath(Object key) {
        copies++;
        if (root.epoch != epoch) {
            root = root.copy(epoch, root.capacity);
        }
        Page page = root;
        while (!page.isLeaf) {
            page = writableChild(page, page.floor(key));
        }
        return page;
    }

    private Page writableChild(Page branch, int at) {
        if (branch.child(at).epoch != epoch) {
            branch.setChild(at, branch.child(at).copy(epoch, Page.MAX_SIZE));
        }
        return branch.child(at);
    }
}
