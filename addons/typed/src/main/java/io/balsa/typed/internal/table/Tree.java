package io.balsa.typed.internal.table;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A B+tree with copy-on-write by epoch. Sharing its pages begins a new epoch, and a write first copies the pages on its path that are of
 * a shared epoch. So shared pages never change, each is copied at most once, and the ancestors of a writable page are writable.
 *
 * <p>The exception is a leaf that is shared only with a snapshot. It is {@linkplain SavedLeaves saved}, and then changed in place.
 *
 * <p>An operation descends once, to {@link #find} its key. It walks the path again only to copy, split or merge pages. The root is always a
 * branch, no leaf is empty, and every other branch has at least two children. Reads change nothing, so threads may share them.
 *
 * <p>In a transaction, each write first notes in the {@link UndoLog} the row that it replaces. Once the log has the whole tree, it needs no more.
 */
final class Tree implements UndoLog.Target {
    /** The objects of so many rows fit the processor's caches. */
    static final int SMALL_SIZE = 4096;
    /** A leaf with fewer rows is merged with a neighbour, if both together leave room. */
    static final int MIN_LEAF_SIZE = Leaf.MAX_SIZE / 4;

    private static final int HALF = Leaf.MAX_SIZE / 2;
    private static final int FIRST_SPARE_ROWS = 3;
    private static final int MAX_MERGED_SIZE = Leaf.MAX_SIZE * 7 / 8;
    /** Less than half, so that a branch that was just split is not merged at once. Branches on the right edge may be smaller. */
    private static final int MIN_BRANCH_SIZE = Branch.MAX_SIZE * 3 / 8;

    /** A transaction that writes more than this share of the rows has touched most pages, so copying those takes less memory than the log. */
    private static final int LOGGED_SHARE = 16;

    private static final Branch EMPTY = new Branch(0, true, true, 0);
    private static final Layout NO_LAYOUT = new Layout(Long.class, null);
    private static final RowEncoder NO_ENCODER = new RowEncoder(NO_LAYOUT, Forms.NONE);

    Branch root = EMPTY;
    Layout layout = NO_LAYOUT;
    RowEncoder encoder = NO_ENCODER;
    /** The epoch of new pages. */
    long epoch = 1;

    int size;
    /** The sum of the hashes of the rows, which does not depend on the shape of the tree. */
    long hash;
    /** Counts insertions and removals. */
    int modifications;
    /** Counts the times that a leaf was replaced by another array. */
    int copies;
    /** Counts the calls of {@link #store}. */
    private int stores;
    /** While there are fewer rows, only numeric keys and their primitives become bytes. */
    int smallSize = SMALL_SIZE;

    /** Has the positions of announced keys while their commands are applied. Read it once: a thread that shares this tree may replace it. */
    @Nullable
    Lookahead lookahead;

    /** In that scope, this tree is no part of the state. It may be a constant of a class that a query was the first to use. */
    private final long madeIn = ReadOnlyScope.currentId();

    /** The last epoch whose pages another tree may have. */
    private long sharedEpoch;
    /** Once it ends, {@link #sharedEpoch} goes back to {@link #sharedBeforeLoan}. */
    private @Nullable Loan lent;

    private long sharedBeforeLoan;
    private boolean savesForLent;
    /** The loan under which this tree has its pages. */
    private @Nullable Loan borrowed;
    /** The latest tree for which this one saves its leaves, which it can do for only one. Weak, because its loan may never be closed. */
    private @Nullable WeakReference<Tree> savedFor;
    /** In place of {@link #root} if the lender saves its leaves, so that no search can read them. */
    private @Nullable Branch scannedRoot;

    /** Of the thread that wrote last. */
    private @Nullable UndoLog undoLog = UndoLog.find(null);

    /**
     * The transaction of that log which needs no more records. The one that made this tree needs none: it may be a constant of a class, which
     * only this replica has initialized there.
     */
    private long savedIn = undoLog == null ? 0 : undoLog.transaction;

    /** As {@link #share}, for an empty tree that may be a part of the state. */
    void fillFrom(Tree source) {
        ReadOnlyScope.requireWritable(madeIn);
        saveBeforeDropping();
        share(source);
    }

    /** Replaces the rows by those of another tree, in constant time. */
    void share(Tree source) {
        ReadOnlyScope.requireWritable(madeIn);
        if (source.borrowed != null) {
            source.borrowed.makePermanent();
        }
        // Several threads may copy one constant, such as an initial state.
        synchronized (source) {
            source.sharedEpoch = source.epoch++;
            source.lent = null;
            sharedEpoch = source.sharedEpoch;
            epoch = source.epoch;
        }
        lent = null;
        root = source.root;
        layout = source.layout;
        encoder = new RowEncoder(layout, source.forms());
        size = source.size;
        smallSize = source.smallSize;
        hash = source.hash;
        modifications++;
    }

    /** As {@link #share}, but this tree is not read after the end of the loan. */
    void borrow(Tree source, Loan loan) {
        source.reclaim();
        boolean isSaving = source.savedFor != null
                && source.savedFor.get() instanceof Tree earlier
                && Objects.requireNonNull(earlier.borrowed).saved() != null;
        source.sharedBeforeLoan = source.sharedEpoch;
        share(source);
        source.lent = loan;
        borrowed = loan;
        source.savesForLent = !isSaving && size >= SMALL_SIZE && loan.saved() != null;
        if (source.savesForLent) {
            source.savedFor = new WeakReference<>(this);
            scannedRoot = root;
            root = EMPTY;
        }
    }

    Branch scannedRoot() {
        return scannedRoot == null ? root : scannedRoot;
    }

    /** Null unless the leaves of this tree are changed by its lender. */
    @Nullable
    SavedLeaves savedLeaves() {
        return scannedRoot == null || borrowed == null
                ? null
                : Objects.requireNonNull(borrowed.saved(), "the loan has ended");
    }

    private void reclaim() {
        if (lent != null && lent.hasEnded()) {
            sharedEpoch = sharedBeforeLoan;
            lent = null;
        }
    }

    private boolean isShared(byte[] leaf) {
        if (Leaf.epoch(leaf) > sharedEpoch) {
            return false;
        }
        reclaim();
        return Leaf.epoch(leaf) <= sharedEpoch;
    }

    void clear() {
        ReadOnlyScope.requireWritable(madeIn);
        saveBeforeDropping();
        root = EMPTY;
        size = 0;
        hash = 0;
        modifications++;
    }

    /** Null unless this thread is in a transaction that must note a write to this tree. */
    @SuppressWarnings("ReferenceEquality")
    private @Nullable UndoLog openLog() {
        UndoLog log = UndoLog.find(undoLog);
        if (log != undoLog) {
            undoLog = log;
            savedIn = 0;
        }
        return log != null && log.isOpen && log.transaction != savedIn ? log : null;
    }

    /** The pages are about to be dropped, so they cannot change. */
    private void saveBeforeDropping() {
        if (openLog() instanceof UndoLog log) {
            saveWhole(log);
        }
    }

    private void saveWhole(UndoLog log) {
        log.select(this);
        log.pushObject(root);
        log.pushObject(layout);
        log.pushObject(encoder);
        log.push(size);
        log.push(epoch);
        log.push(hash);
        log.endRecord(UndoLog.WHOLE);
        savedIn = log.transaction;
    }

    /** For an existing row. Does not pass the cursor on, so that the JIT need not allocate it. */
    private void beforeWrite(Cursor found) {
        beforeWrite(found.parent, found.slot, found.leaf, found.at, null);
    }

    private void beforeWrite(Branch parent, int slot, byte[] leaf, int at, @Nullable Object newKey) {
        UndoLog log = openLog();
        if (log == null) {
            return;
        }
        if (size == 0) {
            saveWhole(log);
        } else if (log.records > SMALL_SIZE && log.records > size / LOGGED_SHARE) {
            saveWhole(log);
            new Tree().borrow(this, log.newLoan());
        } else if (newKey != null) {
            saveAbsence(log, newKey);
        } else if (Leaf.isPacked(leaf)) {
            log.select(this);
            log.pushPackedRow(leaf, at, layout.stride);
        } else {
            log.select(this);
            log.pushRow(parent, slot, leaf, at);
        }
    }

    private void saveAbsence(UndoLog log, Object key) {
        log.select(this);
        if (layout.hasNumericKeys) {
            log.push(layout.toNumber(key));
        } else {
            log.pushObject(key);
        }
        log.endRecord(UndoLog.ABSENCE);
    }

    /** The write that followed the record may have failed, so this assumes nothing about the present row. */
    @Override
    public void undo(long header, UndoLog log) {
        if (header == UndoLog.ABSENCE) {
            removeIfFound(layout.hasNumericKeys ? findNumber(log.pop()) : find(log.popObject()));
        } else if (header == UndoLog.WHOLE) {
            hash = log.pop();
            // Any tree may have shared these pages meanwhile.
            sharedEpoch = Math.max(epoch, log.pop());
            epoch = sharedEpoch + 1;
            lent = null;
            size = (int) log.pop();
            encoder = (RowEncoder) log.popObject();
            layout = (Layout) log.popObject();
            root = (Branch) log.popObject();
            modifications++;
        } else {
            Row row = log.popRow(header, layout.hasNumericKeys);
            removeIfFound(find(row.key));
            place(size == 0 ? new Cursor(this) : find(row.key), row);
            Cursor placed = find(row.key);
            hash += RowType.hashOfRow(placed.keyHash(), placed.valueHash());
        }
    }

    private void removeIfFound(Cursor found) {
        if (found.isFound()) {
            remove(found);
        }
    }

    /** Before the first row. */
    void adopt(Layout first) {
        layout = first;
        encoder = new RowEncoder(first, first.forms);
    }

    Forms forms() {
        return encoder.out.forms();
    }

    /**
     * A key or {@link Prefix} as the bound of a scan: a {@link Key}, unless this tree compares objects. Null for null, and if there is nothing
     * to search.
     */
    @Nullable
    Object encode(@Nullable Object bound) {
        if (bound == null || size == 0) {
            return null;
        }
        if (bound instanceof Prefix any) {
            Prefix prefix = any.of(layout.keyType);
            return comparesObjects() ? prefix : new PrefixKey(prefix);
        }
        return comparesObjects() ? bound : layout.encode(bound);
    }

    /** In a single leaf of objects, comparing them takes less time than encoding a key. */
    private boolean comparesObjects() {
        return root.size == 1 && size < smallSize && !layout.hasNumericKeys;
    }

    @Nullable
    Object get(Object key, @Nullable Object absent) {
        Cursor found = find(key);
        return found.isFound() ? found.value() : absent;
    }

    Cursor find(Object key) {
        Objects.requireNonNull(key, "the key of a Table must not be null");
        if (size == 0) {
            return new Cursor(this);
        }
        return layout.hasNumericKeys ? findNumber(layout.toNumber(key)) : findObject(key);
    }

    private Cursor findObject(Object key) {
        if (lookahead instanceof Lookahead ahead && ahead.isValidFor(this)) {
            return ahead.find(this, key);
        }
        return comparesObjects()
                ? new Cursor(this, root, 0, root.leaf(0), searchObjects(root, 0, key, 0))
                : find(layout.encode(key));
    }

    /** As {@link Leaf#search}, for a key or a {@link Prefix}. @param side as {@link Key#side} */
    int searchObjects(Branch parent, int slot, Object key, int side) {
        int low = 0;
        int high = Leaf.size(parent.leaf(slot));
        while (low < high) {
            int middle = (low + high) >>> 1;
            int order = Prefix.compare(key, keyAt(parent, slot, middle));
            order = order != 0 ? order : side;
            if (order == 0) {
                return middle;
            }
            low = order > 0 ? middle + 1 : low;
            high = order > 0 ? high : middle;
        }
        return ~low;
    }

    private Object keyAt(Branch parent, int slot, int at) {
        return parent.objects(slot) instanceof Object[] objects && objects[at] instanceof Row.Pair pair
                ? pair.key()
                : new Cursor(this, parent, slot, parent.leaf(slot), at).key();
    }

    /** The order of a result of {@link #encode} against the key of a row. */
    int compare(Object bound, Branch parent, int slot, int at) {
        return bound instanceof Key key
                ? Leaf.compare(key, parent, slot, at)
                : Prefix.compare(bound, keyAt(parent, slot, at));
    }

    private Cursor findNumber(long key) {
        long position = lookahead == null ? Position.NONE : announcedPosition(key);
        boolean isKnown = position != Position.NONE;
        Branch parent = isKnown ? Position.parent(root, position) : parentFor(key);
        int slot = isKnown ? Position.slot(position) : parent.floor(key);
        return cursorAt(parent, slot, key, position);
    }

    /** One allocation for both ways, which the JIT can then leave out. */
    private Cursor cursorAt(Branch parent, int slot, long key, long position) {
        byte[] leaf = parent.leaf(slot);
        int at = position == Position.NONE
                ? Leaf.search(leaf, key, parent.head(slot), layout.stride)
                : Position.row(position);
        return new Cursor(this, parent, slot, leaf, at);
    }

    private long announcedPosition(long key) {
        return lookahead instanceof Lookahead ahead && ahead.isValidFor(this) ? ahead.positionOf(key) : Position.NONE;
    }

    private Branch parentFor(long key) {
        Branch branch = root;
        while (!branch.isBottom) {
            branch = branch.branch(branch.floor(key));
        }
        return branch;
    }

    /** Completes the search that the {@link Lookahead} has begun. */
    Cursor findFrom(long position, Key key) {
        Branch parent = Position.parent(root, position);
        int slot = Position.slot(position);
        int at = Leaf.searchFrom(parent, slot, key, Position.row(position));
        Cursor cursor = new Cursor(this, parent, slot, parent.leaf(slot), at);
        cursor.searched = key;
        return cursor;
    }

    @Nullable
    Object packedValue(byte[] leaf, int at) {
        return layout.packed.readAt(leaf, Leaf.packedOffset(at, layout.stride), Forms.NONE);
    }

    Cursor find(Key key) {
        Branch branch = root;
        int slot = branch.floor(key);
        while (!branch.isBottom) {
            branch = branch.branch(slot);
            slot = branch.floor(key);
        }
        Cursor cursor = new Cursor(this, branch, slot, branch.leaf(slot), search(branch, slot, key));
        cursor.searched = key;
        return cursor;
    }

    /** As {@link Leaf#search}. */
    int search(Branch parent, int slot, Key key) {
        if (key.isNumber) {
            return Leaf.search(parent.leaf(slot), key.number, parent.head(slot), layout.stride);
        }
        return key.isUnencoded() && key.object != null
                ? searchObjects(parent, slot, key.object, key.side())
                : Leaf.search(parent, slot, key);
    }

    /** Changes with every write. */
    long version() {
        return (long) modifications << Integer.SIZE | Integer.toUnsignedLong(stores);
    }

    boolean hasMovedRowsSince(long version) {
        return modifications != (int) (version >> Integer.SIZE);
    }

    /**
     * Inserts or replaces the row at the result of a search. Returns the value as it is stored. No row changes if the value is refused.
     *
     * @param old the row's present value as it was read; null if it is not known
     */
    @Nullable
    Object store(Cursor found, Object key, @Nullable Object old, @Nullable Object value) {
        ReadOnlyScope.requireWritable(madeIn);
        stores++;
        if (!found.isFound()) {
            return add(found.copy(), key, value);
        }
        beforeWrite(found);
        return value != null && isPackable(found.leaf, value) && overwrite(found.leaf, found.at, value)
                ? value
                : update(found.copy(), old, value);
    }

    private @Nullable Object update(Cursor found, @Nullable Object old, @Nullable Object value) {
        return old != null && value != null && patch(found, old, value) ? value : replace(found, value);
    }

    /** The short way for a leaf that is not packed, if only primitives change. */
    private boolean patch(Cursor found, Object old, Object value) {
        if (old.getClass() != value.getClass() || Leaf.isPacked(found.leaf) || isShared(found.leaf)) {
            return false;
        }
        Forms forms = forms();
        Form form = forms.get(Leaf.slotTag(found.leaf, found.at) & Forms.MAX_TAG);
        if (!form.canPatch(old, value, encoder.out)) {
            return false;
        }
        hash += form.patch(found.leaf, found.valueOffset(), forms, value, found.keyHash());
        return true;
    }

    /** Whether a row can take the short way, into a packed leaf that is writable. */
    private boolean isPackable(byte[] leaf, Object value) {
        return value.getClass() == layout.packedType && Leaf.isPacked(leaf) && !isShared(leaf);
    }

    private boolean overwrite(byte[] leaf, int at, Object value) {
        Form form = layout.packed;
        int offset = Leaf.packedOffset(at, layout.stride);
        long oldHash = form.hashAt(leaf, offset, Forms.NONE);
        if (!form.overwrite(leaf, offset, value, encoder.out)) {
            return false;
        }
        rehash(Bytes.getLong(leaf, offset - Long.BYTES), oldHash, form.hashAt(leaf, offset, Forms.NONE));
        return true;
    }

    private boolean addPacked(Cursor found, Object key, Object value) {
        if (!isPackable(found.leaf, value) || Leaf.size(found.leaf) == Leaf.MAX_SIZE) {
            return false;
        }
        RowWriter out = encoder.out;
        out.begin(0);
        out.reserve(layout.stride);
        if (!layout.packed.overwrite(out.bytes, 0, value, out)) {
            return false;
        }
        insertPacked(found, layout.toNumber(key), out.bytes);
        return true;
    }

    private void insertPacked(Cursor found, long key, byte[] row) {
        makeRoom(found, layout.stride);
        Leaf.insertPacked(found.leaf, ~found.at, key, row, 0);
        hash += RowType.hashOfRow(key, layout.packed.hashAt(row, 0, Forms.NONE));
        size++;
        modifications++;
    }

    private @Nullable Object add(Cursor found, Object key, @Nullable Object value) {
        beforeWrite(found.parent, found.slot, found.leaf, found.at, key);
        if (size == 0) {
            adopt(Layout.of(key, value));
        } else if (value != null && addPacked(found, key, value)) {
            return value;
        }
        Row row = encoder.newRow(
                found.searched == null ? layout.encode(key) : found.searched, value, size < smallSize, 0);
        place(found, row);
        return row.value;
    }

    private void place(Cursor found, Row row) {
        if (size == 0) {
            root = new Branch(epoch, true, layout.hasNumericKeys, 1);
            insertLeaf(root, 0, List.of(row), FIRST_SPARE_ROWS);
        } else {
            insert(found, row);
        }
        hash += row.hash;
        size++;
        modifications++;
    }

    private @Nullable Object replace(Cursor found, @Nullable Object value) {
        if (size < smallSize && Leaf.tag(found.leaf, found.at) == Forms.PAIR) {
            return replacePair(found, value);
        }
        long keyHash = found.keyHash();
        Row row = encoder.replacement(found, keyHash, value, size < smallSize);
        long oldHash = RowType.hashOfRow(keyHash, found.valueHash());
        makeWritable(found);
        if (Leaf.isPacked(found.leaf) && !Leaf.suits(found.leaf, row)) {
            List<Row> rows = rowsOf(found.parent, found.slot);
            rows.set(found.at, row);
            setLeaf(found.parent, found.slot, rows);
        } else {
            int growth = row.length - Leaf.rowLength(found.leaf, found.at);
            if (growth != 0) {
                makeRoom(found, Math.max(0, growth));
            }
            Leaf.replace(found.leaf, found.at, row, growth);
            if (row.object != null || (!Leaf.isPacked(found.leaf) && found.parent.objects(found.slot) != null)) {
                objectsOf(found)[found.at] = row.object;
            }
        }
        hash += row.hash - oldHash;
        return row.value;
    }

    private @Nullable Object replacePair(Cursor found, @Nullable Object value) {
        Row.Pair old = found.parent.pair(found.slot, found.at);
        Row.Pair pair = RowEncoder.pairOf(old.key(), old.keyHash(), value);
        makeWritable(found);
        objectsOf(found)[found.at] = pair;
        rehash(old.keyHash(), old.valueHash(), pair.valueHash());
        return ImmutableValues.fromStored(pair.value());
    }

    private void rehash(long keyHash, long oldValueHash, long valueHash) {
        hash += RowType.hashOfRow(keyHash, valueHash) - RowType.hashOfRow(keyHash, oldValueHash);
    }

    private void insert(Cursor found, Row row) {
        if (isShared(found.leaf)) {
            copyPath(found, row.key);
        }
        int at = ~found.at;
        int before = Leaf.size(found.leaf);
        if (before == Leaf.MAX_SIZE) {
            if (insertSplitting(root, row, at, true) instanceof Branch right) {
                root = parentOf(List.of(root, right));
            }
        } else if (Leaf.suits(found.leaf, row)) {
            makeRoom(found, Leaf.lengthOf(found.leaf, row));
            Leaf.insert(found.leaf, at, row);
            if (row.object != null || found.parent.objects(found.slot) != null) {
                @Nullable Object[] objects = objectsOf(found);
                System.arraycopy(objects, at, objects, at + 1, before - at);
                objects[at] = row.object;
            }
        } else {
            List<Row> rows = rowsOf(found.parent, found.slot);
            rows.add(at, row);
            setLeaf(found.parent, found.slot, rows);
        }
    }

    /** Inserts a row whose leaf is full, and returns the branch's new right sibling, if any. Ascending keys leave full pages behind. */
    private @Nullable Branch insertSplitting(Branch branch, Row row, int at, boolean isRightEdge) {
        int slot = branch.floor(row.key);
        boolean isLast = isRightEdge && slot == branch.size - 1;
        if (!branch.isBottom) {
            if (insertSplitting(branch.branch(slot), row, at, isLast) instanceof Branch right) {
                branch.insert(slot + 1, right.bound(0), right);
            }
        } else if (isLast && at == Leaf.MAX_SIZE) {
            insertLeaf(branch, slot + 1, List.of(row), Leaf.MAX_SIZE - 1);
        } else if (!Leaf.gainsPrefix(branch.leaf(slot), 0, HALF)
                && !Leaf.gainsPrefix(branch.leaf(slot), HALF, Leaf.MAX_SIZE)) {
            halve(branch, slot);
            int part = at > HALF ? 1 : 0;
            insert(new Cursor(this, branch, slot + part, branch.leaf(slot + part), ~(at - part * HALF)), row);
        } else {
            List<Row> rows = rowsOf(branch, slot);
            rows.add(at, row);
            int half = rows.size() / 2;
            setLeaf(branch, slot, rows.subList(0, half));
            insertLeaf(branch, slot + 1, rows.subList(half, rows.size()), half / 2);
        }
        if (branch.size <= Branch.MAX_SIZE) {
            return null;
        }
        return branch.split(isLast ? branch.size - 2 : branch.size / 2);
    }

    /** Splits a full leaf, and keeps its prefix. */
    private void halve(Branch parent, int slot) {
        byte[] leaf = parent.leaf(slot);
        Key bound = new Cursor(this, parent, slot, leaf, HALF).storedKey();
        parent.setChild(slot, Leaf.slice(leaf, 0, HALF));
        parent.insert(slot + 1, bound, Leaf.slice(leaf, HALF, Leaf.MAX_SIZE));
        @Nullable Object[] objects = parent.objects(slot);
        if (objects != null) {
            parent.setObjects(slot, Leaf.sliceOf(objects, 0, HALF));
            parent.setObjects(slot + 1, Leaf.sliceOf(objects, HALF, Leaf.MAX_SIZE));
        }
    }

    /** Removes the row at a cursor. */
    void remove(Cursor found) {
        ReadOnlyScope.requireWritable(madeIn);
        if (size == 1) {
            clear();
            return;
        }
        beforeWrite(found);
        long oldHash = RowType.hashOfRow(found.keyHash(), found.valueHash());
        makeWritable(found);
        int left = Leaf.size(found.leaf) - 1;
        Key key = left < MIN_LEAF_SIZE && root.size > 1 ? found.sortKey() : null;
        Leaf.remove(found.leaf, found.at);
        @Nullable Object[] objects = found.parent.objects(found.slot);
        if (objects != null) {
            System.arraycopy(objects, found.at + 1, objects, found.at, left - found.at);
            objects[left] = null;
        }
        hash -= oldHash;
        size--;
        modifications++;
        if (key != null && mergeLeaf(found.parent, found.slot)) {
            rebalance(root, key);
            root = root.size == 1 && !root.isBottom ? root.branch(0) : root;
        } else {
            makeRoom(found, 0);
        }
    }

    /** Returns whether the parent has lost a child. */
    private boolean mergeLeaf(Branch parent, int slot) {
        if (Leaf.size(parent.leaf(slot)) == 0) {
            parent.remove(slot);
            return true;
        }
        for (int right = Math.max(slot, 1); right <= slot + 1 && right < parent.size; right++) {
            if (Leaf.size(parent.leaf(right - 1)) + Leaf.size(parent.leaf(right)) <= MAX_MERGED_SIZE) {
                join(parent, right - 1);
                parent.remove(right);
                return true;
            }
        }
        return false;
    }

    /** Gives a leaf the rows of its right neighbour too. */
    private void join(Branch parent, int slot) {
        byte[] left = parent.leaf(slot);
        byte[] right = parent.leaf(slot + 1);
        if (!Leaf.canJoin(left, right)) {
            List<Row> rows = rowsOf(parent, slot);
            rows.addAll(rowsOf(parent, slot + 1));
            setLeaf(parent, slot, rows);
            return;
        }
        parent.setChild(slot, Leaf.join(left, right, epoch));
        if (parent.objects(slot) != null || parent.objects(slot + 1) != null) {
            @Nullable Object[] objects = new Object[Leaf.MAX_SIZE];
            if (parent.objects(slot) instanceof Object[] first) {
                System.arraycopy(first, 0, objects, 0, Leaf.size(left));
            }
            if (parent.objects(slot + 1) instanceof Object[] second) {
                System.arraycopy(second, 0, objects, Leaf.size(left), Leaf.size(right));
            }
            parent.setObjects(slot, objects);
        }
    }

    /** Merges each small branch on the path to a key with a sibling, or shares their children evenly. */
    private void rebalance(Branch branch, Key key) {
        if (branch.isBottom) {
            return;
        }
        int at = branch.floor(key);
        rebalance(branch.branch(at), key);
        if (branch.branch(at).size >= MIN_BRANCH_SIZE) {
            return;
        }
        int rightAt = Math.max(at, 1);
        Branch left = writableChild(branch, rightAt - 1);
        Branch right = writableChild(branch, rightAt);
        int total = left.size + right.size;
        if (total < Branch.MAX_SIZE) {
            left.resize(total, right);
            branch.remove(rightAt);
        } else {
            left.resize(total / 2, right);
            branch.setBound(rightAt, right.bound(0));
        }
    }

    Branch parentOf(List<Branch> children) {
        Branch parent = new Branch(epoch, false, layout.hasNumericKeys, children.size());
        children.forEach(child -> parent.insert(parent.size, child.bound(0), child));
        return parent;
    }

    void insertLeaf(Branch parent, int slot, List<Row> rows, int spareRows) {
        byte[] leaf = Leaf.of(rows, layout, epoch, spareRows);
        parent.insert(slot, boundOf(rows.getFirst()), leaf);
        parent.setObjects(slot, Leaf.objectsOf(rows));
    }

    /** A copy that holds no more than comparisons need. */
    private static Key boundOf(Row row) {
        if (row.key.isNumber) {
            return row.key;
        }
        Key bound = new Key(row.object instanceof Row.Pair pair ? pair.key() : null, row.key.length);
        System.arraycopy(row.key.bytes, 0, bound.bytes, 0, row.key.length);
        bound.length = row.key.length;
        return bound;
    }

    private void setLeaf(Branch parent, int slot, List<Row> rows) {
        int spareRows = Math.min(rows.size() / 2, Leaf.MAX_SIZE - rows.size());
        parent.setChild(slot, Leaf.of(rows, layout, epoch, spareRows));
        parent.setObjects(slot, Leaf.objectsOf(rows));
        copies++;
    }

    private List<Row> rowsOf(Branch parent, int slot) {
        List<Row> rows = new ArrayList<>(Leaf.MAX_SIZE + 1);
        Cursor cursor = new Cursor(this, parent, slot, parent.leaf(slot), 0);
        for (; cursor.at < Leaf.size(cursor.leaf); cursor.at++) {
            rows.add(cursor.row());
        }
        return rows;
    }

    private void makeRoom(Cursor cursor, int bytes) {
        byte[] leaf = Leaf.withRoom(cursor.leaf, bytes);
        if (leaf != cursor.leaf) {
            cursor.leaf = leaf;
            cursor.parent.setChild(cursor.slot, leaf);
            copies++;
        }
    }

    /** The objects of a writable leaf, with a position for each of its rows. */
    private static @Nullable Object[] objectsOf(Cursor cursor) {
        @Nullable Object[] before = cursor.parent.objects(cursor.slot);
        @Nullable Object[] objects = Leaf.withRoom(before, Leaf.size(cursor.leaf));
        if (objects != before) {
            cursor.parent.setObjects(cursor.slot, objects);
        }
        return objects;
    }

    private void makeWritable(Cursor cursor) {
        if (isShared(cursor.leaf)) {
            copyPath(cursor, cursor.sortKey());
        }
    }

    private void copyPath(Cursor cursor, Key key) {
        if (root.epoch <= sharedEpoch) {
            root = root.copy(epoch);
        }
        Branch branch = root;
        while (!branch.isBottom) {
            branch = writableChild(branch, branch.floor(key));
        }
        cursor.parent = branch;
        if (savesForLent
                && lent != null
                && Leaf.epoch(cursor.leaf) > sharedBeforeLoan
                && lent.saved() instanceof SavedLeaves saved) {
            saved.save(cursor.leaf, epoch);
        } else {
            cursor.leaf = Leaf.copy(cursor.leaf, epoch);
            branch.setChild(cursor.slot, cursor.leaf);
        }
        @Nullable Object[] objects = branch.objects(cursor.slot);
        if (objects != null) {
            branch.setObjects(cursor.slot, objects.clone());
        }
        copies++;
    }

    private Branch writableChild(Branch branch, int at) {
        if (branch.branch(at).epoch <= sharedEpoch) {
            branch.setChild(at, branch.branch(at).copy(epoch));
        }
        return branch.branch(at);
    }
}
