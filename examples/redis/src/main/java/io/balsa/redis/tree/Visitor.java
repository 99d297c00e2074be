package io.balsa.redis.tree;

/** Sees elements in turn. */
@FunctionalInterface
public interface Visitor<E> {
    /** @return whether to go on */
    boolean visit(E element, long order);
}
