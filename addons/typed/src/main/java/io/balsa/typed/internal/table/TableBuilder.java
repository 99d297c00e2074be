package io.balsa.typed.internal.table;

import io.balsa.typed.internal.model.Container;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds one table from rows or stored leaves in ascending order: first the leaves, and then each level above them. */
public final class TableBuilder {
    private final Map<@Nullable Object, @Nullable Object> table = Container.TABLE.newMap();
    private final Tree tree = Tables.treeOf(table);
    private final int expectedSize;

    /** The rows of the next leaf. Their bytes follow each other in the tree's writer, or lie in a stored leaf. */
    private final List<Row> rows = new ArrayList<>();

    private final List<Branch> bottom = new ArrayList<>();
    /** At a row of a stored leaf. */
    private final Cursor stored = new Cursor(tree);

    private boolean hasLayout;
    private boolean hasConstructors;
    private int nextOffset;
    private boolean keepsRows = true;
    private @Nullable Key lastKey;
    private boolean isBuilt;

    public TableBuilder() {
        this(0);
    }

    /** @param expectedSize only a hint */
    public TableBuilder(int expectedSize) {
        this.expectedSize = expectedSize;
    }

    /** Receives rows in any order, and keeps only their {@link #hash}. */
    public static TableBuilder onlyHashing() {
        TableBuilder builder = new TableBuilder();
        builder.keepsRows = false;
        return builder;
    }

    /** The sum of the hashes of the rows so far. */
    public long hash() {
        return tree.hash;
    }

    /**
     * Adds a row. From the first one that is out of order on, rows are inserted one by one.
     *
     * @return whether all keys so far were in ascending order
     * @throws IllegalArgumentException if the key is null or was added before
     */
    public boolean add(@Nullable Object key, @Nullable Object value) {
        if (key == null) {
            throw new IllegalArgumentException("a table has a null key");
        }
        if (!keepsRows) {
            tree.hash += Tables.hashOfRow(key, value);
            return true;
        }
        if (!hasLayout) {
            tree.adopt(Layout.of(key, value));
            hasLayout = true;
        }
        Key encoded = tree.layout.encode(key);
        if (!follows(encoded)) {
            insert(key, value);
            return false;
        }
        Row row = tree.encoder.newRow(encoded, value, isSmall(), nextOffset);
        nextOffset = row.offset + row.length;
        append(row);
        return true;
    }

    /**
     * Takes the layout and the tags of a stored table, before the first row.
     *
     * @param classes as {@link PageScan#classes}
     * @param packs as {@link PageScan#packs}
     * @param runsConstructors whether each row is built once, because a constructor may now reject or change it
     */
    public void expectLeaves(Class<?> keyType, List<Class<?>> classes, boolean packs, boolean runsConstructors) {
        Forms forms = Forms.NONE;
        for (Class<?> type : classes) {
            forms = forms.with(type);
        }
        Leaf.require(forms.classes().equals(classes), "a type cannot have a tag");
        tree.layout = Layout.ofClasses(keyType, packs ? classes.getFirst() : null);
        tree.encoder = new RowEncoder(tree.layout, forms);
        hasLayout = true;
        hasConstructors = runsConstructors;
    }

    /**
     * Adds a copy of a leaf without objects. Returns false, with nothing added, if its rows must be added one by one.
     *
     * @param hashes of its rows
     */
    public boolean tryAddLeaf(StoredLeaf leaf, long[] hashes) {
        Leaf.require(tree.layout.packs || !leaf.isPacked(), "it is packed, unlike its table");
        boolean mayChange = hasConstructors || !leaf.hasNumericKeys();
        long sum = 0;
        for (int at = 0, size = leaf.size(); at < size; at++) {
            if (mayChange && !comesBack(leaf, at, hashes[at])) {
                return false;
            }
            sum += hashes[at];
        }
        if (keepsRows) {
            Key first = moveTo(leaf, 0).storedKey();
            if (!follows(first)) {
                return false;
            }
            byte[] copy = Leaf.withLength(leaf.bytes, Leaf.usedLength(leaf.bytes));
            Leaf.setEpoch(copy, tree.epoch);
            nextParent().append(first, copy);
            lastKey = moveTo(leaf, leaf.size() - 1).storedKey();
        }
        tree.hash += sum;
        tree.size += leaf.size();
        return true;
    }

    /**
     * Adds a row of a leaf as its bytes, which must not change until {@link #closeLeaf}.
     *
     * @return false, with nothing added, if it must be added as objects
     */
    public boolean tryAddRow(StoredLeaf leaf, int at, long hash) {
        if (!comesBack(leaf, at, hash)) {
            return false;
        }
        if (!keepsRows) {
            tree.hash += hash;
            return true;
        }
        Row row = new Row(moveTo(leaf, at).storedKey(), leaf.bytes, Leaf.rowOffset(leaf.bytes, at));
        if (!follows(row.key)) {
            return false;
        }
        row.tag = Leaf.tag(leaf.bytes, at);
        row.length = Leaf.rowLength(leaf.bytes, at);
        row.hash = hash;
        append(row);
        return true;
    }

    /** Whether a search finds a stored row, and a read gives what was hashed. The hash does not cover a lossy sort key. */
    private boolean comesBack(StoredLeaf leaf, int at, long hash) {
        try {
            return isRebuilt(leaf, at, hash);
        } catch (RuntimeException ofConstructor) {
            // The row is then decoded as objects, which fails again and names its type and key.
            return false;
        }
    }

    private boolean isRebuilt(StoredLeaf leaf, int at, long hash) {
        if (Leaf.tag(leaf.bytes, at) >= Row.HAS_KEY) {
            Cursor row = moveTo(leaf, at);
            if (tree.layout.encode(row.key()).compareTo(row.storedKey()) != 0) {
                return false;
            }
        }
        if (!hasConstructors) {
            return true;
        }
        Cursor row = moveTo(leaf, at);
        return Tables.hashOfRow(row.key(), row.value()) == hash;
    }

    private Cursor moveTo(StoredLeaf leaf, int at) {
        stored.leaf = leaf.bytes;
        stored.at = at;
        return stored;
    }

    private boolean follows(Key key) {
        return !isBuilt && (lastKey == null || key.compareTo(lastKey) > 0);
    }

    private void insert(Object key, @Nullable Object value) {
        if (build().containsKey(key)) {
            throw new IllegalArgumentException("a table has a key twice");
        }
        table.put(key, value);
    }

    private boolean isSmall() {
        return Math.max(expectedSize, tree.size) < tree.smallSize;
    }

    private void append(Row row) {
        rows.add(row);
        lastKey = row.key;
        tree.hash += row.hash;
        tree.size++;
        if (rows.size() == Leaf.MAX_SIZE) {
            closeLeaf();
        }
    }

    /** Makes a leaf of the rows that were added one by one. Must precede {@link #tryAddLeaf}. */
    public void closeLeaf() {
        nextOffset = 0;
        if (!rows.isEmpty()) {
            Branch parent = nextParent();
            tree.insertLeaf(parent, parent.size, rows, 0);
            rows.clear();
        }
    }

    private Branch nextParent() {
        if (bottom.isEmpty() || bottom.getLast().size == Branch.MAX_SIZE) {
            bottom.add(new Branch(tree.epoch, true, tree.layout.hasNumericKeys, 1));
        }
        return bottom.getLast();
    }

    public Map<@Nullable Object, @Nullable Object> build() {
        closeLeaf();
        List<Branch> level = isBuilt ? List.of() : bottom;
        isBuilt = true;
        level.forEach(Branch::reindex);
        if (level.size() > 1 && level.getLast().size == 1) {
            level.get(level.size() - 2).resize(Branch.MAX_SIZE - 1, level.getLast());
        }
        while (level.size() > 1) {
            level = parentsOf(level);
        }
        if (!level.isEmpty()) {
            tree.root = level.getFirst();
            tree.encoder = new RowEncoder(tree.layout, tree.forms()); // without the buffer of a whole leaf
        }
        return table;
    }

    /** Shares the children evenly, so that the last parent is not left with one. */
    private List<Branch> parentsOf(List<Branch> children) {
        List<Branch> parents = new ArrayList<>();
        int from = 0;
        for (int left = Math.ceilDiv(children.size(), Branch.MAX_SIZE); left > 0; left--) {
            int to = from + Math.ceilDiv(children.size() - from, left);
            parents.add(tree.parentOf(children.subList(from, to)));
            from = to;
        }
        return parents;
    }
}
