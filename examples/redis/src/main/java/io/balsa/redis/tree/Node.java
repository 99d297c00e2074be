package io.balsa.redis.tree;

import java.util.Arrays;

/**
 * A leaf with elements, or a branch with nodes: arrays side by side, of which the first {@code count} places are in use. A tree
 * without order leaves {@code orders} empty, and a leaf {@code children} and {@code sizes}.
 */
final class Node {
    /** Places of a full node. */
    static final int MOST = 128;

    private static final int FIRST_LENGTH = 4;
    private static final long[] NO_LONGS = {};
    private static final int[] NO_INTS = {};
    private static final Node[] NO_NODES = {};

    /** Only the tree of that generation may change the node; others copy it. */
    final int generation;

    int count;
    /** Of a branch the first element of each child. */
    Object[] elements;
    /** By which the elements are sorted, before their names. */
    long[] orders;

    Node[] children;
    /** Elements below each child. */
    int[] sizes;

    private Node(int generation, int length, boolean isOrdered, boolean isLeaf) {
        this.generation = generation;
        this.elements = new Object[length];
        this.orders = isOrdered ? new long[length] : NO_LONGS;
        this.children = isLeaf ? NO_NODES : new Node[length];
        this.sizes = isLeaf ? NO_INTS : new int[length];
    }

    static Node leaf(int generation, boolean isOrdered) {
        return new Node(generation, FIRST_LENGTH, isOrdered, true);
    }

    static Node branch(Node first, Node second) {
        Node branch = new Node(first.generation, FIRST_LENGTH, first.isOrdered(), false);
        branch.insertChild(0, first);
        branch.insertChild(1, second);
        return branch;
    }

    boolean isLeaf() {
        return children.length == 0;
    }

    boolean isOrdered() {
        return orders.length > 0;
    }

    long orderAt(int at) {
        return isOrdered() ? orders[at] : 0;
    }

    /** Elements in and below the node. */
    int size() {
        if (isLeaf()) {
            return count;
        }
        int sum = 0;
        for (int i = 0; i < count; i++) {
            sum += sizes[i];
        }
        return sum;
    }

    Node copy(int ofGeneration) {
        Node copy = new Node(ofGeneration, Math.max(FIRST_LENGTH, count), isOrdered(), isLeaf());
        copy.take(this, 0);
        return copy;
    }

    void insert(int at, Object element, long order) {
        open(at);
        elements[at] = element;
        if (isOrdered()) {
            orders[at] = order;
        }
    }

    void insertChild(int at, Node child) {
        open(at);
        setChild(at, child);
    }

    /** Puts a child in its place, or says that the one there has changed. */
    void setChild(int at, Node child) {
        children[at] = child;
        elements[at] = child.elements[0];
        sizes[at] = child.size();
        if (isOrdered()) {
            orders[at] = child.orders[0];
        }
    }

    void remove(int at) {
        remove(at, at + 1);
    }

    /** Removes the places from {@code from} up to but not {@code to}. */
    void remove(int from, int to) {
        move(to, from, count - to);
        count -= to - from;
        clearFrom(count);
    }

    /** Of a leaf: overwrites one element with another. */
    void copyElement(int from, int to) {
        elements[to] = elements[from];
        if (isOrdered()) {
            orders[to] = orders[from];
        }
    }

    /** Cuts off what is at {@code from} and behind. */
    Node split(int from) {
        Node rest = new Node(generation, MOST, isOrdered(), isLeaf());
        rest.take(this, from);
        clearFrom(from);
        count = from;
        return rest;
    }

    /** Appends all that the next node has. */
    void absorb(Node next) {
        ensure(count + next.count);
        take(next, 0);
    }

    private void take(Node source, int from) {
        int more = source.count - from;
        System.arraycopy(source.elements, from, elements, count, more);
        if (isOrdered()) {
            System.arraycopy(source.orders, from, orders, count, more);
        }
        if (!isLeaf()) {
            System.arraycopy(source.children, from, children, count, more);
            System.arraycopy(source.sizes, from, sizes, count, more);
        }
        count += more;
    }

    private void open(int at) {
        ensure(count + 1);
        move(at, at + 1, count - at);
        count++;
    }

    private void move(int from, int to, int length) {
        System.arraycopy(elements, from, elements, to, length);
        if (isOrdered()) {
            System.arraycopy(orders, from, orders, to, length);
        }
        if (!isLeaf()) {
            System.arraycopy(children, from, children, to, length);
            System.arraycopy(sizes, from, sizes, to, length);
        }
    }

    private void ensure(int length) {
        if (length <= elements.length) {
            return;
        }
        int doubled = Math.max(length, Math.min(MOST, 2 * elements.length));
        elements = Arrays.copyOf(elements, doubled);
        if (isOrdered()) {
            orders = Arrays.copyOf(orders, doubled);
        }
        if (!isLeaf()) {
            children = Arrays.copyOf(children, doubled);
            sizes = Arrays.copyOf(sizes, doubled);
        }
    }

    /** What is no longer in use must not be kept from the collector. */
    @SuppressWarnings("NullAway")
    private void clearFrom(int from) {
        Arrays.fill(elements, from, elements.length, null);
        if (!isLeaf()) {
            Arrays.fill(children, from, children.length, null);
        }
    }
}
