package io.balsa.redis;

import io.balsa.redis.store.Operation;
import io.balsa.redis.store.RequestEncoder;
import io.balsa.redis.store.Users;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The requests of a transaction, and how their answers are shown, in the order of its commands. Filled by the reader, read by the sender. */
final class Batch {
    /**
     * One command.
     *
     * @param shape   of the store's answer; null when the reader answered by itself
     * @param answer  of the reader
     * @param version of the protocol
     */
    record Part(@Nullable Shape shape, byte[] answer, int version) {}

    private static final byte[] NOTHING = {};

    /** What a part takes on the heap around its answer. */
    private static final int PART_OVERHEAD = 48;

    /** And so much a batch without parts. */
    private static final int OVERHEAD = 1024;

    private final List<Part> parts = new ArrayList<>();
    private ByteArrayOutputStream requests = new ByteArrayOutputStream();
    private final RequestEncoder header = new RequestEncoder();
    private int requestCount;
    private byte[] lastRequest = NOTHING;
    private long growth;
    /** What commands may add to the value of a key beyond their own length: the most of each key. */
    private final Map<ByteBuffer, Long> additions = new HashMap<>();

    private long longestAnswer;
    private int neededVersion;
    private long answerBytes;

    /** The users as the commands so far will leave them; null if none has changed any. */
    @Nullable
    Users users;

    void add(RequestEncoder request, Shape shape, int version) {
        byte[] bytes = request.toByteArray();
        // The operation of the header is not sent.
        byte[] length = header.begin((byte) 0).putVarint(bytes.length).toByteArray();
        requests.write(length, 1, length.length - 1);
        requests.write(bytes, 0, bytes.length);
        requestCount++;
        if (bytes[0] == Operation.RENAME) {
            // The value stays, and the key may get another one.
            additions.clear();
        }
        lastRequest = bytes;
        neededVersion = Math.max(neededVersion, Operation.versionOf(bytes[0]));
        parts.add(new Part(shape, NOTHING, version));
    }

    /**
     * A command may make the value of a key longer by so much.
     *
     * @return the part of it that no command before has made already: each would reach the same length
     */
    long further(byte[] key, long addition) {
        ByteBuffer name = ByteBuffer.wrap(key);
        long before = additions.getOrDefault(name, 0L);
        additions.put(name, Math.max(before, addition));
        return Math.max(0, addition - before);
    }

    /** What a request may add to the store, and how long its answer may be. */
    void expect(int more, int answer) {
        growth += more;
        longestAnswer += answer + Integer.BYTES;
    }

    void addAnswer(byte[] answer, int version) {
        parts.add(new Part(null, answer, version));
        answerBytes += answer.length;
    }

    /** The heap that it takes from {@link #writeTo} until its reply is sent. */
    int heldBytes() {
        return (int) Math.min(OVERHEAD + answerBytes + (long) PART_OVERHEAD * parts.size(), Integer.MAX_VALUE / 2);
    }

    /** Of the operations that all members must know. */
    int neededVersion() {
        return neededVersion;
    }

    byte[] lastRequest() {
        return lastRequest;
    }

    List<Part> parts() {
        return parts;
    }

    /** Appends the requests as a list, and forgets them. */
    void writeTo(RequestEncoder request) {
        request.putVarint(requestCount).putRaw(requests.toByteArray());
        requests = new ByteArrayOutputStream(0);
        lastRequest = NOTHING;
        additions.clear();
    }

    int growth() {
        return (int) Math.min(growth, Integer.MAX_VALUE);
    }

    int longestAnswer(int limit) {
        return (int) Math.min(longestAnswer + 1, limit);
    }
}
