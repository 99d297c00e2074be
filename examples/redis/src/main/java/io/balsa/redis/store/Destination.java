package io.balsa.redis.store;

/** The key under which an operation stores what it made of others, whatever was there before. A flyweight. */
final class Destination {
    private final KeyTable table;
    private final RequestReader request;
    private final Answer answer;
    private int keyOffset;
    private int keyLength;

    Destination(KeyTable table, RequestReader request, Answer answer) {
        this.table = table;
        this.request = request;
        this.answer = answer;
    }

    /** The next blob is the key. */
    void readKey() {
        request.readBlob();
        keyOffset = request.blobOffset();
        keyLength = request.blobLength();
    }

    /** Stores the collection, or removes the key when it is empty, and answers with its size. @param event as Redis calls it */
    void store(Collected value, String event) {
        if (value.size() > 0) {
            Entry entry = table.writableAt(request.buffer(), keyOffset, keyLength);
            entry.takeMembers(value);
            entry.expiresAtMs = 0;
            table.valueChanged(entry);
            table.events().raise(value.type(), event, entry.key);
        } else {
            Entry old = table.find(request.buffer(), keyOffset, keyLength);
            if (old != null) {
                table.remove(old);
                table.events().raise(EventClasses.GENERIC, "del", old.key);
            }
        }
        answer.putInteger(value.size());
    }
}
