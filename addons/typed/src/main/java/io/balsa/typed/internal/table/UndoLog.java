package io.balsa.typed.internal.table;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the writes of one thread's transaction have replaced, as a stack of records. A table does not know its state machine, so it finds the log
 * through the thread. Rows are kept as their bytes, because keeping the objects would make the JIT allocate them.
 */
public final class UndoLog {
    // A record ends with a header. That of a row is positive, and has its lengths and its tag.
    static final long ABSENCE = -1;
    static final long WHOLE = -2;
    private static final long OTHER_TARGET = -3;

    private static final ThreadLocal<@Nullable UndoLog> OF_THREAD = new ThreadLocal<>();
    private static final int FIRST_CAPACITY = 128;
    private static final int LONGEST_KEPT = 64 * 1024;

    private static final Target NO_TARGET = (_, _) -> {};

    /** Identifies the open transaction among those of this log. */
    long transaction;

    boolean isOpen;
    int records;

    private final long threadId = Thread.currentThread().threadId();
    private final ArrayList<@Nullable Object> objects = new ArrayList<>(0);
    private final List<Loan> loans = new ArrayList<>(0);
    private byte[] bytes = new byte[FIRST_CAPACITY];
    private int length;

    /** Of the newest record. It outlasts the transaction, so that commands on one table store no reference. */
    private Target target = NO_TARGET;

    /** A table. */
    interface Target {
        /** Pops and undoes the content of its newest record. */
        void undo(long header, UndoLog log);
    }

    private UndoLog() {}

    /** @param known from an earlier call, on any thread; spares the lookup */
    public static UndoLog ofThread(@Nullable UndoLog known) {
        UndoLog log = find(known);
        if (log == null) {
            log = new UndoLog();
            OF_THREAD.set(log);
        }
        return log;
    }

    /** As {@link #ofThread}; null if this thread has never had a transaction. */
    static @Nullable UndoLog find(@Nullable UndoLog known) {
        return known != null && known.threadId == Thread.currentThread().threadId() ? known : OF_THREAD.get();
    }

    public void begin() {
        transaction++;
        isOpen = true;
    }

    /** Undoes the writes since {@link #begin}. @return false if the transaction has ended already */
    public boolean rollBack() {
        boolean wasOpen = isOpen;
        isOpen = false;
        for (; records > 0; records--) {
            long header = pop();
            if (header == OTHER_TARGET) {
                target = (Target) popObject();
            } else {
                target.undo(header, this);
            }
        }
        return wasOpen;
    }

    /** Keeps the writes that were not undone. */
    public void end() {
        isOpen = false;
        records = 0;
        length = 0;
        if (bytes.length > LONGEST_KEPT || !objects.isEmpty() || !loans.isEmpty()) {
            release();
        }
    }

    private void release() {
        objects.clear();
        loans.forEach(Loan::close);
        loans.clear();
        if (bytes.length > LONGEST_KEPT) {
            bytes = new byte[FIRST_CAPACITY];
            objects.trimToSize();
        }
    }

    /** Lets go of the table that was written last, because the state was replaced. */
    public void forgetTables() {
        target = NO_TARGET;
    }

    /** Ends with the transaction. */
    Loan newLoan() {
        loans.add(new Loan(false));
        return loans.getLast();
    }

    /** Before each record. */
    @SuppressWarnings("ReferenceEquality")
    void select(Target table) {
        if (table != target) {
            objects.add(target);
            target = table;
            endRecord(OTHER_TARGET);
        }
    }

    void endRecord(long header) {
        push(header);
        records++;
    }

    private void reserve(int more) {
        if (bytes.length - length < more) {
            bytes = Arrays.copyOf(bytes, Math.multiplyExact(2, length + more));
        }
    }

    void push(long number) {
        reserve(Long.BYTES);
        Bytes.putLong(bytes, length, number);
        length += Long.BYTES;
    }

    long pop() {
        length -= Long.BYTES;
        return Bytes.getLong(bytes, length);
    }

    void pushObject(@Nullable Object object) {
        objects.add(object);
    }

    @SuppressWarnings("NullAway") // only the objects of rows may be null
    Object popObject() {
        return objects.removeLast();
    }

    /** A record of a row in a leaf that is not packed. */
    void pushRow(Branch parent, int slot, byte[] leaf, int at) {
        int tag = Leaf.slotTag(leaf, at);
        int whole = Leaf.wholeLength(leaf, at);
        reserve(whole);
        int rowOffset = Leaf.copyWhole(leaf, at, bytes, length, whole);
        length += whole;
        endRecord(headerOf(tag, Leaf.keyLength(leaf, at), rowOffset, whole));
        if (Forms.isObject(tag)) {
            objects.add(parent.object(slot, at));
        }
    }

    /** The same for a packed leaf. */
    void pushPackedRow(byte[] leaf, int at, int stride) {
        int offset = Leaf.packedOffset(at, stride);
        reserve(stride);
        System.arraycopy(leaf, offset - Long.BYTES, bytes, length, stride);
        Bytes.putNumber(bytes, length, Bytes.getLong(leaf, offset - Long.BYTES), Long.BYTES);
        length += stride;
        endRecord(headerOf(Layout.PACKED_TAG, 0, Long.BYTES, stride));
    }

    private static long headerOf(int tag, int keyLength, int rowOffset, long whole) {
        return whole << Integer.SIZE | rowOffset << Short.SIZE | keyLength << Byte.SIZE | tag;
    }

    /** As {@link Cursor#row} would have returned it. Valid until the next push. */
    Row popRow(long header, boolean hasNumericKey) {
        int tag = (int) header & 0xFF;
        int rowOffset = (int) header >>> Short.SIZE;
        int whole = (int) (header >>> Integer.SIZE);
        Object object = Forms.isObject(tag) ? objects.removeLast() : null;
        length -= whole;
        Key key = hasNumericKey
                ? new Key(Bytes.getNumber(bytes, length, Long.BYTES))
                : Key.stored(object instanceof Row.Pair pair ? pair.key() : null, (int) header >>> Byte.SIZE & 0xFF);
        System.arraycopy(bytes, length, key.bytes, 0, key.length);
        Row row = new Row(key, bytes, length + rowOffset);
        row.tag = tag;
        row.length = whole - rowOffset;
        row.object = object;
        return row;
    }
}
