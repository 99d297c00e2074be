package io.balsa.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.balsa.redis.resp.ReplyWriter;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** A connection as one that listens to channels and patterns. */
final class Subscriber {
    private final Subscriptions subscriptions;
    private final Session session;
    private final ReplyQueue queue;
    private final SubscriptionMemory memory;
    private final Runnable close;
    private final Access access;
    private final Set<String> channels = ConcurrentHashMap.newKeySet();
    private final Set<String> patterns = ConcurrentHashMap.newKeySet();

    /** Under which all subscriptions were last found to be allowed; null after a new one. The node's loop. */
    private Access.@Nullable Grant checked;

    /** @param close ends the connection; may wait */
    Subscriber(
            Subscriptions subscriptions,
            Session session,
            ReplyQueue queue,
            SubscriptionMemory memory,
            Runnable close,
            Access access) {
        this.access = access;
        this.subscriptions = subscriptions;
        this.session = session;
        this.queue = queue;
        this.memory = memory;
        this.close = close;
    }

    /** Whether the connection speaks of nothing but subscriptions. */
    boolean isListening() {
        return session.version == 2 && isSubscribed();
    }

    boolean isSubscribed() {
        return !channels.isEmpty() || !patterns.isEmpty();
    }

    int version() {
        return session.version;
    }

    /** Never waits. A change of the user applies from its position in the log on, because the node's loop calls this. */
    @SuppressWarnings("ReferenceEquality") // A grant is replaced on every change.
    void push(byte[] message) {
        Access.Grant grant = access.grant();
        if (grant != checked) {
            if (!isAllowedBy(grant)) {
                // The sender closes the connection.
                queue.abandon();
                return;
            }
            checked = grant;
        }
        queue.push(message);
    }

    /** Whether the connection may keep all its subscriptions. Any thread. */
    boolean isAllowedBy(Access.Grant grant) {
        Permissions permissions = grant.permissions();
        return grant.denial() == null
                && channels.stream().allMatch(name -> permissions.allowChannel(name, false))
                && patterns.stream().allMatch(name -> permissions.allowChannel(name, true));
    }

    /** What it heard would have a gap. */
    void disconnect() {
        Thread.ofVirtual().name("redis-disconnect").start(close);
    }

    /** Takes memory for these names. {@link #subscribe} or {@link #forget} must follow. @return what the client is told instead; null for nothing */
    @Nullable
    String admit(Set<String> names, boolean isPattern) {
        return memory.take(added(names, isPattern));
    }

    /** They were admitted and are not listened to. */
    void forget(Set<String> names, boolean isPattern) {
        memory.give(added(names, isPattern));
    }

    private long added(Set<String> names, boolean isPattern) {
        Set<String> present = own(isPattern);
        return names.stream()
                .filter(name -> !present.contains(name))
                .mapToLong(SubscriptionMemory::of)
                .sum();
    }

    /** Begins to listen, and says so. The node's loop. */
    void subscribe(List<String> names, boolean isPattern) {
        checked = null;
        for (String name : names) {
            own(isPattern).add(name);
            subscriptions.add(this, name, isPattern);
            confirm(isPattern ? "psubscribe" : "subscribe", name.getBytes(ISO_8859_1));
        }
        if (queue.isAbandoned()) {
            // Whoever closed the connection may have looked before these were there.
            end();
        }
    }

    /** Listens no more, and says so. The node's loop. @param names none for all */
    void unsubscribe(List<String> names, boolean isPattern) {
        String word = isPattern ? "punsubscribe" : "unsubscribe";
        List<String> ended = names.isEmpty() ? List.copyOf(own(isPattern)) : names;
        for (String name : ended) {
            if (own(isPattern).remove(name)) {
                memory.give(SubscriptionMemory.of(name));
            }
            subscriptions.remove(this, name, isPattern);
            confirm(word, name.getBytes(ISO_8859_1));
        }
        if (ended.isEmpty()) {
            ReplyWriter writer = new ReplyWriter().version(session.version);
            queue.push(writer.push(3).bulk(word).nil().integer(count()).toByteArray());
        }
    }

    private void confirm(String word, byte[] name) {
        ReplyWriter writer = new ReplyWriter().version(session.version);
        writer.push(3).bulk(word).bulk(name, 0, name.length).integer(count());
        queue.push(writer.toByteArray());
    }

    private int count() {
        return channels.size() + patterns.size();
    }

    private Set<String> own(boolean isPattern) {
        return isPattern ? patterns : channels;
    }

    /** Listens no more, and says nothing. Any thread, when the connection has ended; else the node's loop. */
    void end() {
        channels.forEach(name -> subscriptions.remove(this, name, false));
        patterns.forEach(name -> subscriptions.remove(this, name, true));
        channels.clear();
        patterns.clear();
        memory.giveAll();
    }

    /** As CLIENT LIST shows it. */
    String describe() {
        return "sub=" + channels.size() + " psub=" + patterns.size();
    }
}
