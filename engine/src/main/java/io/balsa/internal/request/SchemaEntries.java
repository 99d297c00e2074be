package io.balsa.internal.request;

import io.balsa.api.StateMachineSchema;
import io.balsa.api.StateMachineSchema.Change;
import io.balsa.codec.EntryType;
import io.balsa.internal.core.Raft;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.statemachine.StoredSchemas;
import io.balsa.internal.statemachine.VersionInForce;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of {@link StoredSchemas} and {@link VersionInForce} (Rules 57 and 73): it appends its own version and schema once the
 * members can apply them. Loop thread.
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
    private final Upgrades upgrades;

    private long term;
    private long termBeganNs;

    /** Whether the next two fields are set in this term. They hold what is in force at the end of the log. */
    private boolean knowsLogEnd;

    private int lastVersion;
    private @Nullable String lastSchema;

    /** Characters of {@link #lastSchema} that are still to be appended. */
    private int remaining;

    /** Whether a term began, or a member reported its code, since removed commands were last looked for. */
    private boolean hasNews;

    private boolean hasWarned;

    SchemaEntries(LoopContext context, Service service, Upgrades upgrades) {
        this.context = context;
        this.raft = context.raft();
        this.service = service;
        this.schemas = service.schemas();
        this.upgrades = upgrades;
    }

    /**
     * Appends the version and the schema if they are due.
     *
     * @return 0 if a request may follow; {@link Raft#BUSY} if the log has no room; {@link Raft#NOT_LEADER} if the sender should try again
     */
    long beforeRequest() {
        if (!raft.takesCommands()) {
            return 0;
        }
        if (term != raft.term()) {
            term = raft.term();
            termBeganNs = context.clock().nowNs();
            knowsLogEnd = false;
        }
        if (!knowsLogEnd) {
            if (!hasAppliedEarlierTerms() && !isFirstLeader()) {
                // New types must pass every schema in the log first, and the log may end with a hold.
                return upgrades.isOwnCommitted() ? 0 : Raft.NOT_LEADER;
            }
            knowsLogEnd = true;
            hasNews = true;
            lastVersion = service.version().inForce();
            lastSchema = schemas.inForce();
            remaining = 0;
        }
        // The version comes first, so that no new command is applied by the earlier rules.
        long refusal = raiseVersion();
        return refusal < 0 ? refusal : changeSchema();
    }

    /** Once a turn, so that an idle cluster is upgraded too. */
    void poll() {
        if (hasAppliedEarlierTerms()) {
            beforeRequest();
        }
    }

    private long raiseVersion() {
        if (lastVersion >= service.version().own() || upgrades.isHeld()) {
            return 0;
        }
        // A new cluster should not begin by the rules of version 0 because a member has never run.
        int common = upgrades.reports().commonVersion(isFirstLeader() && hasWaited());
        if (common <= lastVersion) {
            return awaitsReports() ? Raft.NOT_LEADER : 0;
        }
        long index = upgrades.append(VersionInForce.raiseTo(common));
        if (index < 0) {
            return index;
        }
        lastVersion = common;
        return 0;
    }

    private long changeSchema() {
        StateMachineSchema own = schemas.own();
        if (own == null) {
            return 0;
        }
        if (lastSchema == null) {
            return appendFirst(own);
        }
        if (remaining > 0) {
            return appendRest(lastSchema);
        }
        if (own.text().equals(lastSchema)) {
            return dropRemovedCommands(own, lastSchema);
        }
        Change change = own.changeFrom(lastSchema);
        if (change == Change.NARROWS) {
            return append(own.text());
        }
        if (!upgrades.isSchemaHeld() && upgrades.reports().isSchemaCommon()) {
            return append(own.text());
        }
        if (change == Change.REPLACES) {
            return awaitBreakingChange(own, lastSchema);
        }
        return awaitsReports() ? Raft.NOT_LEADER : dropRemovedCommands(own, lastSchema);
    }

    /** This leader can apply no command under the last schema. If only the operator can end that, commands are rejected with the cause. */
    private long awaitBreakingChange(StateMachineSchema own, String last) {
        if (!hasWarned && hasWaited()) {
            hasWarned = true;
            upgrades.warnOfBreakingChange();
        }
        if ((service.version().isHeld() || upgrades.reports().isAnyBehind())
                && own.withoutCommands(last) instanceof String text) {
            return text.equals(last) ? 0 : append(text);
        }
        return Raft.NOT_LEADER;
    }

    /** The upgraded members could not apply a command that their release has removed, so a removal does not wait. */
    private long dropRemovedCommands(StateMachineSchema own, String last) {
        if (!hasNews) {
            return 0;
        }
        hasNews = false;
        String text = own.withoutRemoved(last, own.text());
        for (MemberCode other : upgrades.reports().otherCode()) {
            text = other.schema().isEmpty() ? text : own.withoutRemoved(text, other.schema());
        }
        return text.equals(last) ? 0 : append(text);
    }

    void onReport() {
        hasNews = true;
    }

    /** A group can be created during a rolling upgrade, and then begins with the schema of an older member. */
    private long appendFirst(StateMachineSchema own) {
        if (awaitsReports()) {
            return Raft.NOT_LEADER;
        }
        for (MemberCode other : upgrades.reports().otherCode()) {
            if (!other.schema().isEmpty() && own.isSuccessorOf(other.schema())) {
                return append(other.schema());
            }
        }
        return append(own.text());
    }

    /** After a restart of all members, a new command must not be rejected only because their reports are still in flight. */
    private boolean awaitsReports() {
        return !hasWaited()
                && !upgrades.isHeld()
                && upgrades.reports().isIncomplete()
                && !upgrades.reports().isAnyBehind();
    }

    private boolean isFirstLeader() {
        return raft.firstIndex() == 1 && raft.termAt(1) == raft.term();
    }

    private boolean hasAppliedEarlierTerms() {
        return service.reachedTerm() == raft.term();
    }

    private boolean hasWaited() {
        long waitNs = WAIT_ELECTION_TIMEOUTS * context.raftConfig().electionTimeoutNs();
        return context.clock().nowNs() - termBeganNs
                >= (lastSchema == null || isFirstLeader() ? Math.min(waitNs, MAX_NEW_LOG_WAIT_NS) : waitNs);
    }

    private long append(String text) {
        lastSchema = text;
        remaining = text.length();
        return appendRest(text);
    }

    private long appendRest(String text) {
        while (remaining > 0) {
            int appended = text.length() - remaining;
            int length = Math.min(remaining, Math.max(raft.maxCommandLength() - 1, MIN_PART_LENGTH));
            boolean isLast = length == remaining;
            UnsafeBuffer payload = new UnsafeBuffer(new byte[1 + length]);
            payload.putByte(0, (byte)
                    ((appended == 0 ? StoredSchemas.FIRST_PART : 0) | (isLast ? StoredSchemas.LAST_PART : 0)));
            payload.putStringWithoutLengthAscii(1, text, appended, length);
            raft.origin(0, 0, context.clock().stampMs());
            long index = raft.append(EntryType.SCHEMA, payload, 0, payload.capacity());
            if (index < 0) {
                return index;
            }
            remaining -= length;
        }
        return 0;
    }
}
