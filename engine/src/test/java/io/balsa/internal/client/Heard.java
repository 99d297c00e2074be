package io.balsa.internal.client;

import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/** What a listener was told: the number in each message, or that some were missed. */
public final class Heard implements MessageTaker {
    /** Instead of a number. */
    public static final long MISSED = -1;

    public static final long EVICTED = -2;

    public final List<Long> numbers = new ArrayList<>();
    public final List<Long> indexes = new ArrayList<>();
    public boolean hasRoom = true;

    /** What a client would resume with. */
    public long lastMessage;

    @Override
    public boolean message(SessionMessage message) {
        if (hasRoom) {
            numbers.add(message.buffer().getLong(message.offset(), ByteOrder.LITTLE_ENDIAN));
            lastMessage = message.number();
            indexes.add(message.index());
        }
        return hasRoom;
    }

    @Override
    public boolean hasRoom() {
        return hasRoom;
    }

    @Override
    public boolean missed() {
        if (hasRoom) {
            numbers.add(MISSED);
        }
        return hasRoom;
    }

    @Override
    public boolean evicted(long session) {
        return hasRoom && numbers.add(EVICTED);
    }
}
