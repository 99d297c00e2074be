package io.balsa.redis.store;

import java.util.function.BiPredicate;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The key that an operation on a collection names, and its value: {@link #readKey}, then the other operands, then {@link #isRefused}, then
 * the value. A flyweight.
 */
final class Target<V extends Collected> {
    private final KeyTable table;
    private final RequestReader request;
    private final Answer answer;
    private final V empty;
    private int keyOffset;
    private int keyLength;
    private @Nullable Entry entry;

    /** @param empty stands for the value of a key that is not there */
    Target(KeyTable table, RequestReader request, Answer answer, V empty) {
        this.table = table;
        this.request = request;
        this.answer = answer;
        this.empty = empty;
    }

    /** The next blob is the key. */
    void readKey() {
        request.readBlob();
        keyOffset = request.blobOffset();
        keyLength = request.blobLength();
    }

    /** Looks the key up; answers when it has a value of another type. */
    boolean isRefused() {
        entry = table.find(request.buffer(), keyOffset, keyLength);
        return answer.refusedUnless(entry, empty.type());
    }

    /** The operation is over. A collection that is deleted later must not stay on the heap, uncounted, for this reference. */
    void release() {
        entry = null;
    }

    boolean exists() {
        return entry != null;
    }

    boolean isSameKey(Target<V> other) {
        return entry != null && entry == other.entry;
    }

    /** To read. */
    @SuppressWarnings("unchecked")
    V value() {
        return entry == null || entry.members == null ? empty : (V) entry.members;
    }

    /** To change; {@link #changed} must follow when it was. Adds the key when it is not there. */
    V toChange() {
        if (entry == null) {
            DirectBuffer buffer = request.buffer();
            entry = table.add(buffer, keyOffset, keyLength, Hash64.of(buffer, keyOffset, keyLength));
            entry.members = empty.copy();
        } else {
            entry = table.writable(entry);
        }
        return value();
    }

    /**
     * The rest of the request is a key and a list of members: removes those, and answers how many there were.
     *
     * @param member to read each into
     * @param event  as Redis calls it
     */
    void removeListed(Name member, BiPredicate<V, Name> remover, String event) {
        readKey();
        int count = request.readList(1);
        if (answer.refusedUnless(count > 0) || isRefused()) {
            return;
        }
        long removed = 0;
        if (exists()) {
            V members = toChange();
            for (int i = 0; i < count; i++) {
                removed += remover.test(members, member.read(request)) ? 1 : 0;
            }
        }
        if (removed > 0) {
            changed(event);
        }
        answer.putInteger(removed);
    }

    /** Records the change, and removes the key when it has no members left. @param event as Redis calls it */
    void changed(String event) {
        if (value().size() == 0) {
            removeAll(event);
        } else if (entry != null) {
            table.valueChanged(entry);
            table.events().raise(entry.type(), event, entry.key);
        }
    }

    /** Removes all members, and so the key, without a look at them. @param event as Redis calls it */
    void removeAll(String event) {
        if (entry != null) {
            table.remove(entry);
            table.events().raise(entry.type(), event, entry.key);
            table.events().raise(EventClasses.GENERIC, "del", entry.key);
            entry = null;
        }
    }
}
