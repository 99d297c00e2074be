package io.balsa.internal.runtime;

import io.balsa.api.Command;
import io.balsa.api.CommandStream;
import io.balsa.api.Effects;
import io.balsa.api.Identity;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateInspector;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Adds numbers up: a command is eight bytes, its result the sum so far, and a query asks for the sum. */
final class Adder implements StateMachine {
    static final long POISON = -666;

    /** Answered as a typed state machine answers a command that it rejects. */
    static final long REJECTED = -4_040_404;

    final List<Long> added = new ArrayList<>();
    /** Commands that are shorter. */
    int refused;
    /** Bytes that make snapshots longer. */
    int padding;
    /** Bytes that make the answers to queries longer. */
    int answerPadding;
    /** Bytes that make the results of commands longer. */
    int resultPadding;
    /** The results of commands that add this number are not compared; 0 for none. */
    long excludedNumber;
    /** While the machine has too few files, for instance. */
    boolean failsToRestore;

    int failedRestores;
    /** Runs within every restore, and may read the padding. */
    Consumer<InputStream> restoring = _ -> {};
    /** Whether it has room for one state only. */
    boolean discards;

    int discarded;
    /** Runs within every command, query and timer: what takes the machine its time, for instance. */
    Runnable labour = () -> {};

    /** Runs within every timer, with its id and the cluster time. */
    BiConsumer<Long, Long> onTimer = (_, _) -> {};

    /** Of the last command. */
    long lastTimeMs;

    /** Of the last command. */
    @Nullable
    Identity caller;

    long session;
    /** Of the last query. */
    @Nullable
    Identity asker;

    @Nullable
    StateInspector inspector;

    /** Added to the id of each timer that a command schedules. */
    long timerError;

    long codeVersion;
    int highestVersion;

    /** Bytes after the sum in the result of a query. */
    int queryPadding;
    /** Runs within every {@link #stateHash}. */
    Runnable hashing = () -> {};

    boolean declinesSnapshots;
    UnaryOperator<StateSnapshot> aroundSnapshots = UnaryOperator.identity();

    private long sum;
    private long lastIndex;
    private @Nullable Effects effects;

    /** The command that adds a number. */
    static byte[] add(long number) {
        byte[] command = new byte[Long.BYTES];
        new UnsafeBuffer(command).putLong(0, number, ByteOrder.LITTLE_ENDIAN);
        return command;
    }

    /** The command that has a number added after some time. */
    static byte[] addLater(long number, long delayMs) {
        byte[] command = new byte[2 * Long.BYTES];
        UnsafeBuffer buffer = new UnsafeBuffer(command);
        buffer.putLong(0, number, ByteOrder.LITTLE_ENDIAN);
        buffer.putLong(Long.BYTES, delayMs, ByteOrder.LITTLE_ENDIAN);
        return command;
    }

    /** As {@link #addLater}, at a cluster time. */
    static byte[] addAt(long number, long atMs) {
        return addLater(number, -atMs);
    }

    /** The command that adds a number and sends a session so many messages with the sum; 0 for that of the command. */
    static byte[] addAndTell(long number, long session, long messages) {
        byte[] command = new byte[3 * Long.BYTES];
        UnsafeBuffer buffer = new UnsafeBuffer(command);
        buffer.putLong(0, number, ByteOrder.LITTLE_ENDIAN);
        buffer.putLong(Long.BYTES, session, ByteOrder.LITTLE_ENDIAN);
        buffer.putLong(2 * Long.BYTES, messages, ByteOrder.LITTLE_ENDIAN);
        return command;
    }

    private void tell(Command command) {
        long session = command.buffer().getLong(command.offset() + Long.BYTES, ByteOrder.LITTLE_ENDIAN);
        long messages = command.buffer().getLong(command.offset() + 2 * Long.BYTES, ByteOrder.LITTLE_ENDIAN);
        UnsafeBuffer message = new UnsafeBuffer(new byte[Long.BYTES]);
        message.putLong(0, sum, ByteOrder.LITTLE_ENDIAN);
        for (long i = 0; i < messages; i++) {
            Objects.requireNonNull(effects).send(session == 0 ? command.session() : session, message, 0, Long.BYTES);
        }
    }

    @Override
    public void attach(Effects given) {
        effects = given;
    }

    @Override
    public void onTimer(long timer, long index, long clusterTimeMs) {
        labour.run();
        onTimer.accept(timer, clusterTimeMs);
        sum += timer;
        added.add(timer);
    }

    long sum() {
        return sum;
    }

    @Override
    public void apply(Command command, ResultWriter result) {
        labour.run();
        long number;
        try {
            number = command.buffer().getLong(command.offset(), ByteOrder.LITTLE_ENDIAN);
        } catch (IndexOutOfBoundsException e) {
            refused++;
            return;
        }
        if (number == POISON) {
            throw new IllegalArgumentException("poison");
        }
        if (command.index() <= lastIndex) {
            throw new IllegalStateException("index " + command.index() + " after " + lastIndex);
        }
        lastIndex = command.index();
        lastTimeMs = command.clusterTimeMs();
        caller = command.caller();
        session = command.session();
        if (command.length() == 2 * Long.BYTES) {
            long delayMs = command.buffer().getLong(command.offset() + Long.BYTES, ByteOrder.LITTLE_ENDIAN);
            Objects.requireNonNull(effects)
                    .schedule(number + timerError, delayMs < 0 ? -delayMs : command.clusterTimeMs() + delayMs);
            return;
        }
        if (number == REJECTED) {
            result.putByte(CommandStream.REJECTED);
        } else {
            addToSum(number, command, result);
        }
    }

    private void addToSum(long number, Command command, ResultWriter result) {
        sum += number;
        added.add(number);
        result.putLong(sum);
        if (excludedNumber != 0 && number == excludedNumber) {
            result.putLong(System.identityHashCode(this)).excludeFromComparison();
        }
        if (resultPadding > 0) {
            result.putBytes(new byte[resultPadding], 0, resultPadding);
        }
        if (command.length() == 3 * Long.BYTES) {
            tell(command);
        }
    }

    @Override
    public void query(@Nullable Identity from, DirectBuffer query, int offset, int length, ResultWriter result) {
        asker = from;
        query(query, offset, length, result);
    }

    @Override
    public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
        labour.run();
        if (length > 0 && query.getByte(offset) == 'x') {
            throw new IllegalArgumentException("cannot answer");
        }
        result.putLong(sum);
        if (queryPadding > 0) {
            result.putBytes(new UnsafeBuffer(new byte[queryPadding]), 0, queryPadding);
        }
        result.putBytes(new UnsafeBuffer(new byte[answerPadding]), 0, answerPadding);
    }

    @Override
    public @Nullable StateSnapshot snapshot() {
        if (declinesSnapshots) {
            return null;
        }
        long sumThen = sum;
        long indexThen = lastIndex;
        return aroundSnapshots.apply(out -> {
            DataOutputStream data = new DataOutputStream(out);
            data.writeLong(sumThen);
            data.writeLong(indexThen);
            data.write(new byte[padding]);
        });
    }

    @Override
    public Runnable restore(InputStream state) throws IOException {
        if (failsToRestore) {
            failedRestores++;
            throw new IOException("too many open files");
        }
        DataInputStream data = new DataInputStream(state);
        long sumThen = data.readLong();
        long indexThen = data.readLong();
        restoring.accept(state);
        return () -> {
            sum = sumThen;
            lastIndex = indexThen;
            added.clear();
        };
    }

    @Override
    public boolean canRestoreBeside(long snapshotBytes) {
        return !discards;
    }

    /** A sum that no test expects shows who reads it. */
    @Override
    public void discardState() {
        discarded++;
        sum = Long.MIN_VALUE;
    }

    @Override
    public long stateHash() {
        hashing.run();
        return sum;
    }

    @Override
    public @Nullable StateInspector stateInspector() {
        return inspector;
    }

    @Override
    public int highestVersion() {
        return highestVersion;
    }

    @Override
    public long codeVersion() {
        return codeVersion;
    }

    /** Changes the state behind the log's back. */
    void corrupt(long by) {
        sum += by;
    }
}
