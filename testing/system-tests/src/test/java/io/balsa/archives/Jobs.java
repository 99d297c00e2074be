package io.balsa.archives;

import io.balsa.api.Command;
import io.balsa.typed.Protocol;
import io.balsa.typed.TypedStateMachine;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The job scheduler in the nodes of 0.5.0, with large tables and with leases that end with their sessions. */
final class Jobs extends TypedStateMachine<JobTypes.Request, JobTypes.Question, JobTypes.Reply, JobTypes.State>
        implements JobTypes {
    static final Protocol<Request, Question, Reply> PROTOCOL =
            Protocol.binary(Request.class, Question.class, Reply.class);

    private static final int ATTEMPTS = 3;

    Jobs() {
        super(PROTOCOL, State.class, State.empty());
    }

    @Override
    public int highestVersion() {
        return 1;
    }

    @Override
    public void onVersionRaised(int from, int to, long index, long clusterTimeMs) {
        state.jobs().forEach(this::tag);
    }

    @Override
    protected @Nullable String reasonToReject(Request request, Command entry) {
        boolean isValid = switch (request) {
            case Submit submit -> {
                Queue queue = state.queues().get(submit.queue());
                yield queue != null
                        && queue.jobs() < queue.capacity()
                        && !state.jobs().containsKey(submit.id());
            }
            case Finish finish -> state.timerByLease().containsKey(new Lease(entry.session(), finish.id()));
            case Cancel(UUID id) -> state.jobs().containsKey(id);
            default -> true;
        };
        return isValid ? null : "the job or its queue does not allow that";
    }

    @Override
    protected Reply apply(Request request, Command entry) {
        return switch (request) {
            case Open(String queue, int capacity) -> {
                state.queues().putIfAbsent(queue, new Queue(capacity, 0));
                yield new Done(entry.session());
            }
            case Submit submit -> submit(submit);
            case Take take -> take(take, entry);
            case Finish finish -> finish(finish);
            case Cancel(UUID id) -> remove(id);
            case Evict(long session, String why) -> {
                send(session, new Notice(why));
                effects().endSession(session);
                yield new Done(session);
            }
            case Announce(String text) -> {
                sendToAllSessions(new Notice(text));
                yield new Done(entry.session());
            }
            case Subscribe() -> new Done(entry.session());
            case Revive _ -> throw new IllegalStateException("the archive has no Revive, and no rule for it");
        };
    }

    private Reply submit(Submit submit) {
        Slot slot = new Slot(submit.queue(), submit.priority(), submit.due(), submit.id());
        Job job = new Job(slot, Phase.WAITING, 0, 0, submit.tags(), submit.payload());
        count(slot.queue(), 1);
        if (effects().versionInForce() >= 1) {
            tag(slot.id(), job);
        }
        return store(job);
    }

    private Reply take(Take take, Command entry) {
        Instant now = Instant.ofEpochMilli(entry.clusterTimeMs());
        for (Slot slot : state.waiting().prefixMap(take.queue()).keySet()) {
            if (!slot.due().isAfter(now)) {
                Job job = job(slot.id());
                state.timerByLease().put(new Lease(entry.session(), slot.id()), entry.index());
                state.jobByTimer().put(entry.index(), slot.id());
                effects().schedule(entry.index(), now.plus(take.lease()).toEpochMilli());
                store(new Job(slot, Phase.RUNNING, job.attempts() + 1, entry.session(), job.tags(), job.payload()));
                return new Work(slot.id(), job.payload());
            }
        }
        return new Idle();
    }

    private Reply finish(Finish finish) {
        state.days()
                .merge(
                        new Day(
                                finish.at().toLocalDate(),
                                job(finish.id()).slot().queue(),
                                finish.hasSucceeded()),
                        new Tally(1, finish.cost()),
                        (a, b) -> new Tally(a.runs() + b.runs(), a.cost().add(b.cost())));
        state.runsByHour().merge(finish.at().toLocalTime().truncatedTo(ChronoUnit.HOURS), 1, Integer::sum);
        state.runsByTime().merge(finish.took(), 1, Integer::sum);
        state.runsByCost().merge(finish.cost(), 1, Integer::sum);
        state.runsByOutcome().merge(finish.hasSucceeded(), 1, Integer::sum);
        if (finish.hasSucceeded()) {
            return remove(finish.id());
        }
        state.failures().put(finish.at(), finish.id());
        return putBack(finish.id());
    }

    private Reply putBack(UUID id) {
        Job job = endLease(id);
        Phase phase = effects().versionInForce() >= 1 && job.attempts() >= ATTEMPTS ? Phase.DEAD : Phase.WAITING;
        return store(new Job(job.slot(), phase, job.attempts(), 0, job.tags(), job.payload()));
    }

    private Reply remove(UUID id) {
        Job job = endLease(id);
        state.jobs().remove(id);
        state.waiting().remove(job.slot());
        job.tags().forEach(tag -> state.byTag().remove(new Tagged(tag, id)));
        count(job.slot().queue(), -1);
        return publish(new Row(id, Optional.empty()));
    }

    private Job endLease(UUID id) {
        Job job = job(id);
        Long timer = state.timerByLease().remove(new Lease(job.worker(), id));
        if (timer != null) {
            state.jobByTimer().remove(timer);
            effects().cancel(timer);
        }
        return job;
    }

    private Reply store(Job job) {
        state.jobs().put(job.slot().id(), job);
        if (job.phase() == Phase.WAITING) {
            state.waiting().put(job.slot(), true);
        } else {
            state.waiting().remove(job.slot());
        }
        return publish(row(job.slot().id()));
    }

    private Reply publish(Row row) {
        sendToAllSessions(row);
        return row;
    }

    private void tag(UUID id, Job job) {
        job.tags().forEach(tag -> state.byTag().put(new Tagged(tag, id), true));
    }

    private void count(String name, int change) {
        state.queues().computeIfPresent(name, (_, queue) -> new Queue(queue.capacity(), queue.jobs() + change));
    }

    private Job job(UUID id) {
        return Objects.requireNonNull(state.jobs().get(id));
    }

    private Row row(UUID id) {
        Job job = job(id);
        Slot slot = job.slot();
        return new Row(
                id, Optional.of(new View(slot.queue(), slot.priority(), job.phase(), job.attempts(), job.tags())));
    }

    @Override
    public void onTimer(long timer, long index, long clusterTimeMs) {
        putBack(Objects.requireNonNull(state.jobByTimer().get(timer)));
    }

    @Override
    public void onSessionEnded(long session, SessionEnd reason, long index, long clusterTimeMs) {
        List.copyOf(state.timerByLease().prefixMap(session).keySet()).forEach(lease -> putBack(lease.id()));
    }

    @Override
    protected Reply query(Question question) {
        return switch (question) {
            case Count(String queue, Priority priority) ->
                new Numbers(List.of(
                        (long) state.waiting().prefixMap(queue, priority).size()));
            case Payload(UUID id) -> new Work(id, job(id).payload());
            case ReadPage(Optional<UUID> after, int rows) -> {
                Collection<UUID> ids = keysAfter(state.jobs(), after);
                yield new Page(ids.stream().limit(rows).map(this::row).toList(), ids.size() <= rows);
            }
            case Waiting(String queue, Optional<Slot> after, int rows) ->
                new Slots(keysAfter(state.waiting().prefixMap(queue), after).stream()
                        .limit(rows)
                        .toList());
            case WithTag(String tag) ->
                new Page(
                        state.byTag().prefixMap(tag).keySet().stream()
                                .map(key -> row(key.id()))
                                .toList(),
                        true);
            case Sessions() ->
                new Numbers(LongStream.iterate(effects().nextSession(0), id -> id != 0, effects()::nextSession)
                        .boxed()
                        .toList());
            case Report() -> report();
        };
    }

    private static <K> Collection<K> keysAfter(NavigableMap<K, ?> table, Optional<K> after) {
        return (after.isPresent() ? table.tailMap(after.get(), false) : table).keySet();
    }

    private Reply report() {
        return new Figures(
                state.queues().descendingMap(),
                state.days().entrySet().stream()
                        .map(day -> new DayTally(day.getKey(), day.getValue()))
                        .toList(),
                Stream.of(
                                state.failures(),
                                state.runsByHour(),
                                state.runsByTime(),
                                state.runsByCost(),
                                state.runsByOutcome())
                        .map(Object::toString)
                        .toList());
    }
}
