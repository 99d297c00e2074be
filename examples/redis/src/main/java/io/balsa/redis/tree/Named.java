package io.balsa.redis.tree;

/** An element that is found by its name. A {@code byte[]} as an element is its own name. */
public interface Named {
    byte[] name();

    /** The name of any element. */
    static byte[] of(Object element) {
        return element instanceof byte[] bytes ? bytes : ((Named) element).name();
    }
}
