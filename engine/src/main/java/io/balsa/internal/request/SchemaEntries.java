package io.balsa.internal.request;

import io.balsa.api.StateMachineSchema;
import io.balsa.codec.EntryType;
import io.balsa.core.Raft;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.statemachine.StoredSchemas;
import io.balsa.internal.wire.Features;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The leader's side of {@link StoredSchemas} (Rule 57): it puts its own schema in force before the first request of its term. So the
 * leader's types decide which commands are accepted, and it can apply every command that it appends. Loop thread.
 */
final class SchemaEntries {
    /** For so many election timeouts a leader expects to hear the version of a member. */
    private static final int WAIT_ELECTION_TIMEOUTS = 2;

    /** The first requests of a new log wait for its schema, and must not time out meanwhile. */
    private static final long MAX_NEW_LOG_WAIT_NS = 1_000_000_000L;

    /** Every log holds entries of this length, whatever the limit for commands is. */
    private static final int MIN_PART_LENGTH = 32;

    private final LoopContext context;
    private final Raft raft;
    private final Service service;
    private final StoredSchemas schemas;
    private final MemberVersions versions;

    private long term;
    private long termBeganNs;
    /** Characters of the schema that this term has appended; all of them if it was in force already. */
    private int appended;

    SchemaEntries(LoopContext context, Service service, MemberVersions versions) {
        this.context = context;
        this.raft = context.raft();
        this.service = service;
        this.schemas = service.schemas();
        this.versions = versions;
    }

    /**
     * Appends the schema if this term needs it.
     *
     * @return 0 if a request may follow; {@link Raft#BUSY} if the log has no room; {@link Raft#NOT_LEADER} if the sender should try again
     */
    long beforeRequest() {
        StateMachineSchema own = schemas.own();
        if (own == null || !raft.takesCommands()) {
            return 0;
        }
        if (term != raft.term()) {
            term = raft.term();
            termBeganNs = context.clock().nowNs();
            appended = 0;
        }
        if (appended > 0) {
            return append(own.text());
        }
        if (!schemas.hasAny() && versions.isAnyBefore(Features.SCHEMAS, raft)) {
            return 0;
        }
        if (!hasAppliedEarlierTerms() && !isFirstLeader() && !schemas.hasOwn()) {
            // New types must pass every schema in the log first, or no release could replay all of it.
            return Raft.NOT_LEADER;
        }
        if (!schemas.hasAny() && !mayBegin(own)) {
            return (own.isRequired() || isNewLog()) && !hasWaited() ? Raft.NOT_LEADER : 0;
        }
        if (hasAppliedEarlierTerms() && own.text().equals(schemas.inForce())) {
            appended = own.text().length();
        }
        return append(own.text());
    }

    /** Once a turn, so that an idle cluster stores its schema too. */
    void poll() {
        if (schemas.hasAny()) {
            raft.members().requireVersion(Features.SCHEMAS);
        }
        if (schemas.own() != null && raft.takesCommands() && hasAppliedEarlierTerms()) {
            beforeRequest();
        }
    }

    /**
     * A member of an earlier release stops at the first schema, so every member must have been heard. Only a log that this release began
     * does not wait for a member that never ran.
     */
    private boolean mayBegin(StateMachineSchema own) {
        boolean isNewLog = isNewLog();
        return (isNewLog && (own.isRequired() || hasWaited()))
                || ((isNewLog || raft.members().configurationIndex() <= raft.commitIndex())
                        && versions.areAllFrom(Features.SCHEMAS, raft));
    }

    private boolean isNewLog() {
        return isFirstLeader() || service.begunWith() >= Features.SCHEMAS;
    }

    private boolean isFirstLeader() {
        return raft.firstIndex() == 1 && raft.termAt(1) == raft.term();
    }

    private boolean hasAppliedEarlierTerms() {
        return service.reachedTerm() == raft.term();
    }

    private boolean hasWaited() {
        long waitNs = WAIT_ELECTION_TIMEOUTS * context.raftConfig().electionTimeoutNs();
        return context.clock().nowNs() - termBeganNs >= (isNewLog() ? Math.min(waitNs, MAX_NEW_LOG_WAIT_NS) : waitNs);
    }

    private long append(String text) {
        while (appended < text.length()) {
            int length = Math.min(
                    text.length() - appended, Math.max(context.limits().maxCommandLength() - 1, MIN_PART_LENGTH));
            boolean isLast = appended + length == text.length();
            UnsafeBuffer payload = new UnsafeBuffer(new byte[1 + length]);
            payload.putByte(0, (byte)
                    ((appended == 0 ? StoredSchemas.FIRST_PART : 0) | (isLast ? StoredSchemas.LAST_PART : 0)));
            payload.putStringWithoutLengthAscii(1, text, appended, length);
            raft.origin(0, 0, context.clock().nowMs());
            long index = raft.append(EntryType.SCHEMA, payload, 0, payload.capacity());
            if (index < 0) {
                return index;
            }
            raft.members().requireVersion(Features.SCHEMAS);
            appended += length;
        }
        return 0;
    }
}
