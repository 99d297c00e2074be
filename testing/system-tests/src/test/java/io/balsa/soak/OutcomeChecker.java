package io.balsa.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Reason;
import io.balsa.server.chaos.ListHistory;
import io.balsa.soak.SoakService.Append;
import io.balsa.soak.SoakService.Echo;
import io.balsa.soak.SoakService.Elements;
import io.balsa.soak.SoakService.Reply;
import io.balsa.soak.SoakService.SlowCommand;
import io.balsa.soak.SoakService.SlowRead;
import io.balsa.soak.SoakService.Summary;
import io.balsa.typed.TypedOutcome;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Judges the final outcome of every call, and derives from the acknowledged ones what the state must be. Thread-safe. */
final class OutcomeChecker {
    /** The failures that an outage explains. */
    private static final Set<Reason> OUTAGE =
            EnumSet.of(Reason.NO_LEADER, Reason.DEADLINE, Reason.LEADER_LOST, Reason.SUPERSEDED);

    private static final int APPENDS_PER_LIST = 64;

    private final Map<Integer, Integer> counters = SoakService.initialCounters(new HashMap<>());
    private final List<ListHistory> lists = new ArrayList<>(List.of(new ListHistory(0)));
    private long appends;
    private long reads;
    private long failures;
    private long unknowns;
    private int version;
    private long slowCommands;

    /** Null except during an overload. */
    private @Nullable OverloadCounts overload;

    /** A call that has begun. The result of an append is its list, so it counts as a read too. */
    record Call(ListHistory list, ListHistory.Read read) {
        Call(ListHistory list) {
            this(list, list.beginRead());
        }
    }

    synchronized Call begin() {
        if (lists.getLast().appends() >= APPENDS_PER_LIST) {
            lists.add(new ListHistory(lists.getLast().number + 1));
        }
        return new Call(lists.getLast());
    }

    /** @return whether it was applied */
    synchronized boolean endAppend(Call call, Append append, TypedOutcome<Reply> outcome) {
        countOrdinary(outcome);
        if (outcome instanceof TypedOutcome.NotAppended<Reply> && isExcused(outcome)) {
            call.list().onRefused(append.element());
            failures++;
            return false;
        }
        Elements result = check(call, outcome);
        assertThat(result.elements()).as("the result of an append").endsWith(append.element());
        call.list().onAcknowledged(append.element());
        SoakService.advance(counters, append.counter(), result.version());
        version = Math.max(version, result.version());
        appends++;
        return true;
    }

    /** @return whether it was answered */
    synchronized boolean endRead(Call call, TypedOutcome<Reply> outcome) {
        countOrdinary(outcome);
        if (isExcused(outcome)) {
            failures++;
            return false;
        }
        check(call, outcome);
        reads++;
        return true;
    }

    private void countOrdinary(TypedOutcome<Reply> outcome) {
        if (overload != null) {
            overload.ordinary.add(outcome);
        }
    }

    synchronized void beginOverload() {
        overload = new OverloadCounts();
    }

    /** Judges the calls since {@link #beginOverload}, and returns their counts. No call may be in flight. */
    synchronized String endOverload() {
        OverloadCounts counts = Objects.requireNonNull(overload);
        overload = null;
        counts.check();
        return counts.toString();
    }

    /** Of a slow command, before it is resolved. */
    synchronized void onFirstOutcome(TypedOutcome<Reply> outcome) {
        if (overload != null) {
            overload.commands.add(outcome);
        }
    }

    /** @return whether it was applied */
    synchronized boolean endSlowCommand(SlowCommand command, TypedOutcome<Reply> outcome) {
        if (outcome instanceof TypedOutcome.NotAppended<Reply> && isExcused(outcome)) {
            return false;
        }
        checkEcho(command.id(), outcome);
        slowCommands += command.fingerprint();
        return true;
    }

    /** @return whether it was answered */
    synchronized boolean endSlowRead(SlowRead read, TypedOutcome<Reply> outcome) {
        if (overload != null) {
            overload.reads.add(outcome);
        }
        if (isExcused(outcome)) {
            return false;
        }
        checkEcho(read.id(), outcome);
        return true;
    }

    private static void checkEcho(long id, TypedOutcome<Reply> outcome) {
        if (!(outcome instanceof TypedOutcome.Applied<Reply> applied
                && applied.result().equals(new Echo(id)))) {
            throw new AssertionError("slow call " + id + " ended as " + outcome);
        }
    }

    private boolean isExcused(TypedOutcome<Reply> outcome) {
        return isOutage(outcome) || (overload != null && OverloadCounts.isBusy(outcome));
    }

    /** The caller goes on to ask what became of this command. */
    synchronized void onUnknown(TypedOutcome.Unknown<Reply> outcome) {
        if (!isOutage(outcome)) {
            throw new AssertionError("a call ended as " + outcome);
        }
        unknowns++;
    }

    private static Elements check(Call call, TypedOutcome<Reply> outcome) {
        if (!(outcome instanceof TypedOutcome.Applied<Reply> applied && applied.result() instanceof Elements result)) {
            throw new AssertionError("a call ended as " + outcome);
        }
        if (call.list().endRead(call.read(), result.elements()) instanceof String problem) {
            throw new AssertionError(problem);
        }
        return result;
    }

    static boolean isOutage(TypedOutcome<?> outcome) {
        return switch (outcome) {
            case TypedOutcome.NotAppended<?> refused -> OUTAGE.contains(refused.reason());
            case TypedOutcome.Unknown<?> unknown ->
                OUTAGE.contains(unknown.outcome().reason());
            default -> false;
        };
    }

    /** Returns the lists so far for a last read, and forgets them. No call may be in flight. */
    synchronized List<ListHistory> retireLists() {
        List<ListHistory> retired = List.copyOf(lists);
        lists.clear();
        lists.add(new ListHistory(retired.getLast().number + 1));
        return retired;
    }

    synchronized Summary expected() {
        return Summary.of(appends, counters, slowCommands);
    }

    synchronized boolean hasCounters(Map<Integer, Integer> rows) {
        return counters.equals(rows);
    }

    /** The highest version under which a command was applied. */
    synchronized int version() {
        return version;
    }

    synchronized String totals() {
        return "%d commands, %d reads, %d calls that failed in an outage, %d unknown outcomes resolved"
                .formatted(appends, reads, failures, unknowns);
    }
}
