package io.balsa.internal.statemachine;

import io.balsa.api.CommandStream;
import io.balsa.internal.platform.FailureLog;
import io.balsa.spi.CarrierSafeLogger;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Counts and reports the inputs of one replica that were rolled back (Rule 18). Loop thread. */
public final class Rollbacks {
    private static final FailureLog FAILURES = new FailureLog("io.balsa.node");
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.node");
    private static final int ALL_LOGGED = 10;
    private static final int MAX_CAUSES = 100;

    /** A host may have thousands of groups with one type of state. */
    private static final Set<String> REPORTED_ON_HOSTS = ConcurrentHashMap.newKeySet();

    /** Why the state cannot be undone; null if it can, or has no known types. */
    @Nullable
    String obstacle;

    private volatile long count;

    /** Begins each line of the log; null outside a node or host. */
    private @Nullable String prefix;

    /** The result of a command that was rolled back. The exception's message may hold other callers' data. */
    public static byte[] rejection(Exception cause) {
        return (CommandStream.REJECTED_BECAUSE + "the state machine threw "
                        + cause.getClass().getName() + " and was rolled back; the members' logs have the details")
                .getBytes(StandardCharsets.UTF_8);
    }

    /** Whether the exception only wraps a full heap or stack, which is not the same on every replica. */
    static boolean hidesError(Exception thrown) {
        return Stream.<Throwable>iterate(thrown, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .anyMatch(cause -> cause instanceof VirtualMachineError || cause instanceof LinkageError);
    }

    /** The replica starts in a node or host. @param groupId 0 on a node */
    public void startLogging(int groupId) {
        prefix = groupId == 0 ? "" : "in the group with the id " + groupId + " ";
        if (obstacle != null && (groupId == 0 || REPORTED_ON_HOSTS.add(obstacle))) {
            LOG.log(
                    System.Logger.Level.INFO,
                    prefix + "an exception in the state machine will stop every replica, because " + obstacle
                            + ", which cannot be rolled back; see docs/develop/exceptions.md");
        }
    }

    /** Since the start, with those of the replay. Any thread. */
    public long count() {
        return count;
    }

    void add(String input, long index, Exception cause) {
        long number = count + 1;
        count = number;
        if (prefix == null) {
            return;
        }
        String what = prefix + "the state machine threw on " + input + " at index " + index
                + ", and was rolled back; see docs/develop/exceptions.md";
        if (number < ALL_LOGGED) {
            LOG.log(System.Logger.Level.WARNING, what + ": " + cause, cause);
        } else {
            FAILURES.failed(what, number, cause);
        }
    }
}
