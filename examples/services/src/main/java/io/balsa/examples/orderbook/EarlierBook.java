package io.balsa.examples.orderbook;

import java.util.TreeMap;
import java.util.TreeSet;

/** The state as it was stored before its indexes became tables. */
record EarlierBook(TreeMap<Long, Order> orders, TreeSet<Key> bids, TreeSet<Key> asks, TreeSet<Key> bySession) {
    record Key(long rank, long orderId) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            return rank != other.rank ? Long.compare(rank, other.rank) : Long.compare(orderId, other.orderId);
        }
    }

    Book toBook() {
        Book book = Book.empty();
        orders.values().forEach(book::addIfOpen);
        return book;
    }
}
