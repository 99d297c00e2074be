package io.balsa.api;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the commands that the state machine has applied and the events that it has published, each once and in log order. Open one with {@link CommandFeeds#tail(long)},
 * or with {@link CommandFeeds#tail(String)} for a named cursor.
 *
 * <pre>{@code
 * try (CommandFeed feed = client.tail("audit")) {
 *     while (isRunning) {
 *         feed.poll(command -> store(command), Duration.ofSeconds(1));
 *         feed.commit();
 *     }
 * }
 * }</pre>
 *
 * <p>Indexes rise, but are not consecutive: the log also has entries that hold no command, and retries that were not applied. The reader pulls
 * at its own pace, and the cluster never waits for it. Not thread safe, except for {@link #close}.
 */
public interface CommandFeed extends AutoCloseable {
    /** In place of an index: begin at the end of the committed log, before every later call of the same node or client. */
    long END = -1;

    /**
     * Passes the next commands to the handler, on the calling thread. A call delivers about 1 MiB at most, or else the events of one index. It keeps waiting through elections
     * and lost connections, up to the {@link #leaderTimeout}. If the handler throws, the next call delivers that command again.
     *
     * @param timeout how long to wait if there is no command yet; with zero it never blocks. An interrupt ends the wait, and leaves the
     *     thread's interrupt flag set
     * @return the number of commands delivered; 0 if none came in time, or the feed was closed meanwhile
     * @throws GapException if the next commands have been compacted away; the position is unchanged
     * @throws LogChangedException if the position is not known to belong to this cluster's log
     * @throws CursorLostException if another reader has opened this feed's cursor, or the cursor was deleted
     * @throws FeedException if the feed, node or client is closed, the group was deleted, no leader can be reached, or the cluster refuses the
     *     reader; the message says why
     * @throws IllegalStateException if the feed has {@link #topics}, or the call would block the event loop of the node or client
     */
    int poll(Handler handler, Duration timeout);

    /**
     * As {@link #poll}, and also delivers timer firings, session events, time resets and the events of the chosen {@link #topics}, in the order
     * in which they occurred. The events of an index come before its command, if it has one. If the handler throws, the next call delivers that
     * event again.
     *
     * @return the number of commands and events delivered
     */
    int pollWithEvents(EventHandler handler, Duration timeout);

    /**
     * Chooses the topics whose {@linkplain Effects#publish published events} this feed delivers. Call it before the first poll.
     *
     * @param topics at least one, and at most 16 KiB together
     * @return this feed
     * @throws IllegalStateException if the feed has been polled
     */
    CommandFeed topics(String... topics);

    /**
     * As {@link #poll}, but delivers only the events of the chosen {@link #topics}, and no commands. With TLS, the role {@code read} is enough
     * for topics that the state machine {@linkplain StateMachine#allowsTopic allows}.
     *
     * @return the number of events delivered
     * @throws IllegalStateException if no topics were chosen
     */
    int pollTopics(TopicHandler handler, Duration timeout);

    /**
     * The index to resume from: every command below it has been delivered or skipped. {@link #END} until the cluster has answered, for a feed
     * that begins at the end or at its cursor. Inside the handler it is the index after the command that is being handled, or the
     * index of the event. Only the {@link #checkpoint} tells which events of that index have been delivered.
     *
     * <p>After a recovery or a restore the same index can mean another command, so store the {@link #checkpoint} instead.
     */
    long position();

    /**
     * The {@link #position}, with the identity of the log up to there. For exactly-once processing, store it atomically with your own data, inside
     * the handler or after a poll, and resume with {@link CommandFeeds#tail(String, Checkpoint)}. A feed that was placed by an index or
     * a cursor learns that identity when its position first advances.
     *
     * @throws IllegalStateException while the position is {@link #END}
     */
    Checkpoint checkpoint();

    /**
     * Sets how long the feed waits while its node or client has no leader, or no member serves what is committed. After that, {@link #poll} throws
     * a {@link FeedException}, and the next poll starts another such period. The default is {@code balsa.limits.feed-leader-timeout} on a
     * node, and one minute on a client.
     *
     * @param timeout positive
     */
    void leaderTimeout(Duration timeout);

    /**
     * Continues at another index, earlier or later. The cursor stays where it is, except after a {@link LogChangedException}.
     *
     * @param index from 1, or {@link #END}
     */
    void seek(long index);

    /**
     * As {@link #commit(long)} for the {@link #position}. Inside the handler it leaves out the command that is being handled. Does nothing if the
     * feed has not moved past a command since the last commit.
     */
    CompletableFuture<Void> commit();

    /**
     * Moves the named cursor forward, so that the log below {@code index} may be compacted, and {@link CommandFeeds#tail(String)}
     * resumes there. Commit only what you have stored safely. A commit is a log entry, so about one a second is enough.
     *
     * @return completed when the cursor has moved; exceptionally, with a {@link FeedException}, if that is not known. A later commit makes up
     *     for a failed one, except after a {@link CursorLostException} or a {@link LogChangedException}
     * @throws IllegalStateException if the feed has no cursor
     * @throws IllegalArgumentException if the index is beyond the {@link #position}
     */
    CompletableFuture<Void> commit(long index);

    /**
     * Streams the newest snapshot of the serving member to the reader, and then continues after it. This is the way across a
     * {@linkplain GapException gap}.
     *
     * @param timeout the longest wait for each part of the snapshot
     * @return the last index that the snapshot reflects
     * @throws IOException if there is no snapshot, the transfer broke off, or the reader threw; the position is unchanged, so call it again
     * @throws FeedException as {@link #poll} does
     */
    long restore(SnapshotReader reader, Duration timeout) throws IOException;

    /** Ends this reader. Its cursor stays until {@link CommandFeeds#deleteCursor}. Any thread. Idempotent. */
    @Override
    void close();

    /**
     * A position in one particular log. Store it as {@link #toString}, and read it back with {@link #parse}. A component that is 0 is unknown, and
     * is not compared.
     *
     * @param index the index to resume from
     * @param term of the entry before that index
     * @param timeMs cluster time of that entry. It tells logs apart that have the same terms, such as two runs from copied data directories
     * @param history names the first election or the backup that the log began with
     * @param events how many {@linkplain CommandFeed#pollWithEvents events} of that index lie behind it; a feed without topics does not count the
     *     published ones. If any do, the term and the time are those of the entry at the index itself
     */
    record Checkpoint(long index, long term, long timeMs, long history, int events) {
        private static final Pattern TEXT = Pattern.compile(
                "([1-9]\\d{0,17})(?:-(\\d{1,18})-(\\d{1,18})-([0-7]?[0-9a-f]{1,15})(?:-([1-9]\\d{0,8}))?)?");

        public Checkpoint {
            if (index < 1 || term < 0 || timeMs < 0 || history < 0 || events < 0) {
                throw new IllegalArgumentException(
                        "a checkpoint has an index from 1 on and no negative component, unlike " + index + ", " + term
                                + ", " + timeMs + ", " + history + ", " + events);
            }
        }

        /** Before all events of that index. */
        public Checkpoint(long index, long term, long timeMs, long history) {
            this(index, term, timeMs, history, 0);
        }

        /** A plain index, such as a stored {@link CommandFeed#position}. It does not identify its log. */
        public static Checkpoint of(long index) {
            return new Checkpoint(index, 0, 0, 0);
        }

        /**
         * Reads the result of {@link #toString}, or a plain index.
         *
         * @throws IllegalArgumentException if the text is neither
         */
        public static Checkpoint parse(String text) {
            Matcher parts = TEXT.matcher(text);
            if (!parts.matches()) {
                throw new IllegalArgumentException(
                        "'" + text + "' is neither a checkpoint of a feed nor an index from 1 on");
            }
            long index = Long.parseLong(parts.group(1));
            return parts.group(2) == null
                    ? of(index)
                    : new Checkpoint(
                            index,
                            Long.parseLong(parts.group(2)),
                            Long.parseLong(parts.group(3)),
                            Long.parseLong(parts.group(4), 16),
                            parts.group(5) == null ? 0 : Integer.parseInt(parts.group(5)));
        }

        /** At most 80 ASCII characters, or 90 after an event. Later releases read this format. */
        @Override
        public String toString() {
            return index + "-" + term + "-" + timeMs + "-" + Long.toHexString(history)
                    + (events == 0 ? "" : "-" + events);
        }
    }

    /** Receives commands. */
    @FunctionalInterface
    interface Handler {
        /** @param command as {@link StateMachine#apply} saw it; valid only during this call */
        void onCommand(Command command);

        /**
         * In place of {@link #onCommand}, for a command that a typed state machine has rejected, and that therefore changed nothing. It counts
         * as delivered. Commands that were applied before the cluster had been upgraded to 0.10.0 are not marked.
         */
        default void onRejected(Command command) {}
    }

    /** Receives commands and events. Each method gets the arguments that the {@link StateMachine}'s method of the same name got. */
    interface EventHandler extends Handler {
        default void onTimer(long timer, long index, long clusterTimeMs) {}

        default void onSessionOpened(long session, @Nullable Identity owner, long index, long clusterTimeMs) {}

        default void onSessionEnded(long session, StateMachine.SessionEnd reason, long index, long clusterTimeMs) {}

        default void onTimeReset(TimeReset reset) {}

        /** As {@link TopicHandler#onEvent}. The handler of a feed with topics must override it. */
        default void onEvent(Event event) {
            throw new IllegalStateException(
                    "this handler would drop the events of the feed's topics; override onEvent");
        }
    }

    /** Receives published events. */
    @FunctionalInterface
    interface TopicHandler {
        /** @param event valid only during this call; afterwards its methods throw {@link IllegalStateException} */
        void onEvent(Event event);
    }

    /** An event that the state machine has {@linkplain Effects#publish published}. */
    interface Event {
        String topic();

        /** Of the command, timer or session event that published it. */
        long index();

        /** The cluster time that the state machine saw then, in milliseconds since the epoch. */
        long clusterTimeMs();

        /** Holds the event's bytes. */
        DirectBuffer buffer();

        /** Of the first byte in {@link #buffer}. */
        int offset();

        /** In bytes. */
        int length();
    }

    /** Receives a snapshot. */
    @FunctionalInterface
    interface SnapshotReader {
        /** @param state the bytes that {@link StateSnapshot#writeTo} wrote; valid only during this call */
        void read(InputStream state) throws IOException;
    }

    /** A feed cannot be read, or a cursor cannot be changed. The position is unchanged, and the call may be repeated. */
    class FeedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        /** @hidden Internal, not part of the API. */
        public FeedException(String message) {
            super(message);
        }
    }

    /**
     * The position is, or may be, from a log that a recovery or a restore has replaced, or from another cluster. The reader may have processed
     * commands that this cluster does not have. To go on, {@link #restore} a snapshot or {@link #seek}; either sets the cursor there.
     */
    final class LogChangedException extends FeedException {
        private static final long serialVersionUID = 1;

        /** As text, which is serializable. */
        private final @Nullable String lastShared;

        /** @hidden Internal, not part of the API. */
        public LogChangedException(String message) {
            this(message, null);
        }

        /** @hidden Internal, not part of the API. */
        public LogChangedException(String message, @Nullable Checkpoint lastShared) {
            super(
                    lastShared == null
                            ? message
                            : message + ". The last checkpoint that both logs share is " + lastShared);
            this.lastShared = lastShared == null ? null : lastShared.toString();
        }

        /**
         * The last checkpoint that the reader's log shares with the cluster's. A reader that can undo what it has done from that index on may resume
         * there. Empty if the cluster cannot tell.
         */
        public Optional<Checkpoint> lastShared() {
            return Optional.ofNullable(lastShared).map(Checkpoint::parse);
        }
    }

    /** Another reader has taken the cursor over, or it was deleted. This feed can neither read on nor commit, so close it. */
    final class CursorLostException extends FeedException {
        private static final long serialVersionUID = 1;

        /** @hidden Internal, not part of the API. */
        public CursorLostException(String message) {
            super(message);
        }
    }

    /** No member that can be reached has the next commands or events any more. {@link #restore} a snapshot, or {@link #seek} past the gap. */
    final class GapException extends FeedException {
        private static final long serialVersionUID = 1;

        private final long firstIndex;
        private final long snapshotIndex;

        /** @hidden Internal, not part of the API. */
        public GapException(long position, long firstIndex, long snapshotIndex) {
            this(
                    "the commands from index " + position + " to " + (firstIndex - 1)
                            + " have been compacted away; restore the snapshot at index " + snapshotIndex
                            + ", or continue at index " + firstIndex,
                    firstIndex,
                    snapshotIndex);
        }

        /** @hidden Internal, not part of the API. */
        public GapException(String message, long firstIndex, long snapshotIndex) {
            super(message);
            this.firstIndex = firstIndex;
            this.snapshotIndex = snapshotIndex;
        }

        /** The lowest index from which the feed can be read. */
        public long firstIndex() {
            return firstIndex;
        }

        /** The last index that the offered snapshot reflects. In a feed with events, that snapshot can be too old to cross the gap. */
        public long snapshotIndex() {
            return snapshotIndex;
        }
    }
}
