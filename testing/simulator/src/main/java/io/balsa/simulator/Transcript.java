package io.balsa.simulator;

import io.balsa.Replay;
import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.Identity;
import io.balsa.api.StateMachine.SessionEnd;
import io.balsa.api.TimeReset;
import io.balsa.internal.wire.Guards;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.trace.RollingHash;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.jspecify.annotations.Nullable;

/** For each index, a hash of all that a state machine was given and answered, in order, and of its state after the command. */
final class Transcript implements Replay.Listener {
    private final Long2LongHashMap hashes = new Long2LongHashMap(0);
    private final LongSupplier stateHash;
    private long startIndex;
    private long index;

    Transcript(LongSupplier stateHash) {
        this.stateHash = stateHash;
    }

    /** It covers the indexes after this one. */
    long startIndex() {
        return startIndex;
    }

    void restartAfter(long snapshotIndex) {
        hashes.clear();
        startIndex = snapshotIndex;
    }

    /** 0 if the state machine got nothing at that index. */
    long at(long atIndex) {
        return hashes.get(atIndex);
    }

    @Override
    public void onCommand(Command command) {
        add(command.index(), 1, command.term(), command.clusterTimeMs(), command.session(), command.sequence());
        add(index, hashOf(command.caller()), hashOf(command.buffer(), command.offset(), command.length()));
    }

    @Override
    public void onResult(Command command, DirectBuffer result) {
        add(
                command.index(),
                2,
                hashOf(result, 0, Guards.comparedLength(result, 0, result.capacity())),
                stateHash.getAsLong());
    }

    @Override
    public void onMessage(long session, DirectBuffer message, long atIndex) {
        add(atIndex, 3, session, hashOf(message, 0, message.capacity()));
    }

    /** A message of the input that was recorded last. */
    void onMessage(long session, DirectBuffer message, int offset, int length) {
        add(index, 3, session, hashOf(message, offset, length));
    }

    @Override
    public void onEvent(CommandFeed.Event event) {
        long content = hashOf(event.buffer(), event.offset(), event.length());
        add(event.index(), 8, event.topic().hashCode(), event.clusterTimeMs(), content);
    }

    @Override
    public void onTimer(long timer, long atIndex, long clusterTimeMs) {
        add(atIndex, 4, timer, clusterTimeMs);
    }

    @Override
    public void onSessionOpened(long session, @Nullable Identity owner, long atIndex, long clusterTimeMs) {
        add(atIndex, 5, session, hashOf(owner), clusterTimeMs);
    }

    @Override
    public void onSessionEnded(long session, SessionEnd reason, long atIndex, long clusterTimeMs) {
        add(atIndex, 6, session, reason.name().hashCode(), clusterTimeMs);
    }

    @Override
    public void onTimeReset(TimeReset reset) {
        add(reset.index(), 7, reset.fromMs(), reset.toMs(), reset.keepDeadlines() ? 1 : 0);
    }

    private void add(long atIndex, long... values) {
        index = atIndex;
        long hash = hashes.get(atIndex);
        for (long value : values) {
            hash = Chance.mix(hash * 31 + value);
        }
        hashes.put(atIndex, hash | 1);
    }

    private static long hashOf(@Nullable Identity identity) {
        return identity == null ? 0 : (identity.name() + " " + identity.role()).hashCode();
    }

    static long hashOf(DirectBuffer bytes, int offset, int length) {
        RollingHash hash = new RollingHash();
        hash.add(length);
        hash.add(bytes, offset, length);
        return hash.value();
    }
}
