package io.balsa.typed.internal.state;

import java.util.Iterator;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the tables in the states of one type. Visits only the parts whose types can hold one. */
public final class TableFinder {
    private final Part root;
    private final Set<Part> holders;

    public TableFinder(Part root) {
        this.root = root;
        this.holders = root.reachable().stream()
                .filter(part -> part.reachable().stream().anyMatch(Part::isTable))
                .collect(Collectors.toSet());
    }

    public void forEach(Object state, Consumer<Object> action) {
        visit(root, state, action);
    }

    private void visit(Part part, @Nullable Object value, Consumer<Object> action) {
        if (value == null || !holders.contains(part)) {
            return;
        }
        if (part.isTable()) {
            action.accept(value);
        } else if (part.kind == Part.Kind.SEALED) {
            visit(part.child(part.variantOf(value)), value, action);
        } else {
            Iterator<?> items = part.items(value);
            for (int i = 0; items.hasNext(); i++) {
                visit(part.child(i), items.next(), action);
            }
        }
    }
}
