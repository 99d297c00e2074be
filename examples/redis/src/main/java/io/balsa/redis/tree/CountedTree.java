package io.balsa.redis.tree;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A sequence of elements as a B+ tree whose branches count what is below them. Lists use the positions alone; sorted collections give
 * each element an order, and {@link #search} finds positions by order and name. It stands here because the persistent collections that
 * libraries offer cannot tell the rank of an element, and copy a path at every change.
 *
 * <p>{@link #copy} takes constant time. Afterwards only the copy may be changed, and the original may be read by another thread: a node
 * that both share is copied before its first change.
 */
public final class CountedTree<E> {
    private final int generation;
    private Node root;
    private int size;

    /** @param isOrdered whether elements have an order */
    public CountedTree(boolean isOrdered) {
        this(0, Node.leaf(0, isOrdered), 0);
    }

    private CountedTree(int generation, Node root, int size) {
        this.generation = generation;
        this.root = root;
        this.size = size;
    }

    public CountedTree<E> copy() {
        return new CountedTree<>(generation + 1, root, size);
    }

    public int size() {
        return size;
    }

    /** Whether all elements are in one node, where {@link #find} sees them whatever their sequence is. */
    public boolean isSmall() {
        return root.isLeaf();
    }

    /** Whether one element more needs a second node. */
    public boolean isFull() {
        return root.count == Node.MOST;
    }

    @SuppressWarnings("unchecked")
    public E get(int index) {
        Node node = root;
        int rest = index;
        while (!node.isLeaf()) {
            int child = 0;
            while (rest >= node.sizes[child]) {
                rest -= node.sizes[child++];
            }
            node = node.children[child];
        }
        return (E) node.elements[rest];
    }

    /** Where the element with that order and name is; of a small tree in whatever sequence. -1 for none. */
    public int find(long order, byte[] name, int length) {
        for (int i = 0; i < root.count; i++) {
            if (root.orders[i] == order && compare(name, length, root.elements[i]) == 0) {
                return i;
            }
        }
        return -1;
    }

    /**
     * Where the element with that order and name is, of a sorted tree; else -1 minus the place where it belongs.
     */
    public int search(long order, byte[] name, int length) {
        Node node = root;
        int before = 0;
        while (!node.isLeaf()) {
            int slot = slot(node, order, name, length);
            int child = slot >= 0 ? slot : Math.max(0, -slot - 2);
            for (int i = 0; i < child; i++) {
                before += node.sizes[i];
            }
            node = node.children[child];
        }
        int slot = slot(node, order, name, length);
        return slot >= 0 ? before + slot : slot - before;
    }

    /** Inserts an element, so that it is at {@code index} afterwards. */
    public void add(int index, E element, long order) {
        // What grows at one end leaves full nodes behind.
        int splitAt = index == size ? Node.MOST : index == 0 ? 0 : Node.MOST / 2;
        root = own(root);
        @Nullable Node rest = add(root, index, element, order, splitAt);
        if (rest != null) {
            root = Node.branch(root, rest);
        }
        size++;
    }

    /** Puts an element of the same order and name in the place of another. */
    public void replace(int index, E element) {
        root = own(root);
        replace(root, index, element);
    }

    @SuppressWarnings("unchecked")
    public E remove(int index) {
        root = own(root);
        Object removed = remove(root, index);
        while (!root.isLeaf() && root.count == 1) {
            root = root.children[0];
        }
        size--;
        return (E) removed;
    }

    /**
     * Shows the elements from {@code from} up to but not {@code to}, in their sequence, and removes those for which the visitor returns true.
     * One pass: many elements go much faster than by {@link #remove} for each.
     */
    public void removeIf(int from, int to, Visitor<? super E> isRemoved) {
        if (from >= to) {
            return;
        }
        root = root.isLeaf() ? filterLeaf(root, from, to, isRemoved) : filterBranch(root, from, to, isRemoved);
        while (!root.isLeaf() && root.count <= 1) {
            root = root.count == 0 ? Node.leaf(generation, root.isOrdered()) : root.children[0];
        }
        size = root.size();
    }

    /** @return the node, or its copy where it is shared and had to change */
    @SuppressWarnings("unchecked")
    private Node filterLeaf(Node leaf, int from, int to, Visitor<? super E> isRemoved) {
        Node node = leaf;
        int end = Math.min(to, node.count);
        int kept = Math.max(0, from);
        for (int i = kept; i < end; i++) {
            if (isRemoved.visit((E) node.elements[i], node.orderAt(i))) {
                node = own(node);
            } else if (kept++ < i) {
                node.copyElement(i, kept - 1);
            }
        }
        if (kept < end) {
            node.remove(kept, end);
        }
        return node;
    }

    private Node filterBranch(Node branch, int from, int to, Visitor<? super E> isRemoved) {
        Node node = branch;
        boolean isChanged = false;
        int before = 0;
        int at = 0;
        while (at < node.count && before < to) {
            int sizeBefore = node.sizes[at];
            Node child = node.children[at];
            if (before + sizeBefore > from) {
                child = child.isLeaf()
                        ? filterLeaf(child, from - before, to - before, isRemoved)
                        : filterBranch(child, from - before, to - before, isRemoved);
                if (child.size() < sizeBefore) {
                    isChanged = true;
                    node = own(node);
                    replaceChild(node, at, child);
                }
            }
            before += sizeBefore;
            at += child.count == 0 ? 0 : 1;
        }
        for (int first = node.count - 2; isChanged && first >= 0; first--) {
            joinWithNext(node, first);
        }
        return node;
    }

    private static void replaceChild(Node node, int at, Node child) {
        if (child.count == 0) {
            node.remove(at);
        } else {
            node.setChild(at, child);
        }
    }

    /** Shows the elements from {@code from} up to but not {@code to}. @return false when the visitor ended it */
    public boolean forEach(int from, int to, Visitor<? super E> visitor) {
        return from >= to || ascend(root, from, to, visitor);
    }

    /** Shows the same elements, the last first. */
    public boolean forEachBackwards(int from, int to, Visitor<? super E> visitor) {
        return from >= to || descend(root, from, to, visitor);
    }

    private Node own(Node node) {
        return node.generation == generation ? node : node.copy(generation);
    }

    private Node ownChild(Node node, int at) {
        return node.children[at] = own(node.children[at]);
    }

    /** @return what did not fit into the node, as the node after it; null when all did */
    private @Nullable Node add(Node node, int index, Object element, long order, int splitAt) {
        if (node.isLeaf()) {
            Node rest = node.count < Node.MOST ? null : node.split(splitAt);
            if (rest != null && (index > splitAt || index == Node.MOST)) {
                rest.insert(index - splitAt, element, order);
            } else {
                node.insert(index, element, order);
            }
            return rest;
        }
        int child = 0;
        int within = index;
        while (child < node.count - 1 && within > node.sizes[child]) {
            within -= node.sizes[child++];
        }
        Node rest = add(ownChild(node, child), within, element, order, splitAt);
        node.setChild(child, node.children[child]);
        return rest == null ? null : addChild(node, child + 1, rest, Math.max(1, splitAt));
    }

    private static @Nullable Node addChild(Node node, int at, Node child, int splitAt) {
        Node rest = node.count < Node.MOST ? null : node.split(splitAt);
        if (rest != null && (at > splitAt || at == Node.MOST)) {
            rest.insertChild(at - splitAt, child);
        } else {
            node.insertChild(at, child);
        }
        return rest;
    }

    private void replace(Node node, int index, Object element) {
        if (node.isLeaf()) {
            node.elements[index] = element;
            return;
        }
        int child = 0;
        int within = index;
        while (within >= node.sizes[child]) {
            within -= node.sizes[child++];
        }
        replace(ownChild(node, child), within, element);
        node.elements[child] = node.children[child].elements[0];
    }

    private Object remove(Node node, int index) {
        if (node.isLeaf()) {
            Object removed = node.elements[index];
            node.remove(index);
            return removed;
        }
        int child = 0;
        int within = index;
        while (within >= node.sizes[child]) {
            within -= node.sizes[child++];
        }
        Node changed = ownChild(node, child);
        Object removed = remove(changed, within);
        if (changed.count == 0) {
            node.remove(child);
        } else {
            node.setChild(child, changed);
            if (changed.count <= Node.MOST / 4) {
                join(node, child);
            }
        }
        return removed;
    }

    /** Joins a child that has become small with a neighbour, when they leave room for more in one node. */
    private void join(Node node, int child) {
        joinWithNext(node, child > 0 && canJoin(node, child - 1) ? child - 1 : child);
    }

    private void joinWithNext(Node node, int first) {
        if (canJoin(node, first)) {
            Node joined = ownChild(node, first);
            joined.absorb(node.children[first + 1]);
            node.remove(first + 1);
            node.setChild(first, joined);
        }
    }

    private static boolean canJoin(Node node, int first) {
        return first + 1 < node.count
                && node.children[first].count + node.children[first + 1].count <= Node.MOST / 4 * 3;
    }

    private static int slot(Node node, long order, byte[] name, int length) {
        int low = 0;
        int high = node.count - 1;
        while (low <= high) {
            int middle = low + high >>> 1;
            long found = node.orders[middle];
            int difference = found == order ? compare(name, length, node.elements[middle]) : order < found ? -1 : 1;
            if (difference == 0) {
                return middle;
            }
            if (difference < 0) {
                high = middle - 1;
            } else {
                low = middle + 1;
            }
        }
        return -low - 1;
    }

    private static int compare(byte[] name, int length, Object element) {
        byte[] other = Named.of(element);
        return Arrays.compareUnsigned(name, 0, length, other, 0, other.length);
    }

    @SuppressWarnings("unchecked")
    private static <E> boolean ascend(Node node, int from, int to, Visitor<? super E> visitor) {
        if (node.isLeaf()) {
            for (int i = Math.max(0, from); i < Math.min(to, node.count); i++) {
                if (!visitor.visit((E) node.elements[i], node.orderAt(i))) {
                    return false;
                }
            }
            return true;
        }
        int before = 0;
        for (int i = 0; i < node.count && before < to; i++) {
            int size = node.sizes[i];
            if (before + size > from && !ascend(node.children[i], from - before, to - before, visitor)) {
                return false;
            }
            before += size;
        }
        return true;
    }

    @SuppressWarnings("unchecked")
    private static <E> boolean descend(Node node, int from, int to, Visitor<? super E> visitor) {
        if (node.isLeaf()) {
            for (int i = Math.min(to, node.count) - 1; i >= Math.max(0, from); i--) {
                if (!visitor.visit((E) node.elements[i], node.orderAt(i))) {
                    return false;
                }
            }
            return true;
        }
        int before = node.size();
        for (int i = node.count - 1; i >= 0 && before > from; i--) {
            before -= node.sizes[i];
            if (before < to && !descend(node.children[i], from - before, to - before, visitor)) {
                return false;
            }
        }
        return true;
    }
}
