package io.balsa.typed.internal.table;

import java.util.ConcurrentModificationException;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Iterates over a view. Values may be replaced meanwhile, and the table may be copied. */
final class RowIterator<T> implements Iterator<T> {
    private final TableView<?, ?> view;
    private final Tree tree;
    private final Function<Cursor, T> element;
    private @Nullable Scan next;
    private int modifications;
    private int copies;
    private boolean canRemove;

    RowIterator(TableView<?, ?> view, Function<Cursor, T> element) {
        this.view = view;
        this.element = element;
        tree = view.tree;
        next = view.start();
        modifications = tree.modifications;
        copies = tree.copies;
    }

    @Override
    public boolean hasNext() {
        return next != null;
    }

    @Override
    public T next() {
        Scan scan = next;
        if (scan == null) {
            throw new NoSuchElementException();
        }
        catchUp();
        T result = element.apply(scan);
        canRemove = true;
        if (!scan.advance()) {
            next = null;
        }
        return result;
    }

    @Override
    public void remove() {
        if (!canRemove) {
            throw new IllegalStateException("call next() before each remove()");
        }
        catchUp();
        Cursor last = Objects.requireNonNull(next == null ? view.end() : next.previous());
        Key key = last.storedKey();
        tree.remove(last);
        canRemove = false;
        modifications = tree.modifications;
        copies = tree.copies;
        if (next != null) {
            var _ = next.seek(key, false);
        }
    }

    private void catchUp() {
        if (modifications != tree.modifications) {
            throw new ConcurrentModificationException();
        }
        if (copies != tree.copies && next != null) {
            copies = tree.copies;
            next.refresh();
        }
    }
}
