package io.balsa.internal.statemachine;

import io.balsa.api.Command;
import io.balsa.api.Identity;
import io.balsa.api.Reason;
import io.balsa.api.StateInspector;
import io.balsa.api.StateMachine;
import io.balsa.codec.CommandOrder;
import io.balsa.codec.EntryType;
import io.balsa.internal.eventloop.TimeBudget;
import io.balsa.internal.platform.BoundedBuffer;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.platform.Interrupts;
import io.balsa.internal.platform.ProcessErrors;
import io.balsa.internal.wire.Guards;
import io.balsa.internal.wire.ResultBlock;
import io.balsa.internal.wire.UnknownEntryException;
import io.balsa.node.Counter;
import io.balsa.node.LoopCounters;
import io.balsa.node.StateMachineException;
import io.balsa.spi.CommandBatch;
import io.balsa.spi.CommandNumber;
import io.balsa.spi.EntryFrame;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Runs entries and queries on the {@link Service}. The embedder's code can read its command or query and nothing beyond, an interrupt that it
 * leaves behind is put aside, and what it throws ends the node (Rule 18) or the query.
 *
 * <p>An entry takes three steps: {@link #reach} fires timers, {@link #begin} checks the session once for all commands, and {@link #next} applies
 * them and returns a block of results, until none is left. The first and the last may take several turns. Loop thread.
 */
public final class GuardedStateMachine {
    /** A block ends with the result that reaches this length, so that most blocks leave in one usual frame. */
    private static final int BLOCK_LENGTH = 24 * 1024;

    private final CommandBatch commands = new CommandBatch();
    private final UnsafeBuffer payload = BoundedBuffer.make();
    private final Command command = new BoundedCommand();
    private final Preview preview = new Preview(commands, payload, command);
    private final ResultBlock block = new ResultBlock();
    private final ResultBlock retained = new ResultBlock();
    private final ResultBuffer results;
    private final ResultLimit resultLimit;
    private final Service service;
    private final LoopCounters counters;
    private final Interrupts interrupts;
    private final boolean isTyped;

    /** Of the entry that has begun; null where it has none. */
    private @Nullable Session session;

    private @Nullable Identity caller;
    private boolean isRepeated;
    private boolean isGuarded;
    private boolean hasApplied;
    private boolean digestCoversCommands;

    public GuardedStateMachine(
            Service service, int maxResultLength, LoopCounters counters, Interrupts interrupts, BufferPool pool) {
        this.service = service;
        this.results = new ResultBuffer(maxResultLength, pool);
        this.resultLimit = new ResultLimit(maxResultLength);
        this.counters = counters;
        this.interrupts = interrupts;
        this.isTyped = service.schemas().isDeclared() || service.stateMachine().typeInspector() != null;
    }

    /**
     * Fires the timers that are due by the time of the next entry, as far as the turn has time for them.
     *
     * @return whether all have fired; else the entry must wait, and this is called again in the next turn
     * @throws StateMachineException when one could not: the node must not go on
     */
    public boolean reach(EntryFrame entry, TimeBudget budget) {
        if (!service.hasTimersFor(entry)) {
            return true;
        }
        budget.beginParts();
        try {
            boolean isFiring;
            do {
                isFiring = service.reachOne(entry);
            } while (isFiring && budget.allowsAnother());
            return !isFiring;
        } catch (Exception | StackOverflowError | LinkageError e) {
            throw new StateMachineException(entry.index(), entry.term(), e);
        } finally {
            interrupts.putAside();
        }
    }

    /**
     * Begins the next entry. The commands of a session are applied all or not at all (Rule 38): when all are new, and
     * in order (Rule 60). When all were applied before,
     * their retained results are returned. Anything between is a late copy of a batch that its sender has split or given up.
     *
     * @return why the entry is skipped; null when {@link #next} follows
     * @throws StateMachineException when the time could not be reset: the node must not go on
     */
    public @Nullable Reason begin(EntryFrame entry) {
        try {
            service.enter(entry);
        } catch (Exception | StackOverflowError | LinkageError e) {
            throw new StateMachineException(entry.index(), entry.term(), e);
        } finally {
            interrupts.putAside();
        }
        session = null;
        isRepeated = false;
        isGuarded = Guards.isGuarded(entry.orderRaw()) && service.sessionsHave(RuleVersions.STRICT_ORDER);
        caller = entry.isOnce() || entry.isCommand() ? service.callerOf(entry) : null;
        if (entry.isOnce()) {
            Session known = service.touch(entry.session(), caller);
            if (known == null) {
                return Reason.FORGOTTEN;
            }
            long first = CommandNumber.number(entry.sequence());
            known.results.release(CommandNumber.lowest(entry.sequence()));
            RetainedResults recorded = resultsOf(known, entry);
            isRepeated = !recorded.areNew(first, entry.indexCount());
            if (isRepeated
                    && !recorded.areKept(first, entry.indexCount())
                    && !(isGuarded && recorded.areKeptUpToRejection(first, entry.indexCount()))) {
                return Reason.DEADLINE;
            }
            int order = isGuarded ? Guards.unguarded(entry.orderRaw()) : entry.orderRaw();
            if (!isRepeated
                    && service.sessionsHave(RuleVersions.ORDER)
                    && !known.advance(order, first, entry.indexCount())) {
                return Reason.OUT_OF_ORDER;
            }
            session = known;
            if (known.publicId != entry.session()) {
                service.feed().onResumed(entry.session(), known.publicId, entry.index());
            }
        }
        service.remaining(entry.indexCount());
        return null;
    }

    /** A command with a reserved number is sent alone, outside any chain. */
    private static RetainedResults resultsOf(Session of, EntryFrame entry) {
        return of.held == null || entry.isBatch() || entry.orderRaw() != CommandOrder.NONE.value()
                ? of.results
                : of.resultsOf(CommandNumber.number(entry.sequence()));
    }

    /** Whether the commands of the entry that has begun were applied before, so that {@link #next} only returns their results. */
    public boolean isRepeated() {
        return isRepeated;
    }

    /**
     * Applies the next commands of the entry that has begun: one, and more up to {@code most} while the turn has time.
     *
     * @param following may be previewed, also up to {@code most} commands
     * @return their results, valid until the next call
     * @throws StateMachineException when a command could not be applied: the node must not go on
     */
    public ResultBlock next(EntryFrame entry, int most, TimeBudget budget, CommittedEntries following) {
        int done = entry.indexCount() - service.remaining();
        long number = CommandNumber.number(entry.sequence()) + done;
        if (session != null && isRepeated) {
            block.firstOf(resultsOf(session, entry).recall(number, retained), service.remaining(), Integer.MAX_VALUE);
            block.at(block.index(), block.term(), done > 0);
            resultLimit.applyToRetained(block);
        } else if (entry.isOnce() || entry.isCommand()) {
            int count = apply(entry, done, most, budget, following);
            hasApplied = true;
            digestCoversCommands = true;
            if (service.digest != null) {
                service.digest.addResults(results);
            }
            block.at(entry.index() + done, entry.term(), done > 0);
            retain(session == null ? null : resultsOf(session, entry), number, count);
        } else {
            applyOther(entry);
            block.single(results.bytes(), 0, results.end()).at(entry.index(), entry.term(), false);
        }
        service.remaining(service.remaining() - block.count());
        service.resultMemory().update();
        if (isGuarded && Guards.endsWithRejection(block)) {
            skipRest(entry);
        }
        return block;
    }

    /** Keeps the results of new commands for retries, and leaves in {@link #block} what their caller gets. */
    private void retain(@Nullable RetainedResults recorded, long number, int count) {
        boolean isTooLong = results.endsTooLong();
        boolean keepsWhole = recorded != null && !results.isCut();
        if (recorded != null && keepsWhole) {
            recorded.keep(number, block.prefixed(results.bytes(), 0, results.end(), count));
        }
        if (isTooLong) {
            resultLimit.replaceLast(results, block.index() + count - 1);
        }
        block.prefixed(results.bytes(), 0, results.end(), count);
        if (recorded != null && !keepsWhole) {
            recorded.keep(number, block);
        }
    }

    /** Rule 72. A retry changes nothing, because a later chain may have begun. */
    private void skipRest(EntryFrame entry) {
        if (session != null && !isRepeated) {
            session.endChain();
            if (service.remaining() > 0) {
                service.feed().skip(entry.lastIndex() - service.remaining() + 1, entry.lastIndex());
            }
        }
        service.remaining(0);
    }

    /** An entry about a session or a version may call the state machine. */
    private void applyOther(EntryFrame entry) {
        try {
            service.applyOther(entry, results.reset());
        } catch (Exception | StackOverflowError | LinkageError e) {
            if (e instanceof UnknownEntryException
                    || (entry.typeRaw() != EntryType.SESSION.value()
                            && entry.typeRaw() != EntryType.EXPIRY.value()
                            && entry.typeRaw() != EntryType.CLUSTER_VERSION.value()
                            && entry.typeRaw() != EntryType.RESTORED.value()
                            && entry.typeRaw() != EntryType.UPGRADE.value())) {
                throw e;
            }
            throw new StateMachineException(entry.index(), entry.term(), e);
        } finally {
            interrupts.putAside();
        }
    }

    /** The only loop that a replica runs for each command. @return how many it applied */
    private int apply(EntryFrame entry, int done, int most, TimeBudget budget, CommittedEntries following) {
        commands.wrap(entry);
        for (int i = 0; i < done; i++) {
            commands.next();
        }
        results.resetForCommands();
        int limit = Math.min(most, service.remaining());
        long first = entry.index() + done;
        long previewEnd = Math.min(first + most - 1, Math.max(entry.lastIndex(), following.commitIndex()));
        // The result of another state machine may look like a rejection by chance.
        boolean marksRejections = (isGuarded || isTyped) && service.clusterVersion() >= RuleVersions.STORED_EVENTS;
        int count = 0;
        try {
            do {
                if (first + count < previewEnd && preview.isDue(first + count)) {
                    preview.show(service.stateMachine(), entry, following, previewEnd);
                    interrupts.putAside();
                }
                commands.next();
                payload.wrap(commands.buffer(), commands.offset(), commands.length());
                service.apply(command, results.beginPrefixed());
                results.endPrefixed();
                interrupts.putAside();
                if (marksRejections && results.endsWithRejection()) {
                    service.feed().onRejected(first + count);
                }
            } while (++count < limit
                    && results.end() < BLOCK_LENGTH
                    && !results.endsExcluded()
                    && !results.endsTooLong()
                    && !(isGuarded && results.endsWithRejection())
                    && budget.allowsAnother());
        } catch (Exception | StackOverflowError | LinkageError e) {
            interrupts.putAside();
            throw new StateMachineException(commands.index(), entry.term(), e);
        }
        return count;
    }

    /** A query changes nothing, so one that fails concerns its caller and not the node. @return why it failed, or null */
    public @Nullable Reason query(
            @Nullable Identity asker, DirectBuffer query, int offset, int length, ResultBuffer result) {
        payload.wrap(query, offset, length);
        try {
            service.query(asker, payload, 0, length, result);
            return null;
        } catch (ResultBuffer.ResultTooLongException e) {
            counters.add(Counter.QUERY_FAILURES, 1);
            return Reason.TOO_LARGE;
        } catch (Throwable e) {
            // What a query has collected is garbage now. If the node stopped, the caller would go on to the next one.
            if (!(e instanceof OutOfMemoryError)) {
                ProcessErrors.rethrow(e);
            }
            counters.queryFailed(e);
            return Reason.FAILED;
        } finally {
            interrupts.putAside();
        }
    }

    /** As {@link StateMachine#allowsTopic}. A failure counts as that of a query. */
    public boolean allowsTopic(Identity reader, String topic) {
        try {
            return service.stateMachine().allowsTopic(reader, topic);
        } catch (Throwable e) {
            ProcessErrors.rethrow(e);
            counters.queryFailed(e);
            return false;
        } finally {
            interrupts.putAside();
        }
    }

    /** From now on, what the state machine produces is hashed. */
    public void keepDigest(boolean coversResults) {
        service.digest = new Digest(coversResults);
    }

    /** Covers what was produced since {@link #resetDigest}, and the timers that wait now. */
    public long digest() {
        return service.digest == null
                ? 0
                : Digest.mix(service.digest.value(), service.timers().hash());
    }

    /** As {@link #digest}, for what was produced since the last call of this method. */
    public long takeEntryDigest() {
        return service.digest == null
                ? 0
                : Digest.mix(service.digest.takeEntry(), service.timers().hash());
    }

    /** Whether a command was applied since {@link #resetDigest}. */
    public boolean digestCoversCommands() {
        return digestCoversCommands;
    }

    public void resetDigest() {
        digestCoversCommands = false;
        if (service.digest != null) {
            service.digest.reset();
        }
    }

    /** Whether a command was applied since the start. */
    public boolean hasApplied() {
        return hasApplied;
    }

    /** Throws what the embedder's code throws. */
    public long stateHash() {
        try {
            return ownHashOf(service.stateMachine());
        } finally {
            interrupts.putAside();
        }
    }

    static long ownHashOf(StateMachine machine) {
        return machine.stateInspector() instanceof StateInspector inspector
                ? inspector.ownHashOf(machine::stateHash)
                : machine.stateHash();
    }

    public @Nullable StateInspector stateInspector() {
        return service.stateMachine().stateInspector();
    }

    public long codeVersion() {
        return service.stateMachine().codeVersion();
    }

    /** Between turns: gives up memory that is not in use. */
    public void releaseBuffers() {
        results.releaseBuffers();
        preview.releaseBuffers();
        BoundedBuffer.unwrap(payload);
        block.clear();
        retained.clear();
        service.releaseBuffers();
    }

    /** As {@link ResultBuffer#trim}. */
    public void trimResults() {
        results.trim();
    }

    /** The state that entries and queries run on. */
    public Service service() {
        return service;
    }

    /** A command as the state machine sees it: its buffer holds the payload and nothing of the log around it. */
    private final class BoundedCommand implements Command {
        @Override
        public long index() {
            return commands.index();
        }

        @Override
        public long term() {
            return commands.term();
        }

        @Override
        public long clusterTimeMs() {
            return commands.clusterTimeMs();
        }

        @Override
        public long session() {
            Session sender = session;
            if (preview.laterEntry() instanceof EntryFrame later) {
                sender = later.isOnce() ? service.findSession(later.session()) : null;
            }
            return sender == null ? commands.session() : sender.publicId;
        }

        @Override
        public @Nullable Identity caller() {
            return preview.laterEntry() instanceof EntryFrame later ? service.callerOf(later) : caller;
        }

        @Override
        public long sequence() {
            return commands.sequence();
        }

        @Override
        public DirectBuffer buffer() {
            return payload;
        }

        @Override
        public int offset() {
            return 0;
        }

        @Override
        public int length() {
            return payload.capacity();
        }

        @Override
        public String toString() {
            return commands.toString();
        }
    }
}
