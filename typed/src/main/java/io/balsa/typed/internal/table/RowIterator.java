package io.balsa.typed.internal.table;

import java.util.ConcurrentModificationException;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Iterates over a view. Values may be replaced meanwhile, and the table may be copied. */
final class RowIterator<T> implements Iterator<T> {
    private final TableView<?, ?> view;
    private final Tree tree;
    private final Function<RowIterator<T>, T> element;
    private @Nullable Cursor next;
    private int modifications;
    private int copies;
    private Page leaf;
    /** The position in {@link #leaf} of the row that was returned last; -1 if there is none, or it was removed. */
    private int at = -1;

    RowIterator(TableView<?, ?> view, Function<RowIterator<T>, T> element) {
        this.view = view;
        this.element = element;
        tree = view.tree;
        next = view.start();
        modifications = tree.modifications;
        copies = tree.copies;
        leaf = tree.root;
    }

    @Override
    public boolean hasNext() {
        return next != null;
    }

    @Override
    public T next() {
        Cursor cursor = next;
        if (cursor == null) {
            throw new NoSuchElementException();
        }
        requireUnmodified();
        if (copies != tree.copies) {
            copies = tree.copies;
            cursor.leaf = tree.leafOf(cursor.key());
        }
        leaf = cursor.leaf;
        at = cursor.at;
        next = view.advance(cursor);
        return element.apply(this);
    }

    @Override
    public void remove() {
        if (at < 0) {
            throw new IllegalStateException("call next() before each remove()");
        }
        requireUnmodified();
        Object key = key();
        tree.remove(leaf, at, key);
        at = -1;
        modifications = tree.modifications;
        next = view.after(key);
    }

    Object key() {
        return leaf.key(at);
    }

    @SuppressWarnings("NullAway") // null only if the caller has put null
    Object value() {
        return leaf.value(at);
    }

    private void requireUnmodified() {
        if (modifications != tree.modifications) {
            throw new ConcurrentModificationException();
        }
    }
}
