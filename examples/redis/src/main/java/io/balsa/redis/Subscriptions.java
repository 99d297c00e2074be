package io.balsa.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.balsa.redis.resp.ReplyWriter;
import io.balsa.redis.store.Glob;
import io.balsa.redis.store.Subscribers;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Who listens to what on this node. Messages come on the node's loop. Subscriptions begin and end there, too, so that each message comes
 * wholly before or after; only what a closed connection leaves behind is removed by another thread. Names are one character for each byte.
 */
final class Subscriptions implements Subscribers {
    private final Map<String, Set<Subscriber>> channels = new ConcurrentHashMap<>();
    private final Map<String, Set<Subscriber>> patterns = new ConcurrentHashMap<>();
    private final ReplyWriter writer = new ReplyWriter();

    @Override
    public boolean areThere() {
        return !channels.isEmpty() || !patterns.isEmpty();
    }

    @Override
    public void onMessage(byte[] channel, byte[] message) {
        Set<Subscriber> listening = channels.get(new String(channel, ISO_8859_1));
        if (listening != null) {
            new Message(null, channel, message).tell(listening);
        }
        patterns.forEach((name, subscribers) -> {
            byte[] pattern = name.getBytes(ISO_8859_1);
            if (Glob.of(pattern).matches(channel)) {
                new Message(pattern, channel, message).tell(subscribers);
            }
        });
    }

    /** They must not believe that they heard everything. */
    @Override
    public void onGap() {
        channels.values().forEach(subscribers -> subscribers.forEach(Subscriber::disconnect));
        patterns.values().forEach(subscribers -> subscribers.forEach(Subscriber::disconnect));
    }

    /** To how many clients of this node a message would go. Any thread. */
    int receivers(byte[] channel) {
        int count = count(new String(channel, ISO_8859_1));
        for (Map.Entry<String, Set<Subscriber>> pattern : patterns.entrySet()) {
            if (Glob.of(pattern.getKey().getBytes(ISO_8859_1)).matches(channel)) {
                count += pattern.getValue().size();
            }
        }
        return count;
    }

    /** How many listen to that channel by name. Any thread. */
    int count(String channel) {
        Set<Subscriber> listening = channels.get(channel);
        return listening == null ? 0 : listening.size();
    }

    /** Channels that somebody listens to by name. Any thread. */
    Collection<String> channels() {
        return channels.keySet();
    }

    /** How many patterns there are. Any thread. */
    int patterns() {
        return patterns.size();
    }

    void add(Subscriber subscriber, String name, boolean isPattern) {
        map(isPattern).compute(name, (key, present) -> {
            Set<Subscriber> subscribers = present == null ? ConcurrentHashMap.newKeySet() : present;
            subscribers.add(subscriber);
            return subscribers;
        });
    }

    void remove(Subscriber subscriber, String name, boolean isPattern) {
        map(isPattern).computeIfPresent(name, (key, subscribers) -> {
            subscribers.remove(subscriber);
            return subscribers.isEmpty() ? null : subscribers;
        });
    }

    private Map<String, Set<Subscriber>> map(boolean isPattern) {
        return isPattern ? patterns : channels;
    }

    /** One message on its way, encoded once for all who speak the same version. */
    private final class Message {
        private final byte @Nullable [] pattern;
        private final byte[] channel;
        private final byte[] message;
        private final byte[][] encoded = new byte[2][];

        Message(byte @Nullable [] pattern, byte[] channel, byte[] message) {
            this.pattern = pattern;
            this.channel = channel;
            this.message = message;
        }

        void tell(Set<Subscriber> subscribers) {
            for (Subscriber subscriber : subscribers) {
                int version = subscriber.version();
                if (encoded[version - 2] == null) {
                    encoded[version - 2] = encode(version);
                }
                subscriber.push(encoded[version - 2]);
            }
        }

        private byte[] encode(int version) {
            writer.clear();
            writer.version(version);
            if (pattern == null) {
                writer.push(3).bulk("message");
            } else {
                writer.push(4).bulk("pmessage").bulk(pattern, 0, pattern.length);
            }
            writer.bulk(channel, 0, channel.length).bulk(message, 0, message.length);
            return writer.toByteArray();
        }
    }
}
