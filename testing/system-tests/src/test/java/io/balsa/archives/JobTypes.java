package io.balsa.archives;

import io.balsa.typed.Table;
import io.balsa.typed.annotation.Default;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.UUID;

/** The types of {@link Jobs}, as its archive's release2.schema has them. */
@SuppressWarnings("ArrayRecordComponent")
interface JobTypes {
    sealed interface Request {}

    record Announce(String text) implements Request {}

    record Cancel(UUID id) implements Request {}

    record Evict(long session, String why) implements Request {}

    record Finish(UUID id, boolean hasSucceeded, LocalDateTime at, Duration took, BigDecimal cost) implements Request {}

    record Open(String queue, int capacity) implements Request {}

    record Revive(UUID id) implements Request {}

    record Submit(UUID id, String queue, Priority priority, Instant due, List<String> tags, byte[] payload)
            implements Request {}

    record Subscribe() implements Request {}

    record Take(String queue, Duration lease) implements Request {}

    sealed interface Question {}

    record Count(String queue, Priority priority) implements Question {}

    record Payload(UUID id) implements Question {}

    record ReadPage(Optional<UUID> after, int rows) implements Question {}

    record Report() implements Question {}

    record Sessions() implements Question {}

    record Waiting(String queue, Optional<Slot> after, int rows) implements Question {}

    record WithTag(String tag) implements Question {}

    sealed interface Reply {}

    record Done(long session) implements Reply {}

    record Figures(NavigableMap<String, Queue> queues, List<DayTally> days, List<String> others) implements Reply {}

    record Idle() implements Reply {}

    record Notice(String text) implements Reply {}

    record Numbers(List<Long> values) implements Reply {}

    record Page(List<Row> rows, boolean isLast) implements Reply {}

    record Row(UUID id, Optional<View> view) implements Reply {}

    record Slots(List<Slot> slots) implements Reply {}

    record Work(UUID id, byte[] payload) implements Reply {}

    enum Phase {
        WAITING,
        RUNNING,
        DEAD
    }

    enum Priority {
        URGENT,
        NORMAL,
        BULK
    }

    record Day(LocalDate date, String queue, boolean hasSucceeded) {}

    record DayTally(Day day, Tally tally) {}

    record Job(Slot slot, Phase phase, int attempts, long worker, List<String> tags, byte[] payload) {}

    record Lease(long worker, UUID id) {}

    record Queue(int capacity, int jobs) {}

    record Slot(String queue, Priority priority, Instant due, UUID id) {}

    record Tagged(String tag, UUID id) {}

    record Tally(long runs, BigDecimal cost) {}

    record View(String queue, Priority priority, Phase phase, int attempts, List<String> tags) {}

    record State(
            Table<String, Queue> queues,
            Table<UUID, Job> jobs,
            Table<Slot, Boolean> waiting,
            Table<Lease, Long> timerByLease,
            Table<Long, UUID> jobByTimer,
            Table<Day, Tally> days,
            Table<LocalDateTime, UUID> failures,
            Table<LocalTime, Integer> runsByHour,
            Table<Duration, Integer> runsByTime,
            Table<BigDecimal, Integer> runsByCost,
            Table<Boolean, Integer> runsByOutcome,
            @Default Table<Tagged, Boolean> byTag) {
        static State empty() {
            return new State(
                    new Table<>(),
                    new Table<>(),
                    new Table<>(),
                    new Table<>(),
                    new Table<>(),
                    new Table<>(),
                    new Table<>(),
                    new Table<>(),
                    new Table<>(),
                    new Table<>(),
                    new Table<>(),
                    new Table<>());
        }
    }
}
