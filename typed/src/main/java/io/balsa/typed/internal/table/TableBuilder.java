package io.balsa.typed.internal.table;

import io.balsa.typed.internal.model.Container;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds one table from rows in ascending order: first full leaves, and then each level above them. */
public final class TableBuilder {
    private final Map<@Nullable Object, @Nullable Object> table = Container.TABLE.newMap();
    private final Tree tree = Tables.treeOf(table);
    private final int expectedSize;

    /** The rows of the next leaf. Their bytes follow each other in the tree's writer. */
    private final List<Row> rows = new ArrayList<>();

    private final List<Branch> bottom = new ArrayList<>();
    private @Nullable Key lastKey;
    private boolean isBuilt;

    public TableBuilder() {
        this(0);
    }

    /** @param expectedSize only a hint */
    public TableBuilder(int expectedSize) {
        this.expectedSize = expectedSize;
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
        if (tree.size == 0) {
            tree.adopt(Layout.of(key, value));
        }
        Key encoded = tree.layout.encode(key);
        if (isBuilt || (lastKey != null && encoded.compareTo(lastKey) <= 0)) {
            insert(key, value);
            return false;
        }
        append(tree.encoder.newRow(encoded, value, isSmall(), nextOffset()));
        return true;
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

    private int nextOffset() {
        return rows.isEmpty() ? 0 : rows.getLast().offset + rows.getLast().length;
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

    private void closeLeaf() {
        if (rows.isEmpty()) {
            return;
        }
        if (bottom.isEmpty() || bottom.getLast().size == Branch.MAX_SIZE) {
            bottom.add(new Branch(tree.epoch, true, tree.layout.hasNumericKeys, 1));
        }
        tree.insertLeaf(bottom.getLast(), bottom.getLast().size, rows, 0);
        rows.clear();
    }

    public Map<@Nullable Object, @Nullable Object> build() {
        closeLeaf();
        List<Branch> level = isBuilt ? List.of() : bottom;
        isBuilt = true;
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
