package io.balsa.redis.store;

import io.balsa.redis.tree.CountedTree;
import io.balsa.redis.tree.Named;
import io.balsa.redis.tree.Visitor;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * Elements that are found by name. As long as they are few they stay in the order in which they came, which people like to see; more are
 * in the order of their hashes, which serves as a cursor. The order follows from the commands alone, and is in the snapshot.
 */
final class Members<E> {
    private CountedTree<E> tree;
    private boolean isHashed;

    Members() {
        this(new CountedTree<>(true), false);
    }

    private Members(CountedTree<E> tree, boolean isHashed) {
        this.tree = tree;
        this.isHashed = isHashed;
    }

    Members<E> copy() {
        return new Members<>(tree.copy(), isHashed);
    }

    int size() {
        return tree.size();
    }

    /** Whether the order is that of the hashes, not that in which the elements came. */
    boolean isHashed() {
        return isHashed;
    }

    /** Where the element is; else -1 minus the place where it belongs. */
    int find(Name name) {
        long order = order(name.hash);
        if (isHashed) {
            return tree.search(order, name.bytes, name.length);
        }
        int at = tree.find(order, name.bytes, name.length);
        return at >= 0 ? at : -tree.size() - 1;
    }

    E get(int at) {
        return tree.get(at);
    }

    /** Adds an element of a name that {@link #find} did not find. @param found what it returned */
    void add(int found, Name name, E element) {
        int place = found;
        if (!isHashed && tree.isFull()) {
            tree = sorted();
            isHashed = true;
            place = find(name);
        }
        tree.add(-place - 1, element, order(name.hash));
    }

    void replace(int at, E element) {
        tree.replace(at, element);
    }

    E remove(int at) {
        return tree.remove(at);
    }

    /** Removes the elements for which the visitor returns true, in one pass over all. */
    void removeIf(Visitor<? super E> isRemoved) {
        tree.removeIf(0, tree.size(), isRemoved);
    }

    void forEach(Visitor<? super E> visitor) {
        tree.forEach(0, tree.size(), visitor);
    }

    /**
     * Shows the elements whose hashes are at the cursor or behind, in the order of these. So an iteration goes on where it was when few
     * elements become many meanwhile.
     */
    void forEachFrom(long cursor, Visitor<? super E> visitor) {
        CountedTree<E> inOrder = isHashed ? tree : sorted();
        int found = inOrder.search(cursor, new byte[0], 0);
        inOrder.forEach(found < 0 ? -found - 1 : found, inOrder.size(), visitor);
    }

    private CountedTree<E> sorted() {
        CountedTree<E> sorted = new CountedTree<>(true);
        tree.forEach(0, tree.size(), (element, order) -> {
            byte[] name = Named.of(element);
            sorted.add(-sorted.search(order, name, name.length) - 1, element, order);
            return true;
        });
        return sorted;
    }

    /** Not negative, so that it serves as a cursor. */
    private static long order(long hash) {
        return hash >>> 1;
    }

    /** Writes the order, the size and the elements. */
    void writeTo(DataOutputStream out, Consumer<? super E> writer) throws IOException {
        out.writeBoolean(isHashed);
        out.writeInt(tree.size());
        tree.forEach(0, tree.size(), (element, order) -> {
            writer.accept(element);
            return true;
        });
    }

    /** Reads the order and the size; so many elements follow, and {@link #addNext} takes each. */
    int readFrom(DataInputStream in) throws IOException {
        isHashed = in.readBoolean();
        return in.readInt();
    }

    /** Adds an element behind all others, as a snapshot has them. */
    void addNext(Name name, E element) {
        tree.add(tree.size(), element, order(name.hash));
    }
}
