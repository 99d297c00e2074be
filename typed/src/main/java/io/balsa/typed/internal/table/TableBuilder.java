package io.balsa.typed.internal.table;

import io.balsa.typed.internal.model.Container;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Builds one table from rows in ascending order: first full leaves, and then each level above them. */
public final class TableBuilder {
    private final Map<@Nullable Object, @Nullable Object> table = Container.TABLE.newMap();
    private final Tree tree = Tables.treeOf(table);
    private final int expectedSize;

    /** The rows of the next leaf. Their bytes follow each other in the tree's writer. */
    private final List<Row> rows = new ArrayList<>();

    private final List<Branch> bottom = new ArrayList<>();
    /** The rows that arrive as bytes, for each position in a leaf. */
    private @Nullable Row[] reused = {};

    private final RowReader reader = new RowReader(new byte[0], 0, Forms.NONE);
    private @Nullable Row begun;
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
        TableBuilder builder = new TableBuilder(Integer.MAX_VALUE);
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
        if (tree.size == 0) {
            tree.adopt(Layout.of(key, value));
        }
        Key encoded = tree.layout.encode(key);
        if (isBuilt || !follows(encoded)) {
            insert(key, value);
            return false;
        }
        append(tree.encoder.newRow(encoded, value, isSmall(), nextOffset));
        return true;
    }

    /** Begins a row that arrives as bytes, and returns the writer of its sort key. Null if this row must be added as objects. */
    public @Nullable RowWriter beginKey() {
        if (tree.size == 0 || isBuilt || isSmall()) {
            return null;
        }
        begun = nextRow();
        begun.key.begin(0);
        return begun.key;
    }

    /** The writer of that row's value, which begins with its tag. */
    public RowWriter beginValue() {
        tree.encoder.out.begin(nextOffset);
        return tree.encoder.out;
    }

    /** Adds that row. Returns false, with nothing added, if a writer has stopped or the key is out of order. */
    public boolean endRow() {
        Row row = Objects.requireNonNull(begun);
        RowWriter out = tree.encoder.out;
        if (row.key.isStopped || out.isStopped) {
            return false;
        }
        long keyHash = tree.layout.keys.hash(reader.at(row.key.bytes, 0, Forms.NONE));
        if (row.key.isNumber) {
            row.key.number = keyHash;
            row.key.length = 0;
        }
        if (!follows(row.key)) {
            return false;
        }
        row.bytes = out.bytes;
        row.tag = out.bytes[nextOffset];
        row.offset = nextOffset + 1;
        row.length = out.length - row.offset;
        Forms forms = out.forms();
        row.hash = RowType.hashOfRow(
                keyHash,
                row.tag == Forms.NULL
                        ? RowType.ABSENT
                        : forms.get(row.tag).hash(reader.at(row.bytes, row.offset, forms)));
        append(row);
        return true;
    }

    private Row nextRow() {
        if (reused.length == 0) {
            reused = new Row[Leaf.MAX_SIZE];
        }
        Row row = reused[rows.size()];
        if (row == null) {
            row = new Row(tree.layout.hasNumericKeys ? new Key(0) : new Key(null, 0), tree.encoder.out.bytes, 0);
            reused[rows.size()] = row;
        }
        return row;
    }

    private boolean follows(Key key) {
        return !keepsRows || lastKey == null || key.compareTo(lastKey) > 0;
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
        nextOffset = row.offset + row.length;
        tree.hash += row.hash;
        tree.size++;
        if (rows.size() == Leaf.MAX_SIZE) {
            closeLeaf();
        }
    }

    private void closeLeaf() {
        nextOffset = 0;
        if (rows.isEmpty() || !keepsRows) {
            rows.clear();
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
