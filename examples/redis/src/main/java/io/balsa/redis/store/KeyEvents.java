package io.balsa.redis.store;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the store tells those who listen on this node: published messages, and what happens to keys. Loop thread. */
final class KeyEvents {
    private static final byte[] KEY_CHANNEL = "__keyspace@0__:".getBytes(US_ASCII);
    private static final byte[] EVENT_CHANNEL = "__keyevent@0__:".getBytes(US_ASCII);

    private volatile Subscribers subscribers = Subscribers.NONE;
    private int classes;
    /** What waits until it is certain; null when all is told at once. */
    private @Nullable List<Message> held;

    private record Message(byte[] channel, byte[] text) {}

    /** Who listens. Any thread. */
    void tell(Subscribers whom) {
        subscribers = whom;
    }

    /** Which {@link EventClasses} are told. */
    int classes() {
        return classes;
    }

    /** What follows may not have happened. */
    void hold() {
        held = new ArrayList<>();
    }

    /** Tells what was held, or forgets it. */
    void release(boolean hasHappened) {
        List<Message> waiting = held == null ? List.of() : held;
        held = null;
        if (hasHappened) {
            waiting.forEach(message -> tell(message.channel, message.text));
        }
    }

    /** What it was before a transaction that did not happen. */
    void restoreClasses(int before) {
        classes = before;
    }

    private void tell(byte[] channel, byte[] text) {
        if (held == null) {
            subscribers.onMessage(channel, text);
        } else {
            held.add(new Message(channel, text));
        }
    }

    /** What a snapshot said. */
    void restore(int ofSnapshot) {
        classes = ofSnapshot;
        subscribers.onGap();
    }

    /** {@link Operation#NOTIFY}. */
    void choose(RequestReader request, Answer answer) {
        int chosen = request.readVarint();
        if (!answer.refusedUnless(request.isComplete())) {
            classes = chosen;
            answer.put(Result.OK);
        }
    }

    /** {@link Operation#PUBLISH}. */
    void publish(RequestReader request, Answer answer) {
        int receivers = request.readVarint();
        request.readBlob();
        int channel = request.blobOffset();
        int channelLength = request.blobLength();
        request.readBlob();
        if (answer.refusedUnless(request.isComplete())) {
            return;
        }
        if (subscribers.areThere()) {
            byte[] name = copy(request, channel, channelLength);
            tell(name, copy(request, request.blobOffset(), request.blobLength()));
        }
        answer.putInteger(receivers);
    }

    private static byte[] copy(RequestReader request, int offset, int length) {
        byte[] copy = new byte[length];
        request.buffer().getBytes(offset, copy);
        return copy;
    }

    /** Something happened to a value of that type. */
    void raise(ValueType type, String event, byte[] key) {
        raise(EventClasses.of(type), event, key);
    }

    /** Something happened to a key. */
    void raise(int eventClass, String event, byte[] key) {
        if ((classes & eventClass) == 0 || !subscribers.areThere()) {
            return;
        }
        byte[] name = event.getBytes(US_ASCII);
        if ((classes & EventClasses.BY_KEY) != 0) {
            tell(joined(KEY_CHANNEL, key), name);
        }
        if ((classes & EventClasses.BY_EVENT) != 0) {
            tell(joined(EVENT_CHANNEL, name), key);
        }
    }

    private static byte[] joined(byte[] prefix, byte[] rest) {
        byte[] joined = Arrays.copyOf(prefix, prefix.length + rest.length);
        System.arraycopy(rest, 0, joined, prefix.length, rest.length);
        return joined;
    }
}
