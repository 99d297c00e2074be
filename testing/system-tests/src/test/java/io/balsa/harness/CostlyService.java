package io.balsa.harness;

import io.balsa.RaftHost;
import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.Outcome;
import io.balsa.api.OutcomeException;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronTransport;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** The service of a {@link CappedCluster}. Each call says what it costs. Its result begins with the number of commands applied so far. */
public final class CostlyService implements StateMachine {
    /** The one group on hosts. */
    public static final String GROUP = "group";

    private static final int START_ATTEMPTS = 10;
    private static final int WORK = 0;
    private static final int TIMERS = 1;
    private static final int FILL_HEAP = 2;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final long SLOW_STAGE_NS = 10_000_000;
    private static final byte[] ZEROS = new byte[4096];
    /** In the arrays that a query collects. */
    private static final long QUARTER_OF_HEAP = Runtime.getRuntime().maxMemory() / 4 / (1024 * Long.BYTES);

    private static volatile boolean mayFill;

    private @Nullable Effects effects;
    private long commands;
    private long timerCostNs;
    private long timerPeriodMs;

    /** A command or query that keeps the loop busy for that long. Its result has at least 8 bytes. */
    public static byte[] call(Duration cost, int resultLength) {
        return encode(WORK, cost.toNanos(), resultLength, 0, 0);
    }

    /** A command that schedules the timers from {@code first} on, due after the period. All timers then have this cost, and repeat. */
    public static byte[] timers(long first, int count, Duration period, Duration cost) {
        return encode(TIMERS, cost.toNanos(), first, count, period.toMillis());
    }

    /** A command that cancels those timers. */
    public static byte[] cancel(long first, int count) {
        return encode(TIMERS, 0, first, count, -1);
    }

    /** A query that collects more than any heap holds. */
    public static byte[] fillHeap() {
        return encode(FILL_HEAP, 0, 0, 0, 0);
    }

    /** The same, but it waits at a quarter of the heap until its process is told to {@code fill}. */
    public static byte[] fillHeapWhenTold() {
        return encode(FILL_HEAP, 0, 0, 1, 0);
    }

    private static byte[] encode(long... fields) {
        ByteBuffer bytes = ByteBuffer.allocate(fields.length * Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        bytes.asLongBuffer().put(fields);
        return bytes.array();
    }

    @Override
    public void attach(Effects given) {
        effects = given;
    }

    @Override
    public void apply(Command command, ResultWriter result) {
        commands++;
        DirectBuffer call = command.buffer();
        int at = command.offset();
        if (call.getLong(at) != TIMERS) {
            query(call, at, command.length(), result);
            return;
        }
        long first = call.getLong(at + 16);
        long periodMs = call.getLong(at + 32);
        if (periodMs >= 0) {
            timerCostNs = call.getLong(at + 8);
            timerPeriodMs = periodMs;
        }
        for (long timer = first; timer < first + call.getLong(at + 24); timer++) {
            if (periodMs < 0) {
                Objects.requireNonNull(effects).cancel(timer);
            } else {
                Objects.requireNonNull(effects).schedule(timer, command.clusterTimeMs() + periodMs);
            }
        }
        result.putLong(commands);
    }

    @Override
    public void onTimer(long timer, long index, long clusterTimeMs) {
        spend(timerCostNs);
        Objects.requireNonNull(effects).schedule(timer, clusterTimeMs + timerPeriodMs);
    }

    @Override
    public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
        List<long[]> collected = new ArrayList<>();
        while (query.getLong(offset) == FILL_HEAP && collected.size() < Integer.MAX_VALUE) {
            collected.add(new long[1024]);
            // It does not park, because a host has another way to report a query that blocks.
            while (collected.size() == QUARTER_OF_HEAP && query.getLong(offset + 24) != 0 && !mayFill) {
                Thread.onSpinWait();
            }
        }
        spend(query.getLong(offset + 8));
        result.putLong(commands);
        for (long left = query.getLong(offset + 16) - Long.BYTES; left > 0; left -= ZEROS.length) {
            result.putBytes(ZEROS, 0, (int) Math.min(left, ZEROS.length));
        }
    }

    /** Waits instead of computing, so that the members of one machine do not compete for its processors. */
    private static void spend(long costNs) {
        long endNs = System.nanoTime() + costNs;
        for (long leftNs = costNs; leftNs > 0; leftNs = endNs - System.nanoTime()) {
            LockSupport.parkNanos(leftNs);
        }
    }

    @Override
    public StateSnapshot snapshot() {
        byte[] state = ByteBuffer.allocate(3 * Long.BYTES)
                .putLong(commands)
                .putLong(timerCostNs)
                .putLong(timerPeriodMs)
                .array();
        return out -> new DataOutputStream(out).write(state);
    }

    @Override
    public Runnable restore(InputStream state) throws IOException {
        DataInputStream data = new DataInputStream(state);
        long[] fields = {data.readLong(), data.readLong(), data.readLong()};
        return () -> {
            commands = fields[0];
            timerCostNs = fields[1];
            timerPeriodMs = fields[2];
        };
    }

    /** Answers each line of its input with a line of output. Arguments: the configuration file, and {@code node} or {@code host}. */
    public static void main(String[] arguments) {
        BalsaConfig config = BalsaConfig.load(Path.of(arguments[0]));
        RaftHost host = arguments[1].equals("host") ? startHost(config) : null;
        RaftNode node = host == null ? startNode(config) : createGroup(host, GROUP);
        for (String line = IO.readln(); line != null; line = IO.readln()) {
            String[] words = line.split(" ", -1);
            Object answer =
                    host != null && words[1].equals("groups") ? callNewGroups(host, words) : answer(node, words);
            IO.println("answer " + words[0] + " " + answer + ";");
        }
        System.exit(0);
    }

    private static Object answer(RaftNode node, String[] words) {
        return switch (words[1]) {
            case "stopped" -> node.isStopped();
            case "fill" -> mayFill = true;
            case "leader" -> node.status().leaderId();
            case "term" -> node.status().term();
            case "applied" -> node.status().appliedIndex();
            case "snapshot" -> node.takeSnapshot(TIMEOUT).join();
            case "submit" -> countApplied(words, call -> node.submit(call, TIMEOUT));
            case "query" -> countApplied(words, call -> node.query(call, TIMEOUT));
            case "slowly" ->
                countApplied(words, call -> node.query(call, TIMEOUT).whenComplete((_, _) -> spend(SLOW_STAGE_NS)));
            default -> throw new IllegalArgumentException(words[1]);
        };
    }

    /** @param words end with a number of calls, which are made at once, and the call */
    private static long countApplied(String[] words, Function<byte[], CompletableFuture<Outcome>> caller) {
        byte[] call = HexFormat.of().parseHex(words[3]);
        List<CompletableFuture<Boolean>> applied = Stream.generate(
                        () -> caller.apply(call).thenApply(Outcome::isApplied))
                .limit(Integer.parseInt(words[2]))
                .toList();
        return applied.stream().filter(CompletableFuture::join).count();
    }

    /** Sends one command to each of so many new groups, and then one query. @return the lower number of those that were applied */
    private static long callNewGroups(RaftHost host, String[] words) {
        List<RaftNode> groups = IntStream.range(0, Integer.parseInt(words[2]))
                .mapToObj(i -> createGroup(host, GROUP + i))
                .toList();
        Iterator<RaftNode> written = groups.iterator();
        Iterator<RaftNode> read = groups.iterator();
        return Math.min(
                countApplied(words, call -> written.next().submit(call, TIMEOUT)),
                countApplied(words, call -> read.next().query(call, TIMEOUT)));
    }

    private static RaftNode createGroup(RaftHost host, String name) {
        for (int attempt = 1; ; attempt++) {
            try {
                host.createGroup(name, "costly").join();
                return host.node(name).join();
            } catch (CompletionException e) {
                // The other hosts may still be starting.
                if (!(e.getCause() instanceof OutcomeException) || attempt == START_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private static RaftNode startNode(BalsaConfig config) {
        return RaftNode.builder(config)
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(new CostlyService())
                .start();
    }

    private static RaftHost startHost(BalsaConfig config) {
        return RaftHost.builder(config)
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachines(_ -> new CostlyService())
                .start();
    }
}
